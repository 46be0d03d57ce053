//! Handlers for heartbeats, the status of stores, and the pause of write-back.

use std::collections::BTreeSet;

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::routes::{StoreListRoute, StoreRoute, WriteBackRoute};
use holdfast_api::{
    ClusterPosition, ErrorCode, Heartbeat, Problem, Retire, StoreStatus, StoreStatusPage, WriteBackChange,
};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed, problem};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Action, Command, StoreId};

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, choice, parse_query};
use crate::http::write::{BufferedRequest, MAX_BODY_BYTES, execute, execute_all, keyed};

/// The routes that take heartbeats and read the status of stores.
pub fn routes() -> Routes<App> {
    let one = Routes::of(|route| match route {
        StoreRoute::Get => endpoint(status),
        StoreRoute::Heartbeat => endpoint(heartbeat),
        StoreRoute::StopMonitoring => endpoint(stop_monitoring),
    });
    one.merge(Routes::of(|StoreListRoute::List| endpoint(list)))
        .merge(Routes::of(|_: WriteBackRoute| endpoint(change_write_back)))
}

async fn list(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["silent", "after", "limit"])?;
    let (after, limit) = (params.id::<StoreId>("after")?, params.limit()?);
    let only_silent = choice(&params, "silent", [("true", true), ("false", false)])?.unwrap_or(false);
    await_consistency(&app, &params).await?;
    let own = principal.stores().map(BTreeSet::from_iter);
    let mut stores: Vec<StoreStatus> = app.replica().read(|inventory| {
        let is_listed = |store: &&StoreId| !only_silent || inventory.is_silent(store);
        let status = |store| StoreStatus::read(inventory, store);
        if let Some(own) = own {
            let later = own.into_iter().filter(|&store| Some(store) > after.as_ref());
            return later.filter(is_listed).map(status).filter(|it| it.monitored).take(limit + 1).collect();
        }
        let monitored = inventory.monitored_stores(after.as_ref()).map(|(store, _)| store);
        monitored.filter(is_listed).take(limit + 1).map(status).collect()
    });
    let has_more = stores.len() > limit;
    stores.truncate(limit);
    let next = stores.last().filter(|_| has_more).map(|last| last.store_id.clone());
    page_response(&app, stores.len(), move || StoreStatusPage::new(stores, next)).await
}

async fn status(State(app): State<App>, Path(store): Path<String>, uri: Uri) -> HandlerResult {
    let store: StoreId = id(&store)?;
    await_consistency(&app, &parse_query(&uri, &[])?).await?;
    let epoch = app.feed().epoch()?;
    let (mut status, seq, catalog) = app.replica().read(|inventory| {
        let mut status = StoreStatus::read(inventory, &store);
        status.checkpoint = inventory.checkpoint(&store).cloned();
        (status, inventory.last_seq(), inventory.catalog_digest())
    });
    app.replica().compare_clocks().await;
    status.cluster = Some(ClusterPosition::new(app.replica().utc_now(), epoch, seq.0, catalog));
    Ok(json(200, &status))
}

async fn heartbeat(State(app): State<App>, Path(store): Path<String>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let store = id(&store)?;
    let body: Heartbeat = buffered.json()?;
    let request = keyed(body.into_command(store).map_err(malformed)?, "heartbeat", &buffered.parts)?;
    Ok(execute(&app, &buffered, request, false).await)
}

async fn stop_monitoring(
    State(app): State<App>,
    Path(store): Path<String>,
    request: Request,
) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let store = id(&store)?;
    let Retire {} = buffered.json()?;
    let request = keyed(Command::StopMonitoring { store }, "heartbeat/delete", &buffered.parts)?;
    Ok(execute(&app, &buffered, request, false).await)
}

async fn change_write_back(
    State(app): State<App>,
    Path(store): Path<String>,
    request: Request,
) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let store: StoreId = id(&store)?;
    let WriteBackChange { paused, .. } = buffered.json()?;
    let command = Action::PauseWriteBack { store: store.clone(), paused }.into();
    let submission = keyed(command, "write-back", &buffered.parts)?;
    let response = execute_all(&app, &buffered, submission, |submitted, ended| {
        if let Err(refusal) = &submitted.replies[0].result {
            return problem(&ended.problem(refusal));
        }
        let status = app.replica().read(|inventory| StoreStatus::read(inventory, &store));
        if status.monitored {
            return json(200, &status);
        }
        let detail =
            format!("store {store} sends no heartbeats, so it has no write-back to change; check its id");
        problem(&Problem::new(ErrorCode::StoreNotMonitored, detail))
    });
    Ok(response.await)
}
