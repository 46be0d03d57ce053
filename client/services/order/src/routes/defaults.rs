//! The service's defaults for a request: deadlines, the policy for late payments, and ids that make its own retries safe.
//!
//! A request with an idempotency key gets no generated id. Its caller's retry would get another one, and so count as a different
//! request under the same key.

use holdfast_api::{LineReservation, NewOrder, NewOrderLines, NewSourcedHold, ReportPayment, RerouteOrder};
use holdfast_sdk::model::{HoldId, OrderId};
use uuid::Uuid;

use crate::config::{Config, LatePayments};

/// Completes a body. The flag says whether the request has an idempotency key.
pub type Defaults<B> = fn(&mut B, &Config, bool);

pub const fn none<B>(_: &mut B, _: &Config, _: bool) {}

/// An order always gets a deadline, because the buyer may never return. A deposit does not lift it, but a commit does.
pub fn order(body: &mut NewOrder, config: &Config, has_key: bool) {
    body.ttl_seconds.get_or_insert(config.order_ttl_seconds);
    if !has_key {
        body.order_id.get_or_insert_with(|| OrderId::from_uuid(Uuid::now_v7()));
    }
    // An order from a cart keeps the cart's hold.
    if body.from_hold_id.is_none() {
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

/// A hold always gets a deadline, because the buyer may abandon the cart.
pub fn hold(body: &mut NewSourcedHold, config: &Config, has_key: bool) {
    body.ttl_seconds.get_or_insert(config.hold_ttl_seconds);
    identify(&mut body.hold_id, has_key);
}

/// A hold always gets a deadline, because the client may crash before it confirms.
pub fn row_hold(body: &mut LineReservation, config: &Config, has_key: bool) {
    body.ttl_seconds.get_or_insert(config.hold_ttl_seconds);
    identify(&mut body.hold_id, has_key);
}

fn identify(hold: &mut Option<HoldId>, has_key: bool) {
    if !has_key {
        hold.get_or_insert_with(|| HoldId::from_uuid(Uuid::now_v7()));
    }
}
