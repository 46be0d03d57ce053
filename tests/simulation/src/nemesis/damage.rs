//! Files that are not as they were written any more, on machines that are down: so much that the cluster must survive it,
//! and what the member is held to then.

use std::collections::BTreeSet;

use holdfast_replica::types::LogIdRecord;

use super::Nemesis;
use crate::block_store::{BlockDisk, Holds};
use crate::coverage::Fault;
use crate::log_file::{LOG, whole_bytes};
use crate::memory_disk::Crash;

/// The last records of a file are about so many bytes.
const TAIL_BYTES: usize = 40;

/// A piece of a file that reads as zeros has up to so many bytes.
const MAX_ZEROED_BYTES: usize = 600;

/// Snapshots begin so.
const SNAPSHOT: &str = "snapshot-";

impl Nemesis {
    /// Takes the power of a machine, so that all in its files is durable, when it may lose something.
    fn take_down_to_hurt(&mut self) -> Option<usize> {
        let place = self.any();
        if self.lost.contains(&place) || !self.may_hurt(place) {
            return None;
        }
        self.cluster.power_loss(place, Crash { kept: 0, zeros: false });
        self.must_start.remove(&place);
        Some(place)
    }

    /// The files that begin so.
    fn files(&self, place: usize, prefix: &str) -> Vec<String> {
        let (machine, _) = self.cluster.disks(place);
        let durable = machine.files.durable(prefix).into_iter();
        durable.map(|(name, _)| name).filter(|name| !name.ends_with(".partial")).collect()
    }

    /// Damages the log so that it must be noticed.
    pub(super) fn damage_log(&mut self) {
        let Some(place) = self.take_down_to_hurt() else { return };
        let segments = self.files(place, LOG);
        let Some(last) = segments.last() else { return };
        let before = self.cluster.log(place);
        let is_done = match self.world.draw(|rng| rng.u8(0..4)) {
            0 if segments.len() > 1 => {
                let name = self.world.pick(&segments[..segments.len() - 1]).unwrap_or_default();
                self.world.fault(Fault::LogTruncated);
                self.cut(place, &name);
                // The file after it tells with which entry it ended, not with what other record.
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
        self.hurt(place, true);
        // Whoever comes back with damage is wanted for a vote.
        if let Some(leader) = self.cluster.leader().filter(|_| self.world.chance(50)) {
            self.cluster.start(place);
            self.cluster.kill(leader);
        }
    }

    /// Cuts the last file of the log anywhere. That looks as if it had never been written, so nobody can notice it, and
    /// must do no harm: enough others have durably what was in it.
    pub(super) fn cut_log_end(&mut self) {
        if !self.hurt.is_empty() || !self.lost.is_empty() {
            return;
        }
        let Some(place) = self.take_down_to_hurt() else { return };
        let Some(last) = self.files(place, LOG).pop() else { return };
        let (machine, _) = self.cluster.disks(place);
        let (before, whole) = (self.cluster.log(place), machine.files.get(&last));
        self.cut(place, &last);
        let after = self.cluster.log(place);
        let gone: Vec<LogIdRecord> =
            before.entries.into_iter().filter(|entry| !after.entries.contains(entry)).collect();
        if !self.have_others(place, &gone) {
            machine.files.put(&last, &whole);
            return;
        }
        self.world.fault(Fault::LogEndLost);
        self.note_loss(place);
        self.hurt(place, true);
        if let (Some(gone), Some(loss)) = (gone.last(), self.hurt.get_mut(&place)) {
            // It may be acknowledged and not be applied anywhere yet.
            loss.floor = loss.floor.max(gone.index);
        }
    }

    /// Whether a majority without this machine has all of some entries durably, in the log or in a snapshot.
    fn have_others(&self, place: usize, entries: &[LogIdRecord]) -> bool {
        let has = |other: &usize| {
            let log: BTreeSet<LogIdRecord> = self.cluster.log(*other).entries.into_iter().collect();
            let applied = self.files(*other, SNAPSHOT).last().and_then(|name| index_of(name)).unwrap_or(0);
            entries.iter().all(|entry| entry.index <= applied || log.contains(entry))
        };
        let having = (0..self.cluster.len()).filter(|other| *other != place).filter(has).count();
        having * 2 > self.cluster.len()
    }

    /// A log has lost entries: where it has not even those up to the newest snapshot any more, it begins after that one from
    /// the next start on, and what is between is in no older one.
    fn note_loss(&mut self, place: usize) {
        self.must_start.insert(place);
        let newest = self.files(place, SNAPSHOT).last().and_then(|name| index_of(name)).unwrap_or(0);
        if self.cluster.log(place).last().map_or(0, |last| last.index) < newest {
            self.begins_after.insert(place, newest);
        }
    }

    /// Cuts a file anywhere.
    fn cut(&self, place: usize, name: &str) {
        let (machine, _) = self.cluster.disks(place);
        let mut bytes = machine.files.get(name);
        if bytes.is_empty() {
            return;
        }
        let length = self.world.draw(|rng| rng.usize(0..bytes.len()));
        bytes.truncate(length);
        machine.files.put(name, &bytes);
        self.world.trace(&[length as u64], || format!("{name} is cut to {length}"));
    }

    /// Zeroes a piece of a file of the log, after which something stands; false when that changed nothing.
    fn zero(&self, place: usize, name: &str) -> bool {
        let (machine, _) = self.cluster.disks(place);
        let mut bytes = machine.files.get(name);
        // What is no whole record was never acknowledged.
        let most = whole_bytes(&bytes).saturating_sub(1);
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

    /// Flips a bit of what was written whole to a file of the log, near its end or anywhere; false when there is nothing.
    fn flip(&self, place: usize, name: &str, is_tail: bool, fault: Fault) -> bool {
        let (machine, _) = self.cluster.disks(place);
        let whole = whole_bytes(&machine.files.get(name));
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

    /// Flips a bit of a file, or cuts it.
    fn spoil(&self, place: usize, name: &str, flipped: Fault, cut: Fault) {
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

    /// Damages the vote: one of its two files costs nothing.
    pub(super) fn damage_vote(&mut self) {
        let Some(place) = self.take_down_to_hurt() else { return };
        let votes = self.files(place, "vote-");
        let is_both = self.world.chance(30);
        let Some(one) = self.world.pick(&votes) else { return };
        for name in votes.iter().filter(|name| is_both || **name == one) {
            self.spoil(place, name, Fault::VoteDamaged, Fault::VoteTruncated);
        }
        if votes.len() == 2 && !is_both {
            self.must_start.insert(place);
        } else {
            // It cannot know whom it has voted for.
            self.world.fault(Fault::VoteLost);
            self.oracle.must_not_vote(self.cluster.id(place));
        }
        self.hurt(place, true);
    }

    /// Damages a snapshot: it costs nothing when another one and the log hold all that it held.
    pub(super) fn damage_snapshot(&mut self) {
        let Some(place) = self.take_down_to_hurt() else { return };
        let snapshots = self.files(place, SNAPSHOT);
        let Some(name) = self.world.pick(&snapshots) else { return };
        let floor = self.promised_floor(place, &snapshots);
        self.spoil(place, &name, Fault::SnapshotDamaged, Fault::SnapshotTruncated);
        let left = snapshots.iter().rev().find(|other| **other != name);
        let base = left.and_then(|name| index_of(name)).unwrap_or(0);
        let begins_after = self.cluster.log(place).purged.map_or(0, |purged| purged.index);
        // By what must be true of every log, or by what this one is: a log that begins too late is no excuse.
        if base >= floor.min(begins_after) {
            self.must_start.insert(place);
        }
        // One that is alone from now on says no more how far the log was cut.
        self.begins_after.insert(place, floor);
        self.hurt(place, true);
    }

    /// The log of a machine must not begin later than after this entry: the last in the older of two snapshots, or in the one
    /// that was received from the leader; or where earlier damage has left it.
    fn promised_floor(&self, place: usize, snapshots: &[String]) -> u64 {
        let id = self.cluster.id(place);
        let older = snapshots.iter().rev().nth(1).and_then(|name| index_of(name)).unwrap_or(0);
        let received = snapshots.iter().rev().find(|name| self.net.has_sent_snapshot(id, name));
        let received = received.and_then(|name| index_of(name)).unwrap_or(0);
        older.max(received).max(self.begins_after.get(&place).copied().unwrap_or(0))
    }

    /// Damages the ledger or the archive, which the other members then repair.
    pub(super) fn damage_store(&mut self, holds: Holds) {
        if self.world.chance(50) {
            return self.spoil_block(holds);
        }
        let Some(place) = self.take_down_to_hurt() else { return };
        let store = self.store(place, holds);
        if self.world.chance(50) {
            store.break_it();
            self.world.fault(holds.fault(Fault::LedgerBroken, Fault::ArchiveBroken));
        } else {
            store.shorten(self.world.draw(|rng| rng.u8(..)));
            self.world.fault(holds.fault(Fault::LedgerShortened, Fault::ArchiveShortened));
        }
        self.must_start.insert(place);
        self.hurt(place, true);
    }

    /// Corrupts one of the newest blocks while it is in use. Only a ledger can be in sled, which cannot repair a single block.
    fn spoil_block(&mut self, holds: Holds) {
        let place = self.any();
        if self.lost.contains(&place) || !self.may_hurt(place) {
            return;
        }
        let is_repairable = holds == Holds::Archive || self.world.chance(50);
        if self.store(place, holds).spoil(self.world.draw(|rng| rng.usize(0..8)), is_repairable) {
            self.hurt(place, true);
        }
    }

    fn store(&self, place: usize, holds: Holds) -> BlockDisk {
        match holds {
            Holds::Ledger => self.cluster.disks(place).1,
            Holds::Archive => self.cluster.archive(place).0,
        }
    }

    /// Corrupts the leader's index and delays its rebuild. Sometimes it hits every member, so that none can take over. An index is
    /// derived from the blocks, so this loses no data.
    pub(super) fn damage_index(&self) {
        let (leader, hits_all) = (self.cluster.leader().unwrap_or_else(|| self.any()), self.world.chance(25));
        for place in (0..self.cluster.len()).filter(|place| hits_all || *place == leader) {
            let (_, index) = self.cluster.archive(place);
            index.corrupt();
            index.set_unwritable(true);
            self.later(self.world.micros(300_000, 5_000_000), move || index.set_unwritable(false));
        }
    }
}

/// The last entry in a snapshot, which its name tells.
fn index_of(snapshot: &str) -> Option<u64> {
    snapshot.strip_prefix(SNAPSHOT)?.split('-').next()?.parse().ok()
}
