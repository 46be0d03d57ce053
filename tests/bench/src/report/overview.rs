//! Generates the tables of `performance.md`: a selection from all parts, labelled for a reader who does not know the benchmark.

use super::conditions;
use super::summary::Summaries;
use super::table::{NOT_MEASURED, cell, figure, median_and_range, table};
use crate::parts::Part;

/// A row's label, its part, its series, and the series that it is compared with.
type Row = (&'static str, Part, &'static str, Option<&'static str>);

const HOLDFAST: &str = "Holdfast, 64";
const POSTGRES: &str = "PostgreSQL, 64";
const VALKEY: &str = "Valkey, 64";

const THROUGHPUT: &[Row] = &[
    ("**Single reservations**", Part::Reserve, HOLDFAST, None),
    ("PostgreSQL", Part::Reserve, POSTGRES, Some(HOLDFAST)),
    ("PostgreSQL, 16 connections", Part::Reserve, "PostgreSQL, 16", Some(HOLDFAST)),
    ("Valkey", Part::Reserve, VALKEY, Some(HOLDFAST)),
    ("**With a 1 ms round trip between servers**", Part::Network, HOLDFAST, None),
    ("PostgreSQL", Part::Network, POSTGRES, Some(HOLDFAST)),
    ("Valkey", Part::Network, VALKEY, Some(HOLDFAST)),
    ("**With all servers on one disk**", Part::RealDisk, HOLDFAST, None),
    ("PostgreSQL", Part::RealDisk, POSTGRES, Some(HOLDFAST)),
    ("Valkey", Part::RealDisk, VALKEY, Some(HOLDFAST)),
];

const SDKS: [&str; 4] = ["Rust", "TypeScript", "async Python", "Java"];

#[rustfmt::skip]
const COSTS: &[Row] = &[
    ("Reservations: order service / leader", Part::Order, "order service", Some("leader")),
    ("Reservations, two worker threads (no control)", Part::Threads, "reservations", None),
    ("Trading: last / second quarter", Part::Trading, "rate in the last quarter", Some("rate in the second quarter")),
    ("Trading memory: end / one quarter", Part::Trading, "memory at the end", Some("memory at one quarter")),
    ("UUIDv4 holds: full / empty archive", Part::Archive, "UUIDv4 holds, full archive", Some("UUIDv4 holds, empty archive")),
    ("The same in batches", Part::Archive, "batched holds, full archive", Some("batched holds, empty archive")),
    ("Till events: full / empty archive", Part::Archive, "text event ids, full archive", Some("text event ids, empty archive")),
    ("The same in batches", Part::Archive, "batched events, full archive", Some("batched events, empty archive")),
    ("Order read, p99: archived / in memory", Part::Archive, "p99 read, archived order", Some("p99 read, order in memory")),
    ("Payment retry, p99: archived / in memory", Part::Archive, "p99 retry, archived order", Some("p99 retry, order in memory")),
    ("Load time per million rows: 30 / 3 million", Part::Restart, "per million of 30 million rows", Some("per million of 3 million rows")),
    ("Reservations, p99: during / before mass expiry", Part::Expiry, "p99 while they are swept", Some("p99 before")),
];

/// The name and text of each generated section.
pub fn blocks(summaries: &Summaries) -> [(&'static str, String); 4] {
    let mut parts = Part::all();
    parts.retain(|&part| part == Part::Sdks || THROUGHPUT.iter().chain(COSTS).any(|row| row.1 == part));
    [
        ("throughput", throughput(summaries)),
        ("coalescing", coalescing(summaries)),
        ("costs", costs(summaries)),
        ("conditions", conditions::of_parts(&parts, summaries)),
    ]
}

fn throughput(summaries: &Summaries) -> String {
    let rows = THROUGHPUT.iter().map(|&(label, part, name, holdfast)| {
        let latency = |key| summaries.median(part.name(), name, Some(key)).map(figure).unwrap_or_default();
        let rate = summaries.series(part.name(), name).map(|series| series.spread);
        vec![
            label.to_owned(),
            rate.map_or_else(|| NOT_MEASURED.to_owned(), median_and_range),
            latency("p50Ms"),
            latency("p99Ms"),
            holdfast.map(|holdfast| ratio(summaries, part, holdfast, name)).unwrap_or_default(),
        ]
    });
    table(
        ["", "per second", "p50 ms", "p99 ms", "Holdfast's speedup"].map(str::to_owned).into(),
        rows.collect(),
    )
}

fn coalescing(summaries: &Summaries) -> String {
    let median = |name: &str, beside| cell(summaries.median(Part::Sdks.name(), name, beside));
    let rows = SDKS.map(|sdk| {
        let coalesced = format!("{sdk}, coalesced");
        vec![
            sdk.to_owned(),
            median(sdk, None),
            median(sdk, Some("p99Ms")),
            median(sdk, Some("leaderMicros")),
            median(&coalesced, None),
            ratio(summaries, Part::Sdks, &coalesced, sdk),
        ]
    });
    let header = ["SDK", "calls/s", "p99 ms", "leader CPU µs/call", "coalesced calls/s", "speedup"];
    table(header.map(str::to_owned).into(), rows.into())
}

fn costs(summaries: &Summaries) -> String {
    let rows = COSTS.iter().map(|&(label, part, name, control)| {
        let quantity = |name| match summaries.series(part.name(), name) {
            Some(series) => format!("{} {}", figure(series.spread.median), series.unit).replace(" /", "/"),
            None => NOT_MEASURED.to_owned(),
        };
        vec![
            label.to_owned(),
            quantity(name),
            control.map(quantity).unwrap_or_default(),
            control.map(|control| ratio(summaries, part, name, control)).unwrap_or_default(),
        ]
    });
    table(["case / control", "case", "control", "ratio"].map(str::to_owned).into(), rows.collect())
}

fn ratio(summaries: &Summaries, part: Part, left: &str, right: &str) -> String {
    let spread =
        summaries.part(part.name()).and_then(|summary| summary.ratios.get(&format!("{left} / {right}")));
    spread.copied().map_or_else(|| NOT_MEASURED.to_owned(), median_and_range)
}
