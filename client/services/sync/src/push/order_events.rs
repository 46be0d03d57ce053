//! The part of a worker that serves a subscription to order events.
//!
//! It follows the cluster's feed itself, so the ledger is its queue and a node decides what a store may see of a shared order. No reset
//! can stand in for an event: after a dead letter the next message follows, and if the feed cannot resume, the worker reads the
//! retained ledger from its start and skips what it has passed.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use holdfast_api::{ALL_STORES, Cursor, Record, time};
use holdfast_sdk::{Error, FeedError, FeedEvent};
use serde_json::value::{RawValue, to_raw_value};
use tokio::time::{sleep, timeout};

use super::Shared;
use super::message::order_events;
use super::order_positions::{OrderPosition, StoredPosition};
use super::worker::{DeliveryAborted, MAX_MESSAGE_BYTES, Worker};
use crate::clock;
use crate::sinks::Position;

/// The delay before the feed is opened again after a failure.
const FEED_WAIT: Duration = Duration::from_secs(1);
/// The feed is closed while deliveries take longer than this, so that a failing receiver holds none of a node's buffers.
const MAX_FEED_STALL: Duration = Duration::from_secs(1);

/// Order events for one message.
#[derive(Default)]
struct Batch {
    events: Vec<Box<RawValue>>,
    bytes: usize,
    /// The position after the last of them.
    end: OrderPosition,
}

/// A position that the ledger has reached. The cluster is asked only if a new service has no view yet.
pub(super) async fn present(shared: &Shared) -> Option<OrderPosition> {
    if let Some(mark) = shared.views.current().map(|view| view.mark()) {
        return Some(OrderPosition::after(Cursor::new(mark.epoch, mark.seq), mark.at_ms));
    }
    if shared.order_positions.has_watermark() {
        return None;
    }
    let latest = timeout(FEED_WAIT, Position::Latest.resolve(&shared.client)).await.ok()?.ok()?;
    Some(OrderPosition::after(latest, clock::now_ms()))
}

impl Worker {
    /// Delivers order events until shutdown, or until the subscription is disabled.
    pub(super) async fn deliver_order_events(mut self) {
        let Some(stored) = self.shared.order_positions.of(self.subscription.id) else { return };
        let (id, mut is_failing) = (self.subscription.id, false);
        self.note_seq(stored.get().read.map(|read| read.seq));
        while !self.has_ended() {
            let before = stored.get();
            match self.follow(&stored).await {
                Ok(()) => {}
                Err(FeedError::Client(error)) => {
                    if !is_failing || stored.get() != before {
                        tracing::warn!(subscription = %id, %error, "cannot read order events; retrying");
                    }
                    is_failing = true;
                    self.wait_for(sleep(FEED_WAIT)).await;
                }
                Err(error) => {
                    tracing::warn!(subscription = %id, %error, "cannot resume order events; reading from the oldest retained record");
                    stored.save(OrderPosition { sent: None, read: None, ..stored.get() }).await;
                }
            }
        }
    }

    fn has_ended(&self) -> bool {
        *self.stop.borrow() || self.is_disabled()
    }

    /// Opens the feed and delivers its events. Returns early if the worker has to end, or a delivery was slow.
    async fn follow(&mut self, stored: &Arc<StoredPosition>) -> Result<(), FeedError> {
        let (client, mut stop) = (self.shared.client.clone(), self.stop.clone());
        let after = match stored.get().read {
            Some(read) => read,
            None => tokio::select! {
                oldest = Position::Oldest.resolve(&client) => oldest?,
                _ = stop.wait_for(|stop| *stop) => return Ok(()),
            },
        };
        let position = stored.get();
        let sent = position.sent.clone().unwrap_or_else(|| after.clone());
        stored.skip_to(OrderPosition { sent: Some(sent), read: Some(after.clone()), ..position }).await;
        let store = Some(&self.subscription.store).filter(|store| store.as_str() != ALL_STORES);
        let mut feed =
            client.subscribe_to_order_events(Some(after), store).ready_chunks(self.shared.settings.batch);
        while !self.has_ended() {
            let chunk = tokio::select! {
                chunk = feed.next() => chunk.ok_or_else(|| Error::Protocol("the feed ended".to_owned()))?,
                _ = stop.wait_for(|stop| *stop) => return Ok(()),
            };
            let mut delivering = pin!(self.deliver_chunk(stored, chunk));
            let Ok(delivered) = timeout(MAX_FEED_STALL, &mut delivering).await else {
                drop(feed);
                return delivering.await.map(drop);
            };
            if !delivered? {
                break;
            }
        }
        Ok(())
    }

    /// Delivers the new events of a part of the feed. Returns false if that was cancelled, so that the feed is ahead of the position.
    async fn deliver_chunk(
        &mut self,
        stored: &Arc<StoredPosition>,
        chunk: Vec<Result<FeedEvent, FeedError>>,
    ) -> Result<bool, FeedError> {
        let (start, mut batches) = (stored.get(), Vec::<Batch>::new());
        let (mut read, mut failure) = (start.read.clone(), None);
        for item in chunk {
            let item = match item {
                Ok(item) => item,
                Err(error) => {
                    failure = Some(error);
                    break;
                }
            };
            read = Some(item.cursor().clone());
            let FeedEvent::Record { cursor, record } = item else { continue };
            let Record::Order(event) = *record else { continue };
            let invalid = || Error::Protocol(format!("record {} has the time {:?}", event.seq, event.at));
            let at_ms = time::parse(&event.at).ok_or_else(invalid)?.0;
            if start.has_passed(event.seq, at_ms) {
                continue;
            }
            let json = to_raw_value(&event).expect("an event has plain keys");
            if batches.last().is_none_or(|batch| batch.bytes + json.get().len() > MAX_MESSAGE_BYTES) {
                batches.push(Batch::default());
            }
            let batch = batches.last_mut().expect("there is a batch");
            (batch.bytes, batch.end) = (batch.bytes + json.get().len(), OrderPosition::after(cursor, at_ms));
            batch.events.push(json);
        }
        for batch in batches {
            if !self.deliver_batch(stored, batch).await {
                return Ok(false);
            }
        }
        self.note_seq(read.as_ref().map(|read| read.seq));
        stored.skip_to(OrderPosition { read, ..stored.get() }).await;
        failure.map_or(Ok(true), Err)
    }

    /// Sends one message until it is delivered or has become a dead letter. Returns false if that was cancelled.
    async fn deliver_batch(&mut self, stored: &Arc<StoredPosition>, batch: Batch) -> bool {
        if let Some(pause) = self.pause.take() {
            self.wait_for(sleep(pause)).await;
        }
        if self.has_ended() {
            return false;
        }
        let (after, cursor) =
            stored.get().sent.zip(batch.end.sent.clone()).expect("the feed is open and has sent an event");
        let message = order_events(&self.subscription, &after, &cursor, &batch.events)
            .expect("a message has plain keys");
        if let Err(DeliveryAborted::Cancelled) = self.deliver(None, &message, true).await {
            return false;
        }
        stored.save(batch.end).await;
        self.note_seq(Some(message.upto));
        true
    }
}
