//! The routes with which an operator lists, retries and deletes dead letters.

use axum::extract::{Path, State};
use axum::http::request::Parts;
use holdfast_api::routes::DlqRoute;
use holdfast_api::{DeadLetter, Identity, Problem};
use holdfast_http::query::{Params, id};
use holdfast_http::response::HandlerResult;
use holdfast_http::{Routes, endpoint, response};
use holdfast_sdk::model::{DeadLetterId, LetterSummary, Role, Roles, StoreId};
use holdfast_service::events::Openings;
use holdfast_service::of_cluster;
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};

use crate::app::App;
use crate::body::{Letter, LetterPage};
use crate::dead_letters::replay::{body, try_again};
use crate::registry::Registry;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        DlqRoute::List => endpoint(list),
        DlqRoute::Remove => endpoint(remove),
        DlqRoute::Replay => endpoint(replay),
    })
}

async fn list(State(app): State<App>, parts: Parts) -> HandlerResult {
    let params = Params::of(&parts.uri, &["storeId", "after", "limit"])?;
    let (store, after) = (params.id::<StoreId>("storeId")?, params.number("after")?);
    let mut page = app.registry.letters(store.as_ref(), after, params.limit()?).await.map_err(of_cluster)?;
    // The letters of webhooks tell of subscriptions, which only an administrator may read.
    if parts.extensions.get::<Identity>().is_some_and(|caller| !caller.roles.contains(&Role::Admin)) {
        page.dead_letters.retain(DeadLetter::is_from_store);
    }
    if parts
        .extensions
        .get::<Identity>()
        .is_some_and(|caller| !caller.all_roles().is_some_and(Roles::see_costs))
    {
        page.dead_letters.iter_mut().for_each(DeadLetter::hide_cost);
    }
    let letters = page.dead_letters.iter().map(shown).collect::<Result<Vec<Letter>, Problem>>()?;
    Ok(response::json(200, &LetterPage { letters, next: page.next }))
}

/// Converts a dead letter to its response form.
fn shown(letter: &DeadLetter) -> Result<Letter, Problem> {
    let LetterSummary { kind, cause, .. } = letter.summary();
    Ok(Letter {
        kind,
        cause,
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
    let replayed = try_again(&app, client, &found, &mut Openings::default()).await;
    Ok(response::json(200, &replayed.map_err(|failure| failure.problem)?))
}

#[cfg(test)]
mod tests {
    use holdfast_fuzz::peak_bytes;

    use super::*;

    #[test]
    fn a_dead_letter_body_is_shown_as_json_if_valid_and_as_a_string_otherwise() {
        let deep = "[".repeat(1000) + &"]".repeat(1000);
        for (body, shown) in [(r#"{"b": 1, "a": 2}"#, r#"{"b": 1, "a": 2}"#), ("{oops", r#""{oops""#)] {
            assert_eq!(display_body(body.as_bytes()).get(), shown);
        }
        assert_eq!(display_body(deep.as_bytes()).get(), format!("\"{deep}\""));
        assert_eq!(display_body(b"\xff").get(), "\"\u{fffd}\"");
    }

    #[test]
    fn a_page_of_dead_letters_needs_little_more_memory_than_one() {
        let body = format!("[{}]", vec![r#"{"":0}"#; 5000].join(","));
        let page = |letters: usize| (0..letters).map(|_| display_body(body.as_bytes())).collect::<Vec<_>>();
        let (one, many) = (peak_bytes(|| page(1)).1, peak_bytes(|| page(20)).1);
        assert!(many < 2 * one, "{many} and {one} bytes");
    }
}
