//! Handlers for the status of stores and the pause of write-back.

use std::collections::BTreeSet;

use axum::extract::{Path, RawPathParams, State};
use axum::http::Uri;
use holdfast_api::routes::{StoreListRoute, StoreRoute};
use holdfast_api::{ClusterPosition, ErrorCode, Problem, StoreStatus, StoreStatusPage, writes};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, problem};
use holdfast_http::{Routes, endpoint};
use holdfast_model::StoreId;

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, choice, parse_query};
use crate::http::reply::unless_refused;
use crate::http::write::{BufferedRequest, execute, path_ids};

/// The routes that read stores, and that pause write-back.
pub fn routes() -> Routes<App> {
    let lists = Routes::of(|route| match route {
        StoreListRoute::List => endpoint(list),
        StoreListRoute::OpenOrders => endpoint(super::off_sale::open_orders),
        StoreListRoute::Directory => endpoint(super::off_sale::directory),
    });
    Routes::of(|StoreRoute::Get| endpoint(status))
        .merge(lists)
        .with(writes::CHANGE_WRITE_BACK.access(), endpoint(change_write_back))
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

async fn change_write_back(
    State(app): State<App>,
    path: RawPathParams,
    request: BufferedRequest,
) -> HandlerResult {
    let (store, body) = request.decode(&writes::CHANGE_WRITE_BACK, path_ids(&path))?;
    let submission = request.submission(&writes::CHANGE_WRITE_BACK, store.clone(), body)?;
    let with_status = |_: &_| {
        let status = app.replica().read(|inventory| StoreStatus::read(inventory, &store));
        if status.monitored {
            return json(200, &status);
        }
        let detail =
            format!("store {store} sends no heartbeats, so it has no write-back to change; check its id");
        problem(&Problem::new(ErrorCode::StoreNotMonitored, detail))
    };
    Ok(execute(&app, &request, submission, |submitted| unless_refused(&submitted, with_status)).await)
}
