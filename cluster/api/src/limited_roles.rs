//! The routes of the limited roles, for [`crate::access`]. A route that is not listed is closed to them. On a listed one, each command
//! must still pass [`holdfast_model::Command::check_roles`].

use holdfast_model::{RoleName, Roles};

use crate::routes::{
    Access, AvailabilityRoute, BatchRoute, CatalogRoute, DlqRoute, EventRoute, KeyRoute, PeriodRoute,
    RegistryRoute, StockRoute, StoreRoute, ViewRoute,
};
use crate::writes;

/// What every role allows. The sync service has the same paths.
const BROWSE: &[Access] = &[
    KeyRoute::WhoAmI.access(),
    AvailabilityRoute::Read.access(),
    CatalogRoute::List.access(),
    CatalogRoute::Get.access(),
    CatalogRoute::ScaleLabels.access(),
    PeriodRoute::TimeZone.access(),
    CatalogRoute::Categories.access(),
    CatalogRoute::OffSale.access(),
];

const TILL: &[Access] = &[
    StockRoute::Get.access(),
    StockRoute::ListByStore.access(),
    StockRoute::ListByItem.access(),
    ViewRoute::Row.access(),
    ViewRoute::Rows.access(),
    StoreRoute::Get.access(),
    writes::HEARTBEAT.access(),
    writes::RECORD_SALE.access(),
    writes::RECEIVE.access(),
    EventRoute::Submit.access(),
    BatchRoute::Commands.access(),
    BatchRoute::Calls.access(),
];

/// What `floor` allows besides the routes of `read`, which include batches and the tasks on orders.
const FLOOR: &[Access] = &[
    writes::CREATE_SKU.access(),
    writes::ADJUST.access(),
    writes::COUNT.access(),
    writes::RECEIVE.access(),
    EventRoute::Submit.access(),
    writes::CREATE_BLOCK.access(),
    writes::RELEASE_BLOCK.access(),
    writes::WRITE_OFF.access(),
    writes::CREATE_TRANSFER.access(),
    writes::RECEIVE_TRANSFER.access(),
    writes::CLOSE_TRANSFER.access(),
    writes::SHIP_TRANSFER.access(),
    writes::OPEN_STOCKTAKE.access(),
    writes::ADD_TALLIES.access(),
    writes::REPORT_COUNTER.access(),
    writes::REVERSE_MOVEMENT.access(),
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
