//! The write routes of stock rows and groups of stores.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::{Command, GroupId, ItemId, StoreId};

use crate::audit_log::Change;
use crate::problem::ErrorCode::{self, *};
use crate::problem::codes;
use crate::wire::route::STOCK;
use crate::wire::route::Scope::{AllStores, Named};
use crate::wire::write::BodyRule::{Absent, Optional};
use crate::wire::write::{Visitor, Write, route};
use crate::{
    Adjustment, Group, GroupRef, GroupStores, NewCount, NewReceipt, NewRow, NewSale, Retire, Row, RowPolicy,
};

/// Visits the routes that create and change stock rows.
pub fn rows(visitor: &mut impl Visitor) {
    visitor.visit(&CREATE_SKU);
    visitor.visit(&ADJUST);
    visitor.visit(&COUNT);
    visitor.visit(&RECORD_SALE);
    visitor.visit(&RECEIVE);
    visitor.visit(&SET_POLICY);
    visitor.visit(&RETIRE);
    visitor.visit(&REACTIVATE);
    visitor.visit(&REMOVE_ROW);
}

/// Visits the routes that change groups of stores.
pub fn groups(visitor: &mut impl Visitor) {
    visitor.visit(&SET_GROUP);
    visitor.visit(&DELETE_GROUP);
}

/// The error codes that a request can return when it reports a sale, receipt or count with an event id.
const EVENT: &[ErrorCode] = &[WeightRequired, UnknownItem, EventExists, EventTooOld, EventTableFull];

pub const CREATE_SKU: Write<(), NewRow, Row> = route("POST", "/admin/newSKU", STOCK, Named)
    .label("newSKU")
    .batch_op("createSku")
    .summary("createSku", "Create a row")
    .creates("The row")
    .refuses(&[&[SkuExists, KitConflict, ItemMerged]])
    .command(|body, ()| Ok(body.into_command()));

pub const ADJUST: Write<(StoreId, ItemId), Adjustment, Row> =
    route("POST", "/inventory/{storeId}/items/{itemId}/adjust", STOCK, Named)
        .label("adjust")
        .batch_op("adjust")
        .summary("adjust", "Adjust the available quantity")
        .responds("The row.")
        .refuses(&[&[UnknownItem, BelowZero, VersionConflict]])
        .command(|body, (store, item)| Ok(body.checked()?.into_command(store, item)));

pub const COUNT: Write<(StoreId, ItemId), NewCount, Row> =
    route("POST", "/inventory/{storeId}/items/{itemId}/count", STOCK, Named)
        .label("count")
        .batch_op("count")
        .summary("count", "Record a stocktake")
        .responds("The row.")
        .refuses(&[EVENT, codes::LEDGER])
        .command(|body, (store, item)| body.into_command(store, item));

pub const RECORD_SALE: Write<(StoreId, ItemId), NewSale, Row> =
    route("POST", "/inventory/{storeId}/items/{itemId}/sale", STOCK, Named)
        .label("sale")
        .batch_op("sale")
        .summary("recordSale", "Record a completed sale")
        .responds("The row.")
        .refuses(&[EVENT])
        .command(|body, (store, item)| body.into_command(store, item));

pub const RECEIVE: Write<(StoreId, ItemId), NewReceipt, Row> =
    route("POST", "/inventory/{storeId}/items/{itemId}/receive", STOCK, Named)
        .label("receive")
        .batch_op("receive")
        .summary("receive", "Record a delivery")
        .responds("The row.")
        .refuses(&[EVENT, &[KitConflict, InvalidCatalogItem]])
        .command(|body, (store, item)| body.into_command(store, item));

pub const SET_POLICY: Write<(StoreId, ItemId), RowPolicy, Row> =
    route("PUT", "/inventory/{storeId}/items/{itemId}/policy", STOCK, Named)
        .label("policy")
        .batch_op("policy")
        .body(Optional)
        .summary("setPolicy", "Set a row's selling policy and low-stock level")
        .responds("The row.")
        .refuses(&[&[UnknownItem, VersionConflict]])
        .command(|body, (store, item)| Ok(body.into_command(store, item)));

pub const RETIRE: Write<(StoreId, ItemId), Retire, Row> =
    route("POST", "/inventory/{storeId}/items/{itemId}/retire", STOCK, Named)
        .label("retire")
        .batch_op("retire")
        .body(Optional)
        .summary("retire", "Retire a row, so that it accepts no new holds")
        .responds("The row.")
        .refuses(&[&[UnknownItem]])
        .command(|_, (store, item)| Ok(Command::RetireSku { store, item, remove: false }));

pub const REACTIVATE: Write<(StoreId, ItemId), Retire, Row> =
    route("POST", "/inventory/{storeId}/items/{itemId}/reactivate", STOCK, Named)
        .label("reactivate")
        .batch_op("reactivate")
        .body(Optional)
        .summary("reactivate", "Reactivate a retired row")
        .responds("The row.")
        .refuses(&[&[UnknownItem]])
        .command(|_, (store, item)| Ok(Command::ReactivateSku { store, item }));

pub const REMOVE_ROW: Write<(StoreId, ItemId), Retire, Row> =
    route("DELETE", "/inventory/{storeId}/items/{itemId}", STOCK, Named)
        .label("remove")
        .batch_op("remove")
        .body(Absent)
        .summary("removeRow", "Delete an empty row")
        .responds("The deleted row.")
        .refuses(&[&[UnknownItem, NotEmpty]])
        .command(|_, (store, item)| Ok(Command::RetireSku { store, item, remove: true }));

pub const SET_GROUP: Write<GroupId, GroupStores, Group> = route("PUT", "/groups/{groupId}", STOCK, AllStores)
    .label("groups")
    .batch_op("setGroup")
    .summary("setGroup", "Create or replace a store group")
    .responds("The group.")
    .refuses(&[&[GroupSize, GroupsFull, VersionConflict]])
    .audit(|command| match command.plain() {
        Command::SetGroup { group, stores } => Some(Change::new("set_group", group).in_stores(stores)),
        _ => None,
    })
    .command(|body, group| Ok(body.into_command(group)));

pub const DELETE_GROUP: Write<GroupId, Retire, GroupRef> =
    route("DELETE", "/groups/{groupId}", STOCK, AllStores)
        .label("groups/delete")
        .batch_op("deleteGroup")
        .body(Absent)
        .summary("deleteGroup", "Delete a store group")
        .if_version_of("group")
        .responds("The deleted group.")
        .refuses(&[&[UnknownGroup, VersionConflict]])
        .audit(|command| match command.plain() {
            Command::DeleteGroup { group } => Some(Change::new("delete_group", group)),
            _ => None,
        })
        .command(|_, group| Ok(Command::DeleteGroup { group }));
