//! The buyers' own record of a deferred replay, and the report of their activity.

use std::collections::BTreeMap;
use std::time::Duration;

use comfy_table::Table;
use holdfast_sdk::model::OrderId;
use serde_json::{Map, Value, json};

use crate::load::replay::baskets::Baskets;
use crate::output::tables::{numbers, table};

/// The units of one order, by what became of them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct OrderUnits {
    pub ordered: u64,
    /// Released before payment.
    pub abandoned: u64,
    /// Cancelled after payment, and refunded.
    pub cancelled: u64,
    pub fulfilled: u64,
    pub returned: u64,
}

/// Everything that the cluster has acknowledged or refused.
#[derive(Debug, Default)]
pub struct Tally {
    pub orders: BTreeMap<OrderId, OrderUnits>,
    pub orders_refused: u64,
    pub units_refused: u64,
    /// The orders that were sourced from more than one store.
    pub orders_split: u64,
    pub orders_abandoned: u64,
    pub orders_paid: u64,
    pub fulfillments: u64,
    pub moves: u64,
    pub cancellations: u64,
    pub returns: u64,
    pub returns_blocked: u64,
    pub write_offs: u64,
    pub counts: u64,
    /// The counts of a row that had committed units.
    pub counts_with_committed: u64,
    /// The units by which counts changed the cluster's rows, in either direction.
    pub units_corrected: u64,
}

/// The activity of a replay.
pub struct Report<'a> {
    pub found: &'a Baskets,
    pub lines_rejected: u64,
    pub tally: &'a Tally,
    pub elapsed: Duration,
}

impl Report<'_> {
    /// Each count with its JSON name and its label in the table.
    fn counts(&self) -> [(&'static str, &'static str, u64); 17] {
        let Self { found, tally, .. } = self;
        [
            ("lines", "lines", found.lines),
            ("linesRejected", "lines rejected", self.lines_rejected),
            ("basketsRejected", "baskets rejected", found.rejected),
            ("baskets", "baskets played", found.baskets.len() as u64),
            ("ordersRefusedForStock", "orders refused for stock", tally.orders_refused),
            ("ordersPlaced", "orders placed", tally.orders.len() as u64),
            ("ordersSplit", "orders from several stores", tally.orders_split),
            ("ordersAbandoned", "orders abandoned", tally.orders_abandoned),
            ("ordersPaid", "orders paid", tally.orders_paid),
            ("fulfillments", "fulfillments", tally.fulfillments),
            ("moves", "moves to other stores", tally.moves),
            ("cancellations", "cancellations refunded", tally.cancellations),
            ("returns", "returns", tally.returns),
            ("returnsBlocked", "returns blocked", tally.returns_blocked),
            ("writeOffs", "blocks written off", tally.write_offs),
            ("counts", "shelf counts", tally.counts),
            ("countsWithCommittedUnits", "shelf counts with committed units", tally.counts_with_committed),
        ]
    }

    pub fn value(&self) -> Value {
        let mut value: Map<String, Value> =
            self.counts().into_iter().map(|(name, _, count)| (name.to_owned(), json!(count))).collect();
        value.insert("seconds".to_owned(), json!(self.elapsed.as_secs_f64()));
        Value::Object(value)
    }

    pub fn table(&self) -> Table {
        let mut counts = table(&["replay", ""]);
        for (_, label, count) in self.counts() {
            counts.add_row(vec![label.to_owned(), count.to_string()]);
        }
        counts.add_row(vec!["seconds".to_owned(), format!("{:.2}", self.elapsed.as_secs_f64())]);
        numbers(counts, 1)
    }
}
