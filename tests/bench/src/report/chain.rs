//! Renders the results of the `chain` benchmark, for the terminal, the method page and the sizing page.

use std::collections::BTreeMap;

use clap::ValueEnum;

use super::summary::{SeriesSummary, Summary};
use super::table::{cell, figure, table};
use crate::parts::chain::{CHECKOUT_P99, ELECTIONS, FAILED, FAILED_CHECKOUTS, Phase, STORES};

const EXTRAPOLATED_STORES: [f64; 2] = [1000.0, 5000.0];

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

    fn peak_gib(&self, names: &[&str]) -> Option<f64> {
        let all = self.phases().flat_map(|phase| names.iter().map(move |name| self.of(phase, name)));
        Some(all.reduce(f64::max)? / 1024.0)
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

    /// Every phase at every size, with the best and the worst checkout p99, the phases that were left out, and any failed check.
    pub fn phases(&self) -> String {
        let columns = ["checkouts", "checkout p50 ms", CHECKOUT_P99, FAILED_CHECKOUTS, FAILED, ELECTIONS];
        let header = [
            "stores",
            "phase",
            "s",
            "checkouts",
            "p50 ms",
            "p99 ms",
            FAILED_CHECKOUTS,
            "all failed requests",
            ELECTIONS,
        ];
        let (mut rows, mut notes) = (Vec::new(), Vec::new());
        for (stores, day) in &self.days {
            let (mut phases, omitted): (Vec<Phase>, Vec<Phase>) = (Phase::value_variants().iter())
                .filter(|&&phase| phase != Phase::Requests)
                .partition(|phase| day.0.contains_key(&*phase.name()));
            for &phase in &phases {
                let seconds = day.0[&*phase.name()].spread.median.round();
                let first = [stores.to_string(), format!("`{}`", phase.name()), number(seconds)];
                rows.push([&first[..], &columns.map(|name| number(day.of(phase, name)))].concat());
            }
            phases
                .sort_by(|&left, &right| day.of(left, CHECKOUT_P99).total_cmp(&day.of(right, CHECKOUT_P99)));
            let p99 =
                |&phase: &Phase| format!("{} ms in `{}`", figure(day.of(phase, CHECKOUT_P99)), phase.name());
            let Some((best, worst)) = phases.first().map(p99).zip(phases.last().map(p99)) else { continue };
            let mut note =
                format!("At {stores} stores, checkout p99 is at best {best}, and **at worst {worst}**");
            if !omitted.is_empty() {
                let names = Vec::from_iter(omitted.iter().map(|phase| format!("`{}`", phase.name())));
                note += &format!(". Not run: {}", names.join(", "));
            }
            notes.push(note);
        }
        let notes =
            Vec::from_iter(notes.iter().chain(&self.summary.checks).map(|note| format!("- {note}.\n")));
        format!("{}\n{}", table(header.map(str::to_owned).into(), rows), notes.concat())
    }

    /// Resource use by process. The last columns continue the line through the smallest and the largest chain, but never downwards.
    pub fn sizing(&self) -> String {
        let row = |name: &str, value: &dyn Fn(&Day<'_>) -> Option<f64>| {
            let extrapolate = |stores: f64| {
                let mut points =
                    self.days.iter().map(|(&stores, day)| Some((f64::from(stores), value(day)?)));
                let ((few, low), (many, high)) = (points.next()??, points.next_back()??);
                Some(high + (high - low).max(0.0) / (many - few) * (stores - many))
            };
            let values = self.days.values().map(value).chain(EXTRAPOLATED_STORES.map(extrapolate));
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
            row("Agent, MiB of memory", &|day| Some(day.peak_gib(&["agent memory MiB"])? * 1024.0)),
        ];
        let measured = self.days.keys().map(|&stores| format!("{} stores", number(stores.into())));
        let extrapolated = EXTRAPOLATED_STORES.map(|stores| format!("{}, extrapolated", figure(stores)));
        table(std::iter::once(String::new()).chain(measured).chain(extrapolated).collect(), rows)
    }
}

/// Like [`figure`], without decimals for a whole number.
fn number(value: f64) -> String {
    if value.fract() == 0.0 && value < 100.0 { value.to_string() } else { figure(value) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parts::{Figures, Part};
    use crate::rounds::{Sample, Series};

    #[test]
    fn the_worst_phase_and_failures_are_shown_and_needs_are_extrapolated() {
        let series = |name: &str, beside: [(&str, f64); 2]| {
            let beside = beside.map(|(name, value)| (name.to_owned(), value)).into();
            Series { samples: vec![Sample { value: 1.0, beside }], ..Series::new(name, "s") }
        };
        let all = vec![
            series("100 stores: steady", [("leader cores", 0.11), (CHECKOUT_P99, 30.0)]),
            series("100 stores: kill", [(CHECKOUT_P99, 900.0), (FAILED, 50.0)]),
            series("1000 stores: steady", [("leader cores", 0.2), (ELECTIONS, 1.0)]),
            series("1000 stores: kill", [(ELECTIONS, 2.0), (FAILED, 500.0)]),
        ];
        let summary = Summary::example(&Figures::new(Part::Chain, all, Vec::new()));
        let days = Days::new(&summary);
        let text = (days.phases() + &days.sizing()).replace(' ', "");
        for row in [
            "|900|0|50|0|",
            "30.0msin`steady`,and**atworst900msin`kill`**.Notrun:`import`",
            "cores|0.11|0.20|0.20|0.60|",
        ] {
            assert!(text.contains(row), "{row} in {text}");
        }
    }
}
