//! Generates the tables of `sizing.md` by extrapolating the results to larger machines. Each input value names the measurement that it
//! comes from, and is shown as not measured if that measurement is missing.

use super::summary::Summaries;
use super::table::{cell, table};
use crate::parts::Part;
use crate::parts::requests::{batch, read, threads};

/// The cores of the assumed machine.
const CORES: f64 = 16.0;
/// The memory of the assumed machine, in bytes. Half of it is available for the state.
const MEMORY: f64 = (64_u64 << 30) as f64;
/// The disk size of the assumed machine, in bytes.
const DISK: f64 = 1e12;
/// The longest acceptable restart, in milliseconds.
const RESTART_MS: f64 = 15_000.0;
/// The ratio of the daily mean rate to the peak rate. Ledger growth follows the mean.
const AVERAGE_SHARE: f64 = 0.1;
const DAY_SECONDS: f64 = 86_400.0;
const MICROS: f64 = 1e6;
const GIB: f64 = (1_u64 << 30) as f64;
const MIB: f64 = (1_u64 << 20) as f64;

/// The chain sizes, in stores, for which yearly growth is estimated. The constants below give one store's workload. `sizing.md`
/// states the same assumptions.
const CHAIN_STORES: [f64; 3] = [50.0, 500.0, 5000.0];
const STORE_ROWS: f64 = 10_000.0;
const STORE_EVENTS_PER_DAY: f64 = 10_000.0;
const STORE_ORDERS_PER_DAY: f64 = 100.0;
const YEAR_DAYS: f64 = 365.0;
/// The extra memory of a stock row that has had a store event: the times of its latest count and event. The `growth` benchmark
/// sends no store events, so its result excludes this.
const ROW_TIMELINE_BYTES: f64 = 20.0;
/// The size of the ledger's index, relative to the ledger's.
const LEDGER_INDEX_SHARE: f64 = 1.0;

/// The results that the estimates are derived from.
pub struct Measured<'a>(pub &'a Summaries);

/// A measured value, if it exists, and the name of the measurement that it comes from.
struct Constant {
    value: Option<f64>,
    from: String,
}

impl Measured<'_> {
    /// The median of a series, or of its secondary measurement named by `beside`.
    fn median(&self, part: Part, series: &str, beside: Option<&str>) -> Constant {
        let name = part.name();
        let from = match beside {
            None => format!("{name}: {series}"),
            Some(beside) => format!("{name}: {series}, {beside}"),
        };
        Constant { value: self.0.median(part, series, beside), from }
    }

    /// The number of rows of the larger cluster in the `growth` result.
    fn growth_rows(&self) -> Option<f64> {
        Some(self.0.part(Part::Growth)?.settings.growth_rows as f64)
    }

    /// Renders the section with the measured constants and the capacity estimates derived from them.
    pub fn block(&self) -> String {
        let single = self.median(Part::Read, read::RESERVATIONS, Some("leaderMicros"));
        let follower = self.median(Part::Read, read::RESERVATIONS, Some("followerMicros"));
        let http = self.median(Part::Read, read::LOCAL, Some("leaderMicros"));
        let serial = self.median(Part::Threads, threads::RAFT, None);
        let threaded = self.median(Part::Threads, threads::ALL, None);
        let batch = self.median(Part::Batch, batch::BINCODE, Some("leaderMicros"));
        let read = self.median(Part::Read, read::LINEARIZABLE, Some("leaderMicros"));
        let entry = self.median(Part::Budget, "reservations in an entry", None);
        let log = self.median(Part::Budget, "log, each node", None);
        let ledger = self.median(Part::Budget, "ledger, each node", None);
        let peers = self.median(Part::Budget, "leader to both followers", None);
        let response = self.median(Part::Budget, "answer to the client", None);
        let row = self.median(Part::Growth, "memory for a row", None);
        let hold = self.median(Part::Expiry, "memory for an open hold", None);
        let restart = self.median(Part::Growth, "restart of a member with many rows", None);
        let constants = [
            ("leader, a single reservation", "µs", &single),
            ("follower, a single reservation", "µs", &follower),
            ("HTTP alone: a local read", "µs", &http),
            ("leader with 2 workers, all threads", "µs", &threaded),
            ("leader with 2 workers, Raft thread", "µs", &serial),
            ("leader, a command of a batch", "µs", &batch),
            ("leader, a linearizable read", "µs", &read),
            ("reservations in an entry", "", &entry),
            ("log, a reservation", "bytes", &log),
            ("ledger, a reservation", "bytes", &ledger),
            ("to both followers, a reservation", "bytes", &peers),
            ("response, a reservation", "bytes", &response),
            ("memory, a row", "bytes", &row),
            ("memory, an open hold", "bytes", &hold),
            ("restart", "ms", &restart),
        ];
        let rows = constants.map(|(name, unit, constant)| line(name, unit, constant.value, &constant.from));
        let constants = table(header("constant"), rows.into());

        let rate = single.value.map(|micros| MICROS / micros);
        let of_rate = |bytes: Option<f64>| Some(rate? * bytes?);
        let sum = |left: &Constant, right: &Constant| Some(left.value? + right.value?);
        let estimates = [
            ("single reservations", "/s", rate, "a core / leader, a single reservation"),
            (
                "the same with workers on 16 cores, at most",
                "/s",
                serial
                    .value
                    .zip(threaded.value)
                    .map(|(serial, all)| (MICROS / serial).min(CORES * MICROS / all)),
                "the lower of a core / Raft thread, and 16 cores / all threads",
            ),
            (
                "commands in batches",
                "/s",
                batch.value.map(|micros| MICROS / micros),
                "a core / leader, a command of a batch",
            ),
            (
                "linearizable reads",
                "/s",
                read.value.map(|micros| MICROS / micros),
                "a core / leader, a linearizable read",
            ),
            (
                "network of the leader at that rate",
                "Mbit/s",
                of_rate(sum(&peers, &response)).map(|bytes| bytes * 8.0 / 1e6),
                "single reservations × (to both followers + response)",
            ),
            (
                "disk of each node at that rate",
                "MB/s",
                of_rate(sum(&log, &ledger)).map(|bytes| bytes / 1e6),
                "single reservations × (log + ledger)",
            ),
            (
                "fsyncs at that rate",
                "/s",
                rate.zip(entry.value).map(|(rate, entry)| rate / entry),
                "single reservations / reservations in an entry",
            ),
            (
                "days until the ledger fills 1 TB",
                "days",
                of_rate(ledger.value).map(|bytes| DISK / (bytes * AVERAGE_SHARE * DAY_SECONDS)),
                "1 TB / (ledger × a tenth of single reservations, day and night)",
            ),
            ("rows in half of 64 GiB", "", row.value.map(|row| MEMORY / 2.0 / row), "32 GiB / memory, a row"),
            (
                "open holds in half of 64 GiB",
                "",
                hold.value.map(|hold| MEMORY / 2.0 / hold),
                "32 GiB / memory, an open hold",
            ),
            (
                "rows with which a restart takes 15 s",
                "",
                self.growth_rows().zip(restart.value).map(|(rows, millis)| rows * RESTART_MS / millis),
                "rows of growth × 15 s / restart",
            ),
        ];
        let rows = estimates.map(|(name, unit, value, from)| line(name, unit, value, from));
        format!("{constants}\n{}", table(header("estimate"), rows.into()))
    }

    /// Renders the section with each node's memory and disk use after a year, for retail chains of several sizes.
    pub fn year_block(&self) -> String {
        let of_trading = |series: &str| self.median(Part::Trading, series, None);
        let base = of_trading("peak memory of any node");
        let row = self.median(Part::Growth, "memory for a row", None);
        let mut constants = vec![
            line("base memory", "MiB", base.value, &base.from),
            line("memory, a row", "bytes", row.value, &row.from),
        ];
        let per_store = ["ledger", "archive", "index"].map(|files| {
            let [event, order] = ["a till event", "an order"].map(|kind| {
                let name = format!("{files}, {kind}");
                let constant = of_trading(&name);
                constants.push(line(&name, "bytes", constant.value, &constant.from));
                constant.value
            });
            Some(YEAR_DAYS * (STORE_EVENTS_PER_DAY * event? + STORE_ORDERS_PER_DAY * order?))
        });
        let chain = |stores: f64| {
            let rows = stores * STORE_ROWS;
            let commands = stores * (STORE_EVENTS_PER_DAY + 3.0 * STORE_ORDERS_PER_DAY) / DAY_SECONDS;
            let memory =
                base.value.zip(row.value).map(|(base, row)| base * MIB + rows * (row + ROW_TIMELINE_BYTES));
            let [ledger, archive, index] = per_store.map(|bytes| Some(stores * bytes? / 1e9));
            let index = index.zip(ledger).map(|(own, ledger)| own + ledger * LEDGER_INDEX_SHARE);
            let disk = [ledger, archive, index].into_iter().sum::<Option<f64>>();
            let values =
                [Some(rows), Some(commands), memory.map(|bytes| bytes / GIB), ledger, archive, index, disk];
            std::iter::once(format!("{stores:.0}")).chain(values.map(cell)).collect()
        };
        let columns = [
            "stores",
            "rows",
            "mean commands/s",
            "memory, GiB",
            "ledger, GB",
            "archive, GB",
            "both indexes, GB",
            "disk, GB",
        ];
        let chains = table(columns.map(str::to_owned).to_vec(), CHAIN_STORES.map(chain).into());
        format!("{chains}\n{}", table(header("constant"), constants))
    }
}

fn header(what: &str) -> Vec<String> {
    [what, "", "unit", "from"].map(str::to_owned).to_vec()
}

fn line(name: &str, unit: &str, value: Option<f64>, from: &str) -> Vec<String> {
    vec![name.to_owned(), cell(value), unit.to_owned(), from.to_owned()]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rounds::{Sample, Series, single_value};

    #[test]
    fn estimates_are_derived_from_measured_medians() {
        let sample = |micros| Sample { value: 1.0, beside: [("leaderMicros".to_owned(), micros)].into() };
        let reserve = Series {
            samples: [19.0, 20.0, 90.0].map(sample).into(),
            ..Series::new(read::RESERVATIONS, "/s")
        };
        let threads = vec![single_value(threads::RAFT, "µs", 10.0), single_value(threads::ALL, "µs", 40.0)];
        let summaries = Summaries::example([(Part::Read, vec![reserve]), (Part::Threads, threads)]);
        let block = Measured(&summaries).block();
        let line = |start: &str| block.lines().find(|line| line.starts_with(start)).unwrap().to_owned();
        assert!(line("| leader, a single reservation ").contains(" 20.0 |"), "{block}");
        assert!(line("| single reservations ").contains(" 50,000 |"), "{block}");
        assert!(line("| the same with workers on 16 cores").contains(" 100,000 |"), "{block}");
        assert!(line("| rows in half of 64 GiB").contains("not measured yet"), "{block}");
    }

    #[test]
    fn a_year_of_disk_is_the_sum_over_events_and_orders() {
        let all = ["ledger", "archive", "index"].map(|files| {
            [("a till event", 50.0), ("an order", 1000.0)]
                .map(|(kind, bytes)| single_value(&format!("{files}, {kind}"), "bytes", bytes))
        });
        let summaries = Summaries::example([(Part::Trading, all.concat())]);
        let block = Measured(&summaries).year_block();
        let chain = block.lines().find(|line| line.starts_with("| 5000 ")).unwrap();
        let cells: Vec<&str> = chain.split('|').map(str::trim).collect();
        assert_eq!(
            cells[2..9],
            ["50,000,000", "596", "not measured yet", "1,095", "1,095", "2,190", "4,380"]
        );
    }
}
