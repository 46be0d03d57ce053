//! The routes that take an order from placement to fulfillment, refund and return.

use axum::extract::{Path, Request, State};
use axum::http::{HeaderMap, Method, Uri};
use holdfast_api::routes::OrderRoute;
use holdfast_api::{
    CancelOrder, Extend, NewFulfillment, NewOrder, NewOrderLines, NewReturn, ReportPayment, ReportRefund,
};
use holdfast_http::query::id;
use holdfast_http::response::HandlerResult;
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::model::OrderId;
use serde::Serialize;
use serde::de::DeserializeOwned;
use uuid::Uuid;

use super::{keyed, new_hold_id};
use crate::app::App;
use crate::config::LatePayments;
use crate::relay::{BufferedRequest, forward_read};

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        OrderRoute::Place => endpoint(place),
        OrderRoute::List => endpoint(list),
        OrderRoute::Get => endpoint(order),
        OrderRoute::ReplaceLines => endpoint(replace_lines),
        OrderRoute::Pay => endpoint(pay),
        OrderRoute::Cancel => endpoint(cancel),
        OrderRoute::Refund => endpoint(refund),
        OrderRoute::Extend => endpoint(extend),
        OrderRoute::Fulfil => endpoint(fulfil),
        OrderRoute::Return => endpoint(take_back),
    })
}

/// Places an order. The order always gets a TTL, because the buyer may never return.
async fn place(State(app): State<App>, request: Request) -> HandlerResult {
    let whole = BufferedRequest::read(&app, request).await?;
    let mut body: NewOrder = whole.json()?;
    body.ttl_seconds.get_or_insert(app.config.order_ttl_seconds);
    if !whole.has_key() {
        body.order_id.get_or_insert_with(|| OrderId::from_uuid(Uuid::now_v7()));
        // An order from a cart keeps the cart's hold.
        if body.from_hold_id.is_none() {
            body.hold_id.get_or_insert_with(new_hold_id);
        }
    }
    Ok(whole.forward_write(&app, Method::POST, "/orders".to_owned(), &body, body.order_id).await?)
}

async fn list(State(app): State<App>, headers: HeaderMap, uri: Uri) -> HandlerResult {
    Ok(forward_read(&app, &headers, "/orders".to_owned(), uri.query()).await?)
}

async fn order(
    State(app): State<App>,
    Path(order): Path<String>,
    headers: HeaderMap,
    uri: Uri,
) -> HandlerResult {
    let order: OrderId = id(&order)?;
    Ok(forward_read(&app, &headers, format!("/orders/{order}"), uri.query()).await?)
}

async fn replace_lines(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    let complete = |whole: &mut BufferedRequest, mut body: NewOrderLines| {
        if !whole.has_key() {
            body.hold_id.get_or_insert_with(new_hold_id);
        }
        body
    };
    on_order(&app, (Method::PUT, &order, "lines"), request, complete).await
}

/// Records the outcome of an order's payment. Responds with success only after the cluster has committed the outcome, so an
/// acknowledged payment is never lost.
async fn pay(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    let policy = app.config.late_payments;
    let complete = |_: &mut BufferedRequest, mut body: ReportPayment| {
        body.reacquire.get_or_insert(policy == LatePayments::Sell);
        body
    };
    on_order(&app, (Method::POST, &order, "payment"), request, complete).await
}

/// Cancels an order or some of its units. A partial cancellation must bring its own refund id or idempotency key: a generated one
/// would let the caller's retry cancel and refund further units.
async fn cancel(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    on_order(&app, (Method::POST, &order, "cancel"), request, |_, body: CancelOrder| body).await
}

async fn refund(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    on_order(&app, (Method::POST, &order, "refund"), request, |_, body: ReportRefund| body).await
}

async fn extend(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    on_order(&app, (Method::POST, &order, "extend"), request, keyed::<Extend>).await
}

async fn fulfil(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    on_order(&app, (Method::POST, &order, "fulfillments"), request, |_, body: NewFulfillment| body).await
}

async fn take_back(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    on_order(&app, (Method::POST, &order, "returns"), request, |_, body: NewReturn| body).await
}

async fn on_order<B: DeserializeOwned + Serialize>(
    app: &App,
    (method, order, action): (Method, &str, &str),
    request: Request,
    complete: impl FnOnce(&mut BufferedRequest, B) -> B,
) -> HandlerResult {
    let mut whole = BufferedRequest::read(app, request).await?;
    let order: OrderId = id(order)?;
    let body = whole.json()?;
    let body = complete(&mut whole, body);
    Ok(whole.forward_write(app, method, format!("/orders/{order}/{action}"), &body, Some(order)).await?)
}
