//! The catalog: an item's name, the codes by which it is scanned, and the components of a kit. An entry is optional, and holds for
//! every store.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::version::Rules;
use crate::{
    Actor, Amount, Code, Cost, ItemId, ItemName, Launch, Metadata, Quantity, Reason, Reference, Seq, Unit,
    UtcMillis, codec,
};

/// The most items that the catalog can have had. A deleted item counts until it is put back.
pub const MAX_CATALOG_ITEMS: u64 = 10_000_000;

/// The most codes of one item, and the most components of one kit. It bounds the rows that one line can take.
pub const MAX_ITEM_PARTS: usize = 64;

/// The longest code in the catalog, in bytes. A scanned code may be longer, because it can contain a lot number or a link.
pub const MAX_CATALOG_CODE_BYTES: usize = 128;

/// An item's entry in the catalog.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CatalogItem {
    /// The item that is described.
    pub item: ItemId,
    /// The name that people know it by.
    pub name: Option<ItemName>,
    /// Each code, with the number of units that one scan of it stands for.
    pub codes: Vec<(Code, Quantity)>,
    /// For a kit, each component with its quantity in one kit. A kit has no rows.
    pub components: Vec<(ItemId, Quantity)>,
    /// The fields from model version 8 on. A put ignores them, and changes them as its [`crate::TaggedOptions`] say.
    #[serde(skip)]
    pub tagged: TaggedItem,
}

tagged! {
    /// The fields of a catalog entry from model version 8 on.
    pub struct TaggedItem {
        /// Whether the item's events move nothing, as for a bag or a fee.
        1 => pub untracked: bool,
        /// The unit in which people state its quantities.
        2 => pub unit: Option<Unit>,
        /// The item for which this one is an alias.
        3 => pub merged_into: Option<ItemId>,
        /// The group of goods that it belongs to, such as "Dairy".
        4 => pub category: Option<Reference>,
        /// Who supplies it.
        5 => pub supplier: Option<Reference>,
        /// Pairs such as size and colour.
        6 => pub attributes: Option<Metadata>,
        /// The current cost of a piece, or of one whole unit such as a kilogram, rounded to a minor unit.
        7 => pub cost: Option<Amount>,
        /// Set while the item must not be sold anywhere.
        8 => pub stop_sale: Option<Box<StopSale>>,
        /// Set while the item has a timed start or a limit per owner.
        9 => pub launch: Option<Box<Launch>>,
        /// The time from which `cost` applies. It is 0 for a cost from before model version 10.
        10 => pub cost_since: UtcMillis,
        /// The costs before that time, oldest first, if there are any.
        11 => pub(super) earlier_costs: Option<Arc<[RoundedCost]>>,
        /// Those of all costs that are stated for more than one, by their times. The fields above have them rounded.
        12 => pub(super) exact_costs: Option<Arc<[(UtcMillis, Cost)]>>,
        /// Set once the item's quantities have been converted from whole numbers to a unit with decimals.
        13 => pub conversion: Option<UnitConversion>,
        /// When the item became an alias, from model version 11 on.
        14 => pub merged_at: Option<UtcMillis>,
        /// How many days before their date the item's lots go off sale.
        15 => pub min_shelf_life_days: u32,
    }
}

/// A time, and the cost of one from then on.
type RoundedCost = (UtcMillis, Option<Amount>);

/// The reason of the count that restates a row in its item's new unit. Readers of the past take it for no change.
pub const UNIT_CONVERSION: &str = "unit conversion";

/// An item's change from whole numbers to a unit with decimals, as from 9 to 9.000 kg.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnitConversion {
    /// The last ledger record whose quantities are in whole numbers.
    pub after: Seq,
    /// When the unit changed.
    pub at: UtcMillis,
    /// The number by which the earlier quantities are multiplied.
    pub factor: u64,
}

tagged! {
    /// Why and since when an item must not be sold.
    pub struct StopSale {
        /// The reason that staff see, such as the number of a recall.
        1 => pub reason: Option<Reason>,
        /// When the sale was stopped. A later change of the reason keeps it.
        2 => pub since: UtcMillis,
        /// Who stopped it.
        3 => pub by: Option<Actor>,
    }
}

tagged! {
    /// The fields of [`TaggedItem`] that a put changes from model version 9 on. `None` keeps a field, and `Some(None)` removes it.
    pub struct ItemDetails {
        /// The new category.
        1 => pub category: Option<Option<Reference>>,
        /// The new supplier.
        2 => pub supplier: Option<Option<Reference>>,
        /// The new attributes, which replace all of the old ones.
        3 => pub attributes: Option<Option<Metadata>>,
        /// The amount of the new cost.
        4 => pub cost: Option<Option<Amount>>,
        /// The time from which the new cost applies. Without it, or if it is in the future, that is now.
        5 => pub cost_from: Option<UtcMillis>,
        /// All costs, oldest first, in place of the item's history. An undo restores them with it.
        6 => pub costs: Option<Vec<RoundedCost>>,
        /// The quantity that the amount of `cost` buys, unless it is 1.
        7 => pub(super) cost_per: Option<Quantity>,
        /// The same for each of `costs`, or nothing if all are 1.
        8 => pub(super) costs_per: Vec<Option<Quantity>>,
        /// Whether a dated cost takes the place of all later ones, as it always does below model version 11.
        9 => pub replaces_later_costs: bool,
        /// Whether counts with the reason [`UNIT_CONVERSION`] follow, which restate the item's rows in its new unit.
        10 => pub converts_quantities: bool,
        /// The new minimum shelf life, or 0 for none.
        11 => pub min_shelf_life_days: Option<u32>,
    }
}

impl TaggedItem {
    pub(crate) const NONE: Self = Self {
        untracked: false,
        unit: None,
        merged_into: None,
        category: None,
        supplier: None,
        attributes: None,
        cost: None,
        stop_sale: None,
        launch: None,
        cost_since: UtcMillis(0),
        earlier_costs: None,
        exact_costs: None,
        conversion: None,
        merged_at: None,
        min_shelf_life_days: 0,
    };

    /// Applies the fields that a put states, and keeps the others. `now` is the time of the put.
    pub(crate) fn with_details(mut self, details: ItemDetails, rules: Rules, now: UtcMillis) -> Self {
        if let Some(costs) = details.stated_costs() {
            self.set_costs(costs);
        }
        match (details.stated_cost(), details.cost_from) {
            (None, _) => {}
            (Some(cost), _) if !rules.dated_costs => self.cost = cost.map(Cost::rounded),
            (Some(cost), None) => self.change_cost(now, cost),
            (Some(cost), Some(from)) if rules.past_values_kept && !details.replaces_later_costs => {
                self.insert_cost(from.min(now), cost);
            }
            (Some(cost), Some(from)) => self.set_cost_from(from.min(now), cost),
        }
        Self {
            min_shelf_life_days: details.min_shelf_life_days.unwrap_or(self.min_shelf_life_days),
            category: details.category.unwrap_or(self.category),
            supplier: details.supplier.unwrap_or(self.supplier),
            attributes: details.attributes.unwrap_or(self.attributes).filter(|pairs| !pairs.is_empty()),
            ..self
        }
    }

    /// Fills the fields that the target of a merge lacks from `alias`, the item that is merged into it.
    pub(crate) fn completed_from(mut self, alias: Self) -> Self {
        // A target without a current cost takes the alias's costs, unless it would lose its own history and gain no current cost.
        if self.cost.is_none() && (alias.cost.is_some() || !self.has_cost_history()) {
            self.copy_costs(&alias);
        }
        Self {
            category: self.category.or(alias.category),
            supplier: self.supplier.or(alias.supplier),
            attributes: self.attributes.or(alias.attributes),
            stop_sale: self.stop_sale.or(alias.stop_sale),
            min_shelf_life_days: self.min_shelf_life_days.max(alias.min_shelf_life_days),
            launch: self.launch.or(alias.launch),
            ..self
        }
    }
}

impl ItemDetails {
    /// Whether model version 10 would misread the details.
    pub(crate) const fn needs_version_11(&self) -> bool {
        self.cost_per.is_some()
            || !self.costs_per.is_empty()
            || self.converts_quantities
            || matches!(self.min_shelf_life_days, Some(1..))
    }
}

impl CatalogItem {
    /// An entry without a name, codes or components.
    #[must_use]
    pub const fn new(item: ItemId) -> Self {
        Self { item, name: None, codes: Vec::new(), components: Vec::new(), tagged: TaggedItem::NONE }
    }

    /// The value for a conditional write, which is never 0: that stands for an item without an entry.
    ///
    /// It is a hash of the content and not a counter. Entries from older releases therefore have one without a migration, and an entry
    /// that is deleted and put again with other content does not get its old version back.
    #[must_use]
    pub fn version(&self) -> u64 {
        self.hash_with(self.tagged.clone())
    }

    /// The version as release 0.5 computes it for imports and undos. That release has no cost history, so the hash omits it.
    pub(crate) fn released_version(&self) -> u64 {
        self.hash_with(TaggedItem { cost_since: UtcMillis(0), earlier_costs: None, ..self.tagged.clone() })
    }

    /// Hashes the entry with `tagged` as its tagged fields.
    fn hash_with(&self, mut tagged: TaggedItem) -> u64 {
        // A put cannot state these, and a client that computes the version cannot read all of them.
        (tagged.launch, tagged.conversion, tagged.merged_at) = (None, None, None);
        codec::version_of(&(self, tagged))
    }
}

impl StopSale {
    /// The version that a conditional request must state: a hash of the stop-sale.
    #[must_use]
    pub fn version(&self) -> u64 {
        codec::version_of(self)
    }
}

/// How a store event names its goods.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ItemRef {
    /// By the item's id.
    Id(ItemId),
    /// By a code, which `apply` looks up in the catalog.
    Code(Code),
}

impl From<ItemId> for ItemRef {
    fn from(item: ItemId) -> Self {
        Self::Id(item)
    }
}

/// Why the catalog refuses a command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CatalogRefusal {
    /// The item has no entry.
    UnknownItem(ItemId),
    /// No item has the code.
    UnknownCode(Code),
    /// The code belongs to this other item.
    CodeInUse(Code, ItemId),
    /// The entry lists the code twice, perhaps in two forms of one GTIN.
    RepeatedCode(Code),
    /// The entry lists the component twice.
    RepeatedComponent(ItemId),
    /// The entry exceeds [`MAX_ITEM_PARTS`], [`MAX_CATALOG_CODE_BYTES`] or [`crate::MAX_METADATA_ENTRIES`].
    TooLarge,
    /// The item would be both a kit and a component.
    NestedKit(ItemId),
    /// The item has rows, so it cannot become a kit.
    HasRows(ItemId),
    /// The item is a kit, so it cannot have a row.
    IsKit(ItemId),
    /// The catalog has [`MAX_CATALOG_ITEMS`] items.
    Full,
    /// The unit exceeds [`crate::MAX_UNIT_NAME_BYTES`] or [`crate::MAX_UNIT_DECIMALS`].
    InvalidUnit,
    /// The item has quantities whose meaning would change with its unit.
    UnitInUse(ItemId),
    /// The item is weighed, and neither its label nor the event states a weight, or the quantity could count labels or units.
    WeightRequired(ItemId),
    /// The scale-label rule at this position is malformed, overlaps an earlier one, or is one too many.
    InvalidScaleLabel(u64),
    /// The first item has been merged into the second.
    IsAlias(ItemId, ItemId),
    /// The request contradicts a merge.
    Merge(crate::MergeRefusal),
    /// A patch would create the first item, whose id is a code of the second.
    IdIsCode(ItemId, ItemId),
    /// An invoice cost is not in this currency, which is that of the item's cost.
    OtherCurrency(ItemId, crate::Currency),
    /// The request contradicts the closed periods.
    Period(crate::PeriodRefusal),
    /// A transfer of the item between stores, or its receipt, states an invoice cost.
    CostBetweenStores(ItemId),
    /// [`crate::MAX_STOPPED_LOTS`] lots are under a stop-sale.
    TooManyStoppedLots,
}
