//! Totals a report's losses by unit and at the costs of their times. The summaries keep only quantities, so a cost that is dated
//! back applies to the past too.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};

use holdfast_api::{LostItem, Money, MoneyTotals, UnitTotal, UnitTotals, ValuedLosses};
use holdfast_model::{Amount, CatalogItem, Currency, ItemId, UtcMillis};

/// The most items that a report lists.
const MAX_LISTED_ITEMS: usize = 50;

/// Returns an item's [`crate::books::valued_entry`].
pub type CatalogLookup<'a> = &'a dyn Fn(&ItemId) -> CatalogItem;

pub fn money(amount_minor: i64, currency: Currency) -> Money {
    Money::of(amount_minor, Amount::new(1, currency).expect("1 is a valid amount"), None)
}

/// Takes an item's main value out of its `values` by currency: that in the `currency` of its cost, or else the first.
pub fn split(mut values: Vec<Money>, currency: Option<Currency>) -> (Option<Money>, Vec<Money>) {
    let position = values.iter().position(|value| Some(value.currency) == currency);
    let main = (!values.is_empty()).then(|| values.remove(position.unwrap_or(0)));
    (main.or_else(|| Some(money(0, currency?))), values)
}

/// The losses of one day, store, reason or item.
#[derive(Clone, Default)]
pub struct LossTotals {
    value: MoneyTotals,
    by_unit: UnitTotals,
}

impl LossTotals {
    pub fn add(&mut self, loss: &Loss<'_>) {
        self.by_unit.add(loss.qty, loss.entry.tagged.unit.as_ref());
        loss.value.iter().for_each(|value| self.value.add(value));
    }

    /// Adds the losses of `other`.
    pub fn merge(&mut self, other: &Self) {
        other.value.to_vec().iter().for_each(|value| self.value.add(value));
        other.by_unit.to_vec().iter().for_each(|total| self.by_unit.add(total.qty, total.unit.as_ref()));
    }

    /// The key that sorts the largest losses first. Without costs, it is 0.
    pub fn rank(&self) -> Reverse<i64> {
        Reverse(self.value.to_vec().iter().map(|value| value.amount_minor).max().unwrap_or(0))
    }

    pub fn finish(&self) -> ValuedLosses {
        ValuedLosses::new(self.value.to_vec(), self.by_unit.to_vec())
    }
}

/// Units of one item. Each is rounded to minor units once, so that all totals agree.
pub struct Loss<'a> {
    entry: &'a CatalogItem,
    qty: i64,
    value: Option<Money>,
}

pub struct Valuation<'a> {
    lookup: CatalogLookup<'a>,
    entries: HashMap<ItemId, CatalogItem>,
    /// Each item's lost units, their value, and whether any had no cost at their time.
    by_item: BTreeMap<ItemId, (i64, MoneyTotals, bool)>,
    found: LossTotals,
}

impl<'a> Valuation<'a> {
    pub fn new(lookup: CatalogLookup<'a>) -> Self {
        Self { lookup, entries: HashMap::new(), by_item: BTreeMap::new(), found: LossTotals::default() }
    }

    /// Returns the units in the item's current unit, and their value.
    fn value(&mut self, item: &ItemId, at: UtcMillis, qty: i64) -> (i64, Option<Money>) {
        let entry = self.entries.entry(item.clone()).or_insert_with(|| (self.lookup)(item));
        let conversion = entry.tagged.conversion.filter(|conversion| at <= conversion.at);
        let qty = qty.saturating_mul(conversion.map_or(1, |conversion| conversion.factor.cast_signed()));
        (qty, entry.tagged.cost_at(at).map(|cost| Money::of(qty, cost, entry.tagged.unit.as_ref())))
    }

    /// Adds a loss to its item, and returns it for the other totals.
    pub fn lose(&mut self, item: &ItemId, at: UtcMillis, qty: i64) -> Loss<'_> {
        let (qty, value) = self.value(item, at, qty);
        let entry = &self.entries[item];
        let (units, total, lacks_cost) = self.by_item.entry(entry.item.clone()).or_default();
        *lacks_cost |= value.is_none();
        *units = units.saturating_add(qty);
        value.iter().for_each(|value| total.add(value));
        Loss { entry, qty, value }
    }

    pub fn find(&mut self, item: &ItemId, at: UtcMillis, qty: i64) {
        let (qty, value) = self.value(item, at, qty);
        self.found.add(&Loss { entry: &self.entries[item], qty, value });
    }

    /// What counts have found, at cost and by unit.
    pub fn found(&self) -> (Vec<Money>, Vec<UnitTotal>) {
        (self.found.value.to_vec(), self.found.by_unit.to_vec())
    }

    /// The items with the largest losses by value, followed by those without a cost, and the number of all items without one.
    pub fn largest_losses(&self) -> (Vec<LostItem>, u64) {
        let lost = self.by_item.iter().filter(|(_, (qty, ..))| *qty != 0);
        let without_cost = lost.clone().filter(|(_, (.., lacks_cost))| *lacks_cost).count() as u64;
        let mut items = Vec::from_iter(lost.map(|(item, (qty, total, lacks_cost))| {
            let entry = self.entries.get(item).cloned().unwrap_or_else(|| (self.lookup)(item));
            let (value, others) =
                split(total.to_vec(), entry.tagged.cost.filter(|_| !lacks_cost).map(Amount::currency));
            let mut line = LostItem::new(entry, *qty, value);
            line.other_values = others;
            line
        }));
        items
            .sort_by_key(|item| Reverse((item.value.as_ref().map(|it| it.amount_minor), item.whole_units())));
        items.truncate(MAX_LISTED_ITEMS);
        (items, without_cost)
    }
}
