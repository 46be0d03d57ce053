//! The simulation's correctness checks, one per module.
//!
//! An [`Observer`] reports every entry that a member applies. The first member to apply an entry adds it to the committed order, which
//! the oracle replays on its own model. All other members, and all client responses, are compared with that replay.
//!
//! A failure names its check. These have no module of their own:
//!
//! - `replies`: Replies, records and dead letters are those of the naive reference model.
//! - `shelf`: Replies, stock, documents and money are those of the simulated shop.
//! - `recovery`: One corrupt vote file, snapshot or ledger loses nothing, and a corrupt log does not cost a member.
//! - `durable`: After healing, everything a member has applied is in its log on disk.
//! - `liveness`: After healing, the whole cluster works again within two minutes.
//! - `rollback`: A member with writes that a new quorum has lost serves nothing, and keeps them.
//! - `panic`: No task panics.

mod acknowledged;
mod agreement;
mod archive;
mod committed;
mod feed;
mod invariants;
mod lookup;
mod one_effect;
mod real_time;
mod sequence;
mod storefront_ledger;
pub mod time;
mod unlogged;
mod votes;

use std::sync::Arc;

use bytes::Bytes;
use holdfast_model::{
    Applied, ClusterTime, Command, Digest, Entry, FULFILLMENT_VERSION, History, Inventory, Movement, Record,
    Refusal, Reply, Request, RowKey, RowView, Seq,
};
use holdfast_oracles::commands::{Checker, Kind};
use holdfast_oracles::naive::Replies;
use holdfast_oracles::shop::harness::Judge;
use holdfast_replica::transport::message::{Envelope, PeerResponse, Refused};
use holdfast_replica::types::LogIdRecord;
use holdfast_replica::{ApplyObserver, ArchiveError, NodeId};
use parking_lot::Mutex;

use crate::coverage::{
    ARCHIVE_ATTACHED, ARCHIVE_CATCHING_UP, ARCHIVE_HANDOVERS, ARCHIVE_TRIMS, LATE_RAISES, NOT_ADMITTED,
    RECORD_READS, UNLOGGED_REFUSALS,
};
use crate::scheduler::process::sim_nanos;
use crate::workloads::every_command::is_not_admitted;
use crate::world::World;
use acknowledged::Attempts;
pub use archive::{RecordRead, RecordView};
use committed::Committed;
use invariants::Invariants;
use one_effect::OneEffect;
pub use one_effect::RETRIES;
use storefront_ledger::StorefrontLedger;
use time::Time;
use unlogged::Unlogged;
use votes::Votes;

/// A leadership transfer within this time of two checks of its target is counted in `ARCHIVE_HANDOVERS`.
const HANDOVER_NANOS: u64 = 200_000_000;

/// A cheaply cloneable handle to the checks of one simulation.
#[derive(Clone)]
pub struct Oracle(Arc<Inner>);

struct Inner {
    world: World,
    committed: Mutex<Committed>,
    one_effect: Mutex<OneEffect>,
    replies: Mutex<Replies>,
    invariants: Mutex<Invariants>,
    shop: Option<Mutex<Judge>>,
    /// For the seeds that draw every command, of which no reference model knows the replies.
    checker: Option<Mutex<Checker>>,
    storefront_ledger: Mutex<StorefrontLedger>,
    attempts: Mutex<Attempts>,
    unlogged: Mutex<Unlogged>,
    votes: Mutex<Votes>,
    time: Mutex<Time>,
    /// The members that recently said that they can accept every write, each with the time in nanoseconds.
    ready_successors: Mutex<Vec<(NodeId, u64)>>,
}

/// The result of reading one row.
pub struct RowRead {
    /// The digest of the state that served the read.
    pub digest: Digest,
    /// The sequence number of that state's last record.
    pub seq: Seq,
    /// The key of the row, and the value that was read.
    pub row: (RowKey, Option<RowView>),
}

impl Oracle {
    /// Creates the checks for a new simulation. `shop` is given only for the seeds that run the simulated shop.
    pub fn new(world: World, shop: Option<Judge>, draws_every_command: bool) -> Self {
        Self(Arc::new(Inner {
            world,
            committed: Mutex::default(),
            one_effect: Mutex::default(),
            replies: Mutex::default(),
            invariants: Mutex::default(),
            shop: shop.map(Mutex::new),
            checker: draws_every_command.then(Mutex::default),
            storefront_ledger: Mutex::default(),
            attempts: Mutex::default(),
            unlogged: Mutex::default(),
            votes: Mutex::default(),
            time: Mutex::default(),
            ready_successors: Mutex::default(),
        }))
    }

    /// Creates the observer that reports one member's applied entries to this oracle.
    pub fn observer(&self, member: NodeId) -> Arc<Observer> {
        Arc::new(Observer { oracle: self.clone(), member })
    }

    /// Passes the committed state and its movements to `look`.
    pub fn look<T>(&self, look: impl FnOnce(&Inventory, &[Movement]) -> T) -> T {
        let committed = self.0.committed.lock();
        look(&committed.inventory, &committed.movements)
    }

    /// Passes the committed state with its archive, and its ledger, to `look`.
    pub fn with_history<T>(&self, look: impl FnOnce(&History<'_>, &[Record]) -> T) -> T {
        let committed = self.0.committed.lock();
        look(&committed.history(), &committed.records)
    }

    /// Draws requests from the simulated shop, the committed state and its ledger. Returns `None` unless the seed runs the shop.
    pub fn shop_requests(
        &self,
        draw: impl FnOnce(&mut Judge, &Inventory, &[Record]) -> Result<Vec<Request>, String>,
    ) -> Option<Vec<Request>> {
        let committed = self.0.committed.lock();
        let drawn = draw(&mut self.0.shop.as_ref()?.lock(), &committed.inventory, &committed.records);
        // The shop pays refunds out while it draws, and so can find a wrong one.
        drawn.map_err(|violation| self.0.world.report("shelf", violation)).ok()
    }

    /// The index of the last entry with commands that any member has applied, and the state digest after it.
    pub fn last(&self) -> (u64, Digest) {
        self.0.committed.lock().last()
    }

    /// The sequence number of the last record that any member has applied.
    pub fn last_seq(&self) -> Seq {
        self.0.committed.lock().inventory.last_seq()
    }

    /// Records that a client is about to send so many `requests` with this unique `actor`.
    pub fn invoked(&self, actor: &str, requests: usize) {
        self.0.attempts.lock().invoked(actor, requests);
    }

    /// Checks the replies that a client received for its write.
    pub fn acknowledged(&self, actor: &str, replies: &[Reply], applied_seq: Seq) {
        let committed = self.0.committed.lock();
        if replies.iter().any(is_not_admitted) {
            self.0.world.cover(|coverage| coverage.count(NOT_ADMITTED, 1));
        }
        let checked = self.0.attempts.lock().acknowledged(&committed, actor, replies, applied_seq);
        self.report_if_failed("acknowledged", checked);
    }

    /// Checks a write that the client was told was not applied.
    pub fn not_applied(&self, actor: &str) {
        self.report_if_failed("acknowledged", self.0.attempts.lock().not_applied(actor));
    }

    /// Checks a failed archive look-up. The failure must be temporary, because fault injection always leaves a copy of each record.
    pub fn archive_unavailable(&self, error: &ArchiveError) {
        if let ArchiveError::CatchingUp { .. } = error {
            self.0.world.cover(|coverage| coverage.count(ARCHIVE_CATCHING_UP, 1));
        } else if !error.is_transient() {
            self.0.world.report("archive", error.to_string());
        }
    }

    /// Picks a random request that has already taken effect and is safe to retry.
    pub fn old_request(&self) -> Option<Request> {
        self.0.world.draw(|rng| self.0.one_effect.lock().any_request(rng))
    }

    /// Picks a record that a linearizable read must find from now on.
    pub fn begin_record_read(&self) -> Option<RecordRead> {
        let floor = self.read_began();
        let id = self.0.world.draw(|rng| self.0.one_effect.lock().any_record(floor, rng))?;
        Some(RecordRead { id, digest: self.last().1 })
    }

    /// Checks a read from [`Self::begin_record_read`], which saw `view` in a state with `digest`.
    pub fn record_read(&self, read: &RecordRead, digest: Digest, view: Option<&RecordView>) {
        self.0.world.cover(|coverage| coverage.count(RECORD_READS, 1));
        self.report_if_failed("archive", archive::read(&self.0.committed.lock(), read, digest, view));
    }

    /// Checks each member's retained archive blocks after healing.
    pub fn archives_at_end(&self, members: &[(NodeId, Vec<Bytes>)]) {
        self.report_if_failed("archive", archive::at_end(&self.0.committed.lock(), members));
    }

    /// The lowest log index that a linearizable read may reflect if it begins now.
    pub fn read_began(&self) -> u64 {
        self.0.attempts.lock().floor
    }

    /// Checks a read. For a linearizable read, `floor` is the result of [`Self::read_began`]. If it is `None`, the read may be stale.
    pub fn read(&self, floor: Option<u64>, row_read: &RowRead) {
        self.0.world.cover(|coverage| coverage.count("reads checked", 1));
        let committed = self.0.committed.lock();
        let checked = real_time::read(&committed, &mut self.0.attempts.lock(), floor, row_read);
        self.report_if_failed("real_time", checked);
    }

    /// Checks the records that a feed consumer with the filter `wants` received for the range `(after, upto]`.
    pub fn feed_delivered(
        &self,
        after: Seq,
        upto: Seq,
        records: &[holdfast_api::Record],
        wants: impl Fn(&Record) -> bool,
    ) {
        self.0.world.cover(|coverage| coverage.count("feed records checked", records.len() as u64));
        let committed = self.0.committed.lock();
        let convert =
            |record: &Record| holdfast_api::Record::of(record, committed.inventory.version_10_after());
        let checked = feed::check(&committed, (after, upto), records, wants, convert);
        self.report_if_failed("feed", checked);
    }

    /// Checks an outgoing request: a member that has lost data must not campaign.
    pub fn request_sent(&self, from: NodeId, request: &[u8]) {
        let votes = self.0.votes.lock();
        if !votes.is_anybody_damaged() {
            return;
        }
        let checked = holdfast_model::codec::decode(request)
            .map_err(|error| error.to_string())
            .and_then(|envelope| votes.request_sent(from, &envelope));
        drop(votes);
        self.report_if_failed("votes", checked);
    }

    /// The highest Raft term in which a member has voted or accepted a leader.
    pub fn promised(&self, member: NodeId) -> u64 {
        self.0.votes.lock().promised(member)
    }

    /// Checks a member's response to a peer. `before` is the highest term that it had promised when the request arrived.
    pub fn response_sent(&self, to: NodeId, before: u64, envelope: &Envelope, response: &PeerResponse) {
        let checked = self.0.votes.lock().response_sent(to, before, envelope, response);
        self.report_if_failed("votes", checked);
        if let PeerResponse::Refused(Refused::OtherHistory) = response {
            let from = envelope.from.member.id;
            self.0.world.report("agreement", format!("member {to} finds that {from} has another history"));
        }
        self.count_handover(to, response);
    }

    /// A leader that hands over by itself asks its successor twice whether it is ready: to choose it, and as in every transfer.
    fn count_handover(&self, member: NodeId, response: &PeerResponse) {
        let mut ready = self.0.ready_successors.lock();
        ready.retain(|(_, at)| sim_nanos() - at < HANDOVER_NANOS);
        match response {
            PeerResponse::Impediment(None) => ready.push((member, sim_nanos())),
            PeerResponse::TransferTaken if ready.drain(..).filter(|(to, _)| *to == member).count() > 1 => {
                self.0.world.cover(|coverage| coverage.count(ARCHIVE_HANDOVERS, 1));
            }
            _ => {}
        }
    }

    /// Records that a member has lost log entries that it may have acknowledged. It must not vote until it has applied everything that
    /// is committed now.
    pub fn damaged(&self, member: NodeId) {
        let floor = self.last().0;
        self.0.votes.lock().damaged(member, floor);
    }

    /// Records that a member has lost its data directory or its vote files. It must never vote again under its node id.
    pub fn must_not_vote(&self, member: NodeId) {
        self.0.votes.lock().damaged(member, u64::MAX);
    }

    /// Checks a member's digest and ledger after healing.
    pub fn at_end(&self, member: NodeId, digest: Digest, records: &[Record]) {
        let committed = self.0.committed.lock();
        let checked = agreement::at_end(&committed, member, digest)
            .and_then(|()| feed::whole(&committed, member, records));
        self.report_if_failed("agreement", checked);
    }

    fn report_if_failed(&self, check: &'static str, checked: Result<(), String>) {
        if let Err(what) = checked {
            self.0.world.report(check, what);
        }
    }

    fn applied(&self, member: NodeId, at: LogIdRecord, entry: &Entry, applied: &Applied, state: &Inventory) {
        let mut committed = self.0.committed.lock();
        self.0.votes.lock().caught_up(member, at.index);
        if committed.has(at.index) {
            let checked = agreement::again(&committed, member, at, entry, applied, state);
            return self.report_if_failed("agreement", checked);
        }
        let bounds = committed.inventory.archive_bounds();
        let (version, has_records) = (committed.inventory.model_version(), !committed.records.is_empty());
        let own = committed.take(at, entry);
        self.report_if_failed("unlogged", self.0.unlogged.lock().committed(at, entry));
        self.report_if_failed("agreement", agreement::first(&committed, member, &own, applied, state));
        let is_stale = lookup::is_stale(entry, bounds.covered);
        self.report_if_failed("archive", lookup::check(entry, applied, is_stale));
        let attached = lookup::of(entry).map_or(0, |lookup| lookup.found.len());
        let (entry, applied) = &lookup::strip(entry, applied, is_stale);
        let retried = self.0.one_effect.lock().check((at.index, committed.inventory.now()), entry, applied);
        self.0.world.cover(|coverage| {
            if attached > 0 {
                coverage.count(ARCHIVE_ATTACHED, attached as u64);
                retried.iter().flatten().for_each(|kind| coverage.count(kind, 1));
            }
            if committed.inventory.archive_bounds().start > bounds.start {
                coverage.count(ARCHIVE_TRIMS, 1);
            }
            if has_records && committed.inventory.model_version() > version {
                coverage.count(LATE_RAISES, 1);
            }
        });
        self.report_if_failed("one_effect", retried.map(drop));
        if let Some(judge) = &self.0.shop {
            // The reference model lacks the shop's commands, so check the replies against the simulated shelves instead.
            let mut judge = judge.lock();
            let checked =
                judge.check(&committed.history(), &entry.requests, &applied.replies, &applied.records);
            self.report_if_failed("shelf", checked);
            for ((subject, case), times) in std::mem::take(&mut judge.traffic.shop.situations).0 {
                if subject.is_empty() {
                    self.0.world.cover(|coverage| coverage.count(case, times));
                }
            }
        } else if self.0.checker.is_none() {
            self.report_if_failed(
                "replies",
                self.0.replies.lock().check(entry, applied, &committed.inventory),
            );
        }
        self.report_if_failed("sequence", sequence::check(&committed, &own));
        let invariants = if let Some(checker) = &self.0.checker {
            let checked = checker.lock().check(&committed.inventory, &committed.records, entry, applied);
            checked.map(drop).map_err(|failure| failure.to_string())
        } else if self.0.shop.is_some() {
            self.0.storefront_ledger.lock().check(&committed.history(), applied)
        } else {
            self.0.invariants.lock().check(&committed.inventory, entry, applied)
        };
        self.report_if_failed("invariants", invariants);
        let mut attempts = self.0.attempts.lock();
        self.report_if_failed("real_time", attempts.committed(at.index, entry, applied));
        let invoked_at = attempts.invoked_at(entry);
        drop(attempts);
        let now = committed.inventory.now();
        self.report_if_failed("time", self.0.time.lock().check(now, invoked_at, sim_nanos()));
        self.count(entry, applied);
    }

    fn count(&self, entry: &Entry, applied: &Applied) {
        self.0.world.cover(|coverage| {
            coverage.count("entries", 1);
            coverage.count("records", applied.records.len() as u64);
            for (request, reply) in entry.requests.iter().zip(&applied.replies) {
                coverage.count("commands checked", 1);
                let name = name_of(request.command.plain());
                if let Some(verdict) = verdict_on(&request.command, reply) {
                    *coverage.verdicts.entry(format!("{name} {verdict}")).or_default() += 1;
                }

                if reply.result.is_ok() && !reply.replayed {
                    *coverage.accepted.entry(Kind::of(&request.command)).or_default() += 1;
                }
            }
            for refusal in applied.replies.iter().filter_map(|reply| reply.result.as_ref().err()) {
                *coverage.refusals.entry(name_of(refusal)).or_default() += 1;
            }
        });
    }
}

/// The coverage label for the outcome of a command of model version 5 or later. `None` for other commands, and for those rolled back with their
/// batch.
fn verdict_on(command: &Command, reply: &Reply) -> Option<&'static str> {
    match reply.result {
        _ if command.model_version() < FULFILLMENT_VERSION => None,
        Err(Refusal::BatchAborted) if !matches!(command, Command::Atomic { .. }) => None,
        Err(_) => Some("refused"),
        Ok(_) if reply.replayed => Some("replayed"),
        Ok(_) => Some("accepted"),
    }
}

/// The variant name from a value's `Debug` output, followed by the name of its action if it has one.
fn name_of(value: &impl std::fmt::Debug) -> String {
    let text = format!("{value:?}");
    let name = text.split(|letter: char| !letter.is_alphanumeric()).next().unwrap_or_default();
    match text
        .split("action: ")
        .nth(1)
        .and_then(|rest| rest.split(|letter: char| !letter.is_alphanumeric()).next())
    {
        Some(action) => format!("{name} {action}"),
        None => name.to_owned(),
    }
}

/// Reports to the oracle each entry and snapshot that one member applies.
pub struct Observer {
    oracle: Oracle,
    member: NodeId,
}

impl ApplyObserver for Observer {
    fn applied(&self, at: LogIdRecord, entry: &Entry, applied: &Applied, state: &Inventory) {
        let numbers = [self.member, at.index, at.term, state.last_seq().0];
        self.oracle.0.world.trace(&numbers, || {
            format!("n{} applied {}.{} up to {}", self.member, at.term, at.index, state.last_seq())
        });
        self.oracle.applied(self.member, at, entry, applied, state);
    }

    fn refused(
        &self,
        at: LogIdRecord,
        now: ClusterTime,
        requests: &[Request],
        applied: &Applied,
        state: &Inventory,
    ) {
        let Inner { world, committed, unlogged, attempts, .. } = &*self.oracle.0;
        world.trace(&[self.member, at.index], || {
            format!("n{} refused {requests:?} after {}", self.member, at.index)
        });
        world.cover(|coverage| coverage.count(UNLOGGED_REFUSALS, 1));
        let committed = committed.lock();
        let checked = unlogged.lock().refused(&committed, (at, now), (requests, applied), state);
        self.oracle.report_if_failed("unlogged", checked);
        let checked = attempts.lock().refused(committed.upto(at.index).0, requests, applied);
        self.oracle.report_if_failed("real_time", checked);
    }

    fn replaced(&self, at: Option<LogIdRecord>, state: &Inventory) {
        let index = at.map_or(0, |at| at.index);
        self.oracle.0.world.trace(&[self.member, index], || {
            format!("n{} has the state at {index}, up to {}", self.member, state.last_seq())
        });
        let checked = agreement::replaced(&self.oracle.0.committed.lock(), self.member, index, state);
        self.oracle.report_if_failed("agreement", checked);
        self.oracle.0.votes.lock().caught_up(self.member, index);
    }
}
