//! The routes that the service forwards to the cluster. Each write names its body's command, and the service's defaults if it has any.

use holdfast_api::routes::{AvailabilityRoute, HoldRoute, OrderRoute, RefundRoute, RowHoldRoute};
use holdfast_api::{
    CancelOrder, ChargebackReversal, CommitOrder, Extend, ExtendOrder, HoldConfirmation, LineConfirmation,
    LineReservation, NewChargeback, NewFulfillment, NewHoldLines, NewOrder, NewOrderLines, NewRefund,
    NewReturn, NewSourcedHold, OrderPicks, RefundDismissal, RefundRelease, Release, ReleaseHold,
    ReportPayment, ReportRefund, RerouteOrder,
};
use holdfast_http::Routes;
use holdfast_sdk::model::{HoldId, OrderId};

use super::catalog;
use super::defaults::{self, none};
use super::endpoints::{query, read, write};
use crate::app::App;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    let availability = Routes::of(|route: AvailabilityRoute| query(route));
    orders().merge(refunds()).merge(row_holds()).merge(holds()).merge(availability).merge(catalog::routes())
}

fn orders() -> Routes<App> {
    Routes::of(|route| match route {
        OrderRoute::List => read::<()>(route),
        OrderRoute::Get => read::<OrderId>(route),
        OrderRoute::Place => write(route, defaults::order, |body: NewOrder, ()| body.into_command().ok()),
        OrderRoute::ReplaceLines => {
            write(route, defaults::order_lines, |body: NewOrderLines, order| body.into_command(order).ok())
        }
        OrderRoute::Pay => {
            write(route, defaults::payment, |body: ReportPayment, order| body.into_command(order).ok())
        }
        OrderRoute::Cancel => write(route, none, |body: CancelOrder, order| body.into_command(order).ok()),
        OrderRoute::Refund => write(route, none, |body: ReportRefund, order| body.into_command(order).ok()),
        OrderRoute::Extend => write(route, none, |body: ExtendOrder, order| Some(body.into_command(order))),
        OrderRoute::RequestRefund => {
            write(route, none, |body: NewRefund, order| body.into_command(order).ok())
        }
        OrderRoute::Chargeback => {
            write(route, none, |body: NewChargeback, order| Some(body.into_command(order)))
        }
        OrderRoute::Fulfil => {
            write(route, none, |body: NewFulfillment, order| Some(body.into_command(order)))
        }
        OrderRoute::Return => write(route, none, |body: NewReturn, order| Some(body.into_command(order))),
        OrderRoute::Pick => write(route, none, |body: OrderPicks, order| body.into_command(order).ok()),
        OrderRoute::Reroute => {
            write(route, defaults::reroute, |body: RerouteOrder, order| Some(body.into_command(order)))
        }
        OrderRoute::Commit => {
            write(route, defaults::commit, |body: CommitOrder, order| Some(body.into_command(order)))
        }
    })
}

fn refunds() -> Routes<App> {
    Routes::of(|route| match route {
        RefundRoute::Release => {
            write(route, none, |body: RefundRelease, order| body.into_command(order).ok())
        }
        RefundRoute::Dismiss => {
            write(route, none, |body: RefundDismissal, order| body.into_command(order).ok())
        }
        RefundRoute::ReverseChargeback => {
            write(route, none, |body: ChargebackReversal, order| Some(body.into_command(order)))
        }
    })
}

fn holds() -> Routes<App> {
    Routes::of(|route| match route {
        HoldRoute::List => read::<()>(route),
        HoldRoute::Get => read::<HoldId>(route),
        HoldRoute::Create => {
            write(route, defaults::hold, |body: NewSourcedHold, ()| body.into_command().ok())
        }
        HoldRoute::Confirm => {
            write(route, none, |body: HoldConfirmation, hold| Some(body.into_command(hold)))
        }
        HoldRoute::Release => write(route, none, |body: ReleaseHold, hold| Some(body.into_command(hold))),
        HoldRoute::Extend => write(route, none, |body: Extend, hold| Some(body.into_command(hold))),
        HoldRoute::ReplaceLines => {
            write(route, none, |body: NewHoldLines, hold| body.into_command(hold).ok())
        }
    })
}

fn row_holds() -> Routes<App> {
    Routes::of(|route| match route {
        RowHoldRoute::Reserve => write(route, defaults::row_hold, |body: LineReservation, (store, item)| {
            body.into_command(store, item).ok()
        }),
        RowHoldRoute::Confirm => {
            write(route, none, |body: LineConfirmation, (store, item)| Some(body.into_command(store, item)))
        }
        RowHoldRoute::Release => {
            write(route, none, |body: Release, (store, item)| Some(body.into_command(store, item)))
        }
    })
}
