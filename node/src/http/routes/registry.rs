//! Handlers for webhook subscriptions and dead letters, which the cluster keeps for the sync service.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use axum::http::request::Parts;
use holdfast_api::routes::RegistryRoute;
use holdfast_api::{
    ALL_STORES, DeadLetter, DeadLetterGroups, DeadLetterPage, ErrorCode, MAX_GROUPED_LETTERS,
    NewFilteredSubscription, Problem, Subscription, SubscriptionPage, SubscriptionResult, letter_status,
    writes,
};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    Code, DeadLetterId, DeadLetterView, Direction, Inventory, ItemId, LetterGroupQuery, LetterSummary,
    Outcome, Role, StoreId, SubscriptionId, SubscriptionView,
};
use holdfast_replica::Submitted;

use crate::auth::{Principal, Service};
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::reply::{marked_if_replayed, outcome};
use crate::http::write::{BufferedRequest, execute, serve};

/// This much of a dead letter's body costs about as much to encode as a line of another list.
const LINE_BYTES: usize = 128;

/// The routes that manage webhook subscriptions and dead letters.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        RegistryRoute::ListSubscriptions => endpoint(subscriptions),
        RegistryRoute::GetSubscription => endpoint(subscription),
        RegistryRoute::ListLetters => endpoint(letters),
        RegistryRoute::GroupLetters => endpoint(letter_groups),
        RegistryRoute::GetLetter => endpoint(letter),
    })
    .with(writes::CREATE_SUBSCRIPTION.access(), endpoint(subscribe))
    .with(writes::REMOVE_DEAD_LETTER.access(), endpoint(remove_letter))
}

async fn subscribe(State(app): State<App>, request: BufferedRequest) -> HandlerResult {
    let body: NewFilteredSubscription = request.json()?;
    let (store, order_events) = (body.store_id.clone(), body.order_events);
    let submission = request.submission(&writes::CREATE_SUBSCRIPTION, (), body)?;
    let respond = |submitted: Submitted| {
        let reply = &submitted.replies[0];
        let Ok(Outcome::Subscribed(subscription)) = reply.result else {
            return outcome(&app, &submitted, true);
        };
        let warning = app.replica().read(|inventory| silence_warning(inventory, &store, order_events));
        let status = if reply.replayed { 200 } else { 201 };
        marked_if_replayed(json(status, &SubscriptionResult::new(subscription, warning)), reply)
    };
    Ok(execute(&app, &request, submission, respond).await)
}

/// Explains why a subscription to `store` gets no records. It is accepted all the same, because the store may be created later.
fn silence_warning(inventory: &Inventory, store: &StoreId, order_events: bool) -> Option<String> {
    let is_chain = store.as_str() == ALL_STORES;
    if inventory.is_known_store(store) || (is_chain && order_events) {
        return None;
    }
    let is_group = store.as_str().parse().is_ok_and(|group| inventory.group(&group).is_some());
    Some(if is_group {
        format!(
            "{store} is a group, not a store, so this subscription stays silent; subscribe each of its stores"
        )
    } else if is_chain {
        format!(
            "{store} means all stores only for order events, so this subscription stays silent; subscribe each store"
        )
    } else {
        format!("there is no store {store}, so this subscription stays silent until that store is created")
    })
}

async fn subscriptions(State(app): State<App>, parts: Parts) -> HandlerResult {
    let params = parse_query(&parts.uri, &["storeId", "after", "limit", "secrets"])?;
    let (store, with_secrets) = (params.id::<StoreId>("storeId")?, wants_secrets(&params)?);
    let (after, limit) = (params.number("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let (found, next) = app.replica().read(|inventory| {
        let page = inventory.subscriptions(store.as_ref(), after, limit);
        (Vec::from_iter(page.items.iter().map(|view| details_of(inventory, view, with_secrets))), page.next)
    });
    if with_secrets {
        app.auth().secret_reads().write(&parts);
    }
    page_response(&app, found.len(), move || SubscriptionPage::new(found, next)).await
}

fn details_of(inventory: &Inventory, view: &SubscriptionView, with_secrets: bool) -> Subscription {
    let mut details = Subscription::of(view, with_secrets);
    details.order_events = inventory.subscribes_to_orders(view.subscription);
    details
}

async fn subscription(State(app): State<App>, Path(text): Path<String>, parts: Parts) -> HandlerResult {
    let subscription: SubscriptionId = id(&text)?;
    let params = parse_query(&parts.uri, &["secrets"])?;
    let with_secrets = wants_secrets(&params)?;
    await_consistency(&app, &params).await?;
    let found = app
        .replica()
        .read(|inventory| Some(details_of(inventory, &inventory.subscription(subscription)?, with_secrets)));
    let unknown =
        || Problem::new(ErrorCode::UnknownSubscription, format!("there is no subscription {subscription}"));
    let found = found.ok_or_else(unknown)?;
    if with_secrets {
        app.auth().secret_reads().write(&parts);
    }
    Ok(json(200, &found))
}

/// Whether the request asks for the webhook secrets, which the caller needs to sign deliveries.
fn wants_secrets(params: &Params) -> Result<bool, Problem> {
    match params.text("secrets") {
        None | Some("0") => Ok(false),
        Some("1") => Ok(true),
        Some(other) => Err(malformed(format!("secrets must be 0 or 1, got {other:?}"))),
    }
}

async fn remove_letter(State(app): State<App>, Path(text): Path<String>, request: Request) -> HandlerResult {
    let store = text.parse().ok().and_then(|letter| {
        app.replica()
            .read(|inventory| inventory.dead_letter(letter))
            .map(|found| DeadLetter::from(&found).store_id)
    });
    let response = serve(&app, &writes::REMOVE_DEAD_LETTER, id(&text), request).await?;
    if let Some(store) = store.filter(|_| response.status().is_success() && app.replica().leads()) {
        tracing::info!(letter = text, store, "a dead letter was deleted");
    }
    Ok(response)
}

async fn letters(State(app): State<App>, parts: Parts) -> HandlerResult {
    let params = parse_query(&parts.uri, &["storeId", "status", "after", "limit"])?;
    let store = params.id::<StoreId>("storeId")?;
    let status = params.text("status").map(letter_status).transpose().map_err(malformed)?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let sees_all = sees_webhook_letters(&parts);
    let shows_costs = sees_costs(&parts);
    let (letters, next) = app.replica().read(|inventory| {
        let page = inventory.dead_letters(store.as_ref(), status, after, limit);
        let visible =
            page.items.into_iter().filter(|letter| sees_all || letter.direction == Direction::FromStore);
        (Vec::from_iter(visible.filter_map(|letter| with_summary(inventory, letter))), page.next)
    });
    let lines = letters.iter().map(|(letter, _)| 1 + letter.body.as_bytes().len() / LINE_BYTES).sum();
    page_response(&app, lines, move || {
        let letters = letters.into_iter().map(|(letter, summary)| {
            let mut letter = DeadLetter::new(&letter, summary);
            if !shows_costs {
                letter.hide_cost();
            }
            letter
        });
        DeadLetterPage::new(letters.collect(), next)
    })
    .await
}

fn with_summary(inventory: &Inventory, letter: DeadLetterView) -> Option<(DeadLetterView, LetterSummary)> {
    let summary = inventory.dead_letter_summary(letter.letter)?;
    Some((letter, summary))
}

/// The letters of webhooks tell of subscriptions, which only an administrator and the sync service may read.
fn sees_webhook_letters(parts: &Parts) -> bool {
    Principal::of(parts)
        .is_none_or(|caller| caller.roles.allow(Role::Admin) || caller.service() == Some(Service::Sync))
}

fn sees_costs(parts: &Parts) -> bool {
    sees_webhook_letters(parts) || Principal::of(parts).is_none_or(|caller| caller.roles.see_costs())
}

async fn letter_groups(State(app): State<App>, parts: Parts) -> HandlerResult {
    let params = parse_query(&parts.uri, &["storeId", "cause", "itemId", "code", "letters", "limit"])?;
    let (store, item) = (params.id::<StoreId>("storeId")?, params.id::<ItemId>("itemId")?);
    let (code, limit) = (params.id::<Code>("code")?, params.limit()?);
    let letters = usize::try_from(params.number("letters")?.unwrap_or(1)).unwrap_or(usize::MAX);
    if letters == 0 || letters.saturating_mul(limit) > MAX_GROUPED_LETTERS {
        return Err(malformed(format!("letters times limit must be 1 to {MAX_GROUPED_LETTERS}")).into());
    }
    let mut query = LetterGroupQuery::default();
    (query.store, query.item, query.code) = (store.as_ref(), item.as_ref(), code.as_ref());
    (query.cause, query.letters) = (params.text("cause"), letters);
    query.only_from_stores = !sees_webhook_letters(&parts);
    await_consistency(&app, &params).await?;
    let (groups, is_complete) = app.replica().read(|inventory| inventory.dead_letter_groups(&query, limit));
    let lines = groups.iter().map(|group| group.oldest.len()).sum();
    let shows_costs = sees_costs(&parts);
    page_response(&app, lines, move || DeadLetterGroups::new(&groups, is_complete, shows_costs)).await
}

async fn letter(State(app): State<App>, Path(text): Path<String>, uri: Uri) -> HandlerResult {
    let letter: DeadLetterId = id(&text)?;
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let found = app.replica().read(|inventory| with_summary(inventory, inventory.dead_letter(letter)?));
    let unknown = || Problem::new(ErrorCode::UnknownDeadLetter, format!("there is no dead letter {letter}"));
    let (view, summary) = found.ok_or_else(unknown)?;
    Ok(json(200, &DeadLetter::new(&view, summary)))
}
