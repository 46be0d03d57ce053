//! The response bodies of the reports on stock: its value at a time, and its movements in a period by item and in money.

use holdfast_model::{Currency, ItemId, ItemName, Reference, StoreId, StoreTotals, Unit};
use serde::{Deserialize, Serialize};

use crate::catalog::{Money, UnitTotal};
use crate::wire::macros::open_responses;

/// The stock on hand of some rows, at the costs of the report's time.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct StockValue {
    /// The value by currency.
    pub value: Vec<Money>,
    /// The quantities by unit.
    pub on_hand: Vec<UnitTotal>,
    /// The rows whose balance is not 0.
    pub items: u64,
    /// Those of them that have no cost, and so are missing from `value`.
    pub items_without_cost: u64,
    /// Those of them whose balance is negative, which lowers `value`.
    pub negative_items: u64,
    /// The part of `value` that comes from those rows. Absent if there is none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub negative_value: Vec<Money>,
}

/// How one item's balance changed in a period, as it is stocked. opening + received + returned + transferredIn − transferredOut − sold
/// − lost + found − toSupplier + corrected = closing.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ItemFigures {
    /// The stock on hand before the first day.
    pub opening: i64,
    /// Deliveries from suppliers.
    pub received: i64,
    /// Returns from customers.
    pub returned: i64,
    /// Arrivals from other stores, and cancelled transfers.
    pub transferred_in: i64,
    /// Shipments to other stores.
    pub transferred_out: i64,
    /// Sales and hand-overs.
    pub sold: i64,
    /// Waste, write-offs, negative adjustments and units missing at counts.
    pub lost: i64,
    /// Stock that counts found beyond the records.
    pub found: i64,
    /// Returns to suppliers.
    pub to_supplier: i64,
    /// Changes of the books alone: opening stock, imports, merges and other adjustments. It can be negative.
    pub corrected: i64,
    /// The stock on hand after the last day.
    pub closing: i64,
    /// Goods that were sent to the store and never arrived. They are a loss, but were never part of its balance.
    pub lost_in_transit: i64,
    /// The part of `corrected` with which new rows began.
    #[serde(default)]
    pub opening_stock: i64,
    /// The part of `transferredIn` that came back from the store's own cancelled transfers.
    #[serde(default)]
    pub transfer_cancelled: i64,
}

open_responses! {
    /// The value of the stock of some stores.
    StockValueReport {
        /// The time of the value, in RFC 3339, if the request named one.
        at?: Option<String>,
        /// The stores, ordered by id. A page can be short, and still have a `next`.
        stores: Vec<StoreValue>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<StoreId>,
    }

    /// The value of one store's stock.
    StoreValue {
        /// The store.
        store_id: StoreId,
        /// The sums of its categories.
        #[serde(flatten)]
        total: StockValue,
        /// Its categories by name, and last the items that have none.
        categories: Vec<CategoryValue>,
        /// The goods that other stores have shipped to it, and that have not arrived. They are no part of `value`.
        #[serde(default)]
        in_transit: StockValue,
    }

    /// One page of the stores' opening values, movements and closing values in a period.
    PeriodReport {
        /// The first day, such as `2026-12-01`.
        from: String,
        /// The last day.
        to: String,
        /// The time zone of the days.
        time_zone: String,
        /// True if the days are one or more whole closed periods. Such a report never changes.
        closed?: bool,
        /// The last closed day, if the days are not a closed period and there is one.
        closed_through?: Option<String>,
        /// The time of the oldest record, in RFC 3339, if a period was closed after its earlier records had been trimmed.
        ledger_starts_at?: Option<String>,
        /// The stores, ordered by id. A page can be short, and still have a `next`.
        stores: Vec<StorePeriod>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<String>,
    }

    /// One store's period in money.
    StorePeriod {
        /// The store.
        store_id: StoreId,
        /// The items that have stock or movements without a cost, which are missing from `values`.
        items_without_cost: u64,
        /// The figures, in the order of their currencies' codes.
        values: Vec<PeriodValue>,
    }

    /// A period in minor units of one currency. Each movement has the cost of its time, and each balance that of its date. A receipt
    /// has its invoice cost, if it states one. opening + earlierPeriods + received − priceVariance + returned + transferredIn −
    /// transferredOut − sold − lost + found − toSupplier + corrected + revaluation = closing. For the whole chain, inTransitOpening +
    /// inTransitEarlierPeriods + transferredOut − transferredIn − lostInTransit + inTransitRevaluation = inTransitClosing.
    PeriodValue {
        /// The ISO 4217 code of the currency.
        currency: Currency,
        /// The values of the item report's figures.
        #[serde(flatten)]
        figures: ItemFigures,
        /// The change in the value of the stock on hand that comes from changed costs.
        revaluation: i64,
        /// The goods on their way to the store before the first day.
        in_transit_opening: i64,
        /// The goods on their way to the store after the last day.
        in_transit_closing: i64,
        /// The change in the value of those goods that comes from changed costs.
        in_transit_revaluation: i64,
        /// How much more the invoices have charged than the items' costs.
        #[serde(default)]
        price_variance: i64,
        /// The value of the entries that were dated into closed periods after their close.
        #[serde(default)]
        earlier_periods: i64,
        /// The same for the goods in transit.
        #[serde(default)]
        in_transit_earlier_periods: i64,
        /// The part of `closing` that comes from negative balances.
        #[serde(default)]
        negative_closing: i64,
    }

    /// The value of one category in one store.
    CategoryValue {
        /// The category, or null for the items that have none.
        category: Option<Reference>,
        /// Its figures.
        #[serde(flatten)]
        total: StockValue,
    }

    /// One page of a store's items, with their movements in a period.
    ItemReport {
        /// The first day, such as `2026-11-24`.
        from: String,
        /// The last day.
        to: String,
        /// The time zone of the days, if the request or the chain has one. Otherwise they are in UTC.
        time_zone?: Option<String>,
        /// The items that have any figure, oldest row first. A page can be short or empty, and still have a `next`.
        items: Vec<ItemMovements>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<u64>,
    }

    /// One item of an item report. It includes the items that had been merged into it by the last day.
    ItemMovements {
        /// The item.
        item_id: ItemId,
        /// Its name in the catalog.
        name?: Option<ItemName>,
        /// Its category.
        category?: Option<Reference>,
        /// The unit of its quantities, if they are not whole pieces.
        unit?: Option<Unit>,
        /// Its figures.
        #[serde(flatten)]
        figures: ItemFigures,
        /// `closing` at the cost of the last day's end. Absent if the item has none, or the caller's role sees no costs.
        closing_value?: Option<Money>,
        /// `lost` and `lostInTransit`, each loss at the cost of its time. Absent in the same cases.
        lost_value?: Option<Money>,
        /// The losses of a time when the cost had another currency than `lostValue`. Absent if there are none.
        other_lost_values?: Vec<Money>,
    }
}

impl StockValueReport {
    /// Creates a page.
    #[must_use]
    pub const fn new(stores: Vec<StoreValue>, next: Option<StoreId>) -> Self {
        Self { at: None, stores, next }
    }
}

impl StoreValue {
    /// Creates the body from the store's total and that of each category.
    #[must_use]
    pub fn new(
        store_id: StoreId,
        total: StockValue,
        categories: Vec<(Option<Reference>, StockValue)>,
    ) -> Self {
        let categories = categories.into_iter().map(|(category, total)| CategoryValue { category, total });
        Self { store_id, total, categories: categories.collect(), in_transit: StockValue::default() }
    }
}

impl PeriodReport {
    /// Creates a page without stores.
    #[must_use]
    pub const fn new(from: String, to: String, time_zone: String) -> Self {
        Self {
            from,
            to,
            time_zone,
            closed: false,
            closed_through: None,
            ledger_starts_at: None,
            stores: Vec::new(),
            next: None,
        }
    }
}

impl StorePeriod {
    /// Creates a store without figures.
    #[must_use]
    pub const fn new(store_id: StoreId) -> Self {
        Self { store_id, items_without_cost: 0, values: Vec::new() }
    }

    /// Reads the totals that a close has stored.
    #[must_use]
    pub fn of_totals(store_id: StoreId, totals: &StoreTotals) -> Self {
        let values = totals.amounts.iter().map(|(currency, amounts)| {
            let mut value = PeriodValue::new(*currency);
            value.amounts_mut().zip(amounts).for_each(|(figure, amount)| *figure = *amount);
            value
        });
        Self { store_id, items_without_cost: totals.items_without_cost, values: values.collect() }
    }

    /// Converts the figures into the form in which a close stores them.
    #[must_use]
    pub fn into_totals(self) -> (StoreId, StoreTotals) {
        let amounts =
            self.values.into_iter().map(|mut it| (it.currency, it.amounts_mut().map(|it| *it).collect()));
        (
            self.store_id,
            StoreTotals { items_without_cost: self.items_without_cost, amounts: amounts.collect() },
        )
    }

    /// Extends the period by the one that follows it. Its balances at the end become those of `next`.
    pub fn extend(&mut self, mut next: Self) {
        for value in &mut self.values {
            (value.figures.closing, value.in_transit_closing, value.negative_closing) = (0, 0, 0);
        }
        next.values.iter_mut().for_each(|value| (value.figures.opening, value.in_transit_opening) = (0, 0));
        self.add(&next.values, 0);
        self.items_without_cost = self.items_without_cost.max(next.items_without_cost);
    }

    /// Opens the period as `closed` has closed. The difference from the stock's value at that time becomes that of earlier periods.
    pub fn open_as(&mut self, closed: &Self) {
        for value in &mut self.values {
            value.earlier_periods =
                value.earlier_periods.saturating_add(std::mem::take(&mut value.figures.opening));
            value.in_transit_earlier_periods = std::mem::take(&mut value.in_transit_opening);
        }
        for closed in &closed.values {
            let mut value = PeriodValue::new(closed.currency);
            (value.figures.opening, value.earlier_periods) =
                (closed.figures.closing, closed.figures.closing.saturating_neg());
            (value.in_transit_opening, value.in_transit_earlier_periods) =
                (closed.in_transit_closing, closed.in_transit_closing.saturating_neg());
            if value != PeriodValue::new(closed.currency) {
                self.add(&[value], 0);
            }
        }
    }

    /// Adds the figures of an item or of another store.
    pub fn add(&mut self, values: &[PeriodValue], items_without_cost: u64) {
        self.items_without_cost += items_without_cost;
        for mut value in values.iter().cloned() {
            let Some(sum) = self.values.iter_mut().find(|sum| sum.currency == value.currency) else {
                self.values.push(value);
                self.values.sort_by_cached_key(|sum| sum.currency.to_string());
                continue;
            };
            for (sum, amount) in sum.amounts_mut().zip(value.amounts_mut()) {
                *sum = sum.saturating_add(*amount);
            }
        }
    }
}

impl PeriodValue {
    /// Creates figures that are all 0.
    #[must_use]
    pub fn new(currency: Currency) -> Self {
        Self {
            currency,
            figures: ItemFigures::default(),
            revaluation: 0,
            in_transit_opening: 0,
            in_transit_closing: 0,
            in_transit_revaluation: 0,
            price_variance: 0,
            earlier_periods: 0,
            in_transit_earlier_periods: 0,
            negative_closing: 0,
        }
    }

    /// A closed period stores its amounts in this order, so append any new one.
    fn amounts_mut(&mut self) -> impl Iterator<Item = &mut i64> {
        self.figures.all_mut().into_iter().chain([
            &mut self.revaluation,
            &mut self.in_transit_opening,
            &mut self.in_transit_closing,
            &mut self.in_transit_revaluation,
            &mut self.price_variance,
            &mut self.earlier_periods,
            &mut self.in_transit_earlier_periods,
            &mut self.negative_closing,
        ])
    }
}

impl ItemFigures {
    /// Adds the figures of another row.
    pub fn add(&mut self, mut other: Self) {
        self.all_mut()
            .into_iter()
            .zip(other.all_mut())
            .for_each(|(sum, more)| *sum = sum.saturating_add(*more));
    }

    /// These begin the stored amounts of a closed period, so their order and their number must stay.
    const fn all_mut(&mut self) -> [&mut i64; 14] {
        [
            &mut self.opening,
            &mut self.received,
            &mut self.returned,
            &mut self.transferred_in,
            &mut self.transferred_out,
            &mut self.sold,
            &mut self.lost,
            &mut self.found,
            &mut self.to_supplier,
            &mut self.corrected,
            &mut self.closing,
            &mut self.lost_in_transit,
            &mut self.opening_stock,
            &mut self.transfer_cancelled,
        ]
    }
}

impl ItemReport {
    /// Creates a page on the days `from` and `to` of UTC, and those between them.
    #[must_use]
    pub const fn new(from: String, to: String, items: Vec<ItemMovements>, next: Option<u64>) -> Self {
        Self { from, to, time_zone: None, items, next }
    }
}

impl ItemMovements {
    /// The line of the item with this catalog `entry`, valued at its current cost.
    #[must_use]
    pub fn new(entry: holdfast_model::CatalogItem, figures: ItemFigures) -> Self {
        let value = |qty| Some(Money::of(qty, entry.tagged.exact_cost()?, entry.tagged.unit.as_ref()));
        Self {
            closing_value: value(figures.closing),
            lost_value: value(figures.lost.saturating_add(figures.lost_in_transit)),
            other_lost_values: Vec::new(),
            item_id: entry.item,
            name: entry.name,
            category: entry.tagged.category,
            unit: entry.tagged.unit,
            figures,
        }
    }
}
