//! The route and the response that preview a raise of the model version.

use holdfast_model::{MODEL_VERSION, VERSION_9};

use crate::wire::macros::open_responses;
use crate::wire::route::{ADMIN, families};

/// What each model version changes, from version 2 on. The length makes a new version fail to compile without its summary.
const SUMMARIES: [&str; MODEL_VERSION as usize - 1] = [
    "The cluster can store API keys.",
    "Sales, receipts and counts take effect in the order in which they occurred.",
    "Stores, items, events and payments can have Unicode ids.",
    "Adds deferred fulfillment, returns, sourcing, blocks, expected deliveries and atomic batches.",
    "Ended records are archived instead of forgotten. The raise needs disk space for a second copy of the ledger.",
    "Adds reversals, the catalog, stocktakes and heartbeats. Blocked units cannot be sold, and orders queue for incoming goods.",
    "Adds limited roles, merges, requested refunds and chargebacks. Store events are matched with their orders and deliveries. \
     The raise restores stranded units, and withdraws the refunds of payments that were charged back.",
    "An API key can be rotated, with an expiry for its old secrets. A count or sale that a wrong clock dated in the future no \
     longer hides later sales and counts. An import writes no movement for a row that agrees with the records.",
    "Checkout and commit refuse goods that are gone, and a payment for them is due for a refund, unless the order's group can \
     supply them. An oversold row serves committed units before unpaid ones. Adds launches.",
];

/// The changelog's statements on each model version, one a line, each after its version and a space. A test keeps them equal to the
/// changelog, which is not part of this crate's package.
const CHANGED_RESULTS: &str = include_str!("changed_results.txt");

/// The versions under which a released program goes wrong without an error, each with what to do before the raise.
const WARNINGS: [(u32, &str); 1] = [(
    VERSION_9,
    "A program written for release 0.4 that cancels part of an order with two payments and states no amount expects 409, and then \
     states one. Under version 9 it gets 200 and the refund is held, so that program never refunds the buyer. Before the raise, make it \
     state the amount in its first request. `holdfast order list --status refund-held` lists the orders whose refunds are held.",
)];

families! {
    /// The route that previews a raise of the model version.
    ModelVersionRoute {
        Plan: ("GET", "/cluster/model-version", ADMIN, AllStores),
    }
}

open_responses! {
    /// What a raise of the model version would do.
    RaisePlan {
        /// The version in force.
        current: u32,
        /// The version after the raise.
        target: u32,
        /// Every member, ordered by id.
        members: Vec<MemberVersion>,
        /// The versions that the raise would put in force.
        changes: Vec<VersionChange>,
        /// Whether the version would rise, which cannot be undone.
        irreversible: bool,
        /// Why the raise would be refused, or null if it would succeed.
        refusal: Option<String>,
    }

    /// The model versions that a member supports.
    MemberVersion {
        /// The member's id.
        id: u64,
        /// The highest version that it supports, or null if it did not respond.
        highest: Option<u32>,
        /// Whether it is known to support the target.
        supports_target: bool,
        /// Why it did not respond, or null if it did.
        error: Option<String>,
    }

    /// What one model version changes.
    VersionChange {
        /// The model version.
        version: u32,
        /// Its main changes.
        summary: String,
        /// Every changed result to prepare for, as the changelog lists them. Absent if there is none.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        results: Vec<String>,
        /// What to change in existing programs before the raise. Absent if there is nothing.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        warning: Option<String>,
    }
}

impl RaisePlan {
    /// Plans a raise. `reports` has each member's id with its highest version, or with the reason why that is unknown.
    #[must_use]
    pub fn new(
        current: u32,
        target: u32,
        reports: impl IntoIterator<Item = (u64, Result<u32, String>)>,
        refusal: Option<String>,
    ) -> Self {
        let members = reports.into_iter().map(|(id, report)| {
            let highest = report.as_ref().ok().copied();
            MemberVersion { id, highest, supports_target: highest >= Some(target), error: report.err() }
        });
        let changes = (2..)
            .zip(SUMMARIES)
            .filter(|&(version, _)| current < version && version <= target)
            .map(|(version, summary)| VersionChange {
                version,
                summary: summary.to_owned(),
                results: Vec::new(),
                warning: None,
            });
        Self {
            current,
            target,
            members: members.collect(),
            changes: changes.collect(),
            irreversible: current < target,
            refusal,
        }
        .with_warnings()
    }

    /// Adds the warnings and changed results that this release knows. A plan from a node of release 0.5 has none.
    #[must_use]
    pub fn with_warnings(mut self) -> Self {
        for change in self.changes.iter_mut().filter(|change| change.warning.is_none()) {
            let known = WARNINGS.iter().find(|(version, _)| *version == change.version);
            change.warning = known.map(|(_, warning)| (*warning).to_owned());
        }
        for change in self.changes.iter_mut().filter(|change| change.results.is_empty()) {
            let prefix = format!("{} ", change.version);
            let results = CHANGED_RESULTS.lines().filter_map(|line| line.strip_prefix(&prefix));
            change.results = results.map(str::to_owned).collect();
        }
        self
    }
}

#[cfg(feature = "openapi")]
pub fn describe(document: &mut crate::openapi::Document) {
    document.tag("Cluster");
    document
        .operation(ModelVersionRoute::Plan, "planModelVersion", "Preview a raise of the model version")
        .query::<u32>("to", "The new version. Defaults to the highest that the leader supports.")
        .looks()
        .answers::<RaisePlan>(200, "What the raise would do.");
}
