//! The routes of cluster administration, API keys and health, with their OpenAPI descriptions.

use crate::wire::route::{ADMIN, ANY_ROLE, PUBLIC, READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes for the replicated settings.
    SettingsRoute {
        Get: ("GET", "/config", READ, NoStore),
        Configure: ("PUT", "/config", ADMIN, AllStores),
    }
    /// Routes for cluster status and administration.
    ClusterRoute {
        Status: ("GET", "/cluster", READ, NoStore),
        AddMember: ("POST", "/cluster/members", ADMIN, AllStores),
        RemoveMember: ("DELETE", "/cluster/members/{id}", ADMIN, AllStores),
        PromoteMember: ("POST", "/cluster/members/{id}/promote", ADMIN, AllStores),
        TransferLeadership: ("POST", "/cluster/leader", ADMIN, AllStores),
        RaiseModelVersion: ("POST", "/cluster/model-version", ADMIN, AllStores),
        TakeSnapshot: ("POST", "/cluster/snapshot", ADMIN, AllStores),
        Backup: ("GET", "/cluster/backup", ADMIN, AllStores),
        BackupStored: ("POST", "/cluster/backup/stored", ADMIN, AllStores),
        Audit: ("GET", "/audit", ADMIN, AllStores),
    }
    /// Routes for the responding node's copy of the archive.
    ArchiveRoute {
        Status: ("GET", "/archive", READ, NoStore),
        AcceptLoss: ("POST", "/archive/accept-loss", ADMIN, AllStores),
    }
    /// Routes that give an operator an overview of the members, the refusals and the stores.
    OverviewRoute {
        Nodes: ("GET", "/cluster/nodes", READ, NoStore),
        Refusals: ("GET", "/refusals", READ, AllStores),
        Stores: ("GET", "/stores", READ, AllStores),
    }
    /// The route that runs the health checks.
    DiagnosisRoute {
        Health: ("GET", "/cluster/health", READ, AllStores),
    }
    /// Routes for API keys and the caller's identity.
    KeyRoute {
        WhoAmI: ("GET", "/whoami", ANY_ROLE, NoStore),
        List: ("GET", "/keys", ADMIN, AllStores),
        Create: ("POST", "/keys", ADMIN, AllStores),
    }
    /// Routes that enrol a store's devices. A device has no credentials until it has redeemed its code.
    EnrolmentRoute {
        Create: ("POST", "/enrolments", ADMIN, AllStores),
        List: ("GET", "/enrolments", ADMIN, AllStores),
        Redeem: ("POST", "/enrolments/redeem", PUBLIC, NoStore),
    }
    /// The dashboard's static files. They are public: the page fetches its data with its user's credentials.
    DashboardRoute {
        Page: ("GET", "/", PUBLIC, NoStore),
        File: ("GET", "/dashboard/{file}", PUBLIC, NoStore),
    }
    /// Routes for health probes and metrics, which every server has.
    HealthRoute {
        Live: ("GET", "/livez", PUBLIC, NoStore),
        Ready: ("GET", "/readyz", PUBLIC, NoStore),
        Metrics: ("GET", "/metrics", PUBLIC, NoStore),
    }
    /// The OpenAPI document, which every server has.
    DocumentRoute {
        Get: ("GET", "/openapi.json", PUBLIC, NoStore),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::Setting;
    use serde_json::{Map, Value, json};

    use super::{
        ArchiveRoute, ClusterRoute, DashboardRoute, DiagnosisRoute, DocumentRoute, EnrolmentRoute,
        HealthRoute, KeyRoute, OverviewRoute, SettingsRoute,
    };
    use crate::cluster::{
        AddMember, ArchiveRange, ArchiveStatus, Audit, AuditLine, EnrolledDevice, EnrolmentCode,
        EnrolmentList, HealthReport, KeyList, MadeApiKey, NewEnrolment, NewKey, Nodes, RaiseModelVersion,
        Redemption, Refusals, Status, TransferLeadership,
    };
    use crate::openapi::{Document, Live, Ready, SnapshotTaken};
    use crate::problem::ErrorCode as Code;
    use crate::problem::codes::LEDGER;
    use crate::wire::route::Route;
    use crate::{Identity, NDJSON, OCTET_STREAM};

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
                    .query::<bool>(
                        crate::ACCEPT_DATA_LOSS,
                        "Allows a ledger retention below its floor of one day or 100 MB, and lower windows that delete archived records.",
                    )
                    .takes_schema(false, settings(false))
                    .changes()
                    .answers_schema(
                        200,
                        "All settings of the cluster's model version.",
                        "application/json",
                        settings(true),
                    )
                    .refuses(&[Code::SettingOutOfRange]),
            };
        }
        crate::writes::retention(document);
    }

    /// The schema of the settings, each with its range. With `is_whole`, those that every model version has are required.
    fn settings(is_whole: bool) -> Value {
        let property = |setting: Setting| {
            let (least, most) = setting.range();
            (setting.name().to_owned(), json!({"type": "integer", "minimum": least, "maximum": most}))
        };
        let mut properties: Map<String, Value> = Setting::all().map(property).collect();
        let flag = json!({"type": "integer", "minimum": 0, "maximum": 1});
        let flag = if is_whole { flag } else { json!({"anyOf": [flag, {"type": "boolean"}]}) };
        properties.insert(crate::cluster::RECEIPT_NOTICES.to_owned(), flag.clone());
        properties.insert(crate::cluster::REQUIRE_KNOWN_STORES.to_owned(), flag);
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
                    .refuses(&[Code::BackupFailed, Code::NoLeader, Code::OutcomeUnknown, Code::Stopped]),
                ClusterRoute::Backup => document
                    .operation(route, "backup", "Download a backup of this node")
                    .query::<String>(
                        "since",
                        "The first line of the backup to continue from. Omit it for a full backup.",
                    )
                    .query_of(
                        "kind",
                        &["history", "checkpoint"],
                        "For a schedule: only the ledger and the archive, or a snapshot on top of them. `since` then names a history file.",
                    )
                    .query::<String>(
                        "until",
                        "To replace a lost history file: the first line of a file that was based on it. The result ends where that file begins.",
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
                    .operation(
                        route,
                        "refusals",
                        "Count the requests that the leader has refused since it started",
                    )
                    .pages()
                    .answers::<Refusals>(
                        200,
                        "Counts by error code, and the rows that lacked stock most often.",
                    )
                    .refuses(&[Code::Malformed]),
                OverviewRoute::Stores => document
                    .operation(route, "stores", "Get each store's delivery progress from the sync service")
                    .query::<holdfast_model::StoreId>("after", "The `next` value of the previous page.")
                    .pages()
                    .answers_any(200, "A page of stores, in the sync service's format.", "application/json")
                    .refuses(&[Code::Malformed, Code::NoSync, Code::SyncUnavailable, Code::ViewRebuilding]),
            };
        }
        document
            .operation(
                DiagnosisRoute::Health,
                "health",
                "Run the health checks of the cluster, its nodes and its stores",
            )
            .query::<bool>("local", "Leaves out the findings of the other members.")
            .answers::<HealthReport>(200, "The findings. A healthy cluster has none.")
            .refuses(&[Code::Malformed]);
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
        describe_service(document, "Check readiness", METRICS_CONTENT_TYPE);
    }

    /// Adds the operations on a node's copy of the archive.
    pub fn describe_archive(document: &mut Document) {
        document.tag("Cluster");
        for &route in ArchiveRoute::ALL {
            match route {
                ArchiveRoute::Status => document
                    .operation(route, "archiveStatus", "Get the status of this node's copy of the archive")
                    .answers::<ArchiveStatus>(200, "The status."),
                ArchiveRoute::AcceptLoss => document
                    .operation(route, "acceptArchiveLoss", "Give up the archived records that no member has")
                    .answers::<ArchiveRange>(200, "The records that were given up. Their ids count as new.")
                    .refuses(&[Code::NoArchiveLoss, Code::LedgerRebuilding]),
            };
        }
    }

    /// Adds the operations for API keys and the caller's identity.
    pub fn describe_keys(document: &mut Document) {
        document.tag("Callers");
        for &route in KeyRoute::ALL {
            match route {
                KeyRoute::WhoAmI => document
                    .operation(route, "whoAmI", "Get the authenticated caller")
                    .answers::<Identity>(200, "The caller.")
                    .refuses(&[Code::Malformed, Code::NoLeader, Code::Stopped]),
                KeyRoute::List => document
                    .operation(route, "apiKeys", "List API keys")
                    .looks()
                    .answers::<KeyList>(200, "The keys."),
                KeyRoute::Create => document
                    .operation(route, "createApiKey", "Create an API key")
                    .takes::<NewKey>()
                    .changes()
                    .creates::<MadeApiKey>("The key")
                    .refuses(&[
                        Code::ApiKeyExists,
                        Code::ApiKeysFull,
                        Code::TooManyStores,
                        Code::ModelVersion,
                        Code::SecurityOff,
                    ]),
            };
        }
        crate::writes::keys(document);
    }

    pub fn describe_enrolments(document: &mut Document) {
        for &route in EnrolmentRoute::ALL {
            match route {
                EnrolmentRoute::Create => document
                    .operation(route, "createEnrolment", "Create a code that enrols one device of a store")
                    .takes::<NewEnrolment>()
                    .is_done_by_the_leader()
                    .answers::<EnrolmentCode>(
                        201,
                        "The code. It replaces an unredeemed one of the same name.",
                    )
                    .refuses(&[
                        Code::ApiKeyExists,
                        Code::ApiKeysFull,
                        Code::SecurityOff,
                        Code::ModelVersion,
                        Code::UnknownItem,
                    ]),
                EnrolmentRoute::List => document
                    .operation(route, "enrolments", "List the enrolments that are not yet redeemed")
                    .looks()
                    .answers::<EnrolmentList>(200, "The enrolments."),
                EnrolmentRoute::Redeem => document
                    .operation(route, "redeemEnrolment", "Exchange an enrolment code for an API key")
                    .takes::<Redemption>()
                    .is_done_by_the_leader()
                    .answers::<EnrolledDevice>(200, "The secret is now the device's API key.")
                    .refuses(&[Code::InvalidEnrolment, Code::RateLimited]),
            };
        }
    }

    /// Adds the liveness, readiness and metrics operations. `ready` is the readiness summary and `numbers` is the content type of
    /// the metrics.
    pub fn describe_service(document: &mut Document, ready: &'static str, numbers: &str) {
        document.tag("Service");
        for &route in HealthRoute::ALL {
            match route {
                HealthRoute::Live => document
                    .operation(route, "live", "Check liveness")
                    .answers::<Live>(200, "The service is running."),
                HealthRoute::Ready => document
                    .operation(route, "ready", ready)
                    .query_of("verbose", &["", "true"], "Include the result of each check.")
                    .answers::<Ready>(200, "The service is ready.")
                    .answers::<Ready>(503, "The service is not ready or is shutting down."),
                HealthRoute::Metrics => {
                    document.operation(route, "metrics", "Get the metrics").answers_schema(
                        200,
                        "Metrics in the Prometheus text format.",
                        numbers,
                        serde_json::json!({"type": "string"}),
                    )
                }
            };
        }
    }

    /// Adds the operation that serves the document itself.
    pub fn describe_itself(document: &mut Document) {
        document.tag("Service");
        document.operation(DocumentRoute::Get, "document", "Get this OpenAPI document").answers_any(
            200,
            "The document",
            "application/json",
        );
    }
}
