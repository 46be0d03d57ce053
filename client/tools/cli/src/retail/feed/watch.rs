//! `holdfast watch`: streams the change feed to standard output.

use clap::Args;
use futures_util::StreamExt;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::row_name::{self, RowId, row_name};
use holdfast_engines::output::tables::{actor, order_part};
use holdfast_files::cell_text::printable;
use holdfast_sdk::api::{Cursor, Movement, OrderEvent, Record};
use holdfast_sdk::model::{ItemId, Signal, SignalError, StoreId};
use holdfast_sdk::{Client, Error, FeedError, FeedEvent, FeedFilter};
use serde::Serialize;

use crate::retail::orders::output::units;

/// Arguments of `holdfast watch`.
#[derive(Debug, Args)]
pub struct Watch {
    /// Show only movements of these rows
    #[arg(value_name = "STORE/ITEM", value_parser = row_name::parse, conflicts_with_all = ["store", "item"])]
    rows: Vec<RowId>,
    /// Show only records of this store, including the order events that --kind names. May be repeated
    #[arg(long, value_name = "STORE")]
    store: Vec<StoreId>,
    /// Show only records of this item. May be repeated
    #[arg(long, value_name = "ITEM")]
    item: Vec<ItemId>,
    /// Show only records of this kind, such as SOLD. May be repeated
    #[arg(long, value_name = "KIND", value_delimiter = ',')]
    kind: Vec<String>,
    /// Show only movements with this signal: LOW_STOCK, OUT_OF_STOCK, BACK_IN_STOCK or LOW_STOCK_CLEARED. May be repeated
    #[arg(long, value_name = "SIGNAL", value_delimiter = ',', value_parser = signal)]
    signal: Vec<Signal>,
    /// Start after this cursor or sequence number, or at the oldest retained record with 0 [default: from now on]
    #[arg(long, value_name = "CURSOR")]
    after: Option<Cursor>,
    /// Exit after this many records
    #[arg(long, value_name = "RECORDS", value_parser = clap::value_parser!(u64).range(1..))]
    count: Option<u64>,
}

/// Parses a signal. Also accepts the spelling of the other options' values, such as `low-stock`.
pub fn signal(text: &str) -> Result<Signal, SignalError> {
    text.replace('-', "_").to_ascii_uppercase().parse()
}

impl Watch {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let (stores, items) = if self.rows.is_empty() {
            (self.store, self.item)
        } else {
            row_name::stores_and_items(&self.rows)
        };
        let filter = FeedFilter { stores, items, kinds: self.kind };
        let mut feed = client.subscribe_to_signals(self.after, &filter, &self.signal);
        let (mut left, mut has_seen_any) = (self.count.unwrap_or(u64::MAX), false);
        while let Some(next) = feed.next().await {
            match next {
                Ok(event) => {
                    has_seen_any = true;
                    if !is_selected(&self.rows, &event) {
                        continue;
                    }
                    left -= u64::from(matches!(event, FeedEvent::Record { .. }));
                    if !out.stream(text(event, out.is_json()))? || left == 0 {
                        return Ok(());
                    }
                }
                // Reconnect only if the feed has worked before: endpoints that never responded are more likely wrong than down.
                Err(FeedError::Client(error @ Error::Unavailable { .. })) if has_seen_any => {
                    out.failure(&error.into());
                }
                Err(error) => return Err(failure(error)),
            }
        }
        Ok(())
    }
}

fn is_selected(rows: &[RowId], event: &FeedEvent) -> bool {
    let FeedEvent::Record { record, .. } = event else { return true };
    let Record::Movement(movement) = &**record else { return true };
    rows.is_empty() || row_name::is_among(rows, &movement.store_id, &movement.item_id)
}

/// A line of the feed, as a node sends it.
#[derive(Serialize)]
struct JsonLine {
    cursor: Cursor,
    #[serde(skip_serializing_if = "Option::is_none")]
    record: Option<Record>,
}

/// Formats a feed event as one line. Bookmarks, which carry only a cursor to report progress, are printed only in JSON format.
fn text(event: FeedEvent, is_json: bool) -> String {
    match event {
        event if is_json => {
            let (cursor, record) = match event {
                FeedEvent::Record { cursor, record } => (cursor, Some(*record)),
                FeedEvent::Bookmark { cursor } => (cursor, None),
            };
            let line = JsonLine { cursor, record };
            serde_json::to_string(&line).expect("a feed line has string keys") + "\n"
        }
        FeedEvent::Record { cursor, record } => line(&cursor, &record),
        FeedEvent::Bookmark { .. } => String::new(),
    }
}

fn line(cursor: &Cursor, record: &Record) -> String {
    let (at, what, more) = match record {
        Record::Movement(movement) => (&movement.at, movement_summary(movement), movement_details(movement)),
        Record::Order(event) => {
            (&event.at, order_summary(event), [&event.payment_id, &event.reason, &event.reference])
        }
    };
    let mut line = format!("{cursor:<18} {at} {what}");
    for more in more.into_iter().flatten() {
        line.push_str("  ");
        line.push_str(more);
    }
    if let Record::Movement(Movement { occurred_at, receipt_kind, .. }) = record {
        let occurred = occurred_at.as_ref().map(|at| format!("  occurred {at}"));
        line.extend(receipt_kind.as_ref().map(|kind| format!("  {kind}")).into_iter().chain(occurred));
    }
    line.extend(annotations(record).iter().map(|text| format!("  {text}")));
    line.extend(actor(record).map(|actor| format!("  actor {actor}")));
    format!("{}\n", printable(&line))
}

/// Returns what a movement reverses, its other balances, signals, reason code and run, or the part of an order that an event records.
fn annotations(record: &Record) -> Vec<String> {
    match record {
        Record::Movement(movement) => {
            let balances = [
                ("committed", movement.committed),
                ("blocked", movement.blocked),
                ("preordered", movement.preordered),
            ];
            let balances = balances.into_iter().filter_map(|(name, qty)| Some(format!("{name} {}", qty?)));
            let reversed = movement.reverses_seq.map(|seq| format!("reverses {seq}"));
            let labels = movement.signals.iter().chain(&movement.reason_code).chain(&movement.run_id);
            reversed.into_iter().chain(balances).chain(labels.cloned()).collect()
        }
        Record::Order(event) => {
            let lines = (!event.lines.is_empty()).then(|| units(&event.lines));
            let parts = Vec::from_iter(order_part(event).cloned().into_iter().chain(lines));
            if parts.is_empty() { parts } else { vec![parts.join(": ")] }
        }
    }
}

fn movement_summary(movement: &Movement) -> String {
    let row = row_name(&movement.store_id, &movement.item_id);
    format!(
        "{:<12} {row:<24} {:>6}  available {:>6}  reserved {:>6}",
        movement.kind, movement.qty, movement.available, movement.reserved
    )
}

/// Returns the ID of the order, hold, transfer or event that caused a movement, followed by its reason and reference.
fn movement_details(movement: &Movement) -> [&Option<String>; 3] {
    let by = [&movement.order_id, &movement.hold_id, &movement.transfer_id, &movement.event_id];
    let by = by.into_iter().find(|id| id.is_some()).unwrap_or(&None);
    [by, &movement.reason, &movement.reference]
}

fn order_summary(event: &OrderEvent) -> String {
    format!("{:<22} {} is {}", event.kind, event.order_id, event.status)
}

fn failure(error: FeedError) -> Failure {
    match error {
        FeedError::Client(error) => error.into(),
        error => Failure::Check(error.to_string()),
    }
}
