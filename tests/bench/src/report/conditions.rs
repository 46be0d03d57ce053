//! States in words when, where and how a part was measured.

use std::collections::BTreeMap;

use super::summary::{Summaries, Summary};
use crate::credentials::Security;
use crate::machine::Machine;
use crate::parts::Part;

/// The machine counts as quiet if, on average, fewer other processes than this were runnable.
const QUIET: f64 = 0.3;

/// States when and where a run took place, with a warning if the machine was busy.
pub fn time_and_machine(machine: &Machine) -> String {
    let Machine { at, processor, cores, memory_gib, kernel, busy, .. } = machine;
    let quiet = if *busy < QUIET {
        String::new()
    } else {
        format!(" **The machine was not quiet**: {busy:.1} other processes were runnable when the run began.")
    };
    format!("{at} UTC, on {cores} × {processor}, {memory_gib} GiB, {kernel}.{quiet}")
}

/// States how a part was secured, where its data was, and how long it ran.
pub fn of_part(part: Part, summary: &Summary) -> String {
    let (rounds, seconds) = (summary.settings.rounds, summary.settings.seconds);
    // Some benchmarks take several samples per round, so the sample count is capped at the number of rounds.
    let rounds = summary.series.values().map(|series| series.samples).max().unwrap_or_default().min(rounds);
    let rounds = format!("{rounds} round{}", if rounds == 1 { "" } else { "s" });
    let length = match (summary.run_seconds, part) {
        (Some(seconds), _) => format!("one run of {seconds:.0} s"),
        (None, Part::Chain) => "one day at each size".to_owned(),
        // Their measurements last as long as their work takes.
        (None, Part::Age | Part::Agent | Part::LargeState | Part::Planning | Part::Restart) => rounds,
        (None, _) => format!("{rounds} of {seconds} s"),
    };
    format!("{}, {length}.", setup(part, summary))
}

/// States the machine and setup of `parts`, with one paragraph for each run that they come from.
pub fn of_parts(parts: &[Part], summaries: &Summaries) -> String {
    let mut runs: BTreeMap<String, BTreeMap<String, Vec<String>>> = BTreeMap::new();
    for &part in parts {
        let Some(summary) = summaries.part(part.name()) else { continue };
        let setups = runs.entry(time_and_machine(&summary.machine)).or_default();
        setups.entry(setup(part, summary)).or_default().push(format!("`{}`", part.name()));
    }
    let paragraphs = runs.iter().map(|(run, setups)| {
        let mut setups = Vec::from_iter(setups);
        setups.sort_by_key(|(_, parts)| std::cmp::Reverse(parts.len()));
        let lines = setups.iter().map(|(setup, parts)| format!("- {setup}: {}.\n", parts.join(", ")));
        format!("Measured {run}\n{}", lines.collect::<Vec<_>>().concat())
    });
    paragraphs.collect::<Vec<_>>().join("\n")
}

fn setup(part: Part, summary: &Summary) -> String {
    let security = match part {
        Part::Security => "secured as each row states",
        Part::Age | Part::LargeState | Part::Restart => Security::Plaintext.describe(),
        _ => summary.settings.security.describe(),
    };
    format!("Holdfast {security}, data on {}", summary.settings.file_system)
}
