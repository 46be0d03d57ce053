//! Handlers that rotate an API key and end its old secrets. The model's refusals are those of whole keys, because released programs
//! match on them exhaustively, so the handlers explain what they mean for a secret.

use axum::extract::{Path, State};
use axum::response::Response;
use holdfast_api::routes::SecretRoute;
use holdfast_api::{KeyRotation, KeySecrets, Problem, SecretExpiry};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed, problem};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Actor, Refusal, Reply};

use super::keys::{check_authentication_is_on, new_secret};
use crate::auth::{ADMINISTRATOR, Principal};
use crate::http::App;
use crate::http::reply::marked_if_replayed;
use crate::http::write::{BufferedRequest, execute, keyed};

/// The routes for an API key's secrets.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        SecretRoute::Rotate => endpoint(rotate),
        SecretRoute::Expire => endpoint(expire),
    })
}

async fn rotate(
    State(app): State<App>,
    Path(name): Path<String>,
    buffered: BufferedRequest,
) -> HandlerResult {
    check_authentication_is_on(&app)?;
    let name: Actor = id(&name)?;
    let body: KeyRotation = buffered.json()?;
    let (secret, generated) = new_secret(&buffered, body.secret_hash.as_deref())?;
    let is_own = Principal::of(&buffered.parts).is_some_and(|caller| caller.name == name);
    if is_own && generated.is_some() && body.overlap_seconds == Some(0) {
        let detail =
            "a lost response would lock you out: to rotate your own key without an overlap, send secretHash";
        return Err(malformed(detail).into());
    }
    let command = body.into_command(name.clone(), secret).map_err(malformed)?;
    let submission = keyed(command, "keys/rotate", &buffered.parts)?;
    let response = execute(&app, &buffered, submission, |submitted| {
        respond(&app, &submitted.replies[0], name, generated, None)
    });
    Ok(response.await)
}

async fn expire(
    State(app): State<App>,
    Path(name): Path<String>,
    buffered: BufferedRequest,
) -> HandlerResult {
    let name: Actor = id(&name)?;
    let body: SecretExpiry = buffered.json()?;
    let number = body.number;
    let submission = keyed(body.into_command(name.clone()), "keys/expire", &buffered.parts)?;
    let response = execute(&app, &buffered, submission, |submitted| {
        respond(&app, &submitted.replies[0], name, None, number)
    });
    Ok(response.await)
}

/// Responds with the key's secrets or the refusal. `number` is that of the secret which the request names, if any.
fn respond(
    app: &App,
    reply: &Reply,
    name: Actor,
    generated: Option<String>,
    number: Option<u64>,
) -> Response {
    let secrets = app.replica().read(|inventory| inventory.api_key_named(&name)).map(|(_, secrets)| secrets);
    let response = match &reply.result {
        Ok(_) => json(
            200,
            &KeySecrets::new(name, generated, &secrets.unwrap_or_default(), app.replica().utc_now()),
        ),
        Err(refusal) => problem(&explain(refusal, &name, secrets.is_some(), number)),
    };
    marked_if_replayed(response, reply)
}

fn explain(refusal: &Refusal, name: &Actor, key_exists: bool, number: Option<u64>) -> Problem {
    let mut problem = Problem::from(refusal);
    problem.detail = match refusal {
        Refusal::ApiKeyExists { .. } => {
            "this or another API key already has or had that secret: generate a new one".to_owned()
        }
        Refusal::ApiKeysFull { limit } => {
            format!(
                "the API key {name} has {limit} valid secrets, which is the limit: end one with `holdfast key expire`"
            )
        }
        Refusal::UnknownApiKey { .. } if key_exists => match number {
            Some(number) => format!(
                "the API key {name} has no old secret {number}; to end its newest, rotate or revoke the key"
            ),
            None => format!("{name} is an enrolment that no device has redeemed, so it has no secret yet"),
        },
        Refusal::UnknownApiKey { .. } if name.as_str() == ADMINISTRATOR => {
            "the admin key is not stored in the cluster: change it in each node's --admin-key-file".to_owned()
        }
        _ => return problem,
    };
    problem
}
