//! Sends new sales ahead while `deliver` repeats a long history for a restored cluster.
//!
//! Only sales overtake, because their result does not depend on the order of arrival. `deliver` still sends each of them in its
//! turn, so nothing is lost here, and a refusal needs no dead letter: an earlier event may yet create the row.

use std::time::Duration;

use holdfast_api::{BatchCommand, Epoch};
use holdfast_service::events;

use super::batch::is_backlog;
use super::{pause_after_failure, text};
use crate::app::App;
use crate::intake::event_to_send;
use crate::storage::{Report, View};

/// How often the outbox is checked for new sales during a resend.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const EVENTS_AT_ONCE: usize = 256;

/// The sales among the next new events.
struct Batch {
    epoch: Epoch,
    /// The last event that was read, if there was one.
    through: Option<u64>,
    numbers: Vec<u64>,
    commands: Vec<BatchCommand>,
}

/// A sale that has been booked ahead, and that the view's rows may still lack.
struct Booked {
    epoch: Epoch,
    number: u64,
    seq: u64,
}

pub async fn run(app: App) {
    let mut contacts = app.position.subscribe();
    while contacts.changed().await.is_ok() {
        let mut booked = Vec::new();
        while let Some(batch) = app.blocking(next_batch).await {
            match send(&app, batch).await {
                Ok(more) => booked.extend(more),
                Err(error) => {
                    tracing::debug!(error, "cannot send new sales ahead");
                    pause_after_failure().await;
                }
            }
            booked = app.with_view(|view| settle(view, booked)).await.unwrap_or_default();
        }
    }
}

/// Returns `None` unless new events have a backlog of old ones before them.
fn next_batch(app: &App) -> Option<Batch> {
    let (mut outbox, view) = (app.outbox.lock(), app.view.lock());
    let delivery = &view.state().delivery;
    let old_events = delivery.ahead_through.saturating_sub(delivery.sent_through);
    let epoch = delivery.epoch.clone().filter(|_| is_backlog(old_events.try_into().unwrap_or(usize::MAX)))?;
    let entries = outbox.read(delivery.ahead_through, EVENTS_AT_ONCE).ok()?;
    let through = entries.last().map(|last| last.number);
    let sales = entries.into_iter().filter_map(|entry| {
        if entry.fault.is_some() || !Report::of(&entry.body)?.is_sale() || outbox.has_reused_id(&entry) {
            return None;
        }
        let command = events::command(&app.config.store, &event_to_send(&entry)?).ok()?;
        Some((entry.number, BatchCommand { command, idempotency_key: None }))
    });
    let (numbers, commands) = sales.unzip();
    Some(Batch { epoch, through, numbers, commands })
}

async fn send(app: &App, Batch { epoch, through, numbers, commands }: Batch) -> Result<Vec<Booked>, String> {
    let Some(through) = through else {
        tokio::time::sleep(POLL_INTERVAL).await;
        return Ok(Vec::new());
    };
    let client = app.client.in_epoch(&epoch);
    let replies = match commands.len() {
        0 => Vec::new(),
        count if is_backlog(count) => client.batch_in_background(commands).await.map_err(text)?,
        _ => client.batch(commands).await.map_err(text)?,
    };
    app.blocking(move |app| {
        app.view
            .lock()
            .note(|state| state.delivery.ahead_through = state.delivery.ahead_through.max(through));
    })
    .await;
    let applied = numbers.into_iter().zip(replies).filter(|(_, reply)| reply.result.is_ok());
    Ok(applied.map(|(number, reply)| Booked { epoch: epoch.clone(), number, seq: reply.seq.0 }).collect())
}

/// Returns the sales that the rows still lack. The others would count twice if they came with a load, which has no movements.
fn settle(view: &mut View, mut booked: Vec<Booked>) -> rusqlite::Result<Vec<Booked>> {
    let arrived = booked.extract_if(.., |sale| view.state().seq_in(&sale.epoch) >= Some(sale.seq));
    let numbers: Vec<u64> = arrived.map(|sale| sale.number).collect();
    if !numbers.is_empty() {
        view.settle_ahead(&numbers)?;
    }
    Ok(booked)
}
