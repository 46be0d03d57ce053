//! Handlers for heartbeats, and for whether a store is silent.

use std::collections::BTreeSet;

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::routes::{StoreListRoute, StoreRoute};
use holdfast_api::{ClusterPosition, Heartbeat, Retire, StoreStatus, StoreStatusPage};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Command, Liveness, StoreId};

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, choice, parse_query};
use crate::http::write::{BufferedRequest, MAX_BODY_BYTES, execute, keyed};

/// The routes that take heartbeats and read the status of stores.
pub fn routes() -> Routes<App> {
    let one = Routes::of(|route| match route {
        StoreRoute::Get => endpoint(status),
        StoreRoute::Heartbeat => endpoint(heartbeat),
        StoreRoute::StopMonitoring => endpoint(stop_monitoring),
    });
    one.merge(Routes::of(|StoreListRoute::List| endpoint(list)))
}

async fn list(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["silent", "after", "limit"])?;
    let (after, limit) = (params.id::<StoreId>("after")?, params.limit()?);
    let only_silent = choice(&params, "silent", [("true", true), ("false", false)])?.unwrap_or(false);
    await_consistency(&app, &params).await?;
    let is_listed = |liveness: &Liveness| !only_silent || liveness.silent_since.is_some();
    let own = principal.stores().map(BTreeSet::from_iter);
    let mut stores: Vec<_> = app.replica().read(|inventory| {
        let listed =
            |store: &StoreId, liveness| (store.clone(), liveness, inventory.store_warning(store).cloned());
        if let Some(own) = own {
            let later = own.into_iter().filter(|&store| Some(store) > after.as_ref());
            let found = later
                .filter_map(|store| Some(listed(store, inventory.store(store).liveness.filter(is_listed)?)));
            return found.take(limit + 1).collect();
        }
        let found = inventory.monitored_stores(after.as_ref()).filter(|(_, liveness)| is_listed(liveness));
        found.take(limit + 1).map(|(store, liveness)| listed(store, liveness.clone())).collect()
    });
    let has_more = stores.len() > limit;
    stores.truncate(limit);
    let next = stores.last().filter(|_| has_more).map(|(last, ..)| last.clone());
    let statuses = stores.into_iter().map(|(store, liveness, warning)| {
        let mut status = StoreStatus::new(store, Some(&liveness));
        status.warning = warning;
        status
    });
    page_response(&app, statuses.len(), move || StoreStatusPage::new(statuses.collect(), next)).await
}

async fn status(State(app): State<App>, Path(store): Path<String>, uri: Uri) -> HandlerResult {
    let store: StoreId = id(&store)?;
    await_consistency(&app, &parse_query(&uri, &[])?).await?;
    let epoch = app.feed().epoch()?;
    let (mut status, seq, catalog) = app.replica().read(|inventory| {
        let mut status = StoreStatus::from(&inventory.store(&store));
        status.checkpoint = inventory.checkpoint(&store).cloned();
        status.warning = inventory.store_warning(&store).cloned();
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
