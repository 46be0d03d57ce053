//! Generates the tables of the README and of the pages about speed, labelled for a reader who does not know the benchmark.

use super::summary::{Summaries, Summary};
use super::table::{NOT_MEASURED, cell, figure, median_and_range, table};
use crate::parts::peers::{HOLDFAST, POSTGRES, VALKEY, series_name};
use crate::parts::requests::{order, read, refusal};
use crate::parts::{Part, expiry, sweep, trading};
use crate::peers::Workload;
use crate::stats::Spread;

/// Each workload's label, and the part that measures it in memory.
pub const WORKLOADS: [(Workload, &str, Part); 4] = [
    (Workload::Reserve, "One reservation", Part::Reserve),
    (Workload::Checkout, "A whole checkout", Part::Checkout),
    (Workload::Launch, "A launch on one row", Part::Launch),
    (Workload::SoldOut, "The same, sold out", Part::Launch),
];
const SDKS: [&str; 4] = ["Rust", "TypeScript", "async Python", "Java"];

/// A row's label, its part, its series, and the series that it is compared with.
#[rustfmt::skip]
const COSTS: [(&str, Part, &str, Option<&str>); 7] = [
    ("Reservations / linearizable reads", Part::Read, read::RESERVATIONS, Some(read::LINEARIZABLE)),
    ("Reservations: order service / leader", Part::Order, order::SERVICE, Some(order::LEADER)),
    ("CPU of a sold-out refusal: 800 stores / 10", Part::Refusal, refusal::LARGE, Some(refusal::SMALL)),
    ("p99 of reservations: during / before mass expiry", Part::Expiry, expiry::SWEPT, Some(expiry::BEFORE)),
    ("That ratio in the second worst round", Part::Expiry, expiry::SECOND_WORST, None),
    ("A node's memory: end / middle of trading", Part::Trading, trading::LATE_MEMORY, Some(trading::MIDDLE_MEMORY)),
    ("An archived order", Part::Trading, "archive, an order", None),
];

fn ratio(summaries: &Summaries, part: Part, left: &str, right: &str) -> Option<Spread> {
    summaries.part(part)?.ratios.get(&format!("{left} / {right}")).copied()
}

fn speedup(summaries: &Summaries, part: Part, workload: Workload, peer: &str) -> Option<Spread> {
    ratio(summaries, part, &series_name(workload, HOLDFAST), &series_name(workload, peer))
}

fn spread_cell(spread: Option<Spread>) -> String {
    spread.map_or_else(|| NOT_MEASURED.to_owned(), median_and_range)
}

/// The README's table: median speedups on disk, with those of pipelining clients in parentheses.
pub fn headline(summaries: &Summaries) -> String {
    let rows = WORKLOADS.map(|(workload, label, _)| {
        let cells = [POSTGRES, VALKEY].map(|peer| {
            let of = |part| {
                speedup(summaries, part, workload, peer).map(|spread| format!("{:.1}×", spread.median))
            };
            let [single, pipelined] =
                [Part::RealDisk, Part::Pipelined].map(|part| of(part).unwrap_or(NOT_MEASURED.to_owned()));
            format!("{single} ({pipelined})")
        });
        [&[label.to_owned()][..], &cells].concat()
    });
    table(["Holdfast's speed against", POSTGRES, VALKEY].map(str::to_owned).into(), rows.into())
}

/// Every speedup with its range.
pub fn speedups(summaries: &Summaries) -> String {
    let mut rows = Vec::new();
    for (workload, label, in_memory) in WORKLOADS {
        for peer in [POSTGRES, VALKEY] {
            let cells = [Part::RealDisk, Part::Pipelined, in_memory]
                .map(|part| spread_cell(speedup(summaries, part, workload, peer)));
            rows.push([&[format!("{label}, {peer}")][..], &cells].concat());
        }
    }
    table(["", "single requests", "pipelined", "single requests, tmpfs"].map(str::to_owned).into(), rows)
}

/// The steps whose time grows most against their result.
pub fn sweep(summary: &Summary) -> String {
    let mut steps = Vec::from_iter(
        summary.series.iter().filter_map(|(name, it)| Some((name, it, *it.beside.get(sweep::EXCESS)?))),
    );
    steps.sort_by(|(.., left), (.., right)| right.total_cmp(left));
    let rows = steps.into_iter().take(sweep::REPORTED).map(|(name, series, excess)| {
        let [small, growth] = [sweep::SMALL, sweep::RESULT_GROWTH].map(|key| series.beside.get(key).copied());
        vec![format!("`{name}`"), cell(small), figure(series.spread.median), cell(growth), figure(excess)]
    });
    table(["step", "ms", "ms, larger", "its data grows", "ratio"].map(str::to_owned).into(), rows.collect())
}

/// The latencies of each system on disk.
pub fn latencies(summaries: &Summaries) -> String {
    let rows = WORKLOADS.map(|(workload, label, _)| {
        let cells = [HOLDFAST, POSTGRES, VALKEY].map(|system| {
            let of = |key| cell(summaries.median(Part::RealDisk, &series_name(workload, system), Some(key)));
            format!("{} / {}", of("p50Ms"), of("p99Ms"))
        });
        [&[label.to_owned()][..], &cells].concat()
    });
    table(["p50 / p99, ms", HOLDFAST, POSTGRES, VALKEY].map(str::to_owned).into(), rows.into())
}

/// What PostgreSQL's trials on disk showed.
pub fn trials(summaries: &Summaries) -> String {
    let Some(summary) = summaries.part(Part::RealDisk) else { return NOT_MEASURED.to_owned() };
    let launch = series_name(Workload::Launch, POSTGRES);
    let trials = summary.checks.iter().find_map(|check| check.strip_prefix(&launch));
    format!("For the launch on disk, PostgreSQL{}.", trials.unwrap_or(NOT_MEASURED))
}

pub fn sdks(summaries: &Summaries) -> String {
    let median = |name: &str, beside| cell(summaries.median(Part::Sdks, name, beside));
    let rows = SDKS.map(|sdk| {
        let coalesced = format!("{sdk}, coalesced");
        vec![
            sdk.to_owned(),
            median(sdk, None),
            median(sdk, Some("p99Ms")),
            median(&coalesced, None),
            spread_cell(ratio(summaries, Part::Sdks, &coalesced, sdk)),
        ]
    });
    table(["SDK", "calls/s", "p99 ms", "coalesced calls/s", "speedup"].map(str::to_owned).into(), rows.into())
}

pub fn costs(summaries: &Summaries) -> String {
    let rows = COSTS.map(|(label, part, name, control)| {
        let quantity = |name| match summaries.series(part, name) {
            Some(series) => format!("{} {}", figure(series.spread.median), series.unit).replace(" /", "/"),
            None => NOT_MEASURED.to_owned(),
        };
        vec![
            label.to_owned(),
            format!("`{}`", part.name()),
            quantity(name),
            control.map_or_default(quantity),
            control.map_or_default(|control| spread_cell(ratio(summaries, part, name, control))),
        ]
    });
    table(["case / control", "part", "case", "control", "ratio"].map(str::to_owned).into(), rows.into())
}
