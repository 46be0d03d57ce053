//! One subscriber's stream: from the ledger until it has caught up, then from the ring, with bookmarks while there is
//! nothing for it.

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
use super::hub::Seat;
use super::record;
use super::ring::Taken;
use super::slow_consumer::Patience;
use crate::errors::of_ledger_error;

/// A stream that has nothing to give for so long gives a bookmark.
const BOOKMARK_AFTER: Duration = Duration::from_secs(3);

/// Records read from the ledger at once.
const READ_RECORDS: usize = 256;
/// A turn at the ledger ends when there are so many bytes for the subscriber,
const BATCH_BYTES: usize = 64 << 10;
/// or when so many records were looked through.
const BATCH_RECORDS: usize = 4096;

/// What a subscriber wants, and how.
pub struct Wish {
    /// Which records.
    pub filter: Arc<Filter>,
    /// As what.
    pub format: Format,
    /// The epoch of its cursors.
    pub epoch: Epoch,
}

/// One subscriber.
pub struct Reader<H: Host = ProductionHost> {
    wish: Arc<Wish>,
    seat: Seat<H>,
    /// The last record that it has had, or that is nothing for it.
    after: Seq,
    patience: Patience<H>,
    is_greeted: bool,
    is_over: bool,
    _room: OwnedSemaphorePermit,
}

impl<H: Host> Reader<H> {
    /// A subscriber that has had all up to `after`.
    pub fn new(wish: Wish, seat: Seat<H>, after: Seq, room: OwnedSemaphorePermit) -> Self {
        let patience = Patience::new(seat.feed().options().stall);
        Self { wish: Arc::new(wish), seat, after, patience, is_greeted: false, is_over: false, _room: room }
    }

    /// Its stream.
    pub fn into_body(self) -> Body {
        Body::from_stream(stream::unfold(self, |mut reader| async move {
            let chunk = reader.next().await?;
            Some((Ok::<_, Infallible>(chunk), reader))
        }))
    }

    /// The next piece of its stream, as soon as there is one; none after the last.
    pub async fn next(&mut self) -> Option<Bytes> {
        if self.is_over {
            return None;
        }
        let next = match self.patience.check() {
            Ok(()) => self.wait().await,
            Err(slow) => Err(slow),
        };
        self.patience.give();
        Some(next.unwrap_or_else(|problem| {
            self.is_over = true;
            self.wish.format.last(&problem)
        }))
    }

    /// Waits for something to give.
    async fn wait(&mut self) -> Result<Bytes, Problem> {
        let Wish { format, epoch, filter } = &*self.wish;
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
            let chunk = match self.seat.take() {
                Taken::Block(block) => {
                    let chunk = block.bytes(*format, epoch, filter, self.after);
                    self.after = self.after.max(block.last());
                    chunk
                }
                Taken::Nothing { upto } => {
                    self.after = self.after.max(upto);
                    // Whether something has come is seen in the next turn.
                    self.seat.feed().replica().at_most(left, self.seat.notified()).await;
                    continue;
                }
                Taken::Behind { after } => {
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

    /// Takes a turn at the ledger; returns what it has for the subscriber, and how far it came. Waits for so long at most
    /// for what the ledger does not have yet.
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

/// Reads on from `after` until there is enough for the subscriber, or enough was looked through.
fn read_batch<H: Host>(
    replica: &Replica<H>,
    wish: &Wish,
    mut after: Seq,
) -> Result<(Bytes, Seq), LedgerError> {
    let (mut chunk, mut looked_through) = (Vec::new(), 0);
    while chunk.len() < BATCH_BYTES && looked_through < BATCH_RECORDS {
        let records = match replica.tail(after, READ_RECORDS) {
            Ok(records) => records,
            // What was found before is given first.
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
