//! The response bodies of the reports on stock: its value now, and each item's movements in a period.

use holdfast_model::{ItemId, ItemName, Reference, StoreId, Unit};
use serde::{Deserialize, Serialize};

use crate::catalog::{Money, UnitTotal};
use crate::wire::macros::open_responses;

/// The stock on hand of some rows, at its current cost.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct StockValue {
    /// The value by currency. Goods in transit belong to no store, and are left out.
    pub value: Vec<Money>,
    /// The quantities by unit.
    pub on_hand: Vec<UnitTotal>,
    /// The rows whose balance is not 0.
    pub items: u64,
    /// Those of them that have no cost, and so are missing from `value`.
    pub items_without_cost: u64,
    /// Those of them whose balance is negative, which lowers `value`.
    pub negative_items: u64,
}

/// How one item's balance changed in a period, as it is stocked. opening + received + returned + transferredIn − transferredOut − sold
/// − lost + found − toSupplier + corrected = closing.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ItemFigures {
    /// The units on hand before the first day.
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
    /// Units that counts found beyond the records.
    pub found: i64,
    /// Returns to suppliers.
    pub to_supplier: i64,
    /// Changes of the books alone: opening stock, imports, merges and other adjustments. It can be negative.
    pub corrected: i64,
    /// The units on hand after the last day.
    pub closing: i64,
    /// Units that were sent to the store and never arrived. They are a loss, but were never part of its balance.
    pub lost_in_transit: i64,
}

open_responses! {
    /// The value of the stock of some stores.
    StockValueReport {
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
        /// The time zone of the days, if the request named one. Otherwise they are in UTC.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        time_zone: Option<String>,
        /// The time of the oldest record, in RFC 3339, if the ledger is trimmed beyond `from`. Earlier movements are then part of `opening`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        ledger_starts_at: Option<String>,
        /// The items that have any figure, oldest row first. A page can be short or empty, and still have a `next`.
        items: Vec<ItemMovements>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<u64>,
    }

    /// One item of an item report. It includes the items that were merged into it.
    ItemMovements {
        /// The item.
        item_id: ItemId,
        /// Its name in the catalog.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        name: Option<ItemName>,
        /// Its category.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        category: Option<Reference>,
        /// The unit of its quantities, if they are not whole pieces.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        unit: Option<Unit>,
        /// Its figures.
        #[serde(flatten)]
        figures: ItemFigures,
        /// `closing` at the current cost. Absent if the item has none, or the caller's role is limited.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        closing_value: Option<Money>,
        /// `lost` and `lostInTransit` at the current cost. Absent in the same cases.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lost_value: Option<Money>,
    }
}

impl StockValueReport {
    /// Creates a page.
    #[must_use]
    pub const fn new(stores: Vec<StoreValue>, next: Option<StoreId>) -> Self {
        Self { stores, next }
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
        Self { store_id, total, categories: categories.collect() }
    }
}

impl ItemReport {
    /// Creates a page on the days `from` and `to` of UTC, and those between them.
    #[must_use]
    pub const fn new(from: String, to: String, items: Vec<ItemMovements>, next: Option<u64>) -> Self {
        Self { from, to, time_zone: None, ledger_starts_at: None, items, next }
    }
}

impl ItemMovements {
    /// The line of the item with this catalog `entry`.
    #[must_use]
    pub fn new(entry: holdfast_model::CatalogItem, figures: ItemFigures) -> Self {
        let value = |qty| Some(Money::of(qty, entry.tagged.cost?, entry.tagged.unit.as_ref()));
        Self {
            closing_value: value(figures.closing),
            lost_value: value(figures.lost.saturating_add(figures.lost_in_transit)),
            item_id: entry.item,
            name: entry.name,
            category: entry.tagged.category,
            unit: entry.tagged.unit,
            figures,
        }
    }
}
