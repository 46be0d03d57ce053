//! Copies what the store's feed does not carry: the catalog, and the goods that other stores have sent.

use std::time::Duration;

use holdfast_api::{Transfer, time};
use holdfast_sdk::{CatalogQuery, TransferQuery};
use tokio::time::{Instant, sleep};

use super::{first_contact, pause_after_failure, text};
use crate::app::App;
use crate::storage::{Copy, InTransit, View};

const PAGE_SIZE: usize = 2000;
/// After a copy of the catalog, the next one waits this many times as long as it took. A small catalog is then always current, and a
/// large one that keeps changing takes a bounded share of the link.
const CATALOG_PAUSE_FACTOR: u32 = 50;
const MAX_CATALOG_PAUSE: Duration = Duration::from_secs(3600);
const INCOMING_INTERVAL: Duration = Duration::from_secs(30);

pub async fn catalog(app: App) {
    let mut position = app.position.subscribe();
    loop {
        let known = app.blocking(|app| app.view.lock().state().catalog_digest.clone()).await;
        let changed =
            position.wait_for(|it| it.as_ref().is_some_and(|it| Some(&it.catalog_digest) != known.as_ref()));
        let digest = changed.await.ok().and_then(|it| Some(it.as_ref()?.catalog_digest.clone()));
        let started = Instant::now();
        match copy_catalog(&app, digest).await {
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

pub async fn incoming(app: App) {
    first_contact(&app).await;
    loop {
        if let Err(error) = copy_incoming(&app).await {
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
        // Blocked goods are not incoming.
        let sellable = page.transfers.into_iter().filter(|transfer| transfer.from_block_id.is_none());
        let transfers: Vec<InTransit> = sellable.map(in_transit).collect();
        app.with_view(move |view| view.load_incoming(&transfers)).await.map_err(text)?;
        query.after = page.next;
        if query.after.is_none() {
            return app.with_view(|view| view.finish_copy(Copy::Incoming, |_| {})).await.map_err(text);
        }
    }
}

fn in_transit(transfer: Transfer) -> InTransit {
    let expected_at = transfer.expected_at.as_deref().and_then(time::parse);
    InTransit {
        item: transfer.item_id,
        transfer: transfer.transfer_id,
        qty: transfer.in_transit,
        expected_at,
    }
}
