//! The request that changes some fields of a catalog entry.

use std::collections::BTreeMap;

use holdfast_model::{Code, Command, ItemId, ItemName, ItemPatch, Metadata, MetadataError, Reference, Unit};
use serde::{Deserialize, Serialize};

use super::bodies::{cost_from, shelf_life};
use super::{CatalogEntry, Component, ItemCode, ItemCost};
use crate::wire::macros::open_requests;
use crate::wire::parameters::present;
use crate::wire::time::Timestamp;

open_requests! {
    /// Changes the fields of a catalog entry that it names, and creates the entry if there is none. Null removes a field.
    CatalogPatch {
        ;
        /// The name that people know the item by.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        name: Option<Option<ItemName>>,
        /// All of the item's barcodes, in place of those that it has. One that it has already keeps its `qty` unless that is stated.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "list")]
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_ITEM_PARTS)))]
        codes: Option<Vec<ItemCode>>,
        /// Barcodes to add to the others. One that the item has already keeps its `qty` unless that is stated.
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_ITEM_PARTS)))]
        add_codes?: Vec<ItemCode>,
        /// Barcodes to remove, if the item has them, before any are added.
        remove_codes?: Vec<Code>,
        /// All of the contents of a kit, in place of those that it has.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "list")]
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_ITEM_PARTS)))]
        components: Option<Vec<Component>>,
        /// Whether this corrects a mistake, and so also applies to late events that occurred before it.
        correction?: bool,
        /// False for a bag, a fee or a gift card, whose events move nothing. A new item is tracked.
        tracked?: Option<bool>,
        /// How files, tills and pages state the item's quantities.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        unit: Option<Option<Unit>>,
        /// Confirms that the item's stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg.
        keep_quantities?: bool,
        /// The group of goods, such as `Dairy`.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        category: Option<Option<Reference>>,
        /// Who supplies the item.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        supplier: Option<Option<Reference>>,
        /// Pairs such as size and colour. A null value removes its key, and keys that are not named stay.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        attributes: Option<Option<AttributeChanges>>,
        /// The current cost.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        cost: Option<Option<ItemCost>>,
        /// The time from which `cost` applies until the next dated cost, in RFC 3339. It cannot be in the future or in a closed
        /// period. If absent, a changed cost applies from now.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "cost_from")]
        cost_from: Option<Timestamp>,
        /// Whether a cost with `costFrom` takes the place of all later ones.
        replace_later_costs?: bool,
        /// How many days before their date the item's lots go off sale, up to 3650. 0 removes it.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "shelf_life")]
        #[cfg_attr(feature = "openapi", schemars(range(max = holdfast_model::MAX_SHELF_LIFE_DAYS)))]
        min_shelf_life_days: Option<u32>,
        /// If set, the request is refused with `version_conflict` unless the entry has this `version`, or with 0 does not exist.
        if_version?: Option<u64>,
    }
}

/// The attributes that a [`CatalogPatch`] changes. In JSON it is one object, in which a removed key is null.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(
    feature = "openapi",
    derive(schemars::JsonSchema),
    schemars(with = "BTreeMap<String, Option<String>>")
)]
#[serde(try_from = "BTreeMap<String, Option<String>>", into = "BTreeMap<String, Option<String>>")]
pub struct AttributeChanges {
    /// The pairs to set.
    pub set: Metadata,
    /// The keys to remove, unless they are set.
    pub removed: Vec<String>,
}

impl TryFrom<BTreeMap<String, Option<String>>> for AttributeChanges {
    type Error = MetadataError;

    fn try_from(pairs: BTreeMap<String, Option<String>>) -> Result<Self, MetadataError> {
        let removed = pairs.iter().filter(|(_, value)| value.is_none()).map(|(key, _)| key.clone()).collect();
        let set = BTreeMap::from_iter(pairs.into_iter().filter_map(|(key, value)| Some((key, value?))));
        Ok(Self { set: set.try_into()?, removed })
    }
}

impl From<AttributeChanges> for BTreeMap<String, Option<String>> {
    fn from(changes: AttributeChanges) -> Self {
        let set = changes.set.as_map().iter().map(|(key, value)| (key.clone(), Some(value.clone())));
        changes.removed.into_iter().map(|key| (key, None)).chain(set).collect()
    }
}

/// Reads null as an empty list.
fn list<'de, D: serde::Deserializer<'de>, T: Deserialize<'de>>(from: D) -> Result<Option<Vec<T>>, D::Error> {
    Ok(present(from)?.map(Option::unwrap_or_default))
}

impl CatalogPatch {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, item: ItemId) -> Command {
        let mut patch = ItemPatch::default();
        patch.keep_name = self.name.is_none();
        patch.keep_codes = self.codes.is_none();
        patch.keep_components = self.components.is_none();
        let listed = self.codes.iter().flatten().chain(&self.add_codes);
        patch.unquantified_codes = listed.filter(|it| it.qty.is_none()).map(|it| it.code.clone()).collect();
        patch.added_codes = self.add_codes.into_iter().map(ItemCode::into_pair).collect();
        patch.removed_codes = self.remove_codes;
        let removes_attributes = matches!(self.attributes, Some(None));
        let attributes = self.attributes.flatten().unwrap_or_default();
        (patch.added_attributes, patch.removed_attributes) = (attributes.set, attributes.removed);
        let stated = CatalogEntry {
            name: self.name.flatten(),
            codes: self.codes.unwrap_or_default(),
            components: self.components.unwrap_or_default(),
            correction: self.correction,
            tracked: self.tracked,
            unit: self.unit,
            keep_quantities: self.keep_quantities,
            category: self.category,
            supplier: self.supplier,
            attributes: removes_attributes.then_some(None),
            cost: self.cost,
            cost_from: self.cost_from,
            replace_later_costs: self.replace_later_costs,
            min_shelf_life_days: self.min_shelf_life_days,
            if_version: self.if_version,
            ..CatalogEntry::new()
        };
        stated.into_command(item).with_tagged(|tagged| tagged.item_patch = Some(Box::new(patch)))
    }
}
