//! The routes for holds (stock reservations) that cover one item in one store and belong to no order.

use axum::extract::{Path, Request, State};
use axum::http::Method;
use holdfast_api::routes::RowHoldRoute;
use holdfast_api::{LineConfirmation, Release, Reserve, path_segment};
use holdfast_http::query::id;
use holdfast_http::response::HandlerResult;
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::model::{ItemId, StoreId};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::new_hold_id;
use crate::app::App;
use crate::relay::BufferedRequest;

/// The store id and item id from the path.
type Row = Path<(String, String)>;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        RowHoldRoute::Reserve => endpoint(reserve),
        RowHoldRoute::Confirm => endpoint(confirm),
        RowHoldRoute::Release => endpoint(release),
    })
}

/// Reserves stock on one row. The hold always gets a TTL, because the client may crash before confirming it.
async fn reserve(State(app): State<App>, Path(row): Row, request: Request) -> HandlerResult {
    let complete = |whole: &BufferedRequest, mut body: Reserve| {
        body.ttl_seconds.get_or_insert(app.config.hold_ttl_seconds);
        if !whole.has_key() {
            body.hold_id.get_or_insert_with(new_hold_id);
        }
        body
    };
    answer(&app, &row, "reserve", request, complete).await
}

async fn confirm(State(app): State<App>, Path(row): Row, request: Request) -> HandlerResult {
    answer(&app, &row, "confirm", request, |_, body: LineConfirmation| body).await
}

async fn release(State(app): State<App>, Path(row): Row, request: Request) -> HandlerResult {
    answer(&app, &row, "release", request, |_, body: Release| body).await
}

async fn answer<B: Serialize + DeserializeOwned>(
    app: &App,
    row: &(String, String),
    action: &str,
    request: Request,
    complete: impl FnOnce(&BufferedRequest, B) -> B,
) -> HandlerResult {
    let whole = BufferedRequest::read(app, request).await?;
    let (store, item): (StoreId, ItemId) = (id(&row.0)?, id(&row.1)?);
    let body = complete(&whole, whole.json()?);
    let path =
        format!("/inventory/{}/items/{}/{action}", path_segment(store.as_str()), path_segment(item.as_str()));
    Ok(whole.forward_write(app, Method::POST, path, &body, None).await?)
}
