//! Keeps the view current below model version 8: follows the store's feed from a snapshot, and polls for what that does not carry,
//! which is the catalog and the goods that other stores have sent.

use std::convert::Infallible;
use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt};
use holdfast_api::{Cursor, Record, StoreRow};
use holdfast_sdk::{CatalogQuery, FeedEvent, FeedFilter, TransferQuery};
use tokio::time::{Instant, sleep};

use super::follow::Follower;
use super::{pause_after_failure, text};
use crate::app::App;
use crate::storage::{Copy, View};

/// The most records in one page or transaction, which bounds how long a till waits for the view.
const PAGE_SIZE: usize = 2000;
/// After a copy of the catalog, the next one waits this many times as long as it took. A small catalog is then always current, and a
/// large one that keeps changing takes a bounded share of the link.
const CATALOG_PAUSE_FACTOR: u32 = 50;
const MAX_CATALOG_PAUSE: Duration = Duration::from_secs(3600);
const INCOMING_INTERVAL: Duration = Duration::from_secs(30);

pub async fn follow_rows(follower: &mut Follower<'_>) -> Result<Infallible, String> {
    let app = follower.app;
    let known = app.with_view(|view| Ok(view.state().cursor.clone())).await.map_err(text)?;
    let after = match known.filter(|it| it.epoch.as_ref() == Some(follower.epoch) && !follower.must_reload) {
        Some(cursor) => cursor,
        None => load_snapshot(follower).await?,
    };
    follower.must_reload = false;
    let filter = FeedFilter { stores: vec![app.config.store.clone()], ..FeedFilter::default() };
    let mut chunks = app.client.subscribe(Some(after), &filter).ready_chunks(PAGE_SIZE);
    while let Some(events) = chunks.next().await {
        let (mut movements, mut reached, mut failure) = (Vec::new(), None, None);
        for event in events {
            match event {
                Ok(FeedEvent::Record { cursor, record }) => {
                    reached = Some(cursor);
                    if let Record::Movement(movement) = *record {
                        movements.push(movement);
                    }
                }
                Ok(FeedEvent::Bookmark { cursor }) => reached = Some(cursor),
                Err(error) => failure = Some(error),
            }
        }
        if let Some(cursor) = reached {
            let (now_ms, current_at_ms) = (app.clock.now_ms(), follower.current_at_ms(&cursor, &movements));
            app.with_view(move |view| view.apply_feed(movements, cursor, now_ms, current_at_ms))
                .await
                .map_err(text)?;
            follower.yield_to_delivery().await;
        }
        if let Some(error) = failure {
            return Err(follower.note_failure(error).await);
        }
    }
    Err("the feed has ended".to_owned())
}

async fn load_snapshot(follower: &Follower<'_>) -> Result<Cursor, String> {
    let (app, requested_ms) = (follower.app, follower.app.clock.now_ms());
    let snapshot = app.client.snapshot(Some(&app.config.store)).await.map_err(text)?;
    let cursor = snapshot.head.cursor.clone();
    app.with_view(|view| view.begin_copy(Copy::Rows)).await.map_err(text)?;
    let mut chunks = snapshot.into_rows().map_ok(StoreRow::from).try_chunks(PAGE_SIZE);
    while let Some(rows) = chunks.try_next().await.map_err(|error| text(error.1))? {
        app.with_view(move |view| view.load_rows(&rows, requested_ms)).await.map_err(text)?;
    }
    let loaded = (Some(cursor.clone()), requested_ms);
    let finish = move |view: &mut View| {
        view.finish_copy(Copy::Rows, |state| (state.cursor, state.current_at_ms) = loaded)
    };
    app.with_view(finish).await.map_err(text)?;
    follower.log_load().await;
    Ok(cursor)
}

pub async fn copy_catalog_and_incoming(app: &App) {
    tokio::join!(catalog(app), incoming(app));
}

async fn catalog(app: &App) {
    let mut position = app.position.subscribe();
    loop {
        let known = app.blocking(|app| app.view.lock().state().catalog_digest.clone()).await;
        let changed =
            position.wait_for(|it| it.as_ref().is_some_and(|it| Some(&it.catalog_digest) != known.as_ref()));
        let digest = changed.await.ok().and_then(|it| Some(it.as_ref()?.catalog_digest.clone()));
        let started = Instant::now();
        match copy_catalog(app, digest).await {
            // The time of a catalog of one page is mostly that of the round trip and of retries.
            Ok(1) => {}
            Ok(_) => sleep((started.elapsed() * CATALOG_PAUSE_FACTOR).min(MAX_CATALOG_PAUSE)).await,
            Err(error) => {
                tracing::debug!(error, "cannot copy the catalog");
                pause_after_failure().await;
            }
        }
    }
}

/// Returns the number of pages. `digest` was read before them, so a change in between leads to another copy.
async fn copy_catalog(app: &App, digest: Option<String>) -> Result<usize, String> {
    let noticed_ms = app.clock.now_ms();
    app.with_view(|view| view.begin_copy(Copy::Catalog)).await.map_err(text)?;
    let (mut query, mut pages) = (CatalogQuery::default(), 0);
    query.limit = Some(PAGE_SIZE);
    loop {
        let page = app.client.catalog(&query).await.map_err(text)?;
        (query.after, pages) = (page.next, pages + 1);
        app.with_view(move |view| view.load_catalog(&page.items)).await.map_err(text)?;
        if query.after.is_none() {
            let finish = move |view: &mut View| view.finish_catalog(digest, noticed_ms);
            return app.with_view(finish).await.map(|()| pages).map_err(text);
        }
    }
}

async fn incoming(app: &App) {
    loop {
        if let Err(error) = copy_incoming(app).await {
            tracing::debug!(error, "cannot list the store's incoming transfers");
        }
        sleep(INCOMING_INTERVAL).await;
    }
}

async fn copy_incoming(app: &App) -> Result<(), String> {
    app.with_view(|view| view.begin_copy(Copy::Incoming)).await.map_err(text)?;
    let mut query = TransferQuery::default();
    (query.to_store_id, query.status, query.limit) =
        (Some(app.config.store.clone()), Some("SHIPPED".into()), Some(PAGE_SIZE));
    loop {
        let page = app.client.find_transfers(&query).await.map_err(text)?;
        app.with_view(move |view| view.load_incoming(&page.transfers)).await.map_err(text)?;
        query.after = page.next;
        if query.after.is_none() {
            return app.with_view(|view| view.finish_copy(Copy::Incoming, |_| {})).await.map_err(text);
        }
    }
}
