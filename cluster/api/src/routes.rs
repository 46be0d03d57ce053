//! The route table. A route that becomes one command is declared in [`crate::writes`], and any other in its resource's `routes.rs`.
//!
//! Those are grouped in families, one enum each. A server's router and its OpenAPI document both match on these enums
//! without a wildcard, so a new route does not compile until it has a handler and a description. Later releases add
//! variants, so code outside this repository should not match on them exhaustively.

use std::sync::LazyLock;

pub use crate::batch::routes::BatchRoute;
pub use crate::catalog::routes::CatalogRoute;
pub use crate::cluster::model_version::ModelVersionRoute;
pub use crate::cluster::rotation::SecretRoute;
pub use crate::cluster::routes::{
    ArchiveRoute, ClusterRoute, DashboardRoute, DiagnosisRoute, DocumentRoute, EnrolmentRoute, HealthRoute,
    KeyRoute, OverviewRoute, SettingsRoute,
};
pub use crate::cluster::services::ServiceRoute;
pub use crate::holds::routes::HoldRoute;
pub use crate::ledger::agreement::AgreementRoute;
pub use crate::ledger::count_list::CountListRoute;
pub use crate::ledger::routes::{
    FeedRoute, MovementRoute, ReportRoute, StockReportRoute, TicketCheckRoute, TicketRoute,
};
pub use crate::ledger::run_change::RunChangeRoute;
pub use crate::lots::routes::LotRoute;
pub use crate::orders::routes::OrderRoute;
pub use crate::periods::routes::PeriodRoute;
pub use crate::registry::routes::RegistryRoute;
pub use crate::stock::routes::{AvailabilityRoute, GroupRoute, StockRoute};
pub use crate::stocktakes::routes::StocktakeRoute;
pub use crate::stores::routes::{StoreListRoute, StoreRoute};
pub use crate::sync::{DlqRoute, EventRoute, SinkRoute, SubscribeRoute, ViewRoute, WebhookRoute};
pub use crate::transfers::routes::TransferRoute;
pub use crate::wire::route::{Access, Need, Route, Scope};

/// The routes of a node. Every authenticated request searches them, so the most frequent come first.
pub static NODE: LazyLock<Vec<Access>> = LazyLock::new(|| {
    let writes = Vec::from_iter(crate::writes::routes().iter().map(|route| route.access));
    [
        StockRoute::DEFINITIONS,
        HoldRoute::DEFINITIONS,
        OrderRoute::DEFINITIONS,
        BatchRoute::DEFINITIONS,
        AvailabilityRoute::DEFINITIONS,
        &writes,
        TransferRoute::DEFINITIONS,
        StocktakeRoute::DEFINITIONS,
        GroupRoute::DEFINITIONS,
        CatalogRoute::DEFINITIONS,
        StoreRoute::DEFINITIONS,
        StoreListRoute::DEFINITIONS,
        RegistryRoute::DEFINITIONS,
        MovementRoute::DEFINITIONS,
        AgreementRoute::DEFINITIONS,
        RunChangeRoute::DEFINITIONS,
        ReportRoute::DEFINITIONS,
        StockReportRoute::DEFINITIONS,
        PeriodRoute::DEFINITIONS,
        CountListRoute::DEFINITIONS,
        LotRoute::DEFINITIONS,
        FeedRoute::DEFINITIONS,
        SettingsRoute::DEFINITIONS,
        ClusterRoute::DEFINITIONS,
        ArchiveRoute::DEFINITIONS,
        OverviewRoute::DEFINITIONS,
        DiagnosisRoute::DEFINITIONS,
        ServiceRoute::DEFINITIONS,
        ModelVersionRoute::DEFINITIONS,
        KeyRoute::DEFINITIONS,
        SecretRoute::DEFINITIONS,
        EnrolmentRoute::DEFINITIONS,
        TicketCheckRoute::DEFINITIONS,
        DashboardRoute::DEFINITIONS,
        TicketRoute::DEFINITIONS,
        HealthRoute::DEFINITIONS,
        DocumentRoute::DEFINITIONS,
    ]
    .concat()
});

/// The routes of the sync service.
pub static SYNC: LazyLock<Vec<Access>> = LazyLock::new(|| {
    [
        ViewRoute::DEFINITIONS,
        WebhookRoute::DEFINITIONS,
        SubscribeRoute::DEFINITIONS,
        EventRoute::DEFINITIONS,
        StoreRoute::DEFINITIONS,
        SinkRoute::DEFINITIONS,
        DlqRoute::DEFINITIONS,
        AvailabilityRoute::DEFINITIONS,
        TicketRoute::DEFINITIONS,
        HealthRoute::DEFINITIONS,
        DocumentRoute::DEFINITIONS,
        &[crate::writes::HEARTBEAT.access(), crate::writes::STOP_MONITORING.access()],
    ]
    .concat()
});
