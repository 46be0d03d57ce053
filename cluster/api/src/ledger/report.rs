//! The response body of `GET /report`.

use serde::{Deserialize, Serialize};

use holdfast_model::{CatalogItem, ItemId, ItemName, Unit};

use crate::catalog::{Money, UnitTotal};
use crate::wire::macros::open_responses;

/// Losses, each at the cost of its time, and by unit.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ValuedLosses {
    /// The value by currency. Absent if no lost item has a cost, or the caller's role sees no costs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_value: Vec<Money>,
    /// The quantities by unit. Absent if nothing was lost.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_by_unit: Vec<UnitTotal>,
}

impl ValuedLosses {
    /// Creates the totals.
    #[must_use]
    pub const fn new(lost_value: Vec<Money>, lost_by_unit: Vec<UnitTotal>) -> Self {
        Self { lost_value, lost_by_unit }
    }
}

/// The promises, counts and losses of some stores on some days. A promise is a line of a paid or committed deferred order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ReportFigures {
    /// The lines that were fulfilled without a shortage.
    pub kept: i64,
    /// The lines of which units were cancelled or substituted for lack of goods.
    pub broken: i64,
    /// The part of `broken` for which the buyer got another item.
    pub substituted: i64,
    /// The lines that went, in whole or in part, to another store for lack of goods. They are kept or broken there.
    pub moved: i64,
    /// The counts of rows.
    pub counts: i64,
    /// The counts that agreed with the records.
    pub exact_counts: i64,
    /// The units that were wasted, written off, adjusted away, lost in transit or missing at a count. It adds grams to pieces, which
    /// `lostByUnit` keeps apart.
    pub lost_units: i64,
    /// The units that counts found beyond the records.
    pub found_units: i64,
    /// The pieces that were sold or handed over. A line of a weighed or measured item counts as one.
    #[serde(default)]
    pub sold_items: i64,
}

open_responses! {
    /// Promises, counts and losses over a range of days.
    Report {
        /// The first day, such as `2026-11-24`.
        from: String,
        /// The last day.
        to: String,
        /// The time zone of the days, if the request named one. Otherwise they are in UTC.
        time_zone?: Option<String>,
        /// Whether the node has read its whole ledger. If not, the figures are partial: repeat the request.
        complete: bool,
        /// The ledger records that the node has yet to read.
        unread_records: u64,
        /// The time of the oldest record, in RFC 3339, if the ledger is trimmed beyond `from`. Earlier figures may be missing.
        ledger_starts_at?: Option<String>,
        /// The sums over all days and stores.
        total: ReportFigures,
        /// Every day of the range.
        days: Vec<ReportDay>,
        /// The stores that have any figure, by id.
        stores: Vec<ReportStore>,
        /// The losses by reason, largest first: by value, and then by units.
        losses: Vec<ReportLoss>,
        /// All losses.
        #[serde(flatten)]
        valued: ValuedLosses,
        /// What counts found beyond the records, at cost. Absent like `lostValue`.
        found_value?: Vec<Money>,
        /// The same by unit, because `foundUnits` adds grams to pieces. Absent if nothing was found.
        found_by_unit?: Vec<UnitTotal>,
        /// The lost items that have no cost, and so are missing from `lostValue`. Absent if there are none.
        items_without_cost?: Option<u64>,
        /// The 50 items with the largest losses by value. Those without a cost follow, by their whole units.
        lost_items?: Vec<LostItem>,
    }

    /// The losses of one item.
    LostItem {
        /// The item.
        item_id: ItemId,
        /// Its name in the catalog.
        name?: Option<ItemName>,
        /// The unit of its quantity, if that is not whole pieces.
        unit?: Option<Unit>,
        /// The lost quantity, as it is stocked.
        qty: i64,
        /// Its value, with each loss at the cost of its time, if the item has one.
        value?: Option<Money>,
        /// The losses of a time when the cost had another currency than `value`. Absent if there are none.
        other_values?: Vec<Money>,
    }

    /// One day of a report.
    ReportDay {
        /// The day, in the report's time zone.
        date: String,
        /// Its figures.
        #[serde(flatten)]
        figures: ReportFigures,
        /// Its losses.
        #[serde(flatten)]
        valued: ValuedLosses,
    }

    /// One store of a report.
    ReportStore {
        /// The store.
        store_id: String,
        /// Its figures.
        #[serde(flatten)]
        figures: ReportFigures,
        /// Its losses.
        #[serde(flatten)]
        valued: ValuedLosses,
    }

    /// The units that were lost for one reason.
    ReportLoss {
        /// The reason as it was entered, or `missing at a count`, `lost in transit` or `other`.
        reason: String,
        /// The units.
        units: i64,
        /// The same losses by unit and at cost.
        #[serde(flatten)]
        valued: ValuedLosses,
    }
}

impl std::ops::AddAssign for ReportFigures {
    fn add_assign(&mut self, other: Self) {
        self.kept += other.kept;
        self.broken += other.broken;
        self.substituted += other.substituted;
        self.moved += other.moved;
        self.counts += other.counts;
        self.exact_counts += other.exact_counts;
        self.lost_units = self.lost_units.saturating_add(other.lost_units);
        self.found_units = self.found_units.saturating_add(other.found_units);
        self.sold_items = self.sold_items.saturating_add(other.sold_items);
    }
}

impl LostItem {
    /// The line of the item with this catalog `entry`.
    #[must_use]
    pub fn new(entry: CatalogItem, qty: i64, value: Option<Money>) -> Self {
        Self {
            item_id: entry.item,
            name: entry.name,
            unit: entry.tagged.unit,
            qty,
            value,
            other_values: Vec::new(),
        }
    }

    /// The quantity in millionths of a piece or of a whole unit, by which items without a cost are ranked.
    #[must_use]
    pub fn whole_units(&self) -> i128 {
        let decimals = self.unit.as_ref().map_or(0, Unit::decimals);
        i128::from(self.qty) * 10_i128.pow(holdfast_model::MAX_UNIT_DECIMALS.saturating_sub(decimals).into())
    }
}

impl Report {
    /// A complete report of `days`, which are consecutive.
    #[must_use]
    pub fn new(
        days: Vec<(String, ReportFigures)>,
        stores: Vec<(String, ReportFigures)>,
        losses: Vec<(String, i64)>,
    ) -> Self {
        let mut total = ReportFigures::default();
        for (_, figures) in &days {
            total += *figures;
        }
        let [from, to] = [days.first(), days.last()].map(|day| day.map_or_default(|(date, _)| date.clone()));
        Self {
            from,
            to,
            time_zone: None,
            complete: true,
            unread_records: 0,
            ledger_starts_at: None,
            total,
            days: days
                .into_iter()
                .map(|(date, figures)| ReportDay { date, figures, valued: ValuedLosses::default() })
                .collect(),
            stores: stores
                .into_iter()
                .map(|(store_id, figures)| ReportStore { store_id, figures, valued: ValuedLosses::default() })
                .collect(),
            losses: losses
                .into_iter()
                .map(|(reason, units)| ReportLoss { reason, units, valued: ValuedLosses::default() })
                .collect(),
            valued: ValuedLosses::default(),
            found_value: Vec::new(),
            found_by_unit: Vec::new(),
            items_without_cost: None,
            lost_items: Vec::new(),
        }
    }
}
