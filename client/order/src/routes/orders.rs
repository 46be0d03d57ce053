//! The routes that place, read, change, pay, cancel and refund orders.

use axum::extract::{Path, Request, State};
use axum::http::{HeaderMap, Method, Uri};
use holdfast_api::routes::OrderRoute;
use holdfast_api::{Cancel, PayOrder, PlaceOrder, RefundOrder, ReplaceOrderLines};
use holdfast_http::query::id;
use holdfast_http::response::HandlerResult;
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::model::{Currency, OrderId, PaymentId};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::new_hold_id;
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
    })
}

/// The outcome of a payment, as reported by the payment provider.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Payment {
    /// The provider's id for the payment.
    payment_id: PaymentId,
    /// `SUCCEEDED` or `FAILED`.
    outcome: String,
    /// The amount in the currency's minor units.
    amount_minor: Option<u64>,
    /// The currency in which the payment was made.
    currency: Option<Currency>,
    /// Whether to reserve the stock again if the order has expired. Defaults to the service's policy.
    reacquire: Option<bool>,
}

impl Payment {
    fn under(self, policy: LatePayments) -> PayOrder {
        let Self { payment_id, outcome, amount_minor, currency, reacquire } = self;
        let reacquire = reacquire.unwrap_or(policy == LatePayments::Sell);
        PayOrder { payment_id, outcome, amount_minor, currency, reacquire }
    }
}

/// Places an order. The order always gets a TTL, because the buyer may never return.
async fn place(State(app): State<App>, request: Request) -> HandlerResult {
    let whole = BufferedRequest::read(&app, request).await?;
    let mut body: PlaceOrder = whole.json()?;
    body.ttl_seconds.get_or_insert(app.config.order_ttl_seconds);
    if !whole.has_key() {
        body.order_id.get_or_insert_with(|| OrderId::from_uuid(Uuid::now_v7()));
        body.hold_id.get_or_insert_with(new_hold_id);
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
    let complete = |whole: &BufferedRequest, mut body: ReplaceOrderLines| {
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
    let complete = |_: &BufferedRequest, body: Payment| body.under(policy);
    on_order(&app, (Method::POST, &order, "payment"), request, complete).await
}

async fn cancel(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    on_order(&app, (Method::POST, &order, "cancel"), request, |_, body: Cancel| body).await
}

async fn refund(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    on_order(&app, (Method::POST, &order, "refund"), request, |_, body: RefundOrder| body).await
}

async fn on_order<A: DeserializeOwned, B: Serialize>(
    app: &App,
    (method, order, action): (Method, &str, &str),
    request: Request,
    complete: impl FnOnce(&BufferedRequest, A) -> B,
) -> HandlerResult {
    let whole = BufferedRequest::read(app, request).await?;
    let order: OrderId = id(order)?;
    let body = complete(&whole, whole.json()?);
    Ok(whole.forward_write(app, method, format!("/orders/{order}/{action}"), &body, Some(order)).await?)
}
