//! Creates the tracing spans for a webhook delivery. Each span joins the trace of an order that caused a stock movement in the
//! message.

use std::collections::BTreeSet;

use holdfast_sdk::model::OrderId;
use holdfast_trace::{Span, SpanKind, Tracer};
use serde::Deserialize;

use crate::view::Entry;

/// A movement parsed only for the ID of the order that caused it, which is all that tracing needs.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Caused {
    order_id: Option<OrderId>,
}

/// Starts one span for each order that the movements belong to. Returns no spans if tracing is off.
pub fn spans(tracer: &Tracer, movements: &[Entry]) -> Vec<Span> {
    if !tracer.is_on() {
        return Vec::new();
    }
    let order_of = |movement: &Entry| serde_json::from_str::<Caused>(&movement.json).ok()?.order_id;
    let orders: BTreeSet<OrderId> = movements.iter().filter_map(order_of).collect();
    orders.into_iter().map(|order| tracer.about(order.uuid(), SpanKind::Client, "webhook")).collect()
}
