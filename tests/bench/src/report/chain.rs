//! Renders the results of the `chain` benchmark, for the terminal, its own page and the sizing page.

use std::collections::{BTreeMap, BTreeSet};

use clap::ValueEnum;

use super::summary::{SeriesSummary, Summary};
use super::table::{cell, figure, median_and_range, table};
use crate::parts::chain::{
    BYTES, COSTS, ELECTIONS, FAILED, FIRST_LOAD, ON_NODE, ON_SYNC, Phase, RELEASED_LOAD, STORES, UNREADY,
};
use crate::parts::requests::baseline::SINGLE;

const CHECKOUT_P99: &str = "checkout p99 ms";
const EXTRAPOLATED_STORES: f64 = 5000.0;
const MIN_RESERVATION_RATIO: f64 = 0.95;

/// The results by the number of stores.
pub struct Days<'a> {
    summary: &'a Summary,
    days: BTreeMap<u32, Day<'a>>,
}

/// The series of one size, by the rest of their names.
#[derive(Default)]
struct Day<'a>(BTreeMap<&'a str, &'a SeriesSummary>);

impl Day<'_> {
    fn get(&self, series: &str, name: &str) -> Option<f64> {
        self.0.get(series)?.beside.get(name).copied()
    }

    fn phases(&self) -> impl Iterator<Item = Phase> {
        Phase::value_variants().iter().copied().filter(|phase| self.0.contains_key(&*phase.name()))
    }

    /// A figure of a phase. One that is 0 is not stored.
    fn of(&self, phase: Phase, name: &str) -> f64 {
        self.get(&phase.name(), name).unwrap_or_default()
    }

    fn outside_kill(&self, name: &str) -> Option<f64> {
        self.phases()
            .filter(|&phase| phase != Phase::Kill)
            .map(|phase| self.of(phase, name))
            .reduce(|a, b| a + b)
    }

    fn peak_gib(&self, names: &[&str]) -> Option<f64> {
        let all = self.phases().flat_map(|phase| names.iter().map(move |name| self.of(phase, name)));
        Some(all.reduce(f64::max)? / 1024.0)
    }

    /// The largest ratio of a request's CPU time to that in `small`. Availability is left out, because its result grows.
    fn worst_growth(&self, small: &Day<'_>) -> Option<f64> {
        let names =
            small.0.get(COSTS)?.beside.keys().filter(|name| ![ON_NODE, ON_SYNC].contains(&name.as_str()));
        names.into_iter().try_fold(0.0, |worst, name| {
            Some(f64::max(worst, self.get(COSTS, name)? / small.get(COSTS, name)?))
        })
    }
}

impl<'a> Days<'a> {
    pub fn new(summary: &'a Summary) -> Self {
        let mut days: BTreeMap<u32, Day<'a>> = BTreeMap::new();
        for (name, series) in &summary.series {
            if let Some((stores, name)) = name.split_once(STORES)
                && let Ok(stores) = stores.parse()
            {
                days.entry(stores).or_default().0.insert(name, series);
            }
        }
        Self { summary, days }
    }

    /// The generated sections of the benchmark's page.
    pub fn blocks(&self) -> Vec<(&'static str, String)> {
        vec![
            ("chain-phases", self.phases()),
            ("chain-requests", format!("{}\n{}", self.by_size(COSTS), self.by_size(BYTES))),
        ]
    }

    fn header(&self, first: &str, last: Option<&str>) -> Vec<String> {
        let sizes = self.days.keys().map(|&stores| format!("{} stores", number(stores.into())));
        std::iter::once(first.to_owned()).chain(sizes).chain(last.map(str::to_owned)).collect()
    }

    /// The results against their targets, which a run prints but does not publish.
    pub fn targets(&self) -> String {
        let row = |name: &str, most: f64, value: &dyn Fn(&Day<'_>) -> Option<f64>| {
            let show = |value| marked(number(value), value <= most);
            let cells = self.days.values().map(|day| value(day).map_or_else(|| cell(None), show));
            let target = if most > 0.0 { format!("≤ {most}") } else { "0".to_owned() };
            Vec::from_iter(std::iter::once(name.to_owned()).chain(cells).chain([target]))
        };
        let checkout = |day: &Day<'_>, phase: Phase| {
            Some(day.get(&phase.name(), CHECKOUT_P99)? / day.get(&Phase::NoDevices.name(), CHECKOUT_P99)?)
        };
        let rows = vec![
            row("CPU of a request / in the smallest chain, at worst", 2.0, &|day| {
                day.worst_growth(self.days.values().next()?)
            }),
            row("Checkout p99 with devices / without", 3.0, &|day| checkout(day, Phase::Steady)),
            row("Elections, except one after the kill", 0.0, &|day| {
                Some(day.outside_kill(ELECTIONS)? + (day.of(Phase::Kill, ELECTIONS) - 1.0).max(0.0))
            }),
            row("Failed requests outside the kill", 0.0, &|day| day.outside_kill(FAILED)),
            row("Seconds unready outside the kill, all servers", 0.0, &|day| day.outside_kill(UNREADY)),
            row("CPU of availability, sync service / node", 1.5, &|day| {
                Some(day.get(COSTS, ON_SYNC)? / day.get(COSTS, ON_NODE)?)
            }),
            row("Bytes of a first load / in release 0.3", 0.2, &|day| {
                Some(day.get(BYTES, FIRST_LOAD)? / day.get(BYTES, RELEASED_LOAD)?)
            }),
        ];
        let reservations = self.summary.ratios.get(&SINGLE.join(" / ")).map(|&ratio| {
            let ratio = marked(median_and_range(ratio), ratio.median >= MIN_RESERVATION_RATIO);
            format!("Plain reservations run at {ratio} times the baseline's rate; the target is ≥ {MIN_RESERVATION_RATIO}")
        });
        let notes = Vec::from_iter(
            reservations.iter().chain(&self.summary.checks).map(|note| format!("- {note}.\n")),
        );
        format!("{}\n{}", table(self.header("", Some("target")), rows), notes.concat())
    }

    /// The phases of the largest chain.
    fn phases(&self) -> String {
        let columns = [
            "checkout p50 ms",
            CHECKOUT_P99,
            "leader cores",
            "follower cores",
            "sync cores",
            "clients cores",
            ELECTIONS,
            FAILED,
            UNREADY,
        ];
        let rows = self.days.values().next_back().into_iter().flat_map(|day| {
            day.phases().filter(|&phase| phase != Phase::Requests).map(move |phase| {
                let seconds = day.0[&*phase.name()].spread.median.round();
                Vec::from_iter(
                    [phase.name(), number(seconds)]
                        .into_iter()
                        .chain(columns.map(|name| number(day.of(phase, name)))),
                )
            })
        });
        table(["phase", "s"].into_iter().chain(columns).map(str::to_owned).collect(), rows.collect())
    }

    fn by_size(&self, series: &str) -> String {
        let names: BTreeSet<&String> =
            self.days.values().filter_map(|day| day.0.get(series)).flat_map(|it| it.beside.keys()).collect();
        let row = |name: &String| {
            std::iter::once(name.clone())
                .chain(self.days.values().map(|day| cell(day.get(series, name))))
                .collect()
        };
        table(self.header(series, None), names.into_iter().map(row).collect())
    }

    /// What each process needs. The last column continues the line through the smallest and the largest chain, but never downwards.
    pub fn sizing(&self) -> String {
        let row = |name: &str, value: &dyn Fn(&Day<'_>) -> Option<f64>| {
            let extrapolate = || {
                let mut points =
                    self.days.iter().map(|(&stores, day)| Some((f64::from(stores), value(day)?)));
                let ((few, low), (many, high)) = (points.next()??, points.next_back()??);
                Some(high + (high - low).max(0.0) / (many - few) * (EXTRAPOLATED_STORES - many))
            };
            let values = self.days.values().map(value).chain([extrapolate()]);
            Vec::from_iter(std::iter::once(name.to_owned()).chain(values.map(cell)))
        };
        let cores =
            |name, role: &str| row(name, &|day| day.get(&Phase::Steady.name(), &format!("{role} cores")));
        let rows = vec![
            cores("Leader, cores", "leader"),
            cores("Follower, cores", "follower"),
            row("Node, GiB of memory", &|day| day.peak_gib(&["leader memory MiB", "follower memory MiB"])),
            row("Node, GiB of disk", &|day| day.peak_gib(&["leader disk MiB", "follower disk MiB"])),
            cores("Sync service, cores", "sync"),
            row("Sync service, GiB of memory", &|day| day.peak_gib(&["sync memory MiB"])),
            row("Sync service, GiB of disk", &|day| day.peak_gib(&["sync disk MiB"])),
            cores("Order service, cores", "order"),
        ];
        table(self.header("", Some(&format!("{}, extrapolated", figure(EXTRAPOLATED_STORES)))), rows)
    }
}

/// Like [`figure`], without decimals for a whole number.
fn number(value: f64) -> String {
    if value.fract() == 0.0 && value < 100.0 { value.to_string() } else { figure(value) }
}

fn marked(value: String, is_met: bool) -> String {
    if is_met { value } else { format!("**{value}, missed**") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parts::{Figures, Part};
    use crate::rounds::{Sample, Series};

    #[test]
    fn the_kill_excuses_one_election_and_needs_are_extrapolated() {
        let series = |name: &str, beside: [(&str, f64); 2]| {
            let beside = beside.map(|(name, value)| (name.to_owned(), value)).into();
            Series { samples: vec![Sample { value: 1.0, beside }], ..Series::new(name, "s") }
        };
        let all = vec![
            series("100 stores: steady", [("leader cores", 0.11), (FAILED, 3.0)]),
            series("100 stores: kill", [(ELECTIONS, 1.0), (FAILED, 50.0)]),
            series("1000 stores: steady", [("leader cores", 0.2), (ELECTIONS, 1.0)]),
            series("1000 stores: kill", [(ELECTIONS, 2.0), (FAILED, 500.0)]),
        ];
        let summary = Summary::example(&Figures::new(Part::Chain, all, Vec::new()));
        let days = Days::new(&summary);
        let text = (days.targets() + &days.sizing()).replace(' ', "");
        for row in ["afterthekill|0|**2,missed**|", "outsidethekill|**3,missed**|0|", "cores|0.11|0.20|0.60|"]
        {
            assert!(text.contains(row), "{row} in {text}");
        }
    }
}
