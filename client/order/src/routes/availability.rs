//! The bulk availability read, which lets a shop build its product pages without access to a node.

use axum::extract::{Request, State};
use axum::http::Uri;
use holdfast_api::AvailabilityQuery;
use holdfast_api::routes::AvailabilityRoute;
use holdfast_http::response::HandlerResult;
use holdfast_http::{Routes, endpoint};

use crate::app::App;
use crate::relay::BufferedRequest;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|AvailabilityRoute::Read| endpoint(read))
}

async fn read(State(app): State<App>, uri: Uri, request: Request) -> HandlerResult {
    let whole = BufferedRequest::read(&app, request).await?;
    let body: AvailabilityQuery = whole.json()?;
    Ok(whole.forward_query(&app, AvailabilityRoute::Read.access().path, uri.query(), &body).await?)
}
