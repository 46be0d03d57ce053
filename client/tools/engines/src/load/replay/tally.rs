//! Collects the counts and latencies of a replay's buyers and formats them as its report.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use comfy_table::Table;
use hdrhistogram::Histogram;
use holdfast_sdk::api::Problem;
use holdfast_sdk::model::ItemId;
use serde_json::{Value, json};

use super::baskets::{Basket, RowKey};
use crate::output::tables::{histogram, latency, millis, numbers, record, table};

/// The number of items listed in the report of shortages.
const MOST_MISSED: usize = 10;

/// How baskets are sent to the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BasketKind {
    /// Each basket becomes a hold, which is then confirmed or released.
    Holds,
    /// Each basket becomes an order, which is then paid or cancelled.
    Orders,
}

/// The kinds of request that a buyer sends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Operation {
    /// Creates a hold or places an order.
    Reserve,
    /// Confirms the hold or pays the order.
    Confirm,
    /// Releases the hold or cancels the order.
    Release,
}

impl Operation {
    const ALL: [Self; 3] = [Self::Reserve, Self::Confirm, Self::Release];

    const fn name(self, trade: BasketKind) -> &'static str {
        match (trade, self) {
            (BasketKind::Holds, Self::Reserve) => "reserve",
            (BasketKind::Holds, Self::Confirm) => "confirm",
            (BasketKind::Holds, Self::Release) => "release",
            (BasketKind::Orders, Self::Reserve) => "place",
            (BasketKind::Orders, Self::Confirm) => "pay",
            (BasketKind::Orders, Self::Release) => "cancel",
        }
    }
}

/// The counts and latencies that one or more buyers recorded.
pub struct Tally {
    /// The indexes of sold baskets that `count_sales` has not counted yet.
    sales: Vec<usize>,
    /// The number of baskets that were reserved and sold.
    pub baskets_sold: u64,
    /// The number of baskets refused for insufficient stock.
    pub refused: u64,
    /// The number of baskets that were reserved and released.
    pub released: u64,
    /// The total units sold.
    pub units: u64,
    /// The units sold, by row.
    pub sold: BTreeMap<RowKey, u64>,
    /// The stock shortfall of refused baskets (units requested minus units available), summed by item.
    missed: BTreeMap<ItemId, u64>,
    /// The latencies of each operation in microseconds, including retries.
    micros: [Histogram<u64>; 3],
}

impl Tally {
    pub fn new() -> Self {
        Self {
            sales: Vec::new(),
            baskets_sold: 0,
            refused: 0,
            released: 0,
            units: 0,
            sold: BTreeMap::new(),
            missed: BTreeMap::new(),
            micros: [histogram(), histogram(), histogram()],
        }
    }

    /// Merges in another buyer's tally.
    pub fn add(&mut self, other: Self) {
        self.sales.extend(other.sales);
        self.baskets_sold += other.baskets_sold;
        self.refused += other.refused;
        self.released += other.released;
        self.units += other.units;
        for (row, units) in other.sold {
            *self.sold.entry(row).or_default() += units;
        }
        for (item, units) in other.missed {
            *self.missed.entry(item).or_default() += units;
        }
        for (mine, theirs) in self.micros.iter_mut().zip(other.micros) {
            mine.add(theirs).expect("histograms of one kind add up");
        }
    }

    /// Records the latency of an operation that started at `since` and has just finished.
    pub fn record_latency(&mut self, operation: Operation, since: Instant) {
        record(&mut self.micros[operation as usize], since.elapsed());
    }

    /// Records that the basket at index `place` was sold.
    pub fn record_sale(&mut self, place: usize) {
        self.sales.push(place);
    }

    /// Adds the recorded sales to the totals. This runs after the buyers finish, so that it does not slow the measured run.
    pub fn count_sales(&mut self, baskets: &[Basket]) {
        for place in std::mem::take(&mut self.sales) {
            self.baskets_sold += 1;
            for line in &baskets[place].lines {
                let units = line.qty.get();
                self.units += units;
                *self.sold.entry((line.store_id.clone(), line.item_id.clone())).or_default() += units;
            }
        }
    }

    /// Records a refused basket and its shortages. `problem` lists every line that lacked stock.
    pub fn record_refusal(&mut self, problem: &Problem) {
        self.refused += 1;
        let lines = problem.more.get("lines").and_then(Value::as_array);
        for line in lines.into_iter().flatten() {
            let units = |name: &str| line[name].as_u64().unwrap_or_default();
            if let Some(item) = line["itemId"].as_str().and_then(|item| ItemId::new(item).ok()) {
                *self.missed.entry(item).or_default() +=
                    units("requested").saturating_sub(units("available"));
            }
        }
    }

    /// Returns the items with the largest shortages, largest first, with the units that were missing.
    fn most_missed(&self) -> Vec<(&ItemId, u64)> {
        let mut missed: Vec<_> = self.missed.iter().map(|(item, units)| (item, *units)).collect();
        missed.sort_by_key(|(item, units)| (std::cmp::Reverse(*units), *item));
        missed.truncate(MOST_MISSED);
        missed
    }

    fn all_micros(&self) -> Histogram<u64> {
        let mut all = histogram();
        for micros in &self.micros {
            all.add(micros).expect("histograms of one kind add up");
        }
        all
    }
}

/// The results of a replay.
pub struct Report {
    /// The merged tally of all buyers.
    pub tally: Tally,
    /// The number of lines read from the file.
    pub lines: u64,
    /// The number of input lines that were rejected as invalid.
    pub lines_rejected: u64,
    /// The number of baskets played.
    pub baskets: u64,
    /// The number of baskets without any valid line.
    pub baskets_rejected: u64,
    /// The wall-clock time from the start of the first buyer to the end of the last.
    pub elapsed: Duration,
    /// Whether baskets were submitted as holds or as orders.
    pub trade: BasketKind,
}

impl Report {
    fn requests_per_second(&self) -> f64 {
        self.tally.all_micros().len() as f64 / self.elapsed.as_secs_f64().max(f64::EPSILON)
    }

    /// Returns the report as JSON.
    pub fn value(&self) -> Value {
        let Self { tally, .. } = self;
        let missed: Vec<Value> =
            tally.most_missed().iter().map(|(item, units)| json!({"itemId": item, "units": units})).collect();
        let all = tally.all_micros();
        let each: serde_json::Map<String, Value> = Operation::ALL
            .map(|operation| {
                (operation.name(self.trade).to_owned(), latency(&tally.micros[operation as usize]))
            })
            .into_iter()
            .collect();
        json!({
            "lines": self.lines, "linesRejected": self.lines_rejected,
            "baskets": self.baskets, "basketsRejected": self.baskets_rejected,
            "basketsSold": tally.baskets_sold, "basketsRefusedForStock": tally.refused, "basketsReleased": tally.released,
            "unitsSold": tally.units, "mostMissed": missed,
            "requests": all.len(), "seconds": self.elapsed.as_secs_f64(), "requestsPerSecond": self.requests_per_second(),
            "latencyMs": latency(&all), "latencyMsByOperation": each,
        })
    }

    /// Returns the report as tables of counts, shortages and latencies.
    pub fn tables(&self) -> [Table; 3] {
        [self.count_table(), self.missed_table(), self.latency_table()]
    }

    fn count_table(&self) -> Table {
        let Self { tally, .. } = self;
        let mut counts = table(&["replay", ""]);
        for (name, count) in [
            ("lines", self.lines),
            ("lines rejected", self.lines_rejected),
            ("baskets rejected", self.baskets_rejected),
            ("baskets played", self.baskets),
            ("baskets sold", tally.baskets_sold),
            ("baskets refused for stock", tally.refused),
            ("baskets released", tally.released),
            ("units sold", tally.units),
            ("requests", tally.all_micros().len()),
        ] {
            counts.add_row(vec![name.to_owned(), count.to_string()]);
        }
        counts.add_row(vec!["seconds".to_owned(), format!("{:.2}", self.elapsed.as_secs_f64())]);
        counts.add_row(vec!["requests per second".to_owned(), format!("{:.0}", self.requests_per_second())]);
        numbers(counts, 1)
    }

    fn missed_table(&self) -> Table {
        let mut missed = table(&["most missed item", "units short"]);
        for (item, units) in self.tally.most_missed() {
            missed.add_row(vec![item.to_string(), units.to_string()]);
        }
        numbers(missed, 1)
    }

    fn latency_table(&self) -> Table {
        let mut latencies = table(&["latency", "requests", "p50 ms", "p99 ms", "max ms"]);
        let all = self.tally.all_micros();
        let each = Operation::ALL
            .map(|operation| (operation.name(self.trade), &self.tally.micros[operation as usize]));
        for (name, micros) in each.into_iter().chain([("all", &all)]) {
            let mut cells = vec![name.to_owned(), micros.len().to_string()];
            cells.extend([0.5, 0.99, 1.0].map(|quantile| format!("{:.2}", millis(micros, quantile))));
            latencies.add_row(cells);
        }
        numbers(latencies, 1)
    }
}

#[cfg(test)]
mod tests {
    use holdfast_sdk::api::ErrorCode;

    use super::*;

    fn refusal(lines: &[(&str, u64, i64)]) -> Problem {
        let line = |(item, requested, available): &(&str, u64, i64)| json!({"storeId": "S1", "itemId": item, "requested": requested, "available": available});
        Problem::new(ErrorCode::InsufficientStock, "short")
            .with("lines", lines.iter().map(line).collect::<Vec<_>>())
    }

    #[test]
    fn the_most_missed_items_come_first() {
        let (mut one, mut two) = (Tally::new(), Tally::new());
        one.record_refusal(&refusal(&[("A", 3, 1), ("B", 10, 0)]));
        two.record_refusal(&refusal(&[("A", 9, 0), ("C", 1, 0)]));
        one.add(two);
        let missed: Vec<_> = one.most_missed().iter().map(|(item, units)| (item.as_str(), *units)).collect();
        assert_eq!(missed, [("A", 11), ("B", 10), ("C", 1)]);
        assert_eq!(one.refused, 2);
        for number in 0..20 {
            one.record_refusal(&refusal(&[(&format!("X{number}"), 1, 0)]));
        }
        assert_eq!(one.most_missed().len(), MOST_MISSED);
    }

    #[test]
    fn an_empty_report_can_be_rendered() {
        let report = Report {
            tally: Tally::new(),
            lines: 0,
            lines_rejected: 0,
            baskets: 0,
            baskets_rejected: 0,
            elapsed: Duration::ZERO,
            trade: BasketKind::Holds,
        };
        assert_eq!(report.value()["requestsPerSecond"], 0.0);
        assert!(report.tables()[0].to_string().contains("baskets sold"));
    }
}
