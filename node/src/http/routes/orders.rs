//! Handlers for `/orders`: placing, changing, paying, cancelling and refunding.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::routes::OrderRoute;
use holdfast_api::{
    Cancel, ErrorCode, Order, OrderFilter, OrderPage, PayOrder, PlaceOrder, Problem, RefundOrder,
    ReplaceOrderLines,
};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{ClusterTime, Command, OrderAction, OrderId, OrderView};
use serde::de::DeserializeOwned;

use crate::auth::{Principal, may_see};
use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::write_path::{BufferedRequest, MAX_BODY_BYTES, execute, keyed};

/// The routes that place, read, change, pay, cancel and refund orders.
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

async fn place(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let body: PlaceOrder = buffered.json()?;
    let request = keyed(body.into_command(), "orders", &buffered.parts)?;
    Ok(execute(&app, &buffered, request, true).await)
}

async fn list(State(app): State<App>, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["status", "after", "limit"])?;
    let filter = OrderFilter::of(params.text("status")).map_err(malformed)?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let now = app.replica().cluster_time();
    let page = app.replica().read(|inventory| match filter {
        OrderFilter::All => inventory.orders(None, after, limit),
        OrderFilter::Status(status) => inventory.orders(Some(status), after, limit),
        OrderFilter::RefundDue => inventory.orders_with_refund_due(after, limit),
    });
    let orders = page.items.into_iter().map(|order| body_at(order, now)).collect();
    Ok(json(200, &OrderPage { orders, next: page.next }))
}

async fn order(
    State(app): State<App>,
    asker: Principal,
    Path(order): Path<String>,
    uri: Uri,
) -> HandlerResult {
    let order: OrderId = id(&order)?;
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let now = app.replica().cluster_time();
    let found = app.replica().read(|inventory| inventory.order(order));
    let unknown = || Problem::new(ErrorCode::UnknownOrder, format!("there is no order {order}"));
    let found = found.ok_or_else(unknown)?;
    may_see(asker.0.as_ref(), found.hold.lines.iter().map(|line| &line.row.store))?;
    Ok(json(200, &body_at(found, now)))
}

/// The response body for an order, with its remaining time as of `now` instead of the last log entry.
fn body_at(mut order: OrderView, now: ClusterTime) -> Order {
    let deadline = order.hold.expires_at;
    if let Some(left) = order.hold.expires_in_ms.as_mut().filter(|left| **left > 0) {
        *left = deadline.map_or(0, |deadline| deadline.since(now));
    }
    Order::from(&order)
}

async fn on_order<B: DeserializeOwned>(
    app: &App,
    order: &str,
    request: Request,
    route: &str,
    command: impl FnOnce(B, OrderId) -> Result<Command, String>,
) -> HandlerResult {
    let buffered = BufferedRequest::read(app, request, MAX_BODY_BYTES).await?;
    let order = id(order)?;
    let command = command(buffered.json()?, order).map_err(malformed)?;
    let request = keyed(command, route, &buffered.parts)?;
    Ok(execute(app, &buffered, request, false).await)
}

async fn replace_lines(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    let command = |body: ReplaceOrderLines, order| Ok(body.into_command(order));
    on_order(&app, &order, request, "orders/lines", command).await
}

async fn pay(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    on_order(&app, &order, request, "orders/payment", PayOrder::into_command).await
}

async fn cancel(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    let command = |body: Cancel, order| {
        Ok(Command::Order { order, action: OrderAction::Cancel { reason: body.reason } })
    };
    on_order(&app, &order, request, "orders/cancel", command).await
}

async fn refund(State(app): State<App>, Path(order): Path<String>, request: Request) -> HandlerResult {
    let command = |body: RefundOrder, order| Ok(body.into_command(order));
    on_order(&app, &order, request, "orders/refund", command).await
}
