//! The route and the response that preview a raise of the model version.

use holdfast_model::{LOWEST_SERVED_VERSION, MODEL_VERSION};

use crate::wire::macros::open_responses;
use crate::wire::route::{ADMIN, families};

/// What each model version after the lowest served one changes. The length makes a new version fail to compile without its summary.
const SUMMARIES: [&str; (MODEL_VERSION - LOWEST_SERVED_VERSION) as usize] = [
    "A checkout is right without options. Payments can be authorized, captured and revoked, and refunds can fail. Receipts raise no notices.",
];

/// The changelog's statements on each model version, one a line, each after its version and a space. A test keeps them equal to the
/// changelog, which is not part of this crate's package.
const CHANGED_RESULTS: &str = include_str!("changed_results.txt");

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
        results?: Vec<String>,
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
        let changes = (LOWEST_SERVED_VERSION + 1..)
            .zip(SUMMARIES)
            .filter(|&(version, _)| current < version && version <= target)
            .map(|(version, summary)| {
                let prefix = format!("{version} ");
                let results = CHANGED_RESULTS.lines().filter_map(|line| line.strip_prefix(&prefix));
                VersionChange {
                    version,
                    summary: summary.to_owned(),
                    results: results.map(str::to_owned).collect(),
                }
            });
        Self {
            current,
            target,
            members: members.collect(),
            changes: changes.collect(),
            irreversible: current < target,
            refusal,
        }
    }
}

#[cfg(feature = "openapi")]
pub fn describe(document: &mut crate::openapi::Document) {
    document.tag("Cluster");
    document
        .operation(ModelVersionRoute::Plan, "planModelVersion", "Preview a raise of the model version")
        .query::<u32>("to", "The new version. Defaults to the newest of the responding node's release.")
        .looks()
        .answers::<RaisePlan>(200, "What the raise would do.");
}
