//! The routes with which an operator lists, retries and deletes dead letters.

use axum::extract::{Path, State};
use axum::http::Uri;
use axum::http::request::Parts;
use holdfast_api::routes::DlqRoute;
use holdfast_api::{DeadLetter, ErrorCode, Problem};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{self, HandlerResult, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::Client;
use holdfast_sdk::model::{DeadLetterId, StoreId};
use holdfast_service::of_cluster;
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};

use crate::app::App;
use crate::body::{Letter, LetterPage, ReplayResult, Replayed};
use crate::events;
use crate::push::{self, Message};
use crate::registry::{Marker, Registry, Subscription, Undelivered};

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        DlqRoute::List => endpoint(list),
        DlqRoute::Remove => endpoint(remove),
        DlqRoute::Replay => endpoint(replay),
    })
}

async fn list(State(app): State<App>, uri: Uri) -> HandlerResult {
    let params = Params::of(&uri, &["storeId", "after", "limit"])?;
    let (store, after) = (params.id::<StoreId>("storeId")?, params.number("after")?);
    let page = app.registry.letters(store.as_ref(), after, params.limit()?).await.map_err(of_cluster)?;
    let letters = page.dead_letters.iter().map(shown).collect::<Result<Vec<Letter>, Problem>>()?;
    Ok(response::json(200, &LetterPage { letters, next: page.next }))
}

/// Converts a dead letter to its response form.
fn shown(letter: &DeadLetter) -> Result<Letter, Problem> {
    Ok(Letter {
        letter_id: letter.dead_letter_id.clone(),
        store_id: letter.store_id.clone(),
        direction: letter.direction.clone(),
        status: letter.status.clone(),
        at: letter.at.clone(),
        reason: letter.reason.clone(),
        body: display_body(&body(letter)?),
    })
}

/// Returns a dead letter's body as JSON if it is valid JSON, and otherwise as a string.
fn display_body(body: &[u8]) -> Box<RawValue> {
    // JSON that nests too deeply to parse is shown as a string, because clients could not parse the page otherwise.
    let json = serde_json::from_slice::<Value>(body).and_then(|_| serde_json::from_slice(body));
    json.unwrap_or_else(|_| to_raw_value(&String::from_utf8_lossy(body)).expect("a text can be written"))
}

fn body(letter: &DeadLetter) -> Result<Vec<u8>, Problem> {
    letter.body().map_err(|error| Problem::new(ErrorCode::LedgerDamaged, error))
}

async fn remove(State(app): State<App>, Path(letter): Path<String>, parts: Parts) -> HandlerResult {
    let letter: DeadLetterId = id(&letter)?;
    Params::of(&parts.uri, &[])?;
    let found = app.registry.letter(letter).await.map_err(of_cluster)?;
    Registry::new(app.client_for(&parts.headers)).remove_letter(letter).await.map_err(of_cluster)?;
    Ok(response::json(200, &shown(&found)?))
}

async fn replay(State(app): State<App>, Path(letter): Path<String>, parts: Parts) -> HandlerResult {
    let letter: DeadLetterId = id(&letter)?;
    Params::of(&parts.uri, &[])?;
    let client = app.client_for(&parts.headers);
    let found = app.registry.letter(letter).await.map_err(of_cluster)?;
    Ok(response::json(200, &try_again(&app, client, &found).await?))
}

/// Retries a dead letter on behalf of `client` and deletes it on success. A crash in between leaves the letter, and another
/// retry is safe: events are deduplicated by id, and receivers skip messages that they already have.
///
/// # Errors
/// If the retry fails or the dead letter cannot be deleted.
pub async fn try_again(app: &App, client: Client, found: &DeadLetter) -> Result<Replayed, Problem> {
    let (store, body): (StoreId, Vec<u8>) = (id(&found.store_id)?, body(found)?);
    let result = if found.direction == "FROM_STORE" {
        ReplayResult::Event(events::apply_again(app, &client, &store, &body).await?)
    } else if serde_json::from_slice::<Marker>(&body).is_ok() {
        // Removing the marker enables its subscription.
        ReplayResult::Message { status: "ENABLED" }
    } else {
        deliver(app, &store, &body).await?;
        ReplayResult::Message { status: "DELIVERED" }
    };
    Registry::new(client).remove_letter(id(&found.dead_letter_id)?).await.map_err(of_cluster)?;
    Ok(Replayed { letter_id: found.dead_letter_id.clone(), result })
}

async fn deliver(app: &App, store: &StoreId, body: &[u8]) -> Result<(), Problem> {
    let kept: Undelivered = serde_json::from_slice(body)
        .map_err(|error| malformed(format!("the letter holds no message: {error}")))?;
    let found = app.registry.subscriptions(Some(store)).await.map_err(of_cluster)?;
    let subscription = found.into_iter().find(|one| one.id == kept.subscription_id).ok_or_else(|| {
        let detail = format!("{store} has no subscription {} any more", kept.subscription_id);
        Problem::new(ErrorCode::UnknownSubscription, detail)
    })?;
    let standing = push::current_standing(&app.registry, &app.delivered, &subscription).await;
    if standing.map_err(of_cluster)?.disabled {
        let detail = format!("subscription {} is disabled; enable it first", subscription.id);
        return Err(Problem::new(ErrorCode::DeliveryFailed, detail));
    }
    let Subscription { url, secrets, .. } = &subscription;
    let message = Message { id: kept.message_id, body: kept.body, upto: 0, movements: 0, traceparent: None };
    let sent = app.sender.send(url, secrets, &message).await;
    if sent.as_ref().is_err_and(|failure| failure.is_gone) {
        push::disable(&app.registry, &app.delivered, &subscription).await;
        app.changed.notify_one();
    }
    sent.map_err(|failure| Problem::new(ErrorCode::DeliveryFailed, failure.detail))
}

#[cfg(test)]
mod tests {
    use holdfast_fuzz::peak_bytes;

    use super::*;

    #[test]
    fn a_letter_is_shown_as_json_where_it_is_json() {
        let deep = "[".repeat(1000) + &"]".repeat(1000);
        for (body, shown) in [(r#"{"b": 1, "a": 2}"#, r#"{"b": 1, "a": 2}"#), ("{oops", r#""{oops""#)] {
            assert_eq!(display_body(body.as_bytes()).get(), shown);
        }
        assert_eq!(display_body(deep.as_bytes()).get(), format!("\"{deep}\""));
        assert_eq!(display_body(b"\xff").get(), "\"\u{fffd}\"");
    }

    #[test]
    fn a_page_of_letters_costs_little_more_than_one() {
        let body = format!("[{}]", vec![r#"{"":0}"#; 5000].join(","));
        let page = |letters: usize| (0..letters).map(|_| display_body(body.as_bytes())).collect::<Vec<_>>();
        let (one, many) = (peak_bytes(|| page(1)).1, peak_bytes(|| page(20)).1);
        assert!(many < 2 * one, "{many} and {one} bytes");
    }
}
