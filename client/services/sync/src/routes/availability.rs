//! The route that reads many items in many stores from the view.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Request, State};
use axum::http::request::Parts;
use holdfast_api::access::Judged;
use holdfast_api::routes::AvailabilityRoute;
use holdfast_api::{Availability, AvailabilityQuery, ErrorCode, Identity, Problem};
use holdfast_http::body::{json_object, read_body};
use holdfast_http::query::Params;
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::model::{ItemId, StoreId, UtcMillis};
use holdfast_service::of_cluster;

use crate::app::App;
use crate::caches::kits::Kits;
use crate::clock::now_ms;

/// The maximum size of a request body, in bytes. It is the same as on a node.
const MAX_BODY_BYTES: usize = 4 << 20;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|AvailabilityRoute::Read| endpoint(read))
}

async fn read(State(app): State<App>, request: Request) -> HandlerResult {
    let (parts, body) = request.into_parts();
    Params::of(&parts.uri, &[])?;
    let (body, _permit) = read_body(&app.bodies, body, MAX_BODY_BYTES, app.config.request_timeout).await?;
    let query: AvailabilityQuery = json_object(&parts.headers, &body)?;
    let (due, live_only) = (query.accepted_times(UtcMillis(now_ms()))?, query.live_only);
    // Report a missing view before waiting for the cluster.
    app.view()?;
    let group_stores = match (&query.group_id, &query.store_ids) {
        (Some(group), None) => {
            let lag = Duration::from_millis(app.progress.lag_ms());
            app.groups.stores(group, lag).await.map_err(of_cluster)?
        }
        _ => None,
    };
    let (items, stores) = query.resolve(|_| group_stores)?;
    authorize(&parts, &stores)?;
    let silent = stores.iter().filter(|store| app.silent.contains(store)).cloned().collect();
    let read = Read { items, stores, due };
    let mut kits = app.kits.last_known();
    if read.items.iter().any(|item| kits.components(item).is_some()) {
        kits = app.kits.refreshed().await;
    }
    let mut availability = read_view(&app, &read, &kits)?;
    // Only an item that was found in no store can be a new kit or a finished merge. Other reads never wait for the cluster.
    if availability.items.iter().any(|item| item.stores.is_empty()) {
        let refreshed = app.kits.refreshed().await;
        if !Arc::ptr_eq(&refreshed, &kits) {
            availability = read_view(&app, &read, &refreshed)?;
        }
    }
    Ok(json(200, &availability.with_silent(&silent, live_only)))
}

/// A query whose group has been resolved.
struct Read {
    items: Vec<ItemId>,
    stores: Vec<StoreId>,
    due: Option<RangeInclusive<UtcMillis>>,
}

fn read_view(app: &App, read: &Read, kits: &Kits) -> Result<Availability, Problem> {
    AvailabilityQuery::check_pairs((kits.rows_per_store(&read.items) * read.stores.len()) as u64)?;
    let (lag_ms, view) = (app.progress.lag_ms(), app.view()?);
    let availability = view.availability(read.items.clone(), &read.stores, kits, read.due.as_ref());
    let mut availability = availability.map_err(|error| app.unreadable(&view, &error))?;
    availability.lag_ms = Some(lag_ms);
    Ok(app.off_sale.lists().apply_to(availability, kits))
}

/// Checks that the caller has access to every store. The middleware has checked the role, but does not see the body.
fn authorize(parts: &Parts, stores: &[StoreId]) -> Result<(), Problem> {
    // There is no named caller if authentication is turned off.
    let Some(caller @ Identity { name: Some(name), .. }) = parts.extensions.get::<Identity>() else {
        return Ok(());
    };
    let roles = caller
        .all_roles()
        .ok_or_else(|| Problem::new(ErrorCode::Unauthenticated, "the caller has no role"))?;
    let principal = Judged { name, roles, stores: caller.stores.as_deref() };
    stores.iter().try_for_each(|store| principal.needs_store(store))
}
