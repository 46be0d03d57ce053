//! The route handlers, one file per family of routes, and the HTTP service that `run` serves.

mod access;
mod availability;
mod batch;
mod blocks;
mod calls;
mod catalog;
mod dispatch;
mod feed;
mod groups;
mod holds;
mod inventory;
mod ledger;
mod merge;
mod off_sale;
mod openapi;
mod operations;
mod orders;
mod registry;
mod stocktakes;
mod store_copy;
mod stores;
mod transfers;

use std::convert::Infallible;

use axum::Router;
use axum::extract::Request;
use axum::response::Response;
use holdfast_http::{Routes, with_fallbacks};
use tower::Service;

use self::dispatch::dispatch;
use crate::dashboard;
use crate::http::App;

/// Builds the node's HTTP service. The shared steps wrap the whole router instead of being router layers, because a layer costs a
/// clone of the route and two allocations per request.
pub fn app(
    app: &App,
) -> impl Service<Request, Response = Response, Error = Infallible, Future: Send> + Clone + Send + use<> {
    let router = with_fallbacks(router()).with_state(app.clone());
    let app = app.clone();
    tower::service_fn(move |request: Request| dispatch(app.clone(), router.clone(), request))
}

fn all() -> Routes<App> {
    inventory::routes()
        .merge(holds::routes())
        .merge(blocks::routes())
        .merge(availability::routes())
        .merge(groups::routes())
        .merge(catalog::routes())
        .merge(stores::routes())
        .merge(off_sale::routes())
        .merge(transfers::routes())
        .merge(stocktakes::routes())
        .merge(orders::routes())
        .merge(registry::routes())
        .merge(batch::routes())
        .merge(ledger::routes())
        .merge(feed::routes())
        .merge(operations::routes())
        .merge(dashboard::routes())
        .merge(access::routes())
        .merge(openapi::routes())
}

fn router() -> Router<App> {
    all().into_router()
}
