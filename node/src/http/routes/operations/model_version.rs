//! The handler that previews a raise of the model version. Any member serves it, so it works while the leader runs an older release.

use axum::extract::State;
use axum::http::Uri;
use holdfast_api::RaisePlan;
use holdfast_api::routes::ModelVersionRoute;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Inventory, MODEL_VERSION};

use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};

pub fn routes() -> Routes<App> {
    Routes::of(|ModelVersionRoute::Plan| endpoint(plan))
}

async fn plan(State(app): State<App>, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["to"])?;
    let to = params.number("to")?.map(u32::try_from).transpose();
    let to = to.map_err(|_| malformed("to is too large for a model version"))?;
    await_consistency(&app, &params).await?;
    let replica = app.replica();
    let supported = replica.supported_versions().await;
    let target = to.unwrap_or(MODEL_VERSION);
    let current = replica.read(Inventory::model_version);
    let refusal = supported.refusal(current, target);
    Ok(json(200, &RaisePlan::new(current, target, supported.0, refusal)))
}
