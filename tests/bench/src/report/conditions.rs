//! States in words which commit was measured, where and how.

use std::collections::BTreeMap;

use super::summary::{Summaries, Summary};
use crate::machine::Machine;
use crate::parts::Part;

/// The machine counts as quiet if, on average, fewer other processes than this were runnable.
const QUIET: f64 = 0.3;

fn commit_and_machine(summary: &Summary) -> String {
    let Machine { processor, cores, memory_gib, kernel, versions, .. } = &summary.machine;
    let commit = versions.iter().find(|(name, _)| name == "Holdfast").map_or("unknown", |(_, commit)| commit);
    let security = summary.settings.security.describe();
    format!("Commit `{commit}` {security}, on {cores} × {processor}, {memory_gib} GiB, {kernel}")
}

fn setup(summary: &Summary) -> String {
    let quiet = if summary.machine.busy < QUIET { "" } else { ", **beside other work**" };
    format!("{} build, data on {}{quiet}", summary.settings.build.label(), summary.settings.file_system)
}

pub fn of_part(summary: &Summary) -> String {
    format!("{}; {}.", commit_and_machine(summary), setup(summary))
}

/// States the conditions of `parts`, with one paragraph for each commit and machine that they come from.
pub fn of_parts(parts: &[Part], summaries: &Summaries) -> String {
    let mut runs: BTreeMap<String, BTreeMap<String, Vec<String>>> = BTreeMap::new();
    for &part in parts {
        let Some(summary) = summaries.part(part) else { continue };
        let setups = runs.entry(commit_and_machine(summary)).or_default();
        setups.entry(setup(summary)).or_default().push(format!("`{}`", part.name()));
    }
    let paragraphs = runs.iter().map(|(run, setups)| {
        let setups =
            Vec::from_iter(setups.iter().map(|(setup, parts)| format!("{} ({setup})", parts.join(", "))));
        format!("{run}: {}.", setups.join("; "))
    });
    paragraphs.collect::<Vec<_>>().join("\n\n")
}
