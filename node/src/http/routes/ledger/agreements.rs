//! The handlers that record, list and withdraw the book entries that agree with the records.

use std::collections::HashSet;

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::routes::AgreementRoute;
use holdfast_api::{
    AgreedRowPage, AgreementList, AgreementResult, AgreementWithdrawal, BookEntries, Problem,
};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    Action, AgreedRows, AgreementQuery, Inventory, ItemId, MAX_AGREEMENT_ROWS, RunId, StoreId,
};

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::reply::unless_refused;
use crate::http::write::idempotency::{KeyText, MAX_KEY_BYTES, Submission};
use crate::http::write::{BufferedRequest, execute, read_in_turns};

pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        AgreementRoute::List => endpoint(list),
        AgreementRoute::Rows => endpoint(rows),
        AgreementRoute::Record => endpoint(record),
        AgreementRoute::Withdraw => endpoint(withdraw),
    })
}

async fn list(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["runId", "storeId", "itemId"])?;
    let (run, store) = (params.id::<RunId>("runId")?, params.id::<StoreId>("storeId")?);
    let item = params.id::<ItemId>("itemId")?;
    if store.is_none() && (run.is_none() || item.is_some()) {
        return Err(malformed("name a runId or a storeId; itemId needs a storeId").into());
    }
    let stores = principal.listed_stores(store.as_ref())?;
    await_consistency(&app, &params).await?;
    let found = app.replica().read(|inventory| match stores {
        Some(stores) => {
            stores.iter().flat_map(|store| inventory.agreements(run, Some(store), item.as_ref())).collect()
        }
        None => inventory.agreements(run, None, None),
    });
    page_response(&app, found.len(), move || AgreementList::from(found)).await
}

async fn rows(State(app): State<App>, Path(run): Path<String>, uri: Uri) -> HandlerResult {
    let (run, params) = (id(&run)?, parse_query(&uri, &["storeId", "after", "limit"])?);
    let store = params.id::<StoreId>("storeId")?.ok_or_else(|| malformed("storeId must name the store"))?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let scan = app.replica().read(|inventory| inventory.scan_agreed_rows(run, &store, after, limit));
    page_response(&app, scan.items.len(), move || AgreedRowPage::from(scan)).await
}

async fn record(State(app): State<App>, Path(run): Path<String>, buffered: BufferedRequest) -> HandlerResult {
    let (run, body): (RunId, BookEntries) = (id(&run)?, buffered.json()?);
    let (store, occurred_at) = (&body.store_id, body.occurred_at.get());
    let items = Vec::from_iter(body.entries.iter().map(|entry| &entry.item_id));
    check_items(&items)?;
    if body.entries.iter().any(|entry| entry.counted > 0 && entry.deficit > 0) {
        return Err(malformed("an entry with a deficit needs a counted of 0").into());
    }
    // A follower forwards the request, so only the leader looks the entries up.
    let entries = if app.replica().leads() { &body.entries[..] } else { &[] };
    let entries =
        entries.iter().map(|entry| (&entry.item_id, i128::from(entry.counted) - i128::from(entry.deficit)));
    let query = app.replica().read(|inventory| inventory.agreement_query(run, store, occurred_at, entries));
    let found = look_up(&app, &buffered, query).await?;
    // An earlier request of the run may have agreed with another quantity.
    let agreed = app.replica().read(|inventory| inventory.items_of(&found));
    let agreed = HashSet::<&ItemId>::from_iter(&agreed);
    let is_skipped = |inventory: &Inventory, item: &ItemId| {
        !agreed.contains(item) || !inventory.has_agreed(run, store, item, Some(occurred_at))
    };
    commit(&app, &buffered, Action::Agree(found), &items, is_skipped).await
}

async fn look_up(
    app: &App,
    buffered: &BufferedRequest,
    query: AgreementQuery,
) -> Result<AgreedRows, Problem> {
    let found = read_in_turns(
        app,
        vec![query],
        buffered.deadline(app)?,
        |query, read| query.run(read),
        |query, _| query.without_rows(),
    );
    Ok(found.await?.remove(0))
}

async fn withdraw(
    State(app): State<App>,
    Path(run): Path<String>,
    buffered: BufferedRequest,
) -> HandlerResult {
    let (run, body): (RunId, AgreementWithdrawal) = (id(&run)?, buffered.json()?);
    let items = Vec::from_iter(&body.item_ids);
    check_items(&items)?;
    let action =
        Action::WithdrawAgreement { run, store: body.store_id.clone(), items: body.item_ids.clone() };
    let is_skipped =
        |inventory: &Inventory, item: &ItemId| inventory.has_agreed(run, &body.store_id, item, None);
    commit(&app, &buffered, action, &items, is_skipped).await
}

fn check_items(items: &[&ItemId]) -> Result<(), Problem> {
    if items.len() > MAX_AGREEMENT_ROWS {
        return Err(malformed(format!(
            "a request takes at most {MAX_AGREEMENT_ROWS} items, got {}",
            items.len()
        )));
    }
    let mut seen = HashSet::with_capacity(items.len());
    match items.iter().find(|&&item| !seen.insert(item)) {
        Some(item) => Err(malformed(format!("the item {item} is listed twice"))),
        None => Ok(()),
    }
}

/// Commits `action`, and responds with the items that it has left as they are. It sets a state, so a retry needs no idempotency
/// key, and one that is sent is only validated.
async fn commit(
    app: &App,
    buffered: &BufferedRequest,
    action: Action,
    items: &[&ItemId],
    is_skipped: impl Fn(&Inventory, &ItemId) -> bool,
) -> HandlerResult {
    KeyText::of_header(&buffered.parts, MAX_KEY_BYTES)?;
    let submission = Submission::without_key(action.into(), &buffered.parts);
    let with_skipped = |_: &_| {
        let skipped = app.replica().read(|inventory| {
            Vec::from_iter(items.iter().copied().filter(|item| is_skipped(inventory, item)).cloned())
        });
        json(200, &AgreementResult::from(skipped))
    };
    Ok(execute(app, buffered, submission, |submitted| unless_refused(&submitted, with_skipped)).await)
}
