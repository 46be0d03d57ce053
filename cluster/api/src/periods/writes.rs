//! The write routes of the time zone and the periods.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::{Action, PeriodAction};

use crate::audit_log::{Change, action};
use crate::problem::ErrorCode::*;
use crate::wire::route::Scope::AllStores;
use crate::wire::route::{ADMIN, STOCK};
use crate::wire::write::{Visitor, Write, route};
use crate::{ChainTimeZone, NewTimeZone, PeriodClose, PeriodList, PeriodReopening, time};

/// Visits the routes that set the time zone, and close and reopen periods.
pub fn periods(visitor: &mut impl Visitor) {
    visitor.visit(&SET_TIME_ZONE);
    visitor.visit(&CLOSE_PERIOD);
    visitor.visit(&REOPEN_PERIOD);
}

pub const SET_TIME_ZONE: Write<(), NewTimeZone, ChainTimeZone> = route("PUT", "/time-zone", ADMIN, AllStores)
    .label("time-zone")
    .summary("setTimeZone", "Set the chain's time zone")
    .responds("The time zone.")
    .audit(|command| match action(command)? {
        Action::SetTimeZone(name) => Some(Change::new("set_time_zone", name)),
        _ => None,
    })
    .command_then_read(
        |body, ()| Ok(Action::SetTimeZone(body.time_zone).into()),
        |state, ()| state.books().into(),
    );

pub const CLOSE_PERIOD: Write<(), PeriodClose, PeriodList> =
    route("POST", "/periods/close", STOCK, AllStores)
        .label("periods/close")
        .summary("closePeriod", "Close the days since the last close, in the background")
        .responds("The periods. List them until the last is `CLOSED`.")
        .refuses(&[&[PeriodConflict, CursorCompacted]])
        .audit(|command| match action(command)? {
            Action::Period(PeriodAction::Close { through, .. }) => {
                Some(Change::new("close_period", &time::date(*through)))
            }
            _ => None,
        })
        .command_then_read(|body, ()| body.into_command(), |state, ()| state.books().into());

pub const REOPEN_PERIOD: Write<(), PeriodReopening, PeriodList> =
    route("POST", "/periods/reopen", ADMIN, AllStores)
        .label("periods/reopen")
        .summary("reopenPeriod", "Reopen the last period, in the background")
        .responds("The periods. List them until the reopened one is gone.")
        .refuses(&[&[PeriodConflict]])
        .audit(|command| match action(command)? {
            Action::Period(PeriodAction::Reopen { through }) => {
                Some(Change::new("reopen_period", &time::date(*through)))
            }
            _ => None,
        })
        .command_then_read(|body, ()| body.into_command(), |state, ()| state.books().into());
