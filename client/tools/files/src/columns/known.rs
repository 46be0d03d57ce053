//! What the cluster's catalog says about items, as far as it decides how a file is read.

use std::collections::{HashMap, HashSet};
use std::convert::Infallible;

use holdfast_api::CatalogItem;
use holdfast_model::{
    Code, CodeIndex, Currency, Identified, ItemId, ItemName, ItemRef, Quantity, Reference, ScaleLabel,
    StoreId, Unit, identify,
};
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::header::Field;

#[derive(Default)]
struct KnownItem {
    unit: Option<Unit>,
    is_untracked: bool,
    min_shelf_life_days: u32,
    /// The currency of its cost, if it has one.
    currency: Option<Currency>,
    /// The units in a case, if all the barcodes of packages agree on it.
    case_size: Option<Quantity>,
    merged_into: Option<ItemId>,
    components: Vec<(ItemId, Quantity)>,
    /// The texts that a reader might trim or take for something else. Most items have none, so this costs little memory.
    untidy: Vec<(Field, String)>,
}

/// The units, aliases and barcodes of the catalog's items.
#[derive(Default)]
pub struct KnownItems {
    items: HashMap<ItemId, KnownItem>,
    codes: HashMap<String, (ItemId, Quantity)>,
    currencies: Vec<Currency>,
    spellings: HashMap<String, Vec<ItemId>>,
    /// The cluster's rules for the labels of scales.
    pub scale_labels: Vec<ScaleLabel>,
    /// The chain's time zone, by which a file's dates are past or not. `None` stands for UTC.
    pub time_zone: Option<TimeZone>,
    /// The items that have rows, which need no entry. Only `--split-variants` needs them.
    pub stocked: HashSet<ItemId>,
    /// For each ID in an import with `--split-variants`, the IDs of its variants, or none if it stays one item.
    pub variants: HashMap<ItemId, Vec<ItemId>>,
    /// Why an import cannot give these items the unit of their lines.
    pub unit_obstacles: HashMap<ItemId, &'static str>,
}

impl KnownItems {
    /// Adds a catalog entry.
    pub fn add(&mut self, entry: CatalogItem) {
        let mut sizes = entry.codes.iter().map(|code| code.qty).filter(|qty| *qty != Quantity::ONE);
        let case_size = sizes.next().filter(|first| sizes.all(|other| other == *first));
        for code in entry.codes {
            self.codes.insert(code.code.key().into_owned(), (entry.item_id.clone(), code.qty));
        }
        let texts = [
            (Field::Name, entry.name.as_ref().map(ItemName::as_str)),
            (Field::Category, entry.category.as_ref().map(Reference::as_str)),
            (Field::Supplier, entry.supplier.as_ref().map(Reference::as_str)),
            (Field::StopSale, entry.stop_sale.as_ref().map(|it| it.reason.as_str())),
        ];
        let untidy = texts.into_iter().filter_map(|(field, text)| {
            let is_untidy = |text: &&str| *text != text.trim() || text.starts_with(['\'', '=', '#']);
            Some((field, text.filter(|text| field == Field::StopSale || is_untidy(text))?.to_owned()))
        });
        let currency = entry.cost.as_ref().map(|cost| cost.currency);
        self.currencies.extend(currency.filter(|it| !self.currencies.contains(it)));
        let known = KnownItem {
            untidy: untidy.collect(),
            unit: entry.unit,
            is_untracked: !entry.tracked,
            min_shelf_life_days: entry.min_shelf_life_days,
            currency,
            case_size,
            merged_into: entry.merged_into,
            components: entry.components.into_iter().map(|part| (part.item_id, part.qty)).collect(),
        };
        self.items.insert(entry.item_id, known);
    }

    /// The chain's date at `time`.
    pub(super) fn date_at(&self, time: Timestamp) -> Date {
        self.time_zone.clone().unwrap_or(TimeZone::UTC).to_datetime(time).date()
    }

    pub(super) fn untidy_text(&self, item: &ItemId, field: Field) -> Option<&str> {
        let (_, text) = self.items.get(item)?.untidy.iter().find(|(known, _)| *known == field)?;
        Some(text)
    }

    /// Records the unit that an import is about to give an item.
    pub fn set_unit(&mut self, item: ItemId, unit: Unit) {
        self.items.entry(item).or_default().unit = Some(unit);
    }

    /// Returns whether the catalog has an entry for `item`.
    pub fn contains(&self, item: &ItemId) -> bool {
        self.items.contains_key(item)
    }

    /// Returns whether `item` has an entry, or is among [`Self::stocked`].
    pub fn exists(&self, item: &ItemId) -> bool {
        self.contains(item) || self.stocked.contains(item)
    }

    /// Returns whether `--split-variants` reads `item` as `variant`. Files other than an import's follow the cluster.
    pub(super) fn is_split(&self, item: &ItemId, variant: Option<&ItemId>) -> bool {
        match self.variants.get(item) {
            Some(variants) => !variants.is_empty(),
            None => !self.exists(item) || variant.is_some_and(|variant| self.exists(variant)),
        }
    }

    /// Returns whether `item` has no unit, and can have stock to measure.
    pub fn may_take_unit(&self, item: &ItemId) -> bool {
        self.unit_of(item).is_none() && !self.is_untracked(item) && self.components(item).is_empty()
    }

    pub(super) fn has_cost(&self, item: &ItemId) -> bool {
        self.items.get(item).is_some_and(|known| known.currency.is_some())
    }

    /// Returns whether any item has a cost, which shows that the caller's role sees costs.
    pub fn has_costs(&self) -> bool {
        !self.currencies.is_empty()
    }

    /// Returns the currency of the item's cost, or else that of all costs in the catalog.
    pub fn currency_of(&self, item: &ItemId) -> Option<Currency> {
        let only = self.currencies.first().copied().filter(|_| self.currencies.len() == 1);
        self.items.get(self.target(item)).and_then(|known| known.currency).or(only)
    }

    /// Notes an item that has an entry or a row, for [`Self::look_alike`].
    pub fn add_spelling(&mut self, item: ItemId) {
        self.spellings.entry(spelling_key(&item)).or_default().push(item);
    }

    /// Returns the existing item from which `item` differs only in case, accents or spaces, unless `item` exists too.
    pub fn look_alike(&self, item: &ItemId) -> Option<&ItemId> {
        if self.spellings.is_empty() || self.contains(item) {
            return None;
        }
        self.spellings.get(&spelling_key(item)).filter(|known| !known.contains(item))?.first()
    }

    pub(super) fn case_size(&self, item: &ItemId) -> Option<u64> {
        Some(self.items.get(self.target(item))?.case_size?.get())
    }

    /// Returns the items that have an entry.
    pub fn ids(&self) -> impl Iterator<Item = &ItemId> {
        self.items.keys()
    }

    /// Returns the items whose quantities the catalog states: as components of kits, or as the contents of a case.
    pub fn with_stated_quantities(&self) -> HashSet<&ItemId> {
        let parts = self.items.values().flat_map(|known| &known.components);
        let cases = self.codes.values().filter(|(_, units)| *units != Quantity::ONE);
        parts.chain(cases).map(|(item, _)| item).collect()
    }

    /// Returns whether any item has a unit.
    pub fn has_units(&self) -> bool {
        self.items.values().any(|known| known.unit.is_some())
    }

    /// Returns the unit of an item, or that of its target if it is an alias.
    pub fn unit_of(&self, item: &ItemId) -> Option<&Unit> {
        self.items.get(self.target(item))?.unit.as_ref()
    }

    /// Returns the item into which `item` was merged, or else `item`.
    pub fn target<'a>(&'a self, item: &'a ItemId) -> &'a ItemId {
        let merges = std::iter::successors(Some(item), |item| self.items.get(*item)?.merged_into.as_ref());
        // The pages of a catalog are not a snapshot, so they could show a cycle.
        merges.take(self.items.len() + 1).last().unwrap_or(item)
    }

    /// Returns the aliases of each item that has any.
    pub fn aliases(&self) -> HashMap<&ItemId, Vec<&ItemId>> {
        let mut aliases: HashMap<_, Vec<_>> = HashMap::new();
        for (alias, _) in self.items.iter().filter(|(_, known)| known.merged_into.is_some()) {
            aliases.entry(self.target(alias)).or_default().push(alias);
        }
        aliases
    }

    /// Returns whether the catalog says that an item has no stock.
    pub fn is_untracked(&self, item: &ItemId) -> bool {
        self.items.get(self.target(item)).is_some_and(|known| known.is_untracked)
    }

    /// Returns how many days before their date the lots of an item go off sale.
    pub fn min_shelf_life_days(&self, item: &ItemId) -> u32 {
        self.items.get(self.target(item)).map_or(0, |known| known.min_shelf_life_days)
    }

    /// Returns the components of a kit, and nothing for any other item.
    pub fn components(&self, item: &ItemId) -> &[(ItemId, Quantity)] {
        self.items.get(self.target(item)).map_or(&[], |known| &known.components)
    }

    /// Returns the item that has exactly this barcode, and the units that it stands for.
    pub fn owner(&self, code: &Code) -> Option<&(ItemId, Quantity)> {
        self.codes.get(&*code.key())
    }

    /// Reads an ID or a scan as the cluster does, except that items without an entry are unknown.
    pub(super) fn identify(&self, named: &ItemRef) -> Option<Identified> {
        let Ok(found) = identify(self, &self.scale_labels, named);
        found
    }
}

/// Items' IDs are compared as the cluster compares those of stores.
fn spelling_key(item: &ItemId) -> String {
    StoreId::new(item.as_str()).map_or_else(|_| item.as_str().to_lowercase(), |id| id.look_alike_key())
}

impl CodeIndex for KnownItems {
    type Error = Infallible;

    fn is_item(&self, item: &ItemId) -> Result<bool, Infallible> {
        Ok(self.items.contains_key(item))
    }

    fn item_with_key(&self, key: &str) -> Result<Option<(ItemId, Quantity)>, Infallible> {
        Ok(self.codes.get(key).cloned())
    }

    fn unit(&self, item: &ItemId) -> Result<Option<Unit>, Infallible> {
        Ok(self.unit_of(item).cloned())
    }
}
