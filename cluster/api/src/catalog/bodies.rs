//! Request and response bodies for the catalog.

use holdfast_model::{
    self as model, Action, Code, Command, ItemId, ItemName, Metadata, Quantity, Reference, ScaleLabel, Unit,
};

use super::value::{UnitConversion, rounded_and_exact};
use super::{DatedCost, ItemCost, Launch, StopSale};

use crate::wire::macros::{open_requests, open_responses};
use crate::wire::parameters::present;
use crate::wire::time::{self, Timestamp};

/// The most items that one read of the catalog can name. Their ids must fit in the request line.
pub const MAX_NAMED_ITEMS: usize = 200;

open_requests! {
    /// Creates or replaces an item's catalog entry. A name, codes and components that it leaves out are removed.
    CatalogEntry {
        ;
        /// The name that people know the item by.
        name?: Option<ItemName>,
        /// The item's barcodes, of up to 128 bytes each. A code belongs to one item.
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_ITEM_PARTS)))]
        codes?: Vec<ItemCode>,
        /// The contents of a kit. A kit has no rows, and cannot be a component.
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_ITEM_PARTS)))]
        components?: Vec<Component>,
        /// Whether this corrects a mistake, and so also applies to late events that occurred before it.
        correction?: bool,
        /// False for a bag, a fee or a gift card, whose events move nothing. If absent, it stays as it is. A new item is tracked.
        tracked?: Option<bool>,
        /// How files, tills and pages state the item's quantities. If absent, it stays as it is. Null removes it.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        unit: Option<Option<Unit>>,
        /// Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg.
        keep_quantities?: bool,
        /// The group of goods, such as `Dairy`. If absent, it stays as it is. Null removes it.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        category: Option<Option<Reference>>,
        /// Who supplies the item. If absent, it stays as it is. Null removes it.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        supplier: Option<Option<Reference>>,
        /// Pairs such as size and colour, which replace all earlier ones. If absent, they stay as they are.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        attributes: Option<Option<Metadata>>,
        /// The current cost. If absent, it stays as it is. Null removes it.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        cost: Option<Option<ItemCost>>,
        /// The time from which `cost` applies until the next dated cost, in RFC 3339. It cannot be in the future or in a closed
        /// period. If absent, a changed cost applies from now.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "cost_from")]
        cost_from: Option<Timestamp>,
        /// Whether a cost with `costFrom` takes the place of all later ones.
        replace_later_costs?: bool,
        /// How many days before their date the item's lots go off sale, up to 3650. If absent, it stays as it is. 0 removes it.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "shelf_life")]
        #[cfg_attr(feature = "openapi", schemars(range(max = holdfast_model::MAX_SHELF_LIFE_DAYS)))]
        min_shelf_life_days: Option<u32>,
        /// Accepted so that an entry can be put back as it was read. It takes the place of a `cost` that is its rounded value.
        #[doc(hidden)]
        #[serde(default, skip_serializing)]
        #[cfg_attr(feature = "openapi", schemars(skip))]
        exact_cost: Option<ItemCost>,
        /// Accepted and ignored, like `stopSale`.
        #[doc(hidden)]
        #[serde(default, skip_serializing)]
        #[cfg_attr(feature = "openapi", schemars(skip))]
        unit_conversion: Option<UnitConversion>,
        /// Accepted and ignored, like `stopSale`.
        #[doc(hidden)]
        #[serde(default, skip_serializing)]
        #[cfg_attr(feature = "openapi", schemars(skip))]
        cost_history: Vec<DatedCost>,
        /// Accepted and ignored, so that an entry can be put back as it was read. A stop-sale has its own route.
        #[doc(hidden)]
        #[serde(default, skip_serializing)]
        #[cfg_attr(feature = "openapi", schemars(skip))]
        stop_sale: Option<StopSale>,
        /// Accepted and ignored, like `stopSale`.
        #[doc(hidden)]
        #[serde(default, skip_serializing)]
        #[cfg_attr(feature = "openapi", schemars(skip))]
        launch: Option<Launch>,
        /// If set, the request is refused with `version_conflict` unless the entry has this `version`, or with 0 does not exist.
        if_version?: Option<u64>,
        /// Accepted and ignored, so that a caller can put back an entry as it read it.
        #[doc(hidden)]
        #[serde(default, skip_serializing)]
        #[cfg_attr(feature = "openapi", schemars(skip))]
        version: Option<u64>,
    }

    /// Replaces the cluster's scale-label rules.
    NewScaleLabels {
        /// One rule for each prefix.
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_SCALE_LABELS)))]
        rules: Vec<ScaleLabel>,
        ;
        /// If set, the request is refused with `version_conflict` unless the rules have this `version`, or with 0 there are none.
        if_version?: Option<u64>,
        /// Accepted and ignored, so that a caller can put back the rules as it read them.
        #[doc(hidden)]
        #[serde(default, skip_serializing)]
        #[cfg_attr(feature = "openapi", schemars(skip))]
        version: Option<u64>,
    }

    /// Deletes an item's catalog entry.
    CatalogDeletion {
        ;
        /// Whether this corrects a mistake, and so also applies to late events that occurred before it.
        correction?: bool,
        /// If set, the request is refused with `version_conflict` unless the entry has this `version`.
        if_version?: Option<u64>,
    }

    /// A barcode of an item.
    ItemCode {
        /// The code. The forms of one GTIN, such as UPC-A and EAN-13, are the same code.
        code: Code,
        ;
        /// The number of units that one scan stands for, such as 12 for a case. The default is 1.
        qty?: Option<Quantity>,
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
        /// False if the item's events move nothing, and otherwise absent.
        #[serde(default = "is_tracked_by_default", skip_serializing_if = "Clone::clone")]
        tracked: bool,
        /// How files, tills and pages state the item's quantities, if not as whole pieces.
        unit?: Option<Unit>,
        /// If the id is an alias, the item into which it was merged.
        merged_into?: Option<ItemId>,
        /// The group of goods that it belongs to.
        category?: Option<Reference>,
        /// Who supplies it.
        supplier?: Option<Reference>,
        /// Pairs such as size and colour.
        attributes?: Option<Metadata>,
        /// The current cost of one, rounded to a minor unit. A role without costs and a store's copy do not get it.
        cost?: Option<ItemCost>,
        /// The same without rounding, if it is stated for more than one or is a closed period's average.
        exact_cost?: Option<ItemCost>,
        /// Present if the item's quantities have been converted from whole numbers.
        unit_conversion?: Option<UnitConversion>,
        /// Up to 400 costs, oldest first, ending with the current one. Absent if the only cost has no date, and wherever `cost` is hidden.
        cost_history?: Vec<DatedCost>,
        /// How many days before their date the item's lots go off sale. Absent if it is 0.
        min_shelf_life_days?: u32,
        /// Present while the item must not be sold. A kit has it only if the kit itself is stopped, and not for a component.
        stop_sale?: Option<StopSale>,
        /// Present while the item has a launch of its own.
        launch?: Option<Launch>,
        /// The value for `ifVersion`. It changes with the entry's content, in no order. A store's copy leaves it out.
        version?: Option<u64>,
        /// True if the item has rows but no entry, and otherwise absent. Only a list with `uncataloged=true` has such items.
        uncataloged?: bool,
        /// In a list with `withOnHand=true`: the units on hand in the caller's stores, or for a kit the whole kits that their components
        /// make. Untracked and merged items have none.
        on_hand?: Option<i64>,
    }

    /// The rules by which the cluster reads the labels of its stores' scales.
    ScaleLabels {
        /// One rule for each prefix.
        rules: Vec<ScaleLabel>,
        /// A number that changes with the rules, for `ifVersion`. Absent if there are none.
        version?: Option<u64>,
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
        code_qty?: Option<Quantity>,
        /// True, in place of `codeQty`, if the code is the label of a weighed item and does not state its weight.
        weight_required?: bool,
        /// With `rowless=true`, a hash of all such entries. Poll it to notice a change, because the feed has no record of the catalog.
        rowless_digest?: Option<String>,
        /// If an item was found by a `code` that is a GS1 label with a lot or a date, those, and whether the lot may be sold.
        label?: Option<crate::LabelLot>,
    }

    /// The categories of the catalog.
    CategoryList {
        /// The categories by name. Those that differ only in case or accents count as one.
        categories: Vec<Category>,
    }

    /// A category of the catalog.
    Category {
        /// Its name, as its first item spells it.
        name: Reference,
        /// Its number of items.
        items: u64,
    }

    /// The item whose catalog entry was deleted.
    CatalogItemRef {
        /// The item.
        item_id: ItemId,
    }
}

pub(super) fn cost_from<'de, D: serde::Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<Timestamp>, D::Error> {
    let text: Option<String> = serde::Deserialize::deserialize(deserializer)?;
    Ok(time::parse_member("costFrom", text.as_deref()).map_err(serde::de::Error::custom)?.map(Into::into))
}

/// Reads null as 0, which removes the setting.
pub(super) fn shelf_life<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Option<u32>, D::Error> {
    match <Option<u32> as serde::Deserialize>::deserialize(deserializer)?.unwrap_or(0) {
        days @ ..=model::MAX_SHELF_LIFE_DAYS => Ok(Some(days)),
        days => Err(serde::de::Error::custom(format!(
            "minShelfLifeDays must be at most {}, got {days}",
            model::MAX_SHELF_LIFE_DAYS
        ))),
    }
}

const fn is_tracked_by_default() -> bool {
    true
}

impl NewScaleLabels {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self) -> Command {
        Command::from(Action::SetScaleLabels { rules: self.rules }).if_record_version(self.if_version)
    }
}

impl From<Vec<(Reference, u64)>> for CategoryList {
    fn from(categories: Vec<(Reference, u64)>) -> Self {
        Self { categories: categories.into_iter().map(|(name, items)| Category { name, items }).collect() }
    }
}

impl From<Vec<ScaleLabel>> for ScaleLabels {
    fn from(rules: Vec<ScaleLabel>) -> Self {
        Self { version: ScaleLabel::version(&rules), rules }
    }
}

impl ItemCode {
    pub(super) fn into_pair(self) -> (Code, Quantity) {
        (self.code, self.qty.unwrap_or(Quantity::ONE))
    }
}

impl CatalogEntry {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, item: ItemId) -> Command {
        let mut entry = model::CatalogItem::new(item);
        entry.name = self.name;
        entry.codes = self.codes.into_iter().map(ItemCode::into_pair).collect();
        entry.components = self.components.into_iter().map(|part| (part.item_id, part.qty)).collect();
        let mut details = model::ItemDetails::default();
        (details.category, details.supplier, details.attributes) =
            (self.category, self.supplier, self.attributes);
        if let Some(cost) = self.cost {
            let cost = cost.map(model::Cost::from);
            let exact = self.exact_cost.map(model::Cost::from);
            details.set_cost(exact.filter(|exact| Some(exact.rounded().into()) == cost).or(cost));
        }
        details.replaces_later_costs = self.replace_later_costs;
        details.min_shelf_life_days = self.min_shelf_life_days;
        details.cost_from = self.cost_from.map(Timestamp::get);
        Command::PutCatalogItem(Box::new(entry)).with_tagged(|tagged| {
            tagged.item_details = details.if_any().cloned().map(Box::new);
            (tagged.correction, tagged.tracked) = (self.correction, self.tracked);
            (tagged.unit, tagged.keep_quantities) = (self.unit, self.keep_quantities);
            tagged.if_version = self.if_version;
        })
    }
}

impl CatalogDeletion {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, item: ItemId) -> Command {
        Command::DeleteCatalogItem { item }.with_tagged(|tagged| {
            (tagged.correction, tagged.if_version) = (self.correction, self.if_version);
        })
    }
}

impl From<CatalogItem> for CatalogEntry {
    /// The request that puts `item` back as it is.
    fn from(item: CatalogItem) -> Self {
        let codes = item.codes.into_iter().map(|CatalogCode { code, qty }| ItemCode { code, qty: Some(qty) });
        let components = item.components.into_iter().map(|part| Component::new(part.item_id, part.qty));
        Self {
            name: item.name,
            codes: codes.collect(),
            components: components.collect(),
            tracked: (!item.tracked).then_some(false),
            unit: item.unit.map(Some),
            category: item.category.map(Some),
            supplier: item.supplier.map(Some),
            attributes: item.attributes.map(Some),
            min_shelf_life_days: Some(item.min_shelf_life_days).filter(|&days| days > 0),
            cost: item.exact_cost.or(item.cost).map(Some),
            ..Self::new()
        }
    }
}

impl From<&model::CatalogItem> for CatalogItem {
    fn from(entry: &model::CatalogItem) -> Self {
        let codes = entry.codes.iter().cloned().map(|(code, qty)| CatalogCode { code, qty });
        let components =
            entry.components.iter().cloned().map(|(item_id, qty)| CatalogComponent { item_id, qty });
        let is_dated = entry.tagged.has_cost_history() || entry.tagged.cost_since.0 > 0;
        let costs = if is_dated { entry.tagged.costs() } else { Vec::new() };
        let costs = costs.into_iter().map(|(from, cost)| {
            let (cost, exact_cost) = rounded_and_exact(cost);
            DatedCost { from: time::rfc3339(from), cost, exact_cost }
        });
        let (cost, exact_cost) = rounded_and_exact(entry.tagged.exact_cost());
        let conversion = entry.tagged.conversion;
        Self {
            item_id: entry.item.clone(),
            name: entry.name.clone(),
            codes: codes.collect(),
            components: components.collect(),
            tracked: !entry.tagged.untracked,
            unit: entry.tagged.unit.clone(),
            merged_into: entry.tagged.merged_into.clone(),
            category: entry.tagged.category.clone(),
            supplier: entry.tagged.supplier.clone(),
            attributes: entry.tagged.attributes.clone(),
            cost,
            exact_cost,
            unit_conversion: conversion.map(|it| UnitConversion { after_seq: it.after.0, factor: it.factor }),
            cost_history: costs.collect(),
            stop_sale: entry.tagged.stop_sale.as_deref().map(Into::into),
            launch: entry.tagged.launch.as_deref().map(Into::into),
            version: Some(entry.version()),
            min_shelf_life_days: entry.tagged.min_shelf_life_days,
            uncataloged: false,
            on_hand: None,
        }
    }
}

impl CatalogItem {
    /// Returns the placeholder for an item that has rows but no entry.
    #[must_use]
    pub fn without_entry(item: ItemId) -> Self {
        Self { version: None, uncataloged: true, ..Self::from(&model::CatalogItem::new(item)) }
    }

    /// The current cost, without rounding.
    #[must_use]
    pub fn exact(&self) -> Option<model::Cost> {
        self.exact_cost.as_ref().or(self.cost.as_ref()).cloned().map(Into::into)
    }

    /// Removes the cost and its history, and with them the version: that is a hash from which a cost could be guessed.
    pub fn hide_cost(&mut self) {
        if self.cost.is_some() || !self.cost_history.is_empty() {
            (self.cost, self.exact_cost, self.cost_history, self.version) = Default::default();
        }
    }
}

impl CatalogPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(items: Vec<CatalogItem>, next: Option<u64>) -> Self {
        Self { items, next, code_qty: None, weight_required: false, rowless_digest: None, label: None }
    }
}

/// The entry of an item, or of the one that it was merged into. A deleted one still has its past costs.
#[must_use]
pub fn entry_or_blank(inventory: &holdfast_model::Inventory, item: &ItemId) -> holdfast_model::CatalogItem {
    let item = inventory.final_id(item);
    inventory.catalog_item(item).unwrap_or_else(|| {
        let mut blank = holdfast_model::CatalogItem::new(item.clone());
        blank.tagged = inventory.item_tags(item).clone();
        blank
    })
}
