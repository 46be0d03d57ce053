//! Settings, members, and how a node stands.

use holdfast_model::Setting;
use serde_json::{Map, Value, json};

use super::answers::{LedgerStart, SnapshotTaken};
use super::{Document, LEDGER};
use crate::routes::{ClusterRoute, DashboardRoute, OverviewRoute, Route, SettingsRoute};
use crate::{
    AddMember, Audit, ErrorCode as Code, Nodes, OCTET_STREAM, RaiseModelVersion, Refusals, Status,
    TransferLeadership, TrimLedger,
};

/// What a change of the cluster is refused with.
const CHANGE: &[Code] = &[Code::InvalidMembership, Code::MembershipBusy];

/// The content type of numbers.
const NUMBERS: &str = "text/plain; version=0.0.4; charset=utf-8";

/// Replicated settings, and where the ledger starts.
pub fn describe_settings(document: &mut Document) {
    document.tag("Settings");
    for &route in SettingsRoute::ALL {
        match route {
            SettingsRoute::Get => document
                .operation(route, "settings", "The settings")
                .looks()
                .answers_schema(200, "All settings.", "application/json", settings(true)),
            SettingsRoute::Configure => document
                .operation(route, "configure", "Changes settings")
                .takes_schema(false, settings(false))
                .changes()
                .answers_schema(200, "All settings.", "application/json", settings(true))
                .refuses(&[Code::SettingOutOfRange]),
            SettingsRoute::TrimLedger => document
                .operation(route, "trimLedger", "Drops the beginning of the ledger")
                .takes::<TrimLedger>()
                .changes()
                .answers::<LedgerStart>(200, "Where it starts now.")
                .refuses(&[Code::SeqAhead]),
        };
    }
}

/// The settings by name, each in its range.
fn settings(is_whole: bool) -> Value {
    let property = |setting: Setting| {
        let (least, most) = setting.range();
        (setting.name().to_owned(), json!({"type": "integer", "minimum": least, "maximum": most}))
    };
    let properties: Map<String, Value> = Setting::ALL.into_iter().map(property).collect();
    let required = if is_whole { Setting::ALL.map(Setting::name).to_vec() } else { Vec::new() };
    json!({"type": "object", "properties": properties, "required": required, "additionalProperties": false})
}

/// Members, leadership, and whether all is well.
pub fn describe_cluster(document: &mut Document) {
    document.tag("Cluster");
    for &route in ClusterRoute::ALL {
        match route {
            ClusterRoute::Status => document
                .operation(route, "status", "How this node and its cluster stand")
                .answers::<Status>(200, "Status."),
            ClusterRoute::AddMember => document
                .operation(route, "addMember", "Admits a member")
                .takes::<AddMember>()
                .is_done_by_the_leader()
                .answers::<Status>(200, "Status after it.")
                .refuses(CHANGE),
            ClusterRoute::RemoveMember => document
                .operation(route, "removeMember", "Removes a member")
                .is_done_by_the_leader()
                .answers::<Status>(200, "Status after it.")
                .refuses(CHANGE)
                .refuses(&[Code::UnknownMember, Code::LedgerRebuilding]),
            ClusterRoute::PromoteMember => document
                .operation(route, "promoteMember", "Makes a learner a voter")
                .is_done_by_the_leader()
                .answers::<Status>(200, "Status after it.")
                .refuses(CHANGE)
                .refuses(&[Code::UnknownMember]),
            ClusterRoute::TransferLeadership => document
                .operation(route, "transferLeadership", "Hands over leadership")
                .may_take::<TransferLeadership>()
                .is_done_by_the_leader()
                .answers::<Status>(200, "Status after it.")
                .refuses(CHANGE),
            ClusterRoute::RaiseModelVersion => document
                .operation(route, "raiseModelVersion", "Raises the version of the rules")
                .may_take::<RaiseModelVersion>()
                .is_done_by_the_leader()
                .answers::<Status>(200, "Status after it.")
                .refuses(&[Code::ModelVersion]),
            ClusterRoute::TakeSnapshot => document
                .operation(route, "takeSnapshot", "A snapshot of this node now")
                .answers::<SnapshotTaken>(200, "The snapshot.")
                .refuses(&[Code::NoLeader, Code::OutcomeUnknown, Code::Stopped]),
            ClusterRoute::Backup => document
                .operation(route, "backup", "A backup of this node, as a file")
                .query::<String>(
                    "since",
                    "The first line of the backup to go on from; a full one unless given.",
                )
                .looks()
                .answers_any(200, "The backup.", OCTET_STREAM)
                .refuses(&[Code::BackupBase, Code::BackupFailed, Code::Overloaded, Code::Stopped])
                .refuses(LEDGER),
            ClusterRoute::Audit => document
                .operation(route, "audit", "Whether the invariants hold, by the state and by the ledger")
                .answers::<Audit>(200, "What was found.")
                .refuses(LEDGER)
                .refuses(&[Code::Malformed]),
        };
    }
    for &route in OverviewRoute::ALL {
        match route {
            OverviewRoute::Nodes => document
                .operation(route, "nodes", "How all members stand, each by its own word")
                .answers::<Nodes>(200, "The members."),
            OverviewRoute::Refusals => document
                .operation(route, "refusals", "What was refused since this node started")
                .pages()
                .answers::<Refusals>(200, "By code, and the rows that were short most often.")
                .refuses(&[Code::Malformed]),
            OverviewRoute::Stores => document
                .operation(route, "stores", "How far stores are, as the sync service says it")
                .query::<holdfast_model::StoreId>("after", "`next` of the page before.")
                .pages()
                .answers_any(200, "Some stores: see the sync service.", "application/json")
                .refuses(&[Code::Malformed, Code::NoSync, Code::SyncUnavailable, Code::ViewRebuilding]),
        };
    }
    document.tag("Dashboard");
    for &route in DashboardRoute::ALL {
        match route {
            DashboardRoute::Page => document
                .operation(route, "dashboard", "A page that shows the cluster")
                .answers_any(200, "The page.", "text/html; charset=utf-8"),
            DashboardRoute::File => document
                .operation(route, "dashboardFile", "What the page needs")
                .answers_any(200, "A file: style, script or drawing.", "*/*")
                .refuses(&[Code::UnknownRoute]),
        };
    }
    super::describe_service(document, "Whether the node is ready", NUMBERS);
}
