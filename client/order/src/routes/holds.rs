//! The routes for holds with any number of lines, which a shop uses as carts.

use axum::extract::{Path, Request, State};
use axum::http::{HeaderMap, Method, Uri};
use holdfast_api::routes::HoldRoute;
use holdfast_api::{Extend, HoldConfirmation, NewHoldLines, NewSourcedHold, ReleaseHold};
use holdfast_http::query::id;
use holdfast_http::response::HandlerResult;
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::model::HoldId;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{keyed, new_hold_id};
use crate::app::App;
use crate::relay::{BufferedRequest, forward_read};

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        HoldRoute::Create => endpoint(create),
        HoldRoute::List => endpoint(list),
        HoldRoute::Get => endpoint(show),
        HoldRoute::Confirm => endpoint(confirm),
        HoldRoute::Release => endpoint(release),
        HoldRoute::Extend => endpoint(extend),
        HoldRoute::ReplaceLines => endpoint(replace_lines),
    })
}

/// Creates a hold. It always gets a TTL, because the buyer may abandon the cart.
async fn create(State(app): State<App>, request: Request) -> HandlerResult {
    let whole = BufferedRequest::read(&app, request).await?;
    let mut body: NewSourcedHold = whole.json()?;
    body.ttl_seconds.get_or_insert(app.config.hold_ttl_seconds);
    if !whole.has_key() {
        body.hold_id.get_or_insert_with(new_hold_id);
    }
    Ok(whole.forward_write(&app, Method::POST, "/holds".to_owned(), &body, None).await?)
}

async fn list(State(app): State<App>, headers: HeaderMap, uri: Uri) -> HandlerResult {
    Ok(forward_read(&app, &headers, "/holds".to_owned(), uri.query()).await?)
}

async fn show(
    State(app): State<App>,
    Path(hold): Path<String>,
    headers: HeaderMap,
    uri: Uri,
) -> HandlerResult {
    let hold: HoldId = id(&hold)?;
    Ok(forward_read(&app, &headers, format!("/holds/{hold}"), uri.query()).await?)
}

async fn confirm(State(app): State<App>, Path(hold): Path<String>, request: Request) -> HandlerResult {
    on_hold(&app, (Method::POST, &hold, "confirm"), request, |_, body: HoldConfirmation| body).await
}

async fn release(State(app): State<App>, Path(hold): Path<String>, request: Request) -> HandlerResult {
    on_hold(&app, (Method::POST, &hold, "release"), request, |_, body: ReleaseHold| body).await
}

async fn extend(State(app): State<App>, Path(hold): Path<String>, request: Request) -> HandlerResult {
    on_hold(&app, (Method::POST, &hold, "extend"), request, keyed::<Extend>).await
}

/// Replaces a cart's lines. Without a key, a delayed attempt could undo a later change to the cart.
async fn replace_lines(State(app): State<App>, Path(hold): Path<String>, request: Request) -> HandlerResult {
    on_hold(&app, (Method::PUT, &hold, "lines"), request, keyed::<NewHoldLines>).await
}

async fn on_hold<B: DeserializeOwned + Serialize>(
    app: &App,
    (method, hold, action): (Method, &str, &str),
    request: Request,
    complete: impl FnOnce(&mut BufferedRequest, B) -> B,
) -> HandlerResult {
    let mut whole = BufferedRequest::read(app, request).await?;
    let hold: HoldId = id(hold)?;
    let body = whole.json()?;
    let body = complete(&mut whole, body);
    Ok(whole.forward_write(app, method, format!("/holds/{hold}/{action}"), &body, None).await?)
}
