//! One subscriber's change feed stream, which the `/feed` handler returns. It reads the ledger until it has caught up, and then
//! reads the in-memory ring buffer of recent records. While no record matches, it sends bookmarks: cursors without a record.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::body::{Body, Bytes};
use futures_util::stream;
use holdfast_api::{Epoch, Problem};
use holdfast_model::Seq;
use holdfast_replica::Host;
use holdfast_replica::{LedgerError, Moment, ProductionHost};
use tokio::sync::OwnedSemaphorePermit;

use super::block::{Block, Format, write_wanted};
use super::catch_up;
use super::filter::Filter;
use super::hub::SubscriberHandle;
use super::ring::TakeResult;
use super::slow_consumer::SlowConsumerDetector;
use crate::errors::of_ledger_error;

/// A feed stream that has been idle for this long sends a heartbeat, called a bookmark, that carries its current cursor.
const BOOKMARK_AFTER: Duration = Duration::from_secs(3);

/// A chunk of a store's queued records ends once it reaches this many bytes.
const CHUNK_BYTES: usize = 64 << 10;

/// Which records a subscriber receives, and how they are encoded.
pub struct SubscribeOptions {
    /// The filter that a record must match to be sent to the subscriber.
    pub filter: Arc<Filter>,
    /// The encoding of the stream: server-sent events or JSON lines.
    pub format: Format,
    /// The cluster's epoch, which is the first part of every cursor that the stream sends.
    pub epoch: Epoch,
}

/// Produces one subscriber's change feed as a sequence of encoded chunks.
pub struct Reader<H: Host = ProductionHost> {
    wish: Arc<SubscribeOptions>,
    seat: SubscriberHandle<H>,
    /// The last sequence number that was sent or filtered out.
    after: Seq,
    patience: SlowConsumerDetector<H>,
    is_greeted: bool,
    is_over: bool,
    _room: OwnedSemaphorePermit,
}

impl<H: Host> Reader<H> {
    /// Creates a stream that starts after the sequence number `after`.
    pub fn new(
        wish: SubscribeOptions,
        seat: SubscriberHandle<H>,
        after: Seq,
        room: OwnedSemaphorePermit,
    ) -> Self {
        let patience = SlowConsumerDetector::new(seat.feed().options().stall);
        Self { wish: Arc::new(wish), seat, after, patience, is_greeted: false, is_over: false, _room: room }
    }

    /// Converts the stream into a response body, which ends with the error of `check_access` once that fails.
    pub fn into_body(self, check_access: impl FnMut() -> Result<(), Problem> + Send + 'static) -> Body {
        Body::from_stream(stream::unfold((self, check_access), |(mut reader, mut check_access)| async move {
            let mut chunk = reader.next().await?;
            if let Err(problem) = check_access() {
                reader.is_over = true;
                chunk = reader.wish.format.last(&problem);
            }
            Some((Ok::<_, Infallible>(chunk), (reader, check_access)))
        }))
    }

    /// Waits for the next encoded chunk to send. Returns `None` once the error that ends the stream has been returned.
    pub async fn next(&mut self) -> Option<Bytes> {
        if self.is_over {
            return None;
        }
        let next = match self.patience.check() {
            Ok(()) => self.wait().await,
            Err(slow) => Err(slow),
        };
        self.patience.mark_yielded();
        Some(next.unwrap_or_else(|problem| {
            self.is_over = true;
            self.wish.format.last(&problem)
        }))
    }

    /// Waits for records that match the subscriber's filter and returns them encoded. If none arrive in time, returns a bookmark:
    /// a heartbeat that carries the current cursor.
    async fn wait(&mut self) -> Result<Bytes, Problem> {
        let SubscribeOptions { format, epoch, filter } = &*self.wish;
        if !self.is_greeted {
            self.is_greeted = true;
            return Ok(format.preamble(epoch, self.after));
        }
        let began = Moment::<H>::now();
        loop {
            let left = BOOKMARK_AFTER.saturating_sub(began.elapsed());
            if left.is_zero() {
                return Ok(format.bookmark(epoch, self.after));
            }
            self.seat.feed().check_serving()?;
            let chunk = match self.seat.take() {
                TakeResult::Block(block) if filter.only_store().is_some() => {
                    let (chunk, upto) = self.drain_queue(block).await;
                    self.after = self.after.max(upto);
                    chunk
                }
                TakeResult::Block(block) => {
                    let chunk = block.bytes(*format, epoch, filter, self.after);
                    self.after = self.after.max(block.last());
                    chunk
                }
                TakeResult::Nothing { upto } => {
                    self.after = self.after.max(upto);
                    // The next iteration finds out whether this was a wake-up or a timeout.
                    self.seat.feed().replica().at_most(left, self.seat.notified()).await;
                    continue;
                }
                TakeResult::Behind { after } => {
                    self.after = self.after.max(after);
                    let (chunk, upto) = self.catch_up(left).await?;
                    self.after = upto;
                    chunk
                }
            };
            if !chunk.is_empty() {
                return Ok(chunk);
            }
        }
    }

    /// Encodes `block` and the blocks that are queued behind it as one chunk. Returns it with its last sequence number.
    async fn drain_queue(&self, mut block: Arc<Block>) -> (Bytes, Seq) {
        let SubscribeOptions { format, epoch, filter } = &*self.wish;
        if block.is_bulk() {
            self.seat.feed().await_delivery_turn().await;
        }
        let mut chunk = Vec::new();
        loop {
            chunk.extend_from_slice(&block.bytes(*format, epoch, filter, self.after));
            match (chunk.len() < CHUNK_BYTES).then(|| self.seat.take()) {
                Some(TakeResult::Block(next)) => block = next,
                _ => return (chunk.into(), block.last()),
            }
        }
    }

    /// Reads one batch from the ledger. Returns the encoded matching records and the last sequence number scanned. If the ledger
    /// is being rebuilt, waits up to `patience` for it and returns an empty chunk.
    async fn catch_up(&self, patience: Duration) -> Result<(Bytes, Seq), Problem> {
        let feed = self.seat.feed();
        let replica = feed.replica();
        let (to_read, wish, after) = (feed.clone(), self.wish.clone(), self.after);
        let permit = if wish.filter.stores.is_empty() {
            feed.chain_read_permit().await
        } else {
            feed.read_permit().await
        };
        let read = replica.blocking(move || {
            let ((records, upto), mut chunk) =
                (catch_up::read(to_read.replica(), &wish.filter, after)?, Vec::new());
            write_wanted(
                &records,
                to_read.version_10_after(),
                wish.format,
                &wish.epoch,
                &wish.filter,
                &mut chunk,
            );
            Ok((chunk.into(), upto))
        });
        let read = read.await;
        drop(permit);
        match read {
            Ok((chunk, upto)) => {
                self.seat.move_to(upto);
                Ok((chunk, upto))
            }
            Err(LedgerError::Rebuilding { .. }) => {
                let more = async {
                    tokio::select! {
                        biased;
                        () = replica.wait_for_more(after) => {}
                        () = self.seat.notified() => {}
                    }
                };
                replica.at_most(patience, more).await;
                Ok((Bytes::new(), after))
            }
            Err(error) => Err(of_ledger_error(&error)),
        }
    }
}
