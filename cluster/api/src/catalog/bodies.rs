//! Request and response bodies for the catalog.

use holdfast_model::{self as model, Code, Command, ItemId, ItemName, Quantity};

use crate::wire::macros::{open_requests, open_responses};

open_requests! {
    /// Creates or replaces an item's catalog entry. What it leaves out is removed.
    CatalogEntry {
        ;
        /// The name that people know the item by.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        name: Option<ItemName>,
        /// The item's barcodes, of up to 128 bytes each. A code belongs to one item.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_ITEM_PARTS)))]
        codes: Vec<ItemCode>,
        /// The contents of a kit. A kit has no rows, and cannot be a component.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_ITEM_PARTS)))]
        components: Vec<Component>,
        /// Whether this corrects a mistake, and so also applies to late events that occurred before it.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        correction: bool,
    }

    /// Deletes an item's catalog entry.
    CatalogDeletion {
        ;
        /// Whether this corrects a mistake, and so also applies to late events that occurred before it.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        correction: bool,
    }

    /// A barcode of an item.
    ItemCode {
        /// The code. The forms of one GTIN, such as UPC-A and EAN-13, are the same code.
        code: Code,
        ;
        /// The number of units that one scan stands for, such as 12 for a case. The default is 1.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
    }

    /// A part of a kit.
    Component {
        /// The item that is stocked.
        item_id: ItemId,
        /// Its number of units in one kit.
        qty: Quantity,
        ;
    }
}

open_responses! {
    /// An item's catalog entry.
    CatalogItem {
        /// The item.
        item_id: ItemId,
        /// The name, or null if it has none.
        name: Option<ItemName>,
        /// The barcodes, as they were put.
        codes: Vec<CatalogCode>,
        /// The contents of a kit. It is empty for an item that is stocked itself.
        components: Vec<CatalogComponent>,
    }

    /// A barcode of an item in the catalog.
    CatalogCode {
        /// The code.
        code: Code,
        /// The number of units that one scan stands for.
        qty: Quantity,
    }

    /// A part of a kit in the catalog.
    CatalogComponent {
        /// The item that is stocked.
        item_id: ItemId,
        /// Its number of units in one kit.
        qty: Quantity,
    }

    /// One page of catalog entries.
    CatalogPage {
        /// The entries, in the order in which they were first put.
        items: Vec<CatalogItem>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<u64>,
        /// If an item was found by `code`, the number of its units that one scan of that code stands for.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        code_qty: Option<Quantity>,
        /// With `kits=true`, a hash of all kits. Poll it to notice a change, because the feed has no record of the catalog.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        kits_digest: Option<String>,
    }

    /// The item whose catalog entry was deleted.
    CatalogItemRef {
        /// The item.
        item_id: ItemId,
    }
}

impl CatalogEntry {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, item: ItemId) -> Command {
        let mut entry = model::CatalogItem::new(item);
        entry.name = self.name;
        entry.codes =
            self.codes.into_iter().map(|code| (code.code, code.qty.unwrap_or(Quantity::ONE))).collect();
        entry.components = self.components.into_iter().map(|part| (part.item_id, part.qty)).collect();
        Command::PutCatalogItem(Box::new(entry)).with_tagged(|tagged| tagged.correction = self.correction)
    }
}

impl CatalogDeletion {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, item: ItemId) -> Command {
        Command::DeleteCatalogItem { item }.with_tagged(|tagged| tagged.correction = self.correction)
    }
}

impl From<CatalogItem> for CatalogEntry {
    /// The request that puts `item` back as it is.
    fn from(item: CatalogItem) -> Self {
        let codes = item.codes.into_iter().map(|CatalogCode { code, qty }| ItemCode { code, qty: Some(qty) });
        let components = item.components.into_iter().map(|part| Component::new(part.item_id, part.qty));
        Self { name: item.name, codes: codes.collect(), components: components.collect(), correction: false }
    }
}

impl From<&model::CatalogItem> for CatalogItem {
    fn from(entry: &model::CatalogItem) -> Self {
        let codes = entry.codes.iter().cloned().map(|(code, qty)| CatalogCode { code, qty });
        let components =
            entry.components.iter().cloned().map(|(item_id, qty)| CatalogComponent { item_id, qty });
        Self {
            item_id: entry.item.clone(),
            name: entry.name.clone(),
            codes: codes.collect(),
            components: components.collect(),
        }
    }
}

impl CatalogPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(items: Vec<CatalogItem>, next: Option<u64>) -> Self {
        Self { items, next, code_qty: None, kits_digest: None }
    }
}
