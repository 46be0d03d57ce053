//! The route table. Each resource's `routes.rs` has the only definition of its routes' methods, paths and access rules.
//!
//! Routes are grouped in families, one enum each. A server's router and its OpenAPI document both match on these enums
//! without a wildcard, so a new route does not compile until it has a handler and a description. Later releases add
//! variants, so code outside this repository should not match on them exhaustively.

pub use crate::batch::routes::BatchRoute;
pub use crate::catalog::routes::{
    CatalogRoute, CategoryRoute, LaunchRoute, MergePreviewRoute, StopSaleRoute,
};
pub use crate::cluster::model_version::ModelVersionRoute;
pub use crate::cluster::rotation::SecretRoute;
pub use crate::cluster::routes::{
    ArchiveRoute, ClusterRoute, DashboardRoute, DiagnosisRoute, DocumentRoute, EnrolmentRoute, HealthRoute,
    KeyRoute, OverviewRoute, SettingsRoute,
};
pub use crate::cluster::services::ServiceRoute;
pub use crate::holds::routes::{BlockRoute, HoldRoute, RowHoldRoute};
pub use crate::ledger::agreement::AgreementRoute;
pub use crate::ledger::count_list::CountListRoute;
pub use crate::ledger::routes::{
    FeedRoute, MovementRoute, ReportRoute, ReversalRoute, StockReportRoute, TicketCheckRoute, TicketRoute,
};
pub use crate::ledger::run_change::RunChangeRoute;
pub use crate::orders::routes::{OrderRoute, RefundRoute};
pub use crate::registry::routes::RegistryRoute;
pub use crate::stock::routes::{AvailabilityRoute, GroupRoute, StockRoute};
pub use crate::stocktakes::routes::StocktakeRoute;
pub use crate::stores::routes::{StoreListRoute, StoreRecordRoute, StoreRoute, WriteBackRoute};
pub use crate::sync::{DlqRoute, EventRoute, SinkRoute, SubscribeRoute, ViewRoute, WebhookRoute};
pub use crate::transfers::routes::{TransferRequestRoute, TransferRoute};
pub use crate::wire::route::{Access, Need, Route, Scope};

/// Lists the routes of some families, in order.
macro_rules! routes_of {
    ($($family:ident),*) => {
        &concat::<{ 0 $(+ $family::DEFINITIONS.len())* }>(&[$($family::DEFINITIONS),*])
    };
}

/// The routes of a node.
pub const NODE: &[Access] = routes_of![
    StockRoute,
    RowHoldRoute,
    HoldRoute,
    TransferRoute,
    TransferRequestRoute,
    StocktakeRoute,
    OrderRoute,
    RefundRoute,
    BlockRoute,
    GroupRoute,
    CatalogRoute,
    MergePreviewRoute,
    StopSaleRoute,
    LaunchRoute,
    CategoryRoute,
    StoreRoute,
    StoreRecordRoute,
    StoreListRoute,
    WriteBackRoute,
    RegistryRoute,
    BatchRoute,
    MovementRoute,
    AgreementRoute,
    RunChangeRoute,
    ReversalRoute,
    ReportRoute,
    StockReportRoute,
    CountListRoute,
    FeedRoute,
    SettingsRoute,
    ClusterRoute,
    ArchiveRoute,
    OverviewRoute,
    DiagnosisRoute,
    ServiceRoute,
    ModelVersionRoute,
    KeyRoute,
    SecretRoute,
    EnrolmentRoute,
    TicketCheckRoute,
    DashboardRoute,
    AvailabilityRoute,
    TicketRoute,
    HealthRoute,
    DocumentRoute
];

/// The routes of the sync service.
pub const SYNC: &[Access] = routes_of![
    ViewRoute,
    WebhookRoute,
    SubscribeRoute,
    EventRoute,
    StoreRoute,
    SinkRoute,
    DlqRoute,
    AvailabilityRoute,
    TicketRoute,
    HealthRoute,
    DocumentRoute
];

const fn concat<const TOTAL: usize>(mut families: &[&[Access]]) -> [Access; TOTAL] {
    let (mut all, mut filled) = ([families[0][0]; TOTAL], 0);
    while let [family, rest @ ..] = families {
        all.split_at_mut(filled).1.split_at_mut(family.len()).0.copy_from_slice(family);
        (families, filled) = (rest, filled + family.len());
    }
    all
}
