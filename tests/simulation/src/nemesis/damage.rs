//! Faults that corrupt a member's stored data. Each stays within the cluster's fault tolerance, and records the expected behaviour: for
//! example, that the member must restart unaided, or must not vote.
//!
//! A member does not detect the truncation of its last log segment, because recording the length would cost a second fsync per
//! entry. It does detect bit flips there, and zeroed ranges that are followed by data. Some member always keeps each archived
//! record, so accepting a loss of the archive is not simulated.

use std::collections::BTreeSet;

use holdfast_replica::types::LogIdRecord;

use super::Nemesis;
use crate::coverage::Fault;
use crate::storage::block_store::{BlockDisk, StoreKind};
use crate::storage::log_file::{LOG, intact_bytes};
use crate::storage::memory_disk::Crash;

/// The approximate size of the last records of a log segment.
const TAIL_BYTES: usize = 40;

/// The maximum length of a zeroed range.
const MAX_ZEROED_BYTES: usize = 600;

/// The prefix of the names of snapshot files.
const SNAPSHOT: &str = "snapshot-";

impl Nemesis {
    /// Picks a machine and cuts its power, so that its files hold only durable data. Returns `None` if losing that machine's data would
    /// exceed the cluster's fault tolerance.
    fn power_off_victim(&mut self) -> Option<usize> {
        let place = self.pick_machine();
        if self.lost.contains(&place) || !self.may_lose_data(place) {
            return None;
        }
        self.cluster.power_loss(place, Crash { kept: 0, zeros: false });
        self.must_start.remove(&place);
        Some(place)
    }

    /// The names of a machine's complete, durable files that start with `prefix`.
    fn files(&self, place: usize, prefix: &str) -> Vec<String> {
        let (machine, _) = self.cluster.disks(place);
        let durable = machine.files.durable(prefix).into_iter();
        durable.map(|(name, _)| name).filter(|name| !name.ends_with(".partial")).collect()
    }

    /// Corrupts a member's log in a way that the member must detect.
    pub(super) fn damage_log(&mut self) {
        let Some(place) = self.power_off_victim() else { return };
        let segments = self.files(place, LOG);
        let Some(last) = segments.last() else { return };
        let before = self.cluster.log(place);
        let is_done = match self.world.draw(|rng| rng.u8(0..4)) {
            0 if segments.len() > 1 => {
                let name = self.world.pick(&segments[..segments.len() - 1]).unwrap_or_default();
                self.world.fault(Fault::LogTruncated);
                self.cut(place, &name);
                // The member can detect the truncation only if it changed the replayed log, because the next segment's header records
                // only the last entry.
                self.cluster.log(place) != before
            }
            1 => self.zero(place, &self.world.pick(&segments).unwrap_or_default()),
            2 => self.flip(place, last, true, Fault::LogTailDamaged),
            _ => {
                let name = self.world.pick(&segments).unwrap_or_default();
                self.flip(place, &name, false, Fault::LogMiddleDamaged)
            }
        };
        if !is_done {
            return;
        }
        self.oracle.damaged(self.cluster.id(place));
        self.note_loss(place);
        self.mark_degraded(place, true);
        // Force an election while the corrupt member restarts, to check that it does not vote.
        if let Some(leader) = self.cluster.leader().filter(|_| self.world.chance(50)) {
            self.cluster.start(place);
            self.cluster.kill(leader);
        }
    }

    /// Truncates the last log segment at a random offset. A member cannot tell this from writes that never happened, so the fault is
    /// injected only if a quorum of the other members has the lost entries durably.
    pub(super) fn cut_log_end(&mut self) {
        if !self.degraded.is_empty() || !self.lost.is_empty() {
            return;
        }
        let Some(place) = self.power_off_victim() else { return };
        let Some(last) = self.files(place, LOG).pop() else { return };
        let (machine, _) = self.cluster.disks(place);
        let (before, whole) = (self.cluster.log(place), machine.files.get(&last));
        self.cut(place, &last);
        let after = self.cluster.log(place);
        let gone: Vec<LogIdRecord> =
            before.entries.into_iter().filter(|entry| !after.entries.contains(entry)).collect();
        if !self.others_have_quorum(place, &gone) {
            machine.files.put(&last, &whole);
            return;
        }
        self.world.fault(Fault::LogEndLost);
        self.note_loss(place);
        self.mark_degraded(place, true);
        if let (Some(gone), Some(loss)) = (gone.last(), self.degraded.get_mut(&place)) {
            // The last lost entry may have been acknowledged without having been applied anywhere yet.
            loss.floor = loss.floor.max(gone.index);
        }
    }

    /// Whether a quorum that excludes this machine has all of `entries` durably, in its logs or snapshots.
    fn others_have_quorum(&self, place: usize, entries: &[LogIdRecord]) -> bool {
        let has = |other: &usize| {
            let log: BTreeSet<LogIdRecord> = self.cluster.log(*other).entries.into_iter().collect();
            let applied = self.files(*other, SNAPSHOT).last().and_then(|name| index_of(name)).unwrap_or(0);
            entries.iter().all(|entry| entry.index <= applied || log.contains(entry))
        };
        let having = (0..self.cluster.len()).filter(|other| *other != place).filter(has).count();
        having * 2 > self.cluster.len()
    }

    /// Records that a member's log has lost entries. If the log now ends before the newest snapshot, it restarts from that snapshot, so
    /// the member can no longer fall back to an older one.
    fn note_loss(&mut self, place: usize) {
        self.must_start.insert(place);
        let newest = self.files(place, SNAPSHOT).last().and_then(|name| index_of(name)).unwrap_or(0);
        if self.cluster.log(place).last().map_or(0, |last| last.index) < newest {
            self.begins_after.insert(place, newest);
        }
    }

    /// Truncates a file at a random offset.
    fn cut(&self, place: usize, name: &str) {
        let (machine, _) = self.cluster.disks(place);
        let mut bytes = machine.files.get(name);
        if bytes.is_empty() {
            return;
        }
        let length = self.world.draw(|rng| rng.usize(0..bytes.len()));
        bytes.truncate(length);
        machine.files.put(name, &bytes);
        self.world.trace(&[length as u64], || format!("{name} is truncated to {length}"));
    }

    /// Zeroes a range of a log segment that is followed by data. Returns false if that changed nothing.
    fn zero(&self, place: usize, name: &str) -> bool {
        let (machine, _) = self.cluster.disks(place);
        let mut bytes = machine.files.get(name);
        // Exclude a torn record at the end of the segment, because it was never acknowledged.
        let most = intact_bytes(&bytes).saturating_sub(1);
        if most == 0 {
            return false;
        }
        let from = self.world.draw(|rng| rng.usize(0..most));
        let upto = self.world.draw(|rng| rng.usize(from + 1..=most.min(from + MAX_ZEROED_BYTES)));
        if bytes[from..upto].iter().all(|byte| *byte == 0) {
            return false;
        }
        bytes[from..upto].fill(0);
        machine.files.put(name, &bytes);
        self.world.fault(Fault::LogZeroed);
        self.world.trace(&[from as u64, upto as u64], || format!("{name} is zero from {from} to {upto}"));
        true
    }

    /// Flips a bit in the intact records of a log segment, near the end if `is_tail`. Returns false if there are none.
    fn flip(&self, place: usize, name: &str, is_tail: bool, fault: Fault) -> bool {
        let (machine, _) = self.cluster.disks(place);
        let whole = intact_bytes(&machine.files.get(name));
        if whole == 0 {
            return false;
        }
        self.world.fault(fault);
        let least = if is_tail { whole.saturating_sub(TAIL_BYTES) } else { 0 };
        self.flip_within(place, name, least, whole);
        true
    }

    fn flip_within(&self, place: usize, name: &str, from: usize, upto: usize) {
        let (machine, _) = self.cluster.disks(place);
        let mut bytes = machine.files.get(name);
        let (at, bit) = self.world.draw(|rng| (rng.usize(from..upto), rng.u8(0..8)));
        bytes[at] ^= 1 << bit;
        machine.files.put(name, &bytes);
        self.world.trace(&[at as u64], || format!("bit {bit} of byte {at} of {name} is flipped"));
    }

    /// Flips a bit of a file, or truncates it.
    fn corrupt(&self, place: usize, name: &str, flipped: Fault, cut: Fault) {
        let (machine, _) = self.cluster.disks(place);
        let length = machine.files.get(name).len();
        if length == 0 {
            return;
        }
        if self.world.chance(40) {
            self.world.fault(cut);
            return self.cut(place, name);
        }
        self.world.fault(flipped);
        self.flip_within(place, name, 0, length);
    }

    /// Corrupts one or both copies of a member's vote. The member must recover from the loss of one.
    pub(super) fn damage_vote(&mut self) {
        let Some(place) = self.power_off_victim() else { return };
        let votes = self.files(place, "vote-");
        let is_both = self.world.chance(30);
        let Some(one) = self.world.pick(&votes) else { return };
        for name in votes.iter().filter(|name| is_both || **name == one) {
            self.corrupt(place, name, Fault::VoteDamaged, Fault::VoteTruncated);
        }
        if votes.len() == 2 && !is_both {
            self.must_start.insert(place);
        } else {
            // The member no longer knows which candidate it voted for.
            self.world.fault(Fault::VoteLost);
            self.oracle.must_not_vote(self.cluster.id(place));
        }
        self.mark_degraded(place, true);
    }

    /// Corrupts a snapshot. The member must recover if another snapshot and the log together cover the same entries.
    pub(super) fn damage_snapshot(&mut self) {
        let Some(place) = self.power_off_victim() else { return };
        let snapshots = self.files(place, SNAPSHOT);
        let Some(name) = self.world.pick(&snapshots) else { return };
        let floor = self.promised_floor(place, &snapshots);
        self.corrupt(place, &name, Fault::SnapshotDamaged, Fault::SnapshotTruncated);
        let left = snapshots.iter().rev().find(|other| **other != name);
        let base = left.and_then(|name| index_of(name)).unwrap_or(0);
        let begins_after = self.cluster.log(place).purged.map_or(0, |purged| purged.index);
        // The member must recover if the remaining snapshot reaches the start of the log. Use the permitted start if it is earlier than
        // the actual one, so that compacting too far is caught as a bug.
        if base >= floor.min(begins_after) {
            self.must_start.insert(place);
        }
        // Remember the compaction limit, because it cannot be derived again once only one snapshot remains.
        self.begins_after.insert(place, floor);
        self.mark_degraded(place, true);
    }

    /// The highest index up to which a machine may have compacted its log. It is the maximum of three indexes: the older of its two
    /// snapshots, the last snapshot received from the leader, and the end of any gap left by earlier corruption.
    fn promised_floor(&self, place: usize, snapshots: &[String]) -> u64 {
        let id = self.cluster.id(place);
        let older = snapshots.iter().rev().nth(1).and_then(|name| index_of(name)).unwrap_or(0);
        let received = snapshots.iter().rev().find(|name| self.net.has_sent_snapshot(id, name));
        let received = received.and_then(|name| index_of(name)).unwrap_or(0);
        older.max(received).max(self.begins_after.get(&place).copied().unwrap_or(0))
    }

    /// Corrupts the ledger or the archive, which the member then repairs from its peers.
    pub(super) fn damage_store(&mut self, store_kind: StoreKind) {
        if self.world.chance(50) {
            return self.corrupt_block(store_kind);
        }
        let Some(place) = self.power_off_victim() else { return };
        let store = self.store(place, store_kind);
        if self.world.chance(50) {
            store.break_it();
            self.world.fault(store_kind.fault(Fault::LedgerBroken, Fault::ArchiveBroken));
        } else {
            store.shorten(self.world.draw(|rng| rng.u8(..)));
            self.world.fault(store_kind.fault(Fault::LedgerShortened, Fault::ArchiveShortened));
        }
        self.must_start.insert(place);
        self.mark_degraded(place, true);
    }

    /// Corrupts one of the newest blocks of a running member's store. For a ledger, this may simulate the sled backend, which cannot
    /// repair a single block.
    fn corrupt_block(&mut self, store_kind: StoreKind) {
        let place = self.pick_machine();
        if self.lost.contains(&place) || !self.may_lose_data(place) {
            return;
        }
        let is_repairable = store_kind == StoreKind::Archive || self.world.chance(50);
        if self.store(place, store_kind).corrupt(self.world.draw(|rng| rng.usize(0..8)), is_repairable) {
            self.mark_degraded(place, true);
        }
    }

    fn store(&self, place: usize, store_kind: StoreKind) -> BlockDisk {
        match store_kind {
            StoreKind::Ledger => self.cluster.disks(place).1,
            StoreKind::Archive => self.cluster.archive(place).0,
        }
    }

    /// Corrupts the leader's archive index and delays its rebuild. Sometimes it corrupts every member's index, so that none can take
    /// over. No data is lost, because the index is derived from the archive's blocks.
    pub(super) fn damage_index(&self) {
        let (leader, hits_all) =
            (self.cluster.leader().unwrap_or_else(|| self.pick_machine()), self.world.chance(25));
        for place in (0..self.cluster.len()).filter(|place| hits_all || *place == leader) {
            let (_, index) = self.cluster.archive(place);
            index.corrupt();
            index.set_unwritable(true);
            self.later(self.world.micros(300_000, 5_000_000), move || index.set_unwritable(false));
        }
    }
}

/// The index of the last entry in a snapshot, parsed from its file name.
fn index_of(snapshot: &str) -> Option<u64> {
    snapshot.strip_prefix(SNAPSHOT)?.split('-').next()?.parse().ok()
}
