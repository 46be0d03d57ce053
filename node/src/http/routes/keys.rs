//! Handlers for `/keys`, which manages API keys, and for `/whoami`.

use std::time::SystemTime;

use axum::Router;
use axum::extract::{Path, Request, State};
use axum::http::Uri;
use axum::response::Response;
use axum::routing::{delete, get};
use holdfast_api::{ApiKey, ApiKeyList, ErrorCode, MadeApiKey, NewApiKey, Problem, Retire, WhoAmI, header};
use holdfast_http::query::id;
use holdfast_http::response::{json, malformed, problem};
use holdfast_model::{Actor, ApiKeyAction, Command, Role};
use uuid::Uuid;

use crate::auth::{Asker, hash};
use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::reply::of_reply;
use crate::http::write_path::{BufferedRequest, MAX_BODY_BYTES, execute, execute_all, keyed};

/// What the secrets begin with that a node makes, so that they are known for what they are where they lie around.
const SECRET_PREFIX: &str = "hfk_";

/// The routes of this file.
pub fn router() -> Router<App> {
    Router::new()
        .route("/whoami", get(who_am_i))
        .route("/keys", get(list).post(create))
        .route("/keys/{name}", delete(revoke))
}

async fn who_am_i(asker: Asker, uri: Uri) -> Response {
    if let Err(refused) = parse_query(&uri, &[]) {
        return problem(&refused);
    }
    let body = match asker.0 {
        Some(caller) => WhoAmI {
            name: Some(caller.name),
            roles: caller.roles.list(),
            stores: caller.stores.map(|stores| stores.to_vec()),
            expires_in_ms: caller.until.map(ms_until),
        },
        None => WhoAmI { name: None, roles: vec![Role::Admin], stores: None, expires_in_ms: None },
    };
    json(200, &body)
}

/// Milliseconds from now until a second since 1970.
fn ms_until(second: u64) -> u64 {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    second.saturating_mul(1000).saturating_sub(u64::try_from(now.as_millis()).unwrap_or(u64::MAX))
}

async fn list(State(app): State<App>, uri: Uri) -> Response {
    let look = async {
        let params = parse_query(&uri, &[])?;
        await_consistency(&app, &params).await?;
        Ok::<_, Problem>(app.replica().read(holdfast_model::Inventory::api_keys))
    };
    match look.await {
        Ok(keys) => json(200, &ApiKeyList { keys: keys.iter().map(ApiKey::from).collect() }),
        Err(refused) => problem(&refused),
    }
}

async fn create(State(app): State<App>, request: Request) -> Response {
    let buffered = match BufferedRequest::read(&app, request, MAX_BODY_BYTES).await {
        Ok(buffered) => buffered,
        Err(refused) => return problem(&refused),
    };
    // Whoever could make the first key here could make it without one.
    if !app.auth().is_on() {
        let detail = "this node was started without --admin-key-file, so it asks nobody for a key";
        return problem(&Problem::new(ErrorCode::SecurityOff, detail));
    }
    let read = buffered.json::<NewApiKey>().and_then(|body| {
        if body.secret_hash.is_none() && buffered.parts.headers.contains_key(header::IDEMPOTENCY_KEY) {
            return Err(malformed(
                "a repeat would make another secret: with an Idempotency-Key, send secretHash",
            ));
        }
        let made = body.secret_hash.is_none().then(random_secret);
        let secret = match (&made, &body.secret_hash) {
            (Some(made), _) => hash(made),
            (None, hash) => id(hash.as_deref().unwrap_or_default())?,
        };
        let name = body.name.clone();
        let command = body.into_command(secret).map_err(malformed)?;
        Ok((keyed(command, "keys", &buffered.parts)?, MadeApiKey { name, secret: made }))
    });
    let (request, made) = match read {
        Ok(read) => read,
        Err(refused) => return problem(&refused),
    };
    execute_all(&app, &buffered, vec![request], |submitted| match &submitted.replies[0] {
        reply if reply.result.is_ok() && !reply.replayed => json(201, &made),
        reply => of_reply(&app, reply, true),
    })
    .await
}

async fn revoke(State(app): State<App>, Path(name): Path<String>, request: Request) -> Response {
    let buffered = match BufferedRequest::read(&app, request, MAX_BODY_BYTES).await {
        Ok(buffered) => buffered,
        Err(refused) => return problem(&refused),
    };
    let command = buffered.json::<Retire>().and_then(|Retire {}| {
        let name: Actor = id(&name)?;
        keyed(Command::ApiKey { name, action: ApiKeyAction::Revoke }, "keys/delete", &buffered.parts)
    });
    execute(&app, &buffered, command, false).await
}

/// A secret of 244 random bits.
fn random_secret() -> String {
    format!("{SECRET_PREFIX}{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple())
}
