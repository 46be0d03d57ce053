//! A consumer of the feed: takes records from any member, crashes between what it does and its note of that, moves to
//! another member, reads too slowly, asks for what is not there, and starts from a state where the ledger does not reach back.
//!
//! It is served by the subscription of a node, piece by piece, as over HTTP: what it gets are bytes.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_api::{Cursor, Epoch, ErrorCode, Problem};
use holdfast_model::Seq;
use holdfast_node::feed::{Feed, Filter, Format, Reader, SubscribeOptions};
use openraft_rt::AsyncRuntime;
use openraft_rt_sim::SimRuntime;
use tokio::sync::mpsc;

use crate::client::Shop;
use crate::cluster::FEED;
use crate::coverage::Fault;
use crate::feed_text;
use crate::host::SimHost;
use crate::world::World;

/// A member waits so long for what it needs to serve a consumer.
const PATIENCE: Duration = Duration::from_millis(1500);

/// A consumer waits so long for a member: longer than until a bookmark is due.
const LONG_PATIENCE: Duration = Duration::from_secs(8);

/// A consumer that is too slow takes so much longer than it may.
const TOO_SLOW: Duration = Duration::from_millis(500);

/// A cursor that far ahead of all that has happened is ahead of all that will have happened when it is answered.
const FAR_AHEAD: u64 = 1_000_000;

/// One consumer.
struct Consumer {
    shop: Shop,
    filter: Arc<Filter>,
    /// The epoch of its cursors, once it was told.
    epoch: Option<Epoch>,
    /// All up to here was done by it.
    done: Seq,
    /// It would go on from here after a crash.
    noted: Seq,
}

/// One consumer, for as long as the simulation runs: of all records, or of those of one store.
pub async fn run(shop: Shop, store: Option<&'static str>) {
    let stores = store.map(|store| store.parse().expect("a store"));
    let filter = Arc::new(Filter { stores: stores.into_iter().collect(), ..Filter::default() });
    let mut consumer = Consumer { shop, filter, epoch: None, done: Seq(0), noted: Seq(0) };
    loop {
        let world = &consumer.shop.world;
        let place = world.draw(|rng| rng.usize(0..consumer.shop.cluster.len()));
        match world.draw(|rng| rng.u8(0..100)) {
            0..2 => consumer.ask_for_what_is_ahead(place).await,
            2..4 => consumer.ask_in_another_epoch(place).await,
            _ => consumer.subscribe(place).await,
        }
        World::sleep(consumer.shop.world.micros(1_000, 200_000)).await;
    }
}

impl Consumer {
    /// A subscription at a member, from a cursor on; none when nothing runs there.
    fn begin(
        &self,
        place: usize,
        cursor: Cursor,
    ) -> Option<(Format, mpsc::Receiver<Result<Bytes, Problem>>)> {
        let (process, feed) = self.shop.cluster.feed(place)?;
        let format = if self.shop.world.chance(50) { Format::Events } else { Format::Lines };
        // A stream holds one piece at a time: it is asked for more when there is room.
        let (sender, given) = mpsc::channel(1);
        drop(process.spawn(serve(feed, self.filter.clone(), format, cursor, sender)));
        Some((format, given))
    }

    /// Takes from one member until that ends, or the consumer leaves or crashes.
    async fn subscribe(&mut self, place: usize) {
        let cursor = Cursor { epoch: self.epoch.clone(), seq: self.done.0 };
        let Some((format, mut given)) = self.begin(place, cursor) else { return };
        loop {
            let world = self.shop.world.clone();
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
                self.done = self.noted;
                return;
            }
            match SimRuntime::timeout(LONG_PATIENCE, given.recv()).await {
                Ok(Some(Ok(piece))) => {
                    if let Some(problem) = self.take(place, format, &piece) {
                        return self.refused(place, &problem).await;
                    }
                }
                Ok(Some(Err(problem))) => return self.refused(place, &problem).await,
                Ok(None) | Err(_) => return,
            }
            if world.chance(60) {
                self.noted = self.done;
            }
        }
    }

    /// Takes a piece of a stream; returns why that ends, when it says so.
    fn take(&mut self, place: usize, format: Format, piece: &[u8]) -> Option<Problem> {
        let (world, oracle) = (&self.shop.world, &self.shop.oracle);
        let lines = match feed_text::read(format, piece) {
            Ok(lines) => lines,
            Err(what) => {
                world.report("feed", what);
                return None;
            }
        };
        let (mut upto, mut records, mut problem) = (self.done, Vec::new(), None);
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
        oracle.fed(self.done, upto, &records, |record| self.filter.wants(record));
        world.trace(&[upto.0], || format!("a consumer of n{} has {upto}", self.shop.cluster.id(place)));
        self.done = upto;
        problem
    }

    /// A member does not serve it, or not any longer.
    async fn refused(&mut self, place: usize, problem: &Problem) {
        let world = &self.shop.world;
        world
            .trace(&[place as u64], || format!("a consumer at {} is refused: {}", self.done, problem.detail));
        world.cover(|coverage| coverage.feed(problem.code.as_str()));
        match problem.code {
            ErrorCode::CursorCompacted => self.start_anew(place).await,
            // It is asked again, or another is.
            ErrorCode::SlowReader | ErrorCode::NoLeader | ErrorCode::Stopped | ErrorCode::Overloaded => {}
            ErrorCode::LedgerDamaged if self.shop.cluster.disks(place).1.was_damaged() => {}
            _ => world.report("feed", format!("a consumer at {} is refused: {problem:?}", self.done)),
        }
    }

    /// The ledger of a member starts later: it goes on from a state.
    async fn start_anew(&mut self, place: usize) {
        let state = self.shop.cluster.with(place, 2 * PATIENCE, |replica| async move {
            replica.read_barrier(PATIENCE).await.ok().map(|()| replica.applied_seq())
        });
        let Some(Some(seq)) = state.await else { return };
        if seq > self.shop.oracle.last_seq() || seq < self.done {
            let what = format!("a consumer at {} is sent to a state at {seq}", self.done);
            self.shop.world.report("feed", what);
        }
        (self.done, self.noted) = (seq, seq);
    }

    /// A cursor that no member has given must be refused, and must not be waited for.
    async fn ask_for_what_is_ahead(&mut self, place: usize) {
        let ahead = self.shop.oracle.last_seq().0 + FAR_AHEAD;
        self.must_be_refused(place, Cursor { epoch: self.epoch.clone(), seq: ahead }, ErrorCode::CursorAhead)
            .await;
    }

    /// A cursor of another history must be refused.
    async fn ask_in_another_epoch(&mut self, place: usize) {
        let other = "00000000".parse().expect("an epoch");
        self.must_be_refused(place, Cursor::new(other, self.done.0), ErrorCode::CursorOtherEpoch).await;
    }

    async fn must_be_refused(&self, place: usize, cursor: Cursor, code: ErrorCode) {
        let Some((_, mut given)) = self.begin(place, cursor.clone()) else { return };
        let world = &self.shop.world;
        match SimRuntime::timeout(LONG_PATIENCE, given.recv()).await {
            Ok(Some(Err(problem))) if problem.code == code => {
                world.cover(|coverage| coverage.feed(code.as_str()));
            }
            Ok(Some(Err(Problem { code: ErrorCode::NoLeader | ErrorCode::Stopped, .. })) | None) | Err(_) => {
            }
            Ok(Some(answer)) => world.report("feed", format!("{cursor} was answered with {answer:?}")),
        }
    }
}

/// Serves a consumer, on the member whose feed it is, until it goes.
async fn serve(
    feed: Feed<SimHost>,
    filter: Arc<Filter>,
    format: Format,
    cursor: Cursor,
    sender: mpsc::Sender<Result<Bytes, Problem>>,
) {
    let mut reader = match open(feed, filter, format, cursor).await {
        Ok(reader) => reader,
        // Who has gone needs no answer.
        Err(problem) => return drop(sender.send(Err(problem)).await),
    };
    loop {
        let piece = tokio::select! {
            biased;
            () = sender.closed() => return,
            piece = reader.next() => piece,
        };
        let Some(piece) = piece else { return };
        if sender.send(Ok(piece)).await.is_err() {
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
    let room = feed.admit()?;
    let epoch = feed.epoch()?;
    let after = feed.start(Some(cursor), &epoch, PATIENCE).await?;
    let seat = feed.join(filter.clone(), after);
    Ok(Reader::new(SubscribeOptions { filter, format, epoch }, seat, after, room))
}
