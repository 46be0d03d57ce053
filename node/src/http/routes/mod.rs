//! The route handlers, one file per family of routes, and the HTTP service that `run` serves. A write route has a handler here only if
//! it needs more than its declaration in `holdfast_api::writes`.

mod access;
mod availability;
mod batch;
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
use axum::extract::{RawPathParams, Request, State};
use axum::response::Response;
use holdfast_api::writes::{self, Body, PathIds, Visitor, Write};
use holdfast_http::{Routes, endpoint, with_fallbacks};
use tower::Service;

use self::dispatch::dispatch;
use crate::dashboard;
use crate::http::App;
use crate::http::write::{path_ids, serve};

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
    let routes = inventory::routes()
        .merge(holds::routes())
        .merge(availability::routes())
        .merge(groups::routes())
        .merge(catalog::routes())
        .merge(stores::routes())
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
        .merge(openapi::routes());
    let mut mounted = WithWrites(routes);
    writes::all(&mut mounted);
    mounted.0
}

/// Gives the generic handler to each write route that has none of its own.
struct WithWrites(Routes<App>);

impl Visitor for WithWrites {
    fn visit<I: PathIds, B: Body, R: Body>(&mut self, write: &'static Write<I, B, R>) {
        let handler = move |State(app): State<App>, path: RawPathParams, request: Request| async move {
            serve(&app, write, path_ids(&path), request).await
        };
        self.0.add_write(&write.route, endpoint(handler));
    }
}

fn router() -> Router<App> {
    all().into_router()
}
