//! Keeps the view's rows current: loads a snapshot of the store, and then follows its feed.

use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt};
use holdfast_api::{Cursor, Record, time};
use holdfast_sdk::{FeedError, FeedEvent, FeedFilter};

use super::{first_contact, pause_after_failure, text};
use crate::app::App;
use crate::storage::Copy;

/// The most rows or movements in one transaction, which bounds how long a till waits for the view.
const RECORDS_AT_ONCE: usize = 2000;
/// How long each transaction gives way to the delivery of a backlog. Writing the store's own movements takes twice as long as
/// delivering them, and look-ups are right without them.
const MAX_DRAIN_WAIT: Duration = Duration::from_secs(3);

pub async fn run(app: App) {
    first_contact(&app).await;
    let (mut needs_snapshot, mut last_error) = (false, String::new());
    loop {
        let cursor = app.blocking(|app| app.view.lock().state().cursor.clone()).await;
        let result = match cursor.filter(|_| !needs_snapshot) {
            Some(cursor) => follow(&app, cursor).await.map(|()| true),
            None => load_snapshot(&app).await.map(|()| false),
        };
        match result {
            Ok(has_ended) => needs_snapshot = has_ended,
            Err(error) => {
                // The delivery task reports an outage.
                if app.is_online() && error != last_error {
                    tracing::warn!(error, "cannot update the view");
                }
                last_error = error;
                pause_after_failure().await;
            }
        }
    }
}

async fn load_snapshot(app: &App) -> Result<(), String> {
    let requested_ms = app.clock.now_ms();
    let snapshot = app.client.snapshot(Some(&app.config.store)).await.map_err(text)?;
    let (cursor, mut count) = (snapshot.head.cursor.clone(), 0);
    app.with_view(|view| view.begin_copy(Copy::Rows)).await.map_err(text)?;
    let mut chunks = snapshot.into_rows().try_chunks(RECORDS_AT_ONCE);
    while let Some(rows) = chunks.try_next().await.map_err(|error| text(error.1))? {
        count += rows.len();
        app.with_view(move |view| view.load_rows(&rows, requested_ms)).await.map_err(text)?;
    }
    let finish = move |view: &mut crate::storage::View| {
        view.finish_copy(Copy::Rows, |state| {
            (state.cursor, state.current_at_ms) = (Some(cursor), requested_ms);
        })
    };
    app.with_view(finish).await.map_err(text)?;
    if count == 0 {
        tracing::warn!(store = %app.config.store, "the cluster has no rows for this store; check --store");
    } else {
        tracing::info!(rows = count, "loaded the store's rows");
    }
    Ok(())
}

/// Follows the feed until it cannot resume from the view's position.
async fn follow(app: &App, after: Cursor) -> Result<(), String> {
    let filter = FeedFilter { stores: vec![app.config.store.clone()], ..FeedFilter::default() };
    let mut chunks = app.client.subscribe(Some(after), &filter).ready_chunks(RECORDS_AT_ONCE);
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
            let now_ms = app.clock.now_ms();
            let committed_ms = movements.last().and_then(|last| time::parse(&last.at)).map(|at| at.0);
            let current_at_ms = if is_caught_up(app, &cursor) { Some(now_ms) } else { committed_ms };
            app.with_view(move |view| view.apply_feed(movements, cursor, now_ms, current_at_ms))
                .await
                .map_err(text)?;
            // The feed goes on after a timeout too.
            let _ =
                tokio::time::timeout(MAX_DRAIN_WAIT, app.is_draining.subscribe().wait_for(|is| !is)).await;
        }
        match failure {
            None => {}
            Some(FeedError::Client(error)) => return Err(text(error)),
            Some(FeedError::Compacted { .. }) => return Ok(()),
            Some(error @ (FeedError::Ahead { .. } | FeedError::OtherEpoch { .. })) => {
                if matches!(error, FeedError::Ahead { .. }) {
                    // The cluster has lost records without a new epoch, as when its disks are rolled back.
                    app.blocking(|app| app.view.lock().note(|state| state.delivery.epoch = None)).await;
                }
                app.link.lock().must_check_epoch = true;
                app.has_news.notify_one();
                return Ok(());
            }
        }
    }
    Err("the feed has ended".to_owned())
}

/// Whether the feed has passed the cluster's position at the last contact. After an outage it starts far behind that.
fn is_caught_up(app: &App, cursor: &Cursor) -> bool {
    let has_passed = |known: &holdfast_api::ClusterPosition| {
        cursor.epoch.as_ref() == Some(&known.epoch) && cursor.seq >= known.seq
    };
    app.is_online() && app.position.borrow().as_ref().is_some_and(has_passed)
}
