//! Arranges the report on a period as lines that each add up from opening to closing: the stores, the goods in transit and the total.

use std::path::Path;

use holdfast_files::money;
use holdfast_sdk::api::{ItemFigures, PeriodReport, PeriodValue, StorePeriod};
use holdfast_sdk::model::{Currency, StoreId};
use serde::Serialize;
use serde_json::json;

use super::Kind::{Decimal, Flag, Text};
use super::{Column, save};
use crate::output::failure::CliResult;

const COLUMNS: &[Column] = &[
    ("kind", Text),
    ("storeId", Text),
    ("from", Text),
    ("to", Text),
    ("currency", Text),
    ("opening", Decimal),
    ("received", Decimal),
    ("returned", Decimal),
    ("transferredIn", Decimal),
    ("transferredOut", Decimal),
    ("sold", Decimal),
    ("lost", Decimal),
    ("found", Decimal),
    ("toSupplier", Decimal),
    ("corrected", Decimal),
    ("revaluation", Decimal),
    ("closing", Decimal),
    ("openingStock", Decimal),
    ("transferCancelled", Decimal),
    ("lostInTransit", Decimal),
    ("earlierPeriods", Decimal),
    ("priceVariance", Decimal),
    ("negativeClosing", Decimal),
    ("closed", Flag),
];

/// The stock that a line covers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum LineKind {
    /// One store's.
    Store,
    /// The goods on their way to the report's stores.
    InTransit,
    /// The sum of the other lines.
    Total,
}

/// One line, in minor units of its currency.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Line {
    /// The stock that it covers.
    pub kind: LineKind,
    /// The store of a store's line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub store_id: Option<StoreId>,
    /// The currency.
    pub currency: Currency,
    /// The balances and movements. `lost_in_transit` is a part of `lost`, and is 0 for a store.
    #[serde(flatten)]
    pub figures: ItemFigures,
    /// The change that comes from changed costs.
    pub revaluation: i64,
    /// The value of the entries that were dated into closed periods.
    pub earlier_periods: i64,
    /// The part of `received` by which the invoices exceed the items' costs, and which does not reach the stock's value.
    pub price_variance: i64,
    /// The part of `closing` that comes from negative balances.
    pub negative_closing: i64,
}

/// Returns a line for each store and currency, then those of the goods in transit if there were any, and then the totals.
pub fn lines(report: &PeriodReport) -> Vec<Line> {
    let line = |kind, store_id, value: &PeriodValue| Line {
        kind,
        store_id,
        currency: value.currency,
        figures: value.figures,
        revaluation: value.revaluation,
        earlier_periods: value.earlier_periods,
        price_variance: value.price_variance,
        negative_closing: value.negative_closing,
    };
    let Some(first) = report.stores.first() else { return Vec::new() };
    let (mut lines, mut total) = (Vec::new(), StorePeriod::new(first.store_id.clone()));
    for store in &report.stores {
        total.add(&store.values, 0);
        lines.extend(store.values.iter().map(|it| line(LineKind::Store, Some(store.store_id.clone()), it)));
    }
    lines.iter_mut().for_each(|line| line.figures.lost_in_transit = 0);
    let mut in_transit = Vec::from_iter(total.values.iter().map(in_transit));
    in_transit.retain(|value| *value != PeriodValue::new(value.currency));
    lines.extend(in_transit.iter().map(|value| line(LineKind::InTransit, None, value)));
    total.values.iter_mut().for_each(|value| value.figures.lost_in_transit = 0);
    total.add(&in_transit, 0);
    lines.extend(total.values.iter().map(|value| line(LineKind::Total, None, value)));
    lines
}

/// The goods in transit as if they were a store. Its `transferred_in` is the shipments less the arrivals, so that it adds up also for
/// a part of the chain.
fn in_transit(stores: &PeriodValue) -> PeriodValue {
    let mut value = PeriodValue::new(stores.currency);
    value.revaluation = stores.in_transit_revaluation;
    value.earlier_periods = stores.in_transit_earlier_periods;
    let unmoved = value.revaluation.saturating_add(value.earlier_periods);
    let it = &mut value.figures;
    (it.opening, it.closing) = (stores.in_transit_opening, stores.in_transit_closing);
    (it.lost, it.lost_in_transit) = (stores.figures.lost_in_transit, stores.figures.lost_in_transit);
    it.transferred_in = it.closing.saturating_sub(it.opening).saturating_add(it.lost).saturating_sub(unmoved);
    value
}

/// Writes the `lines` of `report`, with decimal amounts.
pub fn save_lines(path: &Path, report: &PeriodReport, lines: &[Line]) -> CliResult {
    let cells = |line: &Line| {
        let mut cells = json!(line);
        for cell in cells.as_object_mut().expect("a line is a struct").values_mut() {
            if let Some(amount) = cell.as_i64() {
                *cell = json!(money::decimal(amount, line.currency));
            }
        }
        (cells["from"], cells["to"]) = (json!(report.from), json!(report.to));
        cells["closed"] = json!(report.closed);
        cells
    };
    save(path, COLUMNS, lines.iter().map(cells))
}
