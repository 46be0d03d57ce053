//! Table formatting for rows, holds, transfers and ledger records, and the latency histograms that `bench`, `lag` and `replay`
//! share.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use comfy_table::{CellAlignment, Table, presets};
use hdrhistogram::Histogram;
use holdfast_files::cell_text::printable;
use holdfast_files::money;
use holdfast_sdk::api::{
    Hold, HoldLine, LotUnits, MergePreviewStore, OffSale, OrderEvent, Record, ReportedTotals, Row, Transfer,
};
use holdfast_sdk::model::{ItemId, SignalBasis, TradingState};
use serde_json::{Value, json};

use crate::cluster::known_items::Units;
use crate::output::amounts::by_unit;
use crate::output::row_name::row_name;

/// The longest duration that a latency histogram records. Longer ones are clamped to it, to bound the histogram's size.
const LONGEST: Duration = Duration::from_secs(24 * 3600);

/// Creates an empty, borderless table with a header.
pub fn table(header: &[&str]) -> Table {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_header(header);
    table
}

/// Creates a table with one right-aligned row.
pub fn one_row(header: &[&str], row: Vec<String>) -> Table {
    let mut table = table(header);
    table.add_row(row);
    numbers(table, 0)
}

/// Right-aligns the columns from index `first` onwards.
pub fn numbers(mut table: Table, first: usize) -> Table {
    for column in table.column_iter_mut().skip(first) {
        column.set_cell_alignment(CellAlignment::Right);
    }
    table
}

/// Creates a table whose `optional` columns appear only if some line has a value in them, which keeps the common case narrow. A
/// line may omit its last cells.
pub fn sparse_table(always: &[&str], optional: &[&str], lines: Vec<Vec<String>>) -> Table {
    let is_used =
        |column: &usize| lines.iter().any(|line| line.get(*column).is_some_and(|cell| !cell.is_empty()));
    let names = [always, optional].concat();
    let shown: Vec<usize> = (0..always.len()).chain((always.len()..names.len()).filter(is_used)).collect();
    let mut table = table(&shown.iter().map(|&column| names[column]).collect::<Vec<_>>());
    for line in &lines {
        let cell = |&column: &usize| printable(line.get(column).map_or("", String::as_str)).into_owned();
        table.add_row(shown.iter().map(cell).collect::<Vec<_>>());
    }
    table
}

/// Formats an optional cell.
pub fn or_blank(value: Option<impl ToString>) -> String {
    value.map_or_default(|value| value.to_string())
}

fn blank_if_zero(qty: u64) -> String {
    or_blank((qty > 0).then_some(qty))
}

/// Formats stock rows.
pub fn rows(rows: &[Row]) -> Table {
    rows_with(rows, None)
}

/// Formats stock rows, and flags those of stopped items and of stores that are not open.
pub fn rows_with(rows: &[Row], off_sale: Option<&OffSale>) -> Table {
    let stopped: HashSet<&str> = off_sale.iter().flat_map(|it| &it.item_ids).map(ItemId::as_str).collect();
    let stores = off_sale.iter().flat_map(|it| &it.stores);
    let states: HashMap<&str, TradingState> =
        stores.map(|it| (it.store_id.as_str(), it.trading_state)).collect();
    let line = |row: &Row| {
        let follows_shelf = row.signal_basis.as_deref() == Some(SignalBasis::Shelf.name());
        let signalled =
            i128::from(row.sellable) - i128::from(if follows_shelf { row.backorder_limit } else { 0 });
        let is_low = row.low_stock_at.is_some_and(|level| signalled <= i128::from(level));
        let (is_stopped, state) = (stopped.contains(row.item_id.as_str()), states.get(row.store_id.as_str()));
        let flags = [
            (row.oversold, "oversold"),
            (row.retired, "retired"),
            (is_low && !row.retired && !is_stopped, "low"),
            (is_stopped, "sale-stopped"),
            (state == Some(&TradingState::Paused), "store-paused"),
            (state == Some(&TradingState::Closed), "store-closed"),
        ];
        let flags: Vec<&str> = flags.iter().filter(|(set, _)| *set).map(|(_, name)| *name).collect();
        vec![
            row.store_id.clone(),
            row.item_id.clone(),
            row.available.to_string(),
            row.reserved.to_string(),
            row.on_hand.to_string(),
            row.sellable.to_string(),
            row.sold.to_string(),
            row.version.to_string(),
            row.last_seq.to_string(),
            flags.join(" "),
            blank_if_zero(row.committed),
            blank_if_zero(row.blocked),
            blank_if_zero(row.incoming),
            or_blank(row.preordered),
            or_blank(row.low_stock_at),
            or_blank(row.signal_basis.as_ref()),
            or_blank(row.planned_buffer),
            or_blank(row.ranking_buffer),
        ]
    };
    let always =
        ["store", "item", "available", "reserved", "on hand", "sellable", "sold", "version", "seq", "flags"];
    let optional = [
        "committed",
        "blocked",
        "incoming",
        "preordered",
        "low stock at",
        "signal basis",
        "planned buffer",
        "ranking buffer",
    ];
    numbers(sparse_table(&always, &optional, rows.iter().map(line).collect()), 2)
}

/// Formats a hold's lines.
pub fn hold(hold: &Hold) -> Table {
    hold_lines(&hold.lines)
}

/// Formats the lines of a hold or an order.
pub fn hold_lines(lines: &[HoldLine]) -> Table {
    let line = |line: &HoldLine| {
        let mut cells = vec![line.store_id.clone(), line.item_id.clone()];
        let counts =
            [line.requested, line.granted, line.reserved, line.confirmed, line.released, line.expired];
        cells.extend(counts.map(|count| count.to_string()));
        cells.extend([line.written_off, line.returned, line.picked, line.backordered].map(or_blank));
        cells.push(or_blank(line.expected_at.as_ref()));
        cells.push(reported(&line.reported));
        cells
    };
    let always = ["store", "item", "requested", "granted", "reserved", "confirmed", "released", "expired"];
    let optional = ["written off", "returned", "picked", "backordered", "expected at", "reported"];
    numbers(sparse_table(&always, &optional, lines.iter().map(line).collect()), 2)
}

/// Formats each reporter's total, as in `STAFF=2 TILL=1`.
fn reported(totals: &ReportedTotals) -> String {
    Vec::from_iter(totals.iter().map(|(reporter, qty)| format!("{reporter}={qty}"))).join(" ")
}

/// Formats the units on hand before and after a merge, one store per line.
pub fn merge_preview(stores: &[MergePreviewStore]) -> Table {
    let line = |store: &MergePreviewStore| {
        vec![
            store.store_id.to_string(),
            store.on_hand.to_string(),
            store.into_on_hand.map_or_else(|| "no row".to_owned(), |units| units.to_string()),
            store.after_add.to_string(),
            store.after_keep.map_or_else(|| "refused".to_owned(), |units| units.to_string()),
        ]
    };
    let header = ["store", "old item", "target", "after add", "after keep"];
    numbers(sparse_table(&header, &[], stores.iter().map(line).collect()), 1)
}

/// Formats holds, one per line.
pub fn holds(holds: &[Hold], units: &Units) -> Table {
    let line = |hold: &Hold| {
        vec![
            hold.hold_id.clone(),
            hold.status.clone(),
            hold.kind.as_deref().unwrap_or("RESERVATION").to_owned(),
            or_blank(hold.lines.first().map(|line| row_name(&line.store_id, &line.item_id))),
            hold.lines.len().to_string(),
            by_unit(&units.total(hold.lines.iter().map(|line| (&line.item_id, line.reserved))).to_vec()),
            or_blank(hold.expires_at.as_ref()),
            or_blank(hold.owner.as_ref()),
            or_blank(hold.order_id.as_ref()),
            or_blank(hold.reason.as_ref()),
        ]
    };
    let always = ["hold", "status", "kind", "first row", "lines", "reserved"];
    let optional = ["expires at", "owner", "order", "reason"];
    numbers(sparse_table(&always, &optional, holds.iter().map(line).collect()), 4)
}

/// Formats transfers and expected deliveries. A delivery has no source store.
pub fn transfers(transfers: &[Transfer]) -> Table {
    let line = |transfer: &Transfer| {
        vec![
            transfer.transfer_id.clone(),
            transfer.status.clone(),
            transfer.item_id.clone(),
            transfer.from_store_id.clone(),
            transfer.to_store_id.clone(),
            transfer.qty.to_string(),
            transfer.received.to_string(),
            transfer.in_transit.to_string(),
            transfer.shortfall.to_string(),
            transfer.returned.to_string(),
            or_blank(transfer.requested_qty.filter(|&requested| requested != transfer.qty)),
            or_blank(transfer.excess),
            or_blank(transfer.kind.as_ref()),
            or_blank(transfer.supplier.as_ref()),
            or_blank(transfer.cost.clone().map(|cost| money::format_cost(cost.into()))),
            or_blank(transfer.expected_at.as_ref()),
            or_blank(transfer.reference.as_ref()),
            reported(&transfer.reported),
        ]
    };
    let always = [
        "transfer",
        "status",
        "item",
        "from",
        "to",
        "qty",
        "received",
        "in transit",
        "shortfall",
        "returned",
    ];
    let optional =
        ["requested", "excess", "kind", "supplier", "cost", "expected at", "reference", "reported"];
    numbers(sparse_table(&always, &optional, transfers.iter().map(line).collect()), 5)
}

/// Formats units by lot in the notation of `holdfast lot check`.
fn lots(lots: &[LotUnits]) -> String {
    let one = |it: &LotUnits| {
        format!(
            "{}{}={}",
            or_blank(it.lot.as_ref()),
            it.expires_on.map_or_default(|date| format!("@{date}")),
            it.qty
        )
    };
    Vec::from_iter(lots.iter().map(one)).join(" ")
}

/// Formats ledger records.
pub fn records(records: &[Record]) -> Table {
    let always = [
        "seq",
        "at",
        "kind",
        "store",
        "item",
        "qty",
        "available",
        "reserved",
        "version",
        "by",
        "actor",
        "reason",
        "occurred at",
        "receipt",
    ];
    let line = |record: &Record| match record {
        Record::Movement(movement) => {
            let by = movement.order_id.as_ref().or(movement.hold_id.as_ref());
            let by = by.or(movement.transfer_id.as_ref()).or(movement.event_id.as_ref());
            vec![
                movement.seq.to_string(),
                movement.at.clone(),
                movement.kind.clone(),
                movement.store_id.clone(),
                movement.item_id.clone(),
                movement.qty.to_string(),
                movement.available.to_string(),
                movement.reserved.to_string(),
                movement.version.to_string(),
                or_blank(by),
                or_blank(movement.actor.as_ref()),
                or_blank(movement.reason.as_ref()),
                or_blank(movement.occurred_at.as_ref()),
                or_blank(movement.receipt_kind.as_ref()),
                or_blank(movement.committed),
                or_blank(movement.blocked),
                movement.signals.join(" "),
                String::new(),
                or_blank(movement.reference.as_ref()),
                or_blank(movement.reverses_seq),
                or_blank(movement.preordered),
                or_blank(movement.corrects.filter(|_| movement.reverses_seq.is_none())),
                or_blank(movement.reason_code.as_ref()),
                or_blank(movement.counted),
                or_blank(movement.book_entry.then_some("yes")),
                or_blank(movement.run_id.as_ref()),
                or_blank(movement.staff.as_ref()),
                lots(&movement.lots),
            ]
        }
        Record::Order(event) => {
            let mut cells = vec![event.seq.to_string(), event.at.clone(), event.kind.clone()];
            cells.resize(9, String::new());
            cells.extend([
                event.order_id.clone(),
                or_blank(event.actor.as_ref()),
                or_blank(event.reason.as_ref()),
            ]);
            cells.resize(17, String::new());
            cells.extend([or_blank(order_part(event)), or_blank(event.reference.as_ref()), String::new()]);
            cells
        }
    };
    let optional = [
        "committed",
        "blocked",
        "signals",
        "part",
        "reference",
        "reverses",
        "preordered",
        "corrects",
        "reason code",
        "counted",
        "book entry",
        "run",
        "staff",
        "lots",
    ];
    sparse_table(&always, &optional, records.iter().map(line).collect())
}

/// The name of the API key or token with which a record's command was sent.
pub fn actor(record: &Record) -> Option<&String> {
    match record {
        Record::Movement(movement) => movement.actor.as_ref(),
        Record::Order(event) => event.actor.as_ref(),
    }
}

/// The ID of the fulfillment, refund, return or edit that an order event records.
pub fn order_part(event: &OrderEvent) -> Option<&String> {
    event
        .fulfillment_id
        .as_ref()
        .or(event.refund_id.as_ref())
        .or(event.return_id.as_ref())
        .or(event.edit_id.as_ref())
}

/// Creates an auto-resizing histogram for durations in microseconds, with three significant digits.
pub fn histogram() -> Histogram<u64> {
    let mut histogram = Histogram::new(3).expect("three significant digits are allowed");
    histogram.auto(true);
    histogram
}

/// Adds a duration to a histogram of microseconds.
pub fn record(micros: &mut Histogram<u64>, taken: Duration) {
    let taken = taken.min(LONGEST).as_micros();
    micros
        .record(u64::try_from(taken).unwrap_or(u64::MAX))
        .expect("a histogram that grows takes every duration");
}

/// Returns a quantile of a histogram of microseconds, in milliseconds.
pub fn millis(micros: &Histogram<u64>, quantile: f64) -> f64 {
    micros.value_at_quantile(quantile) as f64 / 1000.0
}

/// Returns the count and percentiles of a histogram of microseconds as JSON, in milliseconds.
pub fn latency(micros: &Histogram<u64>) -> Value {
    json!({
        "count": micros.len(), "p50": millis(micros, 0.5), "p90": millis(micros, 0.9), "p99": millis(micros, 0.99),
        "p999": millis(micros, 0.999), "max": millis(micros, 1.0),
    })
}

/// The number of digest digits shown, which is enough to see that two digests differ.
const DIGEST_DIGITS: usize = 12;

/// Abbreviates a digest for display.
pub fn short_digest(digest: &str) -> String {
    digest.chars().take(DIGEST_DIGITS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn latencies_are_reported_in_milliseconds() {
        let mut micros = histogram();
        for millis in 1..=100 {
            record(&mut micros, Duration::from_millis(millis));
        }
        record(&mut micros, Duration::MAX);
        let summary = latency(&micros);
        assert_eq!(summary["count"], 101);
        let near =
            |name: &str, expected: f64| (summary[name].as_f64().unwrap() - expected).abs() < expected / 100.0;
        assert!(near("p50", 51.0) && near("p99", 100.0) && near("max", 86_400_000.0), "{summary}");
    }

    #[test]
    fn optional_columns_appear_only_when_used_and_cells_are_escaped() {
        let lines = [&["a\u{1b}", "", "", "x"][..], &["b"]];
        let lines = lines.map(|line| line.iter().map(|cell| (*cell).to_owned()).collect()).to_vec();
        let text = sparse_table(&["one", "two"], &["three", "four"], lines).to_string();
        assert_eq!(Vec::from_iter(text.split_whitespace()), ["one", "two", "four", "a\\u{1b}", "x", "b"]);
    }

    #[test]
    fn an_empty_histogram_has_latencies_of_zero() {
        assert_eq!(latency(&histogram())["max"], 0.0);
    }
}
