//! The routes of the limited roles, for [`crate::access`]. A route that is not listed is closed to them. On a listed one, each command
//! must still pass [`holdfast_model::Command::check_roles`].

use holdfast_model::{RoleName, Roles};

use crate::routes::{
    Access, AvailabilityRoute, BatchRoute, BlockRoute, CatalogRoute, DlqRoute, EventRoute, KeyRoute,
    RegistryRoute, ReversalRoute, StockRoute, StocktakeRoute, StoreRoute, TransferRoute, ViewRoute,
};

/// What every role allows. The sync service has the same paths.
const BROWSE: &[Access] = &[
    KeyRoute::WhoAmI.access(),
    AvailabilityRoute::Read.access(),
    CatalogRoute::List.access(),
    CatalogRoute::Get.access(),
    CatalogRoute::ScaleLabels.access(),
    crate::routes::CategoryRoute::List.access(),
    crate::routes::StopSaleRoute::OffSale.access(),
];

const TILL: &[Access] = &[
    StockRoute::Get.access(),
    StockRoute::ListByStore.access(),
    StockRoute::ListByItem.access(),
    ViewRoute::Row.access(),
    ViewRoute::Rows.access(),
    StoreRoute::Get.access(),
    StoreRoute::Heartbeat.access(),
    StockRoute::Sale.access(),
    StockRoute::Receive.access(),
    EventRoute::Submit.access(),
    BatchRoute::Commands.access(),
    BatchRoute::Calls.access(),
];

/// What `floor` allows besides the routes of `read`, which include batches and the tasks on orders.
const FLOOR: &[Access] = &[
    StockRoute::Create.access(),
    StockRoute::Adjust.access(),
    StockRoute::Count.access(),
    StockRoute::Receive.access(),
    EventRoute::Submit.access(),
    BlockRoute::Create.access(),
    BlockRoute::Release.access(),
    BlockRoute::WriteOff.access(),
    TransferRoute::Create.access(),
    TransferRoute::Receive.access(),
    TransferRoute::Close.access(),
    crate::routes::TransferRequestRoute::Ship.access(),
    StocktakeRoute::Open.access(),
    StocktakeRoute::Tally.access(),
    StocktakeRoute::Counter.access(),
    ReversalRoute::Reverse.access(),
    RegistryRoute::ListLetters.access(),
    RegistryRoute::GroupLetters.access(),
    DlqRoute::List.access(),
];

/// Whether a limited role among `roles` allows `route`.
pub fn allow(roles: Roles, route: Access) -> bool {
    let lists =
        |routes: &[Access]| routes.iter().any(|it| (it.method, it.path) == (route.method, route.path));
    (roles.has_limited() && lists(BROWSE))
        || (roles.contains(RoleName::Till) && lists(TILL))
        || (roles.contains(RoleName::Floor) && lists(FLOOR))
}
