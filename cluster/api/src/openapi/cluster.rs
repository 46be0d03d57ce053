//! Describes the settings, membership, status and dashboard routes.

use holdfast_model::Setting;
use serde_json::{Map, Value, json};

use super::answers::{LedgerStart, SnapshotTaken};
use super::{Document, LEDGER};
use crate::routes::{ClusterRoute, DashboardRoute, OverviewRoute, Route, SettingsRoute};
use crate::{
    AddMember, Audit, AuditLine, ErrorCode as Code, NDJSON, Nodes, OCTET_STREAM, RaiseModelVersion, Refusals,
    Status, TransferLeadership, TrimLedger,
};

/// Error codes of a membership or leadership change.
const CHANGE: &[Code] = &[Code::InvalidMembership, Code::MembershipBusy];

const METRICS_CONTENT_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

/// Adds the operations for replicated settings and ledger trimming.
pub fn describe_settings(document: &mut Document) {
    document.tag("Settings");
    for &route in SettingsRoute::ALL {
        match route {
            SettingsRoute::Get => {
                document.operation(route, "settings", "Get the cluster settings").looks().answers_schema(
                    200,
                    "All settings of the cluster's model version.",
                    "application/json",
                    settings(true),
                )
            }
            SettingsRoute::Configure => document
                .operation(route, "configure", "Update cluster settings")
                .takes_schema(false, settings(false))
                .changes()
                .answers_schema(
                    200,
                    "All settings of the cluster's model version.",
                    "application/json",
                    settings(true),
                )
                .refuses(&[Code::SettingOutOfRange]),
            SettingsRoute::TrimLedger => document
                .operation(route, "trimLedger", "Delete the oldest ledger records")
                .takes::<TrimLedger>()
                .changes()
                .answers::<LedgerStart>(200, "The new start of the ledger.")
                .refuses(&[Code::SeqAhead]),
        };
    }
}

/// The schema of the settings, each with its range. With `is_whole`, those that every model version has are required.
fn settings(is_whole: bool) -> Value {
    let property = |setting: Setting| {
        let (least, most) = setting.range();
        (setting.name().to_owned(), json!({"type": "integer", "minimum": least, "maximum": most}))
    };
    let properties: Map<String, Value> = Setting::all().map(property).collect();
    let required = if is_whole { Setting::ALL.map(Setting::name).to_vec() } else { Vec::new() };
    json!({"type": "object", "properties": properties, "required": required, "additionalProperties": false})
}

/// Adds the membership, leadership, status, dashboard and health operations.
pub fn describe_cluster(document: &mut Document) {
    document.tag("Cluster");
    for &route in ClusterRoute::ALL {
        match route {
            ClusterRoute::Status => document
                .operation(route, "status", "Get the status of this node and its cluster")
                .answers::<Status>(200, "Status."),
            ClusterRoute::AddMember => document
                .operation(route, "addMember", "Add a member")
                .takes::<AddMember>()
                .is_done_by_the_leader()
                .answers::<Status>(200, "The status after the change.")
                .refuses(CHANGE),
            ClusterRoute::RemoveMember => document
                .operation(route, "removeMember", "Remove a member")
                .is_done_by_the_leader()
                .answers::<Status>(200, "The status after the change.")
                .refuses(CHANGE)
                .refuses(&[Code::UnknownMember, Code::LedgerRebuilding]),
            ClusterRoute::PromoteMember => document
                .operation(route, "promoteMember", "Promote a learner to voter")
                .is_done_by_the_leader()
                .answers::<Status>(200, "The status after the change.")
                .refuses(CHANGE)
                .refuses(&[Code::UnknownMember]),
            ClusterRoute::TransferLeadership => document
                .operation(route, "transferLeadership", "Transfer leadership")
                .may_take::<TransferLeadership>()
                .is_done_by_the_leader()
                .answers::<Status>(200, "The status after the change.")
                .refuses(CHANGE),
            ClusterRoute::RaiseModelVersion => document
                .operation(route, "raiseModelVersion", "Raise the cluster's model version")
                .may_take::<RaiseModelVersion>()
                .is_done_by_the_leader()
                .answers::<Status>(200, "The status after the change.")
                .refuses(&[Code::ModelVersion]),
            ClusterRoute::TakeSnapshot => document
                .operation(route, "takeSnapshot", "Take a snapshot on this node")
                .answers::<SnapshotTaken>(200, "The snapshot.")
                .refuses(&[Code::NoLeader, Code::OutcomeUnknown, Code::Stopped]),
            ClusterRoute::Backup => document
                .operation(route, "backup", "Download a backup of this node")
                .query::<String>(
                    "since",
                    "The first line of the backup to continue from. Omit it for a full backup.",
                )
                .looks()
                .answers_any(200, "The backup.", OCTET_STREAM)
                .refuses(&[Code::BackupBase, Code::BackupFailed, Code::Overloaded, Code::Stopped])
                .refuses(LEDGER),
            ClusterRoute::BackupStored => document
                .operation(route, "backupStored", "Report that a backup from this node has been stored")
                .answers_any(200, "Whether the time was recorded for the metrics.", "application/json"),
            ClusterRoute::Audit => document
                .operation(route, "audit", "Check the invariants against the state and the ledger")
                .query::<bool>("progress", "Stream progress lines and then the report, as NDJSON.")
                .answers::<Audit>(200, "The audit report.")
                .answers_lines::<AuditLine>(200, "The audit report, or NDJSON with `progress`.", NDJSON)
                .refuses(LEDGER)
                .refuses(&[Code::Malformed, Code::Stopped]),
        };
    }
    for &route in OverviewRoute::ALL {
        match route {
            OverviewRoute::Nodes => document
                .operation(route, "nodes", "Get the status that each member reports")
                .answers::<Nodes>(200, "The members."),
            OverviewRoute::Refusals => document
                .operation(route, "refusals", "Count the requests rejected since this node started")
                .pages()
                .answers::<Refusals>(200, "Counts by error code, and the rows that lacked stock most often.")
                .refuses(&[Code::Malformed]),
            OverviewRoute::Stores => document
                .operation(route, "stores", "Get each store's delivery progress from the sync service")
                .query::<holdfast_model::StoreId>("after", "The `next` value of the previous page.")
                .pages()
                .answers_any(200, "A page of stores, in the sync service's format.", "application/json")
                .refuses(&[Code::Malformed, Code::NoSync, Code::SyncUnavailable, Code::ViewRebuilding]),
        };
    }
    document.tag("Dashboard");
    for &route in DashboardRoute::ALL {
        match route {
            DashboardRoute::Page => document
                .operation(route, "dashboard", "Get the dashboard page")
                .answers_any(200, "The page.", "text/html; charset=utf-8"),
            DashboardRoute::File => document
                .operation(route, "dashboardFile", "Get a dashboard asset")
                .answers_any(200, "A stylesheet, script or image.", "*/*")
                // Generators drop a response that has only a wildcard media type.
                .answers_any(200, "A stylesheet, script or image.", "text/css")
                .answers_any(200, "A stylesheet, script or image.", "text/javascript")
                .refuses(&[Code::UnknownRoute]),
        };
    }
    super::describe_service(document, "Check readiness", METRICS_CONTENT_TYPE);
}
