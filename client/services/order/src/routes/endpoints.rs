//! Makes a handler of a route: it validates the request, and relays it to the same route of the cluster. The method and path come
//! from the route table, and the need for an idempotency key from the properties of the request's command.

use std::time::Instant;

use axum::extract::rejection::PathRejection;
use axum::extract::{Path, Request, State};
use axum::response::Response;
use holdfast_api::routes::{Access, Route};
use holdfast_api::{AvailabilityQuery, ErrorCode, Problem};
use holdfast_http::query::id;
use holdfast_http::response::{malformed, problem};
use holdfast_http::{Endpoint, endpoint};
use holdfast_sdk::model::{Command, HoldId, ItemId, OrderAction, OrderId, StoreId, Target};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::defaults::Defaults;
use crate::app::App;
use crate::relay::{BufferedRequest, forward_read, forward_redacted};

/// The values of a path's parameters, in order.
type Parameters = Result<Path<Vec<String>>, PathRejection>;

/// The ids in a route's path.
pub trait PathIds: Sized + Send + 'static {
    /// Validates the values of the path's parameters, and returns them with the path that has them in their canonical form.
    fn parse(route: &Access, values: &[String]) -> Result<(Self, String), Problem>;

    /// The order that the path names, if any.
    fn order(&self) -> Option<OrderId> {
        None
    }
}

impl PathIds for () {
    fn parse(route: &Access, _: &[String]) -> Result<(Self, String), Problem> {
        Ok(((), route.path_with(&[])))
    }
}

impl PathIds for HoldId {
    fn parse(route: &Access, values: &[String]) -> Result<(Self, String), Problem> {
        id(&values[0]).map(|hold: Self| (hold, route.path_with(&[&hold])))
    }
}

impl PathIds for ItemId {
    fn parse(route: &Access, values: &[String]) -> Result<(Self, String), Problem> {
        let item: Self = id(&values[0])?;
        let path = route.path_with(&[&item]);
        Ok((item, path))
    }
}

impl PathIds for OrderId {
    fn parse(route: &Access, values: &[String]) -> Result<(Self, String), Problem> {
        id(&values[0]).map(|order: Self| (order, route.path_with(&[&order])))
    }

    fn order(&self) -> Option<OrderId> {
        Some(*self)
    }
}

impl PathIds for (StoreId, ItemId) {
    fn parse(route: &Access, values: &[String]) -> Result<(Self, String), Problem> {
        let (store, item): Self = (id(&values[0])?, id(&values[1])?);
        let path = route.path_with(&[&store, &item]);
        Ok(((store, item), path))
    }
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
        let (_, path) = I::parse(&route, &values)?;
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
        let (_, path) = I::parse(&route, &values)?;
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

/// Relays a write after filling in `defaults`. `command_of` gives `None` for a body that the cluster will refuse.
pub fn write<B, I>(
    route: impl Route,
    defaults: Defaults<B>,
    command_of: fn(B, I) -> Option<Command>,
) -> Endpoint<App>
where
    B: Clone + Serialize + DeserializeOwned + Send + Sync + 'static,
    I: PathIds,
{
    let route = route.definition();
    admitted(move |app, values, request| async move {
        let method = request.method().clone();
        let mut request = BufferedRequest::read(&app, request).await?;
        let (ids, path) = I::parse(&route, &values)?;
        let mut body: B = request.json()?;
        defaults(&mut body, &app.config, request.has_key());
        let mut order = ids.order();
        if let Some(command) = command_of(body.clone(), ids) {
            order = order.or_else(|| placed_order(&command));
            if needs_generated_key(&command) {
                request.ensure_key();
            }
        }
        request.forward_write(&app, method, path, &body, order).await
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
