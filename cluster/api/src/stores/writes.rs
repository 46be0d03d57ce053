//! The write routes of stores.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::{Action, Command, StoreId};

use crate::audit_log::{Change, action};
use crate::problem::ErrorCode::*;
use crate::wire::route::Scope::Named;
use crate::wire::route::{ADMIN, STOCK};
use crate::wire::write::BodyRule::{Absent, Optional};
use crate::wire::write::{Visitor, Write, route};
use crate::{Heartbeat, Retire, StoreChange, StoreStatus, WriteBackChange};

/// Visits the routes of heartbeats, which the sync service relays.
pub fn heartbeats(visitor: &mut impl Visitor) {
    visitor.visit(&HEARTBEAT);
    visitor.visit(&STOP_MONITORING);
}

/// Visits the routes that change a store's record or its write-back.
pub fn stores(visitor: &mut impl Visitor) {
    visitor.visit(&PUT_STORE);
    visitor.visit(&DELETE_STORE);
    visitor.visit(&CHANGE_WRITE_BACK);
}

pub const HEARTBEAT: Write<StoreId, Heartbeat, StoreStatus> =
    route("POST", "/stores/{storeId}/heartbeat", STOCK, Named)
        .label("heartbeat")
        .batch_op("heartbeat")
        .summary("heartbeat", "Report how far a store's events have been delivered")
        .responds("The store's status.")
        .refuses(&[&[MonitoringFull, UnknownItem]])
        .command(Heartbeat::into_command);

pub const STOP_MONITORING: Write<StoreId, Retire, StoreStatus> =
    route("DELETE", "/stores/{storeId}/heartbeat", STOCK, Named)
        .label("heartbeat/delete")
        .batch_op("stopMonitoring")
        .body(Absent)
        .summary("stopMonitoring", "Stop expecting heartbeats from a store until its next one")
        .responds("The store's status.")
        .command(|_, store| Ok(Command::StopMonitoring { store }));

pub const PUT_STORE: Write<StoreId, StoreChange, StoreStatus> =
    route("PUT", "/stores/{storeId}", STOCK, Named)
        .label("stores")
        .body(Optional)
        .summary("putStore", "Create, name, pause, close or open a store")
        .responds("The store's status.")
        .refuses(&[&[MonitoringFull, UnknownItem, VersionConflict]])
        .audit(|command| match action(command)? {
            Action::PutStore { store, .. } => Some(Change::new("put_store", store)),
            _ => None,
        })
        .command_then_read(StoreChange::into_command, StoreStatus::read);

pub const DELETE_STORE: Write<StoreId, Retire, StoreStatus> =
    route("DELETE", "/stores/{storeId}", STOCK, Named)
        .label("stores/delete")
        .body(Absent)
        .summary("deleteStore", "Delete a store's record, which leaves it open with its rows")
        .if_version_of("record")
        .responds("The store's status.")
        .refuses(&[&[VersionConflict]])
        .audit(|command| match action(command)? {
            Action::DeleteStore { store } => Some(Change::new("delete_store", store)),
            _ => None,
        })
        .command_then_read(|_, store| Ok(Action::DeleteStore { store }.into()), StoreStatus::read);

pub const CHANGE_WRITE_BACK: Write<StoreId, WriteBackChange, StoreStatus> =
    route("PUT", "/stores/{storeId}/write-back", ADMIN, Named)
        .label("write-back")
        .summary("changeWriteBack", "Pause or resume the write-back of a store's agent")
        .responds("The store's status.")
        .refuses(&[&[StoreNotMonitored]])
        .audit(|command| match action(command)? {
            Action::PauseWriteBack { store, paused: true } => Some(Change::new("pause_write_back", store)),
            Action::PauseWriteBack { store, paused: false } => Some(Change::new("resume_write_back", store)),
            _ => None,
        })
        .command(|body, store| Ok(Action::PauseWriteBack { store, paused: body.paused }.into()));
