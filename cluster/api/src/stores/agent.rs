//! What a store's agent reports about itself and its till, and the request that pauses its write-back.

use holdfast_model::{self as model, MAX_LISTED_DIFFERENCES, MAX_TOTAL, Reference, WriteBackMode};

use crate::wire::macros::{open_requests, open_responses};

open_requests! {
    /// Pauses or resumes the write-back of a store's agent.
    WriteBackChange {
        /// Whether the agent must stop writing balances to its till. It goes on booking and comparing.
        paused: bool,
        ;
    }
}

// Responses repeat these, so they accept the members of later releases.
open_responses! {
    /// An agent's description of itself.
    #[derive(Default)]
    AgentReport {
        /// The agent's release.
        version?: Option<Reference>,
        /// A hash of its settings, which is equal for stores that are set up alike.
        settings_hash?: Option<Reference>,
        /// Whether it writes balances to its till. Absent for an agent without write-back.
        mode?: Option<WriteBackMode>,
        /// Why its mode is `PAUSED`.
        pause_reason?: Option<Reference>,
        /// Its last comparison of the till's stock with the balances. Absent if it has none.
        comparison?: Option<TillComparison>,
        /// How long the store must agree with its till in shadow mode before it is ready to cut over.
        #[cfg_attr(feature = "openapi", schemars(range(max = crate::MAX_SILENT_AFTER_SECONDS)))]
        ready_after_seconds?: Option<u64>,
    }

    /// A comparison of a till's stock with the store's balances.
    #[derive(Default)]
    TillComparison {
        /// The number of items that either side knows.
        #[cfg_attr(feature = "openapi", schemars(range(max = crate::openapi::MAX_TOTAL)))]
        rows: u64,
        /// The number of those that differ, or of which only one side has stock.
        #[cfg_attr(feature = "openapi", schemars(range(max = crate::openapi::MAX_TOTAL)))]
        differing_rows: u64,
        /// The largest differences, largest first. The cluster keeps ten.
        largest?: Vec<TillDifference>,
    }

    /// An item whose stock in the till is not its balance. The quantities are decimal numbers in the till's unit.
    TillDifference {
        /// The item, or the till's name for it.
        item_id: Reference,
        /// The till's stock. Absent if the till lacks the item.
        till?: Option<Reference>,
        /// The balance. Absent if the store has no row for the item.
        holdfast?: Option<Reference>,
    }
}

impl TillDifference {
    /// Creates a difference.
    #[must_use]
    pub const fn new(item_id: Reference, till: Option<Reference>, holdfast: Option<Reference>) -> Self {
        Self { item_id, till, holdfast }
    }
}

impl std::fmt::Display for TillDifference {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let till = self.till.as_ref().map_or("no row", Reference::as_str);
        let holdfast = self.holdfast.as_ref().map_or("no row", Reference::as_str);
        write!(f, "{}: {till} in the till, {holdfast} in Holdfast", self.item_id)
    }
}

impl From<AgentReport> for model::AgentReport {
    fn from(body: AgentReport) -> Self {
        let mut report = Self::default();
        report.version = body.version;
        report.settings_hash = body.settings_hash;
        report.mode = body.mode;
        report.pause_reason = body.pause_reason;
        report.ready_after_ms = body.ready_after_seconds.unwrap_or(0).saturating_mul(1000);
        if let Some(comparison) = body.comparison {
            report.compared_rows = Some(comparison.rows);
            report.differing_rows = comparison.differing_rows;
            for listed in comparison.largest.into_iter().take(MAX_LISTED_DIFFERENCES) {
                let mut difference = model::TillDifference::default();
                difference.item = Some(listed.item_id);
                difference.till = listed.till;
                difference.holdfast = listed.holdfast;
                report.largest.push(difference);
            }
        }
        report
    }
}

impl From<&model::AgentReport> for AgentReport {
    fn from(report: &model::AgentReport) -> Self {
        let difference = |it: &model::TillDifference| {
            Some(TillDifference::new(it.item.clone()?, it.till.clone(), it.holdfast.clone()))
        };
        let ready_after_seconds = (report.ready_after_ms / 1000).min(crate::MAX_SILENT_AFTER_SECONDS);
        Self {
            version: report.version.clone(),
            settings_hash: report.settings_hash.clone(),
            mode: report.mode,
            pause_reason: report.pause_reason.clone(),
            comparison: report.compared_rows.map(|rows| TillComparison {
                rows: rows.min(MAX_TOTAL),
                differing_rows: report.differing_rows.min(MAX_TOTAL),
                largest: report.largest.iter().filter_map(difference).collect(),
            }),
            ready_after_seconds: Some(ready_after_seconds).filter(|seconds| *seconds > 0),
        }
    }
}
