//! The routes with which services report to this node, and operators forget a retired one.

use axum::extract::{Path, State};
use axum::http::request::Parts;
use axum::response::Response;
use holdfast_api::routes::ServiceRoute;
use holdfast_api::{ServiceList, ServiceReceipt, ServiceReport};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};

use crate::auth::{Audited, Credential, Principal};
use crate::blocking::blocking;
use crate::http::App;
use crate::http::write::BufferedRequest;

pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        ServiceRoute::Report => endpoint(report),
        ServiceRoute::List => endpoint(list),
        ServiceRoute::Forget => endpoint(forget),
    })
}

async fn report(State(app): State<App>, buffered: BufferedRequest) -> HandlerResult {
    let report: ServiceReport = buffered.json()?;
    let mut record = report.into_record(now_ms(&app)).map_err(malformed)?;
    if let Some(Credential::ApiKey(secret)) = Principal::of(&buffered.parts).map(|caller| &caller.credential)
        && let Some((key, lifetime)) = app.replica().read(|inventory| inventory.api_key_of_any_secret(secret))
    {
        record.key = Some(key.name.to_string());
        record.secret_number = Some(lifetime.map_or(1, |lifetime| lifetime.number));
    }
    // The data directory of a node that has not joined a cluster stays as it is.
    let is_member = app.replica().status().cluster_id.is_some();
    if is_member {
        app.health().services.report(record);
        save(&app).await;
    }
    Ok(json(200, &ServiceReceipt::from(is_member)))
}

async fn list(State(app): State<App>) -> Response {
    json(200, &ServiceList::from(app.health().services.records()))
}

async fn forget(
    State(app): State<App>,
    Path((kind, name)): Path<(String, String)>,
    parts: Parts,
) -> Response {
    let is_known = app.health().services.forget(kind, name, now_ms(&app));
    save(&app).await;
    let response = json(200, &ServiceReceipt::from(is_known));
    Audited::new(&parts).write(&response);
    response
}

pub(super) fn now_ms(app: &App) -> u64 {
    app.replica().utc_now().0.unsigned_abs()
}

/// Saves the records if they have changed.
pub(super) async fn save(app: &App) {
    if app.health().services.has_unsaved_changes() {
        let app = app.clone();
        // The task fails only while the process ends.
        let _ = blocking(move || app.health().services.save()).await;
    }
}
