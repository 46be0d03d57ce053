//! Handlers for `/keys`, which manages API keys, and for `/whoami`.

use axum::extract::State;
use axum::http::Uri;
use holdfast_api::routes::KeyRoute;
use holdfast_api::{ErrorCode, KeyList, MadeApiKey, NewKey, Problem, header};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Inventory, SecretHash, UtcMillis};
use serde::Serialize;
use uuid::Uuid;

use crate::auth::{Principal, hash};
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::reply::outcome;
use crate::http::write::{BufferedRequest, execute, keyed};

/// The prefix of generated secrets, which makes a leaked one recognizable.
pub const SECRET_PREFIX: &str = "hfk_";

/// The routes that list and create API keys, and `/whoami`.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        KeyRoute::WhoAmI => endpoint(who_am_i),
        KeyRoute::List => endpoint(list),
        KeyRoute::Create => endpoint(create),
    })
}

async fn who_am_i(asker: Principal, uri: Uri) -> HandlerResult {
    parse_query(&uri, &[])?;
    Ok(json(200, &asker.describe()))
}

async fn list(State(app): State<App>, uri: Uri) -> HandlerResult {
    let node = app.clone();
    let body = move |keys, now| {
        let mut list = KeyList::with_secrets(keys, now);
        node.auth().key_uses().add_to(&mut list);
        list
    };
    list_keys(&app, &uri, Inventory::api_key_listing_with_secrets, body).await
}

/// Responds with the `body` of all keys or enrolments. These lists have no pages, so they are built without the lock.
pub async fn list_keys<K: 'static, L: FnOnce() -> K + Send + 'static, B: Serialize + 'static>(
    app: &App,
    uri: &Uri,
    listing: fn(&Inventory) -> L,
    body: impl FnOnce(K, UtcMillis) -> B + Send + 'static,
) -> HandlerResult {
    await_consistency(app, &parse_query(uri, &[])?).await?;
    let (count, list) = app.replica().read(|inventory| (inventory.api_key_count(), listing(inventory)));
    let now = app.replica().utc_now();
    page_response(app, usize::try_from(count).unwrap_or(usize::MAX), move || body(list(), now)).await
}

async fn create(State(app): State<App>, buffered: BufferedRequest) -> HandlerResult {
    check_authentication_is_on(&app)?;
    let body: NewKey = buffered.json()?;
    let (secret, generated) = new_secret(&buffered, body.secret_hash.as_deref())?;
    let made = MadeApiKey { name: body.name.clone(), secret: generated };
    let command = body.into_command(secret).map_err(malformed)?;
    let request = keyed(command, "keys", &buffered.parts)?;
    let response = execute(&app, &buffered, request, |submitted| match &submitted.replies[0] {
        reply if reply.result.is_ok() && !reply.replayed => json(201, &made),
        _ => outcome(&app, &submitted, true),
    });
    Ok(response.await)
}

/// Refuses to create a key while authentication is off, because anyone could then create one that is valid once it is turned on.
pub fn check_authentication_is_on(app: &App) -> Result<(), Problem> {
    let detail = "this node was started without --admin-key-file, so authentication is off";
    if app.auth().is_on() { Ok(()) } else { Err(Problem::new(ErrorCode::SecurityOff, detail)) }
}

/// Returns the hash that the request has `sent`, or else the hash of a generated secret together with that secret.
pub fn new_secret(
    buffered: &BufferedRequest,
    sent: Option<&str>,
) -> Result<(SecretHash, Option<String>), Problem> {
    if let Some(sent) = sent {
        return Ok((id(sent)?, None));
    }
    if buffered.parts.headers.contains_key(header::IDEMPOTENCY_KEY) {
        return Err(malformed(
            "a retry would generate a different secret: with an Idempotency-Key, send secretHash",
        ));
    }
    let secret = random_secret();
    Ok((hash(&secret), Some(secret)))
}

/// Generates an API key secret that contains 244 random bits.
fn random_secret() -> String {
    format!("{SECRET_PREFIX}{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple())
}
