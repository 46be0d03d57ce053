//! Makes a handler of a route: it validates the request, and relays it to the same route of the cluster. The method and path come
//! from the route table, and the need for an idempotency key from the properties of the request's command.

use std::any::Any;
use std::time::Instant;

use axum::extract::rejection::PathRejection;
use axum::extract::{Path, Request, State};
use axum::response::Response;
use holdfast_api::routes::{Access, Route};
use holdfast_api::writes::{Body, PathIds, Write};
use holdfast_api::{AvailabilityQuery, ErrorCode, Problem};
use holdfast_http::response::{malformed, problem};
use holdfast_http::{Endpoint, endpoint};
use holdfast_sdk::model::{Command, OrderAction, OrderId, Target};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::defaults::Defaults;
use crate::app::App;
use crate::relay::{BufferedRequest, forward_read, forward_redacted, with_query};

/// The values of a path's parameters, in order.
type Parameters = Result<Path<Vec<String>>, PathRejection>;

/// Validates the values of a path's parameters, and returns them with the path that has them in their canonical form.
fn parse<I: PathIds>(route: &Access, values: &[String]) -> Result<(I, String), Problem> {
    let ids = I::parse(&mut values.iter().map(String::as_str)).map_err(malformed)?;
    let path = ids.path(route);
    Ok((ids, path))
}

/// Makes an endpoint of a handler, which gets the values of the path's parameters. It limits the in-flight requests, and records
/// their outcome and duration. A router layer for that would cost every request a clone of its route and several allocations.
fn admitted<F>(
    handler: impl Fn(App, Vec<String>, Request) -> F + Clone + Send + Sync + 'static,
) -> Endpoint<App>
where
    F: Future<Output = Result<Response, Problem>> + Send + 'static,
{
    endpoint(move |State(app): State<App>, path: Parameters, request: Request| async move {
        let start = Instant::now();
        let result = match (app.permits.try_acquire(), path) {
            (Ok(_permit), Ok(Path(values))) => handler(app.clone(), values, request).await,
            (Ok(_), Err(_)) => Err(malformed("the path or query cannot be read")),
            (Err(_), _) => Err(Problem::new(
                ErrorCode::Overloaded,
                format!("{} requests are already in flight: retry later", app.config.max_requests),
            )),
        };
        let response = result.unwrap_or_else(|refused| problem(&refused));
        holdfast_metrics::one(match response.status().as_u16() {
            ..400 => &app.counters.done,
            400..500 => &app.counters.refused,
            _ => &app.counters.failed,
        });
        app.times.since(start);
        response
    })
}

/// Relays a `GET`.
pub fn read<I: PathIds>(route: impl Route) -> Endpoint<App> {
    let route = route.definition();
    admitted(move |app, values, request| async move {
        let (parts, _) = request.into_parts();
        let (_, path) = parse::<I>(&route, &values)?;
        forward_read(&app, &parts.headers, path, parts.uri.query()).await
    })
}

/// Relays a `GET`, and passes its result through `redact`.
pub fn redacted_read<I: PathIds, T>(route: impl Route, redact: fn(&mut T)) -> Endpoint<App>
where
    T: Serialize + DeserializeOwned + 'static,
{
    let route = route.definition();
    admitted(move |app, values, request| async move {
        let (parts, _) = request.into_parts();
        let (_, path) = parse::<I>(&route, &values)?;
        forward_redacted(&app, &parts.headers, path, parts.uri.query(), redact).await
    })
}

/// Relays a read whose query is the body of a `POST`.
pub fn query(route: impl Route) -> Endpoint<App> {
    let path = route.definition().path;
    admitted(move |app, _, request| async move {
        let uri = request.uri().clone();
        let request = BufferedRequest::read(&app, request).await?;
        let body: AvailabilityQuery = request.json()?;
        request.forward_query(&app, path, uri.query(), &body).await
    })
}

/// Relays a write after filling in `defaults`. A body that has no command is relayed too, so that the cluster refuses it.
pub fn write<I: PathIds, B: Body, R>(write: &'static Write<I, B, R>, defaults: Defaults<B>) -> Endpoint<App> {
    let route = write.access();
    admitted(move |app, values, request| async move {
        let (method, uri) = (request.method().clone(), request.uri().clone());
        let mut request = BufferedRequest::read(&app, request).await?;
        let (ids, path) = parse::<I>(&route, &values)?;
        let mut body: B = request.json()?;
        defaults(&mut body, &app.config, request.has_key());
        let mut order = (&ids as &dyn Any).downcast_ref::<OrderId>().copied();
        if let Ok(command) = (write.command)(body.clone(), ids) {
            order = order.or_else(|| placed_order(&command));
            if needs_generated_key(&command) {
                request.ensure_key();
            }
        }
        request.forward_write(&app, method, with_query(&path, uri.query()), &body, order).await
    })
}

/// The order that a command places, unless the cluster has yet to give it an id.
fn placed_order(command: &Command) -> Option<OrderId> {
    let Target::Order(order) = command.properties().target else { return None };
    Some(order).filter(|order| !order.uuid().is_nil())
}

/// Whether the service must add a key so that its own retries are safe. A command on some lines must bring its caller's key or id
/// instead: under a generated key, the caller's retry would confirm, cancel or refund further units. A pick states totals, so
/// the caller's retry is harmless, whereas a delayed attempt of the service could undo a later pick.
fn needs_generated_key(command: &Command) -> bool {
    let properties = command.properties();
    let is_pick = matches!(command.plain(), Command::Order { action: OrderAction::Pick { .. }, .. });
    !properties.idempotent && (properties.lines.is_none() || is_pick)
}
