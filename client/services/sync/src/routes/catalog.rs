//! Relays reads of the catalog to the cluster, for stores that can reach only this service.

use axum::extract::{Path, State};
use axum::http::{HeaderMap, Uri};
use holdfast_api::routes::CatalogRoute;
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, JSON, with_body};
use holdfast_sdk::Relay;
use holdfast_sdk::model::ItemId;
use holdfast_service::{of_cluster, successful_body};

use crate::app::App;

pub async fn list(State(app): State<App>, headers: HeaderMap, uri: Uri) -> HandlerResult {
    relay(&app, &headers, CatalogRoute::List.access().path, &uri).await
}

pub async fn entry(
    State(app): State<App>,
    Path(item): Path<String>,
    headers: HeaderMap,
    uri: Uri,
) -> HandlerResult {
    let item: ItemId = id(&item)?;
    relay(&app, &headers, &CatalogRoute::Get.access().path_with(&[&item]), &uri).await
}

/// The node validates the query, and counts the read against the caller's rate limit.
pub async fn relay(app: &App, headers: &HeaderMap, path: &str, uri: &Uri) -> HandlerResult {
    let path = uri.query().map_or_else(|| path.to_owned(), |query| format!("{path}?{query}"));
    let request = Relay::get(path, app.config.request_timeout);
    let body = app.client_for(headers).relay(&request).await.and_then(successful_body).map_err(of_cluster)?;
    Ok(with_body(200, JSON, body.to_vec()))
}
