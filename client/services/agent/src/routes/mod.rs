//! The HTTP routes for tills. They have the paths and the bodies of the sync service's, for one store.

mod catalog;
mod dead_letters;
mod events;
mod health;
mod stock;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::header::AUTHORIZATION;
use axum::middleware::{self, Next};
use axum::response::Response;
use axum::routing::{get, post};
use holdfast_api::routes::{AvailabilityRoute, EventRoute, HealthRoute, RegistryRoute, ViewRoute};
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::query::id;
use holdfast_http::response::problem;
use holdfast_http::with_problems;
use holdfast_sdk::model::StoreId;

use crate::app::App;

/// The time limit for reading a request's body, and for a search that is relayed to the cluster.
const REQUEST_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(20);

pub fn router(app: &App) -> Router {
    let router = Router::new()
        .route(EventRoute::Submit.access().path, post(events::submit))
        .route(ViewRoute::Rows.access().path, get(stock::page))
        .route(ViewRoute::Row.access().path, get(stock::row))
        .route(AvailabilityRoute::Read.access().path, post(stock::availability))
        .route(ViewRoute::Catalog.access().path, get(catalog::find))
        .route(ViewRoute::CatalogItem.access().path, get(catalog::entry))
        .route(RegistryRoute::ListLetters.access().path, get(dead_letters::list))
        .route("/dead-letters/waiting", get(dead_letters::waiting))
        .route("/status", get(health::status))
        .route_layer(middleware::from_fn_with_state(app.clone(), authenticate))
        .route(HealthRoute::Live.access().path, get(health::live))
        .route(HealthRoute::Ready.access().path, get(health::ready))
        .route(HealthRoute::Metrics.access().path, get(health::metrics));
    with_problems(router).with_state(app.clone())
}

/// Checks the caller's key against the agent's own, because the cluster may be out of reach.
async fn authenticate(State(app): State<App>, request: Request, next: Next) -> Response {
    let header = request.headers().get(AUTHORIZATION).and_then(|value| value.to_str().ok());
    let presented = header
        .and_then(|text| text.split_once(' '))
        .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));
    let keys = &app.config.till_keys;
    if keys.is_empty() || presented.is_some_and(|(_, key)| keys.contains(key)) {
        return next.run(request).await;
    }
    let detail =
        "send the store's API key, or a key from the agent's till key file, as Authorization: Bearer KEY";
    problem(&Problem::new(ErrorCode::Unauthenticated, detail))
}

fn check_store(app: &App, store: &StoreId) -> Result<(), Problem> {
    if *store == app.config.store {
        return Ok(());
    }
    let detail = format!("this agent serves only store {}, not {store}", app.config.store);
    Err(Problem::new(ErrorCode::Forbidden, detail).with("storeId", store.as_str()))
}

fn check_store_in_path(app: &App, text: &str) -> Result<(), Problem> {
    check_store(app, &id(text)?)
}

/// Fails at once without the link. `offline` tells the caller what works meanwhile.
fn check_online(app: &App, offline: &str) -> Result<(), Problem> {
    if app.is_online() {
        return Ok(());
    }
    Err(Problem::new(
        ErrorCode::NoLeader,
        format!("the cluster is out of reach; until it responds, {offline}"),
    ))
}

fn unreadable(error: rusqlite::Error) -> Problem {
    Problem::new(ErrorCode::ViewRebuilding, format!("the agent's view cannot be read: {error}"))
}

fn no_view() -> Problem {
    Problem::new(
        ErrorCode::ViewRebuilding,
        "the agent has not loaded the store from the cluster yet; it takes events all the same",
    )
}
