//! Handlers that list and read orders.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::routes::OrderRoute;
use holdfast_api::{ErrorCode, Order, OrderPage, Problem, order_selections, time};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    ClusterTime, ItemId, OrderId, OrderQuery, OrderSelection, OrderView, Owner, PaymentId, Reference,
    RerouteSearches, StoreId,
};
use parking_lot::Mutex;
use serde::Serialize;

use super::holds::refresh_expiry;
use crate::auth::Principal;
use crate::errors::of_archive_error;
use crate::http::App;
use crate::http::paging::{
    Page, cached_response, collect_page, index_orders, page_response, read_page_by_lines,
};
use crate::http::read_path::{await_consistency, choice, parse_query, read_history};
use crate::http::search::{Search, search_orders};

/// The routes that list and read orders.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        OrderRoute::List => endpoint(list),
        OrderRoute::Get => endpoint(order),
    })
}

async fn list(State(app): State<App>, principal: Principal, request: Request) -> HandlerResult {
    let (request, _) = request.into_parts();
    let params = parse_query(
        &request.uri,
        &[
            "status",
            "storeId",
            "storeClosed",
            "itemId",
            "reference",
            "owner",
            "paymentId",
            "ignoreCase",
            "createdBefore",
            "readyBefore",
            "paymentDue",
            "contains",
            "order",
            "since",
            "until",
            "after",
            "limit",
        ],
    )?;
    let selection = choice(&params, "status", order_selections())?.unwrap_or_default();
    let (after, limit) = (params.number("after")?, params.limit()?);
    let (store, item) = (params.id::<StoreId>("storeId")?, params.id::<ItemId>("itemId")?);
    let reference = params.id::<Reference>("reference")?;
    let owner = params.id::<Owner>("owner")?;
    let payment = params.id::<PaymentId>("paymentId")?;
    let time = |name| time::parse_member(name, params.text(name)).map_err(malformed);
    let mut query = OrderQuery::default();
    (query.created_before, query.ready_before) = (time("createdBefore")?, time("readyBefore")?);
    (query.selection, query.reference, query.owner) = (selection, reference.as_ref(), owner.as_ref());
    (query.stores, query.item) = (principal.listed_stores(store.as_ref())?, item.as_ref());
    query.payment_due = params.flag("paymentDue")?;
    (query.payment, query.ignores_case) = (payment.as_ref(), params.flag("ignoreCase")?);
    let search = Search::parse(&params)?;
    let is_closed = params.flag("storeClosed")?;
    await_consistency(&app, &params).await?;
    let is_listed = |store: &&StoreId| query.stores.is_none_or(|listed| listed.contains(store));
    let closed = is_closed
        .then(|| app.replica().read(|it| Vec::from_iter(it.closed_stores().filter(is_listed).cloned())));
    query.stores = closed.as_deref().or(query.stores);
    // A caller may not see the refund or the payment for which a shared order was selected.
    let needs_payment = payment.is_some();
    let visible = move |mut page: OrderPage| {
        page.orders.retain(|order| order.refund_due || !matches!(selection, OrderSelection::RefundDue));
        page.orders.retain(|order| !needs_payment || !order.payments.is_empty());
        page
    };
    if let Some(search) = search {
        let page = Box::pin(search_orders(&app, &search, &query, lines_of)).await?;
        return encode_orders(&app, principal.clone(), page, visible).await;
    }
    let (Some([store]), OrderSelection::AwaitingFulfillment, None, None, false) =
        (query.stores, selection, &reference, &payment, is_closed)
    else {
        return order_page(&app, principal.clone(), &query, after, limit, visible).await;
    };
    let build = async {
        let mut validator = app.replica().read(|inventory| inventory.pick_list_validator(store));
        let page = read_orders(&app, &query, after, limit).await?;
        validator.add_orders(&page.items);
        Ok((encode_orders(&app, principal.clone(), page, |page| page).await?, validator))
    };
    cached_response(&app, &request, Box::pin(build)).await
}

/// Responds with a page of the orders that match `query`, each with only the caller's lines. Only a query by reference finds archived
/// orders.
///
/// # Errors
/// If the archive cannot be searched within the request timeout.
pub async fn order_page<B: Serialize>(
    app: &App,
    principal: Principal,
    query: &OrderQuery<'_>,
    after: Option<u64>,
    limit: usize,
    body: impl FnOnce(OrderPage) -> B + Send + 'static,
) -> HandlerResult {
    let page = read_orders(app, query, after, limit).await?;
    encode_orders(app, principal, page, body).await
}

async fn read_orders(
    app: &App,
    query: &OrderQuery<'_>,
    after: Option<u64>,
    limit: usize,
) -> Result<Page<OrderView, u64>, Problem> {
    Ok(match query.reference {
        Some(reference) => {
            let (replica, timeout) = (app.replica(), app.request_timeout());
            let scan =
                |after, limit| replica.scan_orders_by_reference(reference, query, after, limit, timeout);
            collect_page(after, limit, lines_of, scan).await.map_err(|error| of_archive_error(&error))?
        }
        None => {
            index_orders(app, query).await;
            let searches = Mutex::new(RerouteSearches::default());
            read_page_by_lines(app, after, limit, lines_of, |inventory, after, limit| {
                inventory.scan_orders_reusing(query, after, limit, &mut searches.lock())
            })
            .await
        }
    })
}

async fn encode_orders<B: Serialize>(
    app: &App,
    principal: Principal,
    page: Page<OrderView, u64>,
    body: impl FnOnce(OrderPage) -> B + Send + 'static,
) -> HandlerResult {
    let now = app.replica().cluster_time();
    page_response(app, page.items.iter().map(lines_of).sum(), move || {
        let orders = page.items.into_iter().map(|order| body_for(&principal, order, now)).collect();
        body(OrderPage::new(orders, page.next))
    })
    .await
}

async fn order(
    State(app): State<App>,
    principal: Principal,
    Path(order): Path<String>,
    uri: Uri,
) -> HandlerResult {
    let order: OrderId = id(&order)?;
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let now = app.replica().cluster_time();
    Ok(json(200, &body_for(&principal, find_order(&app, &principal, order).await?, now)))
}

/// Reads an order that the caller may see, with the lines of all its stores.
pub(super) async fn find_order(
    app: &App,
    principal: &Principal,
    order: OrderId,
) -> Result<OrderView, Problem> {
    let found = read_history(app, |history| history.order(order)).await?;
    let unknown = || Problem::new(ErrorCode::UnknownOrder, format!("there is no order {order}"));
    let found = found.ok_or_else(unknown)?;
    principal.may_see_order(&found)?;
    Ok(found)
}

/// The response body for an order, with only the caller's lines and its remaining time as of `now`.
pub(super) fn body_for(principal: &Principal, mut order: OrderView, now: ClusterTime) -> Order {
    let is_payment_due = order.is_payment_due();
    if let Some(caller) = &principal.0 {
        caller.restrict_order(&mut order);
    }
    refresh_expiry(&mut order.hold, now);
    let mut body = Order::from(&order);
    body.payment_due = is_payment_due;
    body
}

/// The lines of an order and of its history.
fn lines_of(order: &OrderView) -> usize {
    let history = order.detail.iter().flat_map(|detail| {
        let fulfilled = detail.fulfillments.iter().map(|it| it.lines.len());
        let refunded =
            detail.refunds.iter().chain(&detail.tagged.withdrawn_refunds).map(|it| it.lines.len().max(1));
        let held = detail.tagged.held_refunds.iter().map(|it| it.lines.len().max(1));
        fulfilled.chain(refunded).chain(held).chain(detail.returns.iter().map(|it| it.lines.len()))
    });
    order.hold.lines.len() + order.payments.len() + history.sum::<usize>()
}
