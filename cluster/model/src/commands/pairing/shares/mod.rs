//! The pure part of pairing: from a document's reports to the share that each of them books. It reads and changes no state. Whatever it
//! needs to know about the document is an argument.
//!
//! [`hand_overs`], [`returns`] and [`receipts`] prepare one [`mod@tally`] for each row, and [`shares_of`] turns those into shares.

pub mod hand_overs;
pub mod receipts;
pub mod returns;
pub mod tally;

use std::borrow::Borrow;

use self::tally::Tallies;
use crate::commands::prelude::*;
use crate::tables::reports::{Act, FiledReport, Shares};

/// Gives the id that an item has once every merge has finished.
pub type FinalId<'a> = &'a dyn Fn(&ItemId) -> ItemId;

/// Adds up the quantities of each row.
pub fn sum_by_row(entries: impl IntoIterator<Item = (impl Borrow<RowKey>, u64)>) -> Units {
    let mut units = Units::default();
    for (row, qty) in entries {
        units.add(row.borrow(), qty);
    }
    units
}

/// Turns the tallies of all rows into each report's shares. `cover(row, units)` returns how many of those units the document takes. It is
/// called in order of occurrence, so the earliest reports are covered first.
pub fn shares_of(
    reports: &[FiledReport],
    tallies: &Tallies,
    cover: &mut dyn FnMut(&RowKey, u64) -> u64,
) -> Vec<Shares> {
    let mut allotments = Vec::new();
    for (row, tally) in tallies {
        allotments.extend(tally.allotments.iter().filter(|it| it.units > 0).map(|it| (row, it)));
    }
    allotments.sort_by_key(|(_, it)| (it.claim.at_ms, it.claim.report));
    let mut shares = vec![Shares::new(); reports.len()];
    for (row, allotment) in allotments {
        let share = shares[allotment.claim.report].entry(row.clone()).or_default();
        share.units += allotment.units;
        share.covered += cover(row, allotment.units - allotment.exchanged);
        debug_assert!(share.covered <= share.units, "a document covers at most the share");
    }
    shares
}

/// Returns the positions of the reports that must be rebooked to get their `wanted` shares. An irreversible report, such as one whose row
/// was removed, keeps its units, and the others' `wanted` shares are reduced by that many.
pub fn changed_shares(
    reports: &[FiledReport],
    act: Act,
    wanted: &mut [Shares],
    is_reversible: &dyn Fn(&FiledReport) -> bool,
) -> Vec<usize> {
    let mut changed = Vec::new();
    let mut kept = Units::default();
    for (position, report) in reports.iter().enumerate() {
        if report.act != act || report.shares == wanted[position] {
            continue;
        }
        if is_reversible(report) {
            changed.push(position);
            continue;
        }
        for (row, share) in &report.shares {
            kept.add(row, share.units.saturating_sub(wanted[position].get(row).map_or(0, |it| it.units)));
        }
    }
    changed.retain(|&position| {
        wanted[position].retain(|row, share| {
            share.units -= kept.take(row, share.units);
            share.covered = share.covered.min(share.units);
            share.units > 0
        });
        wanted[position] != reports[position].shares
    });
    changed
}

#[cfg(test)]
mod tests;
