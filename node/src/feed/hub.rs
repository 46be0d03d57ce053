//! The state that a node's change feed subscribers share, and the task that publishes applied records to them. The task runs only
//! while there are subscribers. Route handlers register subscribers here, and `reader` takes blocks of records for each one.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use holdfast_api::{Epoch, ErrorCode, Problem};
use holdfast_model::{Inventory, Seq};
use holdfast_replica::Host;
use holdfast_replica::{LedgerError, Moment, ProductionHost, Replica};
use parking_lot::Mutex;
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};
use tokio::task::yield_now;

use super::block::Block;
use super::filter::Filter;
use super::pacer::Pacer;
use super::quorum::isolated;
use super::ring::{Ring, TakeResult};
use super::store_snapshot::StoreSnapshots;
use super::turns::Turns;

/// The maximum number of records in one block, which is about 100 kB when encoded.
const BLOCK_RECORDS: usize = 256;

/// The publisher reads a longer backlog than this on another thread, because it is no longer in the tail cache.
const MAX_INLINE_BACKLOG: u64 = 512;

/// The records in one such read.
const BACKLOG_RECORDS: usize = 8 * BLOCK_RECORDS;

/// Limits concurrent ledger and snapshot reads, so subscribers that are catching up take turns. Those of the whole chain, such as
/// the sync service, have as many of their own, so that they never wait behind thousands of devices.
const MAX_CONCURRENT_READS: usize = 2;

/// Limits concurrent snapshot streams, because each keeps its own version of the state in memory while the live state changes.
/// Those that are filtered by store have as many slots again.
const MAX_SNAPSHOTS: usize = 4;

/// The approximate cost of waking one subscriber. The publisher pauses this long per subscriber that it woke. With many
/// subscribers and frequent writes, the pause makes batches larger, so that wake-ups do not starve the writes.
const WAKE_COST: Duration = Duration::from_micros(20);

/// The shortest pause that the publisher takes. Shorter ones are below the timer's resolution and are skipped.
const MIN_PAUSE: Duration = Duration::from_millis(1);

/// The subscriber limit and slow-consumer timeout of a node's change feed.
#[derive(Debug, Clone, Copy)]
pub struct FeedOptions {
    /// The maximum number of concurrent subscribers.
    pub max_readers: usize,
    /// How long a subscriber may leave pending data unread before its stream is ended.
    pub stall: Duration,
}

/// The change feed of one node. Cheap to clone.
pub struct Feed<H: Host = ProductionHost>(Arc<Inner<H>>);

impl<H: Host> Clone for Feed<H> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

struct Inner<H: Host> {
    replica: Replica<H>,
    options: FeedOptions,
    ring: Mutex<RingState>,
    readers: Arc<Semaphore>,
    snapshots: Arc<Semaphore>,
    filtered_snapshots: Arc<Semaphore>,
    reads: Semaphore,
    chain_reads: Semaphore,
    copy_turns: Turns,
    store_snapshots: StoreSnapshots,
    pacer: Mutex<Pacer>,
    started: Moment<H>,
    end: OnceLock<Problem>,
    version_10_after: OnceLock<Seq>,
    is_isolated: AtomicBool,
}

#[derive(Default)]
struct RingState {
    ring: Ring,
    /// Whether the publisher task is running. While it is not, no subscriber may wait for new records, because nothing would wake
    /// it.
    is_publishing: bool,
}

impl<H: Host> Feed<H> {
    /// Creates a change feed that streams the ledger of `replica`.
    pub fn new(replica: Replica<H>, options: FeedOptions) -> Self {
        let readers = options.max_readers.min(Semaphore::MAX_PERMITS);
        Self(Arc::new(Inner {
            replica,
            options,
            ring: Mutex::default(),
            readers: Arc::new(Semaphore::new(readers)),
            snapshots: Arc::new(Semaphore::new(MAX_SNAPSHOTS)),
            filtered_snapshots: Arc::new(Semaphore::new(MAX_SNAPSHOTS)),
            reads: Semaphore::new(MAX_CONCURRENT_READS),
            chain_reads: Semaphore::new(MAX_CONCURRENT_READS),
            copy_turns: Turns::default(),
            store_snapshots: StoreSnapshots::default(),
            pacer: Mutex::default(),
            started: Moment::now(),
            end: OnceLock::new(),
            version_10_after: OnceLock::new(),
            is_isolated: AtomicBool::new(false),
        }))
    }

    /// The replica whose ledger this feed streams.
    pub fn replica(&self) -> &Replica<H> {
        &self.0.replica
    }

    /// The subscriber limit and slow-consumer timeout that the feed was created with.
    pub fn options(&self) -> &FeedOptions {
        &self.0.options
    }

    /// The cluster's epoch, which is part of every cursor.
    ///
    /// # Errors
    /// Fails if this node is not yet a member of a cluster.
    pub fn epoch(&self) -> Result<Epoch, Problem> {
        let epoch = self.0.replica.epoch().and_then(|epoch| epoch.parse().ok());
        epoch.ok_or_else(|| Problem::new(ErrorCode::NoLeader, "this node has no cluster yet"))
    }

    /// [`Inventory::version_10_after`], which takes no lock once it is known. Call it after reading the records that it is for, because
    /// the version may be raised in between.
    pub(crate) fn version_10_after(&self) -> Option<Seq> {
        if let Some(&known) = self.0.version_10_after.get() {
            return Some(known);
        }
        let raised = self.0.replica.read(Inventory::version_10_after)?;
        Some(*self.0.version_10_after.get_or_init(|| raised))
    }

    /// Reserves a slot for one subscriber under the `max_readers` limit. Dropping the permit frees the slot.
    ///
    /// # Errors
    /// Fails if the subscriber limit is reached or the feed has ended.
    pub fn admit(&self) -> Result<OwnedSemaphorePermit, Problem> {
        self.try_admit(&self.0.readers, self.0.options.max_readers, "feeds")
    }

    /// Reserves a slot for one snapshot stream under the limit on concurrent snapshots. Dropping the permit frees the slot.
    ///
    /// # Errors
    /// Fails if the snapshot limit is reached or the feed has ended.
    pub fn admit_snapshot(&self, is_of_store: bool) -> Result<OwnedSemaphorePermit, Problem> {
        let slots = if is_of_store { &self.0.filtered_snapshots } else { &self.0.snapshots };
        self.try_admit(slots, MAX_SNAPSHOTS, "snapshots")
    }

    fn try_admit(
        &self,
        of: &Arc<Semaphore>,
        limit: usize,
        what: &str,
    ) -> Result<OwnedSemaphorePermit, Problem> {
        if let Some(end) = self.ended() {
            return Err(end.clone());
        }
        of.clone().try_acquire_owned().map_err(|_| {
            let detail = format!("this node is at its limit of {limit} concurrent {what}");
            Problem::new(ErrorCode::Overloaded, detail).with("limit", limit)
        })
    }

    /// Waits for a permit to read one batch from the ledger or a snapshot.
    pub async fn read_permit(&self) -> tokio::sync::SemaphorePermit<'_> {
        self.0.reads.acquire().await.expect("nobody closes it")
    }

    /// Like [`Self::read_permit`], for a reader of the whole chain.
    pub(super) async fn chain_read_permit(&self) -> tokio::sync::SemaphorePermit<'_> {
        self.0.chain_reads.acquire().await.expect("nobody closes it")
    }

    pub(crate) fn copy_turns(&self) -> &Turns {
        &self.0.copy_turns
    }

    /// Waits until the rate of deliveries to stores allows another.
    pub(crate) async fn await_delivery_turn(&self) {
        let pause = self.0.pacer.lock().reserve(self.0.started.elapsed());
        if !pause.is_zero() {
            self.0.replica.pause(pause).await;
        }
    }

    pub(crate) fn store_snapshots(&self) -> &StoreSnapshots {
        &self.0.store_snapshots
    }

    /// Returns the error that ends a stream if the feed has ended, or this node has lost contact with a quorum.
    pub(crate) fn check_serving(&self) -> Result<(), Problem> {
        self.ended().cloned().or_else(|| self.is_isolated().then(isolated)).map_or(Ok(()), Err)
    }

    /// Ends all streams with `problem`, and rejects new ones from now on.
    pub fn end(&self, problem: Problem) {
        // If the feed has already ended, keep the first reason.
        let _ = self.0.end.set(problem);
        self.0.ring.lock().ring.wake_all();
    }

    /// The error that the feed was ended with, or `None` while it is running.
    pub fn ended(&self) -> Option<&Problem> {
        self.0.end.get()
    }

    /// Records whether this node has lost contact with a quorum. If it has, all streams end.
    pub(super) fn set_isolated(&self, is_isolated: bool) {
        self.0.is_isolated.store(is_isolated, Ordering::Release);
        if is_isolated {
            self.0.ring.lock().ring.wake_all();
        }
    }

    pub(crate) fn is_isolated(&self) -> bool {
        self.0.is_isolated.load(Ordering::Acquire)
    }

    /// The number of subscribers, and the last sequence number that the slowest one has consumed.
    pub fn subscribers(&self) -> (usize, Option<Seq>) {
        self.0.ring.lock().ring.slowest()
    }

    /// Registers a subscriber that resumes after the sequence number `after`.
    pub fn join(&self, filter: Arc<Filter>, after: Seq) -> SubscriberHandle<H> {
        let notify = Arc::new(Notify::new());
        let key = self.with_ring(|ring| ring.join(filter, notify.clone(), after));
        SubscriberHandle { feed: self.clone(), key, notify }
    }

    /// Runs `work` on the ring buffer of recent records while holding its lock. Starts the publisher task first if it is not
    /// running.
    fn with_ring<T>(&self, work: impl FnOnce(&mut Ring) -> T) -> T {
        let mut state = self.0.ring.lock();
        if !state.is_publishing {
            state.is_publishing = true;
            state.ring.restart(self.0.replica.applied_seq());
            self.0.replica.spawn(self.clone().publish());
        }
        work(&mut state.ring)
    }

    /// Publishes applied records until no subscriber is left or the ledger cannot be read.
    async fn publish(self) {
        loop {
            let after = self.0.ring.lock().ring.published();
            self.0.replica.wait_for_more(after).await;
            match self.publish_from(after).await {
                Ok(0) => {}
                Ok(woken) => self.pause_for(woken).await,
                Err(LedgerError::Rebuilding { .. }) => continue,
                Err(_) => {
                    // Each subscriber reads the ledger itself, and so finds out whether the error affects it.
                    let mut state = self.0.ring.lock();
                    state.ring.fall_back_to_ledger();
                    state.is_publishing = false;
                    return;
                }
            }
            let mut state = self.0.ring.lock();
            if state.ring.has_no_subscribers() {
                *state = RingState::default();
                return;
            }
        }
    }

    /// Publishes all applied records after `after`. Returns the number of subscribers woken.
    async fn publish_from(&self, mut after: Seq) -> Result<usize, LedgerError> {
        let mut woken = 0;
        loop {
            let replica = self.0.replica.clone();
            let records = if replica.applied_seq().0.saturating_sub(after.0) > MAX_INLINE_BACKLOG {
                self.0.replica.blocking(move || replica.tail(after, BACKLOG_RECORDS)).await?
            } else {
                replica.tail(after, BLOCK_RECORDS)?
            };
            let (is_last, mut records) = (records.len() < BLOCK_RECORDS, records.into_iter());
            let version_10_after = self.version_10_after();
            while let Some(block) =
                Block::new(records.by_ref().take(BLOCK_RECORDS).collect(), version_10_after)
            {
                after = block.last();
                woken += self.0.ring.lock().ring.publish(Arc::new(block));
                if !is_last {
                    yield_now().await;
                }
            }
            if is_last {
                return Ok(woken);
            }
        }
    }

    async fn pause_for(&self, woken: usize) {
        let pause = WAKE_COST.saturating_mul(u32::try_from(woken).unwrap_or(u32::MAX));
        if pause >= MIN_PAUSE {
            self.0.replica.pause(pause).await;
        }
    }
}

/// A subscriber's registration with the feed, through which it takes blocks of new records. Dropping it unsubscribes.
pub struct SubscriberHandle<H: Host = ProductionHost> {
    feed: Feed<H>,
    key: u64,
    notify: Arc<Notify>,
}

impl<H: Host> SubscriberHandle<H> {
    /// The feed that the subscriber is registered with.
    pub fn feed(&self) -> &Feed<H> {
        &self.feed
    }

    /// Takes the next block of feed records for this subscriber, or reports that it has caught up or must read the ledger.
    pub fn take(&self) -> TakeResult {
        self.feed.0.ring.lock().ring.take(self.key)
    }

    /// Updates the subscriber's position after it has read the ledger up to and including the sequence number `after`.
    pub fn move_to(&self, after: Seq) {
        self.feed.with_ring(|ring| ring.move_to(self.key, after));
    }

    /// Waits until the subscriber is woken. There may still be no new block for it.
    pub async fn notified(&self) {
        self.notify.notified().await;
    }
}

impl<H: Host> Drop for SubscriberHandle<H> {
    fn drop(&mut self) {
        self.feed.0.ring.lock().ring.leave(self.key);
    }
}
