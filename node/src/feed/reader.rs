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
use holdfast_replica::{LedgerError, Moment, ProductionHost, Replica};
use tokio::sync::OwnedSemaphorePermit;

use super::block::{Format, write_wanted};
use super::filter::Filter;
use super::hub::SubscriberHandle;
use super::quorum::isolated;
use super::record;
use super::ring::TakeResult;
use super::slow_consumer::SlowConsumerDetector;
use crate::errors::of_ledger_error;

/// A feed stream that has been idle for this long sends a heartbeat, called a bookmark, that carries its current cursor.
const BOOKMARK_AFTER: Duration = Duration::from_secs(3);

/// The number of records in one ledger read.
const READ_RECORDS: usize = 256;
/// When a lagging subscriber reads from the ledger, a batch ends once its encoded output reaches this many bytes.
const BATCH_BYTES: usize = 64 << 10;
/// A catch-up batch ends once this many records have been scanned, even if few of them matched the filter.
const BATCH_RECORDS: usize = 4096;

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

    /// Converts the stream into a response body.
    pub fn into_body(self) -> Body {
        Body::from_stream(stream::unfold(self, |mut reader| async move {
            let chunk = reader.next().await?;
            Some((Ok::<_, Infallible>(chunk), reader))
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
            if let Some(end) = self.seat.feed().ended() {
                return Err(end.clone());
            }
            if self.seat.feed().is_isolated() {
                return Err(isolated());
            }
            let chunk = match self.seat.take() {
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

    /// Reads one batch from the ledger. Returns the encoded matching records and the last sequence number scanned. If the ledger
    /// is being rebuilt, waits up to `patience` for it and returns an empty chunk.
    async fn catch_up(&self, patience: Duration) -> Result<(Bytes, Seq), Problem> {
        let feed = self.seat.feed();
        let replica = feed.replica();
        let (to_read, wish, after) = (replica.clone(), self.wish.clone(), self.after);
        let permit = feed.read_permit().await;
        let read = replica.blocking(move || read_batch(&to_read, &wish, after)).await;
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

/// Scans the ledger after `after` until a batch limit or the end of the ledger is reached.
fn read_batch<H: Host>(
    replica: &Replica<H>,
    wish: &SubscribeOptions,
    mut after: Seq,
) -> Result<(Bytes, Seq), LedgerError> {
    let (mut chunk, mut looked_through) = (Vec::new(), 0);
    while chunk.len() < BATCH_BYTES && looked_through < BATCH_RECORDS {
        let records = match replica.tail(after, READ_RECORDS) {
            Ok(records) => records,
            // Return the records read so far. The next batch reports the error if it persists.
            Err(_) if looked_through > 0 => break,
            Err(error) => return Err(error),
        };
        let Some(last) = records.last() else { break };
        after = record::seq(last);
        looked_through += records.len();
        write_wanted(&records, wish.format, &wish.epoch, &wish.filter, &mut chunk);
    }
    Ok((chunk.into(), after))
}
