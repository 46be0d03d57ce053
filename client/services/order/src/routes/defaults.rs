//! The service's defaults for a request: deadlines, the policy for late payments, and ids that make its own retries safe.
//!
//! A request with an idempotency key gets no generated id. Its caller's retry would get another one, and so count as a different
//! request under the same key.

use holdfast_api::{
    CommitOrder, LineReservation, NewOrder, NewOrderLines, NewSourcedHold, ReportPayment, RerouteOrder,
};
use holdfast_sdk::model::{HoldId, OrderId};
use uuid::Uuid;

use crate::config::{Config, LatePayments};

/// Completes a body. The flag says whether the request has an idempotency key.
pub type Defaults<B> = fn(&mut B, &Config, bool);

pub const fn none<B>(_: &mut B, _: &Config, _: bool) {}

/// An order gets a deadline even if the cluster has no default, because the buyer may never return.
pub fn order(body: &mut NewOrder, config: &Config, has_key: bool) {
    body.default_ttl_seconds = Some(config.order_ttl_seconds);
    // An order from a cart keeps the cart's hold, and its id derives from that.
    if body.from_hold_id.is_none() && !has_key {
        body.order_id.get_or_insert_with(|| OrderId::from_uuid(Uuid::now_v7()));
        identify(&mut body.hold_id, has_key);
    }
}

pub fn order_lines(body: &mut NewOrderLines, _: &Config, has_key: bool) {
    identify(&mut body.hold_id, has_key);
}

pub fn reroute(body: &mut RerouteOrder, _: &Config, has_key: bool) {
    identify(&mut body.hold_id, has_key);
}

pub fn payment(body: &mut ReportPayment, config: &Config, _: bool) {
    body.reacquire.get_or_insert(config.late_payments == LatePayments::Sell);
}

pub fn commit(body: &mut CommitOrder, config: &Config, _: bool) {
    body.reacquire.get_or_insert(config.late_payments == LatePayments::Sell);
}

/// A hold gets a deadline even if the cluster has no default, because the buyer may abandon the cart.
pub fn hold(body: &mut NewSourcedHold, config: &Config, has_key: bool) {
    body.default_ttl_seconds = Some(config.hold_ttl_seconds);
    identify(&mut body.hold_id, has_key);
}

/// Likewise, because the client may crash before it confirms.
pub fn row_hold(body: &mut LineReservation, config: &Config, has_key: bool) {
    body.default_ttl_seconds = Some(config.hold_ttl_seconds);
    identify(&mut body.hold_id, has_key);
}

fn identify(hold: &mut Option<HoldId>, has_key: bool) {
    if !has_key {
        hold.get_or_insert_with(|| HoldId::from_uuid(Uuid::now_v7()));
    }
}
