//! Retries a dead letter, for the route that replays one and for the task that replays requeued ones.

use holdfast_api::{DeadLetter, ErrorCode, Problem};
use holdfast_http::query::id;
use holdfast_http::response::malformed;
use holdfast_sdk::Client;
use holdfast_sdk::model::{LetterKind, StoreId};
use holdfast_service::events::{self, Openings};
use holdfast_service::letters::Failure;
use holdfast_service::of_cluster;

use crate::app::App;
use crate::body::{ReplayResult, Replayed};
use crate::push;
use crate::push::Message;
use crate::registry::{Marker, Registry, Subscription, Undelivered};

/// Retries a dead letter on behalf of `client` and deletes it on success. A crash in between leaves the letter, and another
/// retry is safe: events are deduplicated by id, and receivers skip messages that they already have.
///
/// # Errors
/// If the retry fails or the dead letter cannot be deleted.
pub async fn try_again(
    app: &App,
    client: Client,
    found: &DeadLetter,
    openings: &mut Openings,
) -> Result<Replayed, Failure> {
    if found.summary().kind == LetterKind::Notice {
        return Err(malformed(format!(
            "this is a notice, with nothing to replay; act on it, then delete it: {}",
            found.reason
        ))
        .into());
    }
    let (store, body): (StoreId, Vec<u8>) = (id(&found.store_id)?, body(found)?);
    let result = if found.is_from_store() {
        let to = app.destination(&client, &store);
        let result =
            events::apply_again(to, &events::prepare_replay(to, found, openings, None).await?).await?;
        app.count_event(&result);
        ReplayResult::Event(result)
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

/// Decodes the body of a dead letter.
pub fn body(letter: &DeadLetter) -> Result<Vec<u8>, Problem> {
    letter.body().map_err(|error| Problem::new(ErrorCode::LedgerDamaged, error))
}
