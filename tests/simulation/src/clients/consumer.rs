//! A simulated feed consumer. It reads from any member, crashes between processing and checkpointing, switches members, reads too
//! slowly, sends invalid cursors, and restarts from the current state when its cursor has been compacted.
//!
//! It receives raw byte chunks from the node's real subscription code, as it would over HTTP.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_api::{Cursor, Epoch, ErrorCode, Problem};
use holdfast_model::Seq;
use holdfast_node::feed::{Feed, Filter, Format, Reader, SubscribeOptions};
use tokio::sync::mpsc;

use crate::clients::client::ClientContext;
use crate::clients::feed_text;
use crate::cluster::FEED;
use crate::coverage::Fault;
use crate::host::SimHost;
use crate::scheduler::executor;
use crate::world::World;

/// The timeout for a member to open a subscription or pass a read barrier.
const REQUEST_TIMEOUT: Duration = Duration::from_millis(1500);

/// The consumer's receive timeout. It is longer than the interval between the feed's keep-alive messages (bookmarks).
const RECEIVE_TIMEOUT: Duration = Duration::from_secs(8);

/// The time by which a slow consumer exceeds the feed's stall limit.
const TOO_SLOW: Duration = Duration::from_millis(500);

/// An offset past the end of the ledger, so large that the ledger cannot grow to it before the member responds.
const FAR_AHEAD: u64 = 1_000_000;

struct Consumer {
    context: ClientContext,
    filter: Arc<Filter>,
    /// The ledger epoch in the consumer's cursors. `None` until it has received its first cursor.
    epoch: Option<Epoch>,
    /// The sequence number of the last record that the consumer has processed.
    processed: Seq,
    /// The sequence number from which the consumer resumes after a crash.
    checkpoint: Seq,
}

/// Runs one consumer until the simulation ends. It subscribes to the records of `store`, or to all records.
pub async fn run(context: ClientContext, store: Option<&'static str>) {
    let stores = store.map(|store| store.parse().expect("a store"));
    let filter = Arc::new(Filter { stores: stores.into_iter().collect(), ..Filter::default() });
    let mut consumer = Consumer { context, filter, epoch: None, processed: Seq(0), checkpoint: Seq(0) };
    loop {
        let world = &consumer.context.world;
        let place = world.draw(|rng| rng.usize(0..consumer.context.cluster.len()));
        match world.draw(|rng| rng.u8(0..100)) {
            0..2 => consumer.request_future_cursor(place).await,
            2..4 => consumer.request_other_epoch(place).await,
            _ => consumer.subscribe(place).await,
        }
        World::sleep(consumer.context.world.micros(1_000, 200_000)).await;
    }
}

impl Consumer {
    /// Opens a subscription on a member at `cursor`. Returns `None` if the member is down.
    fn begin(
        &self,
        place: usize,
        cursor: Cursor,
    ) -> Option<(Format, mpsc::Receiver<Result<Bytes, Problem>>)> {
        let (process, feed) = self.context.cluster.feed(place)?;
        let format = if self.context.world.chance(50) { Format::Events } else { Format::Lines };
        // A capacity of one chunk passes the consumer's backpressure on to the feed.
        let (sender, chunks) = mpsc::channel(1);
        drop(process.spawn(serve(feed, self.filter.clone(), format, cursor, sender)));
        Some((format, chunks))
    }

    /// Consumes from one member until the stream ends, or the consumer switches members or crashes.
    async fn subscribe(&mut self, place: usize) {
        let cursor = Cursor { epoch: self.epoch.clone(), seq: self.processed.0 };
        let Some((format, mut chunks)) = self.begin(place, cursor) else { return };
        loop {
            let world = self.context.world.clone();
            World::sleep(world.micros(100, 40_000)).await;
            if world.chance(1) {
                World::sleep(FEED.stall + TOO_SLOW).await;
            }
            if world.chance(3) {
                world.fault(Fault::ConsumerMoved);
                return;
            }
            if world.chance(3) {
                world.fault(Fault::ConsumerCrashed);
                self.processed = self.checkpoint;
                return;
            }
            match executor::timeout(RECEIVE_TIMEOUT, chunks.recv()).await {
                Ok(Some(Ok(chunk))) => {
                    if let Some(problem) = self.take(place, format, &chunk) {
                        return self.refused(place, &problem).await;
                    }
                }
                Ok(Some(Err(problem))) => return self.refused(place, &problem).await,
                Ok(None) | Err(_) => return,
            }
            if world.chance(60) {
                self.checkpoint = self.processed;
            }
        }
    }

    /// Processes one chunk of the stream. Returns the error that ends the stream, if the chunk has one.
    fn take(&mut self, place: usize, format: Format, chunk: &[u8]) -> Option<Problem> {
        let (world, oracle) = (&self.context.world, &self.context.oracle);
        let lines = match feed_text::read(format, chunk) {
            Ok(lines) => lines,
            Err(what) => {
                world.report("feed", what);
                return None;
            }
        };
        let (mut upto, mut records, mut problem) = (self.processed, Vec::new(), None);
        for line in lines {
            if let Some(cursor) = line.cursor {
                let known = self.epoch.get_or_insert_with(|| cursor.epoch.clone().expect("a full cursor"));
                if cursor.epoch.as_ref() != Some(known) {
                    world.report("feed", format!("a cursor of epoch {:?} after {known}", cursor.epoch));
                }
                upto = Seq(cursor.seq);
            }
            world.cover(|coverage| coverage.feed(if line.record.is_some() { "record" } else { "bookmark" }));
            records.extend(line.record);
            problem = line.error;
        }
        oracle.feed_delivered(self.processed, upto, &records, |record| self.filter.wants(record));
        world.trace(&[upto.0], || format!("a consumer of n{} has {upto}", self.context.cluster.id(place)));
        self.processed = upto;
        problem
    }

    /// Handles the error with which a member rejected or ended the subscription.
    async fn refused(&mut self, place: usize, problem: &Problem) {
        let world = &self.context.world;
        world.trace(&[place as u64], || {
            format!("a consumer at {} is refused: {}", self.processed, problem.detail)
        });
        world.cover(|coverage| coverage.feed(problem.code.as_str()));
        match problem.code {
            ErrorCode::CursorCompacted => self.resync(place).await,
            // These errors are transient, so the consumer reconnects to a random member.
            ErrorCode::SlowReader | ErrorCode::NoLeader | ErrorCode::Stopped | ErrorCode::Overloaded => {}
            ErrorCode::LedgerDamaged if self.context.cluster.disks(place).1.was_damaged() => {}
            _ => world.report("feed", format!("a consumer at {} is refused: {problem:?}", self.processed)),
        }
    }

    /// Skips to a member's current state, because the records after the consumer's cursor have been trimmed.
    async fn resync(&mut self, place: usize) {
        let state = self.context.cluster.with(place, 2 * REQUEST_TIMEOUT, |replica| async move {
            replica.read_barrier(REQUEST_TIMEOUT).await.ok().map(|()| replica.applied_seq())
        });
        let Some(Some(seq)) = state.await else { return };
        if seq > self.context.oracle.last_seq() || seq < self.processed {
            let what =
                format!("a consumer at {} resynchronised to an invalid position {seq}", self.processed);
            self.context.world.report("feed", what);
        }
        (self.processed, self.checkpoint) = (seq, seq);
    }

    /// A cursor beyond the end of the ledger must be rejected, instead of making the member wait for it.
    async fn request_future_cursor(&mut self, place: usize) {
        let ahead = self.context.oracle.last_seq().0 + FAR_AHEAD;
        self.must_be_refused(place, Cursor { epoch: self.epoch.clone(), seq: ahead }, ErrorCode::CursorAhead)
            .await;
    }

    /// A cursor from another epoch must be rejected.
    async fn request_other_epoch(&mut self, place: usize) {
        let other = "00000000".parse().expect("an epoch");
        self.must_be_refused(place, Cursor::new(other, self.processed.0), ErrorCode::CursorOtherEpoch).await;
    }

    async fn must_be_refused(&self, place: usize, cursor: Cursor, code: ErrorCode) {
        let Some((_, mut chunks)) = self.begin(place, cursor.clone()) else { return };
        let world = &self.context.world;
        match executor::timeout(RECEIVE_TIMEOUT, chunks.recv()).await {
            Ok(Some(Err(problem))) if problem.code == code => {
                world.cover(|coverage| coverage.feed(code.as_str()));
            }
            Ok(Some(Err(Problem { code: ErrorCode::NoLeader | ErrorCode::Stopped, .. })) | None) | Err(_) => {
            }
            Ok(Some(response)) => world.report("feed", format!("{cursor} got the response {response:?}")),
        }
    }
}

/// The server side of a subscription. It runs in the member's process until the consumer disconnects.
async fn serve(
    feed: Feed<SimHost>,
    filter: Arc<Filter>,
    format: Format,
    cursor: Cursor,
    sender: mpsc::Sender<Result<Bytes, Problem>>,
) {
    let mut reader = match open(feed, filter, format, cursor).await {
        Ok(reader) => reader,
        // The send fails only if the consumer has disconnected.
        Err(problem) => return drop(sender.send(Err(problem)).await),
    };
    loop {
        let chunk = tokio::select! {
            biased;
            () = sender.closed() => return,
            chunk = reader.next() => chunk,
        };
        let Some(chunk) = chunk else { return };
        if sender.send(Ok(chunk)).await.is_err() {
            return;
        }
    }
}

async fn open(
    feed: Feed<SimHost>,
    filter: Arc<Filter>,
    format: Format,
    cursor: Cursor,
) -> Result<Reader<SimHost>, Problem> {
    let permit = feed.admit()?;
    let epoch = feed.epoch()?;
    let after = feed.start(Some(cursor), &epoch, REQUEST_TIMEOUT).await?;
    let seat = feed.join(filter.clone(), after);
    Ok(Reader::new(SubscribeOptions { filter, format, epoch }, seat, after, permit))
}
