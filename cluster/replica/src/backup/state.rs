//! The state that a chain of backups tells of, at its end or at a moment before: the state that was saved last before it,
//! and then the log, entry by entry, as every member has applied it.

use std::io;
use std::iter;

use holdfast_model::{Entry, Frozen, Inventory, Replay, Seq, UtcMillis, codec};

use super::chain::{BackupFile, Chain, RestorableRange};
use super::head::Point;
use super::invalid_backup;
use super::record::{self, Item};
use crate::storage::ledger::Ledger;

/// The moment that is wanted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Target {
    /// The last one that there is.
    End,
    /// Right after the last command whose records all are at or before this one.
    Seq(Seq),
    /// The last one at or before this time.
    Time(UtcMillis),
}

/// What a check of a chain found.
#[derive(Debug)]
pub struct Checked {
    /// Where it ends.
    pub end: Point,
    /// When it ends, for people.
    pub at: UtcMillis,
    /// What can be had of it.
    pub reach: Vec<RestorableRange>,
    /// Rows of the last state.
    pub rows: u64,
    /// Holds of the last state.
    pub holds: u64,
    /// Orders of the last state.
    pub orders: u64,
    /// Records of the ledger.
    pub records: u64,
    /// What is wrong; nothing when all is well.
    pub violations: Vec<String>,
}

/// A state that was made again.
pub(super) struct RebuiltState {
    pub inventory: Inventory,
    /// The last entry that was applied, the last one in part.
    pub index: u64,
    /// Checksum of the records that its entries made and the backups' ledger has, and the record after which that begins.
    checksum: crc32fast::Hasher,
    checksum_after: Seq,
}

/// Where replaying was broken off.
struct StopPoint {
    index: u64,
    entry: Entry,
}

/// When, for people, a state is.
pub(super) fn at_utc(inventory: &Inventory) -> UtcMillis {
    inventory.now().to_utc(inventory.utc_offset_ms().unwrap_or_default())
}

fn invalid_target(text: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidInput, text)
}

impl Chain {
    /// Makes the state of a moment again.
    ///
    /// # Errors
    /// When the chain does not have it, or is not what it says.
    pub(super) fn rebuild(&self, target: Target) -> io::Result<RebuiltState> {
        let (start, mut state) = self.begin(target)?;
        let (is_late, is_over): (StopBefore, StopAfter) = match target {
            Target::End => (&|_, _| false, &|_| false),
            Target::Seq(seq) => (&|_, _| false, &move |inventory| inventory.last_seq() > seq),
            Target::Time(at) => (&move |inventory, entry| time_of(inventory, entry) > at, &|_| false),
        };
        let stopped = self.replay_log(start, &mut state, u64::MAX, is_late, is_over)?;
        match (target, stopped) {
            (Target::Seq(seq), Some(StopPoint { index, entry })) => {
                let mut state = self.load(start)?;
                self.replay_log(start, &mut state, index, &|_, _| false, &|_| false)?;
                state.apply_part(index, entry, seq);
                Ok(state)
            }
            // The first entry tells how cluster time and UTC belong together: none was applied.
            (Target::Time(_), Some(_)) if state.inventory.utc_offset_ms().is_none() => {
                Err(invalid_target("the cluster in these backups was created after that time".to_owned()))
            }
            (_, Some(_)) => Ok(state),
            (_, None) => self.check_reached(start, target, &state).map(|()| state),
        }
    }

    /// The last state that was saved at or before the moment, and the file that it is in.
    fn begin(&self, target: Target) -> io::Result<(usize, RebuiltState)> {
        let starts = self.files.iter().enumerate().rev().filter(|(_, file)| file.state.is_some());
        for (start, file) in starts {
            let is_before = match target {
                Target::End | Target::Time(_) => true,
                Target::Seq(seq) => file.state.as_ref().is_some_and(|state| state.seq <= seq),
            };
            if !is_before {
                continue;
            }
            let state = self.load(start)?;
            let is_first = file.state.as_ref().is_some_and(|state| state.index.is_none());
            let fits = |at: UtcMillis| is_first || at_utc(&state.inventory) <= at;
            if !matches!(target, Target::Time(at) if !fits(at)) {
                return Ok((start, state));
            }
        }
        let from = self.reach().first().map_or(Seq(0), |reach| reach.from);
        Err(invalid_target(format!(
            "the backups have nothing before record {from}: an older full backup is needed"
        )))
    }

    /// Whether what was played reaches the moment.
    fn check_reached(&self, start: usize, target: Target, state: &RebuiltState) -> io::Result<()> {
        let (seq, at) = (state.inventory.last_seq(), at_utc(&state.inventory));
        let is_reached = match target {
            Target::End => true,
            Target::Seq(wanted) => seq >= wanted,
            Target::Time(wanted) => at >= wanted || (self.is_last(start) && self.last().head.at >= wanted),
        };
        if is_reached {
            return Ok(());
        }
        if self.is_last(start) {
            return Err(invalid_target(format!("the backups end at record {seq}")));
        }
        let next = self.reach().into_iter().map(|reach| reach.from).find(|from| *from > seq);
        let next = next.unwrap_or(self.end().seq);
        Err(invalid_target(format!(
            "the backups have nothing between records {seq} and {next}: the log was compacted before the next backup was taken"
        )))
    }

    /// Whether no later file has a state of its own.
    fn is_last(&self, start: usize) -> bool {
        self.files[start + 1..].iter().all(|file| file.state.is_none())
    }

    /// The state that is saved in a file.
    fn load(&self, file: usize) -> io::Result<RebuiltState> {
        let file = &self.files[file];
        let head =
            file.state.as_ref().ok_or_else(|| invalid_backup(&file.name(), "it contains no snapshot"))?;
        let inventory = match head.index {
            None => Inventory::new(),
            Some(_) => restore(file)?,
        };
        if inventory.digest() != head.digest || inventory.last_seq() != head.seq {
            return Err(invalid_backup(
                &file.name(),
                "its snapshot does not match the recorded digest and sequence number",
            ));
        }
        let index = head.index.unwrap_or_default();
        let checksum_after = head.seq.max(Seq(self.ledger_start().0.saturating_sub(1)));
        Ok(RebuiltState { inventory, index, checksum: crc32fast::Hasher::new(), checksum_after })
    }

    /// Applies the entries that follow the state of file `start`, as far as they do without a gap, and before `end`. Stops
    /// before the entry that is late, or after the one with which it is over.
    fn replay_log(
        &self,
        start: usize,
        state: &mut RebuiltState,
        end: u64,
        is_late: StopBefore<'_>,
        is_over: StopAfter<'_>,
    ) -> io::Result<Option<StopPoint>> {
        for (place, file) in self.files.iter().enumerate().skip(start) {
            if place > start && file.state.is_some() {
                return Ok(None);
            }
            let (_, mut reader) = record::open(&file.path)?;
            while let Some(Item::Entry { index, bytes }) = reader.next()? {
                if index >= end {
                    return Ok(None);
                }
                state.index = index;
                if bytes.is_empty() {
                    continue;
                }
                let entry: Entry =
                    codec::decode_fast(&bytes).map_err(|error| invalid_backup(&file.name(), error))?;
                if is_late(&state.inventory, &entry) {
                    return Ok(Some(StopPoint { index, entry }));
                }
                state.apply(&entry);
                if is_over(&state.inventory) {
                    return Ok(Some(StopPoint { index, entry }));
                }
            }
            state.check(file)?;
        }
        Ok(None)
    }

    /// Checks all that can be checked without a cluster: that the log leads from each saved state to the next, with the
    /// records that the ledger has and the digest that the member had, and that state and ledger satisfy the invariants.
    ///
    /// # Errors
    /// When a file cannot be read, or does not make sense.
    pub fn verify(&self) -> io::Result<Checked> {
        let starts = self.files.iter().enumerate().filter(|(_, file)| file.state.is_some());
        let mut violations = Vec::new();
        let mut last = None;
        for (start, _) in starts {
            let mut state = self.load(start)?;
            self.replay_log(start, &mut state, u64::MAX, &|_, _| false, &|_| false)?;
            violations.extend(self.compare(&state)?);
            last = Some(state);
        }
        let state = last.ok_or_else(|| invalid_target("no backup is given".to_owned()))?;
        let (frozen, at) = (state.inventory.freeze(), at_utc(&state.inventory));
        let audit = self.audit(&frozen, &mut violations)?;
        Ok(Checked {
            end: self.end(),
            at,
            reach: self.reach(),
            rows: audit.rows,
            holds: audit.holds,
            orders: audit.orders,
            records: audit.movements,
            violations,
        })
    }

    /// Whether the ledger has the records that the log makes.
    fn compare(&self, state: &RebuiltState) -> io::Result<Option<String>> {
        let (from, upto) = (state.checksum_after, state.inventory.last_seq());
        let mut kept = crc32fast::Hasher::new();
        self.blocks(|_, last, bytes| {
            if last > from {
                let records = Ledger::records_in(&bytes).map_err(io::Error::other)?;
                for record in records.iter().filter(|record| record.seq() > from && record.seq() <= upto) {
                    kept.update(&codec::encode(record));
                }
            }
            Ok(())
        })?;
        let is_same = kept.finalize() == state.checksum.clone().finalize();
        Ok((!is_same).then(|| format!("between records {from} and {upto} the ledger does not match the log")))
    }

    /// Checks the invariants of the last state, and the state against the ledger.
    fn audit(&self, frozen: &Frozen, violations: &mut Vec<String>) -> io::Result<holdfast_model::Audit> {
        let start = self.ledger_start().max(frozen.ledger_start());
        let mut replay = Replay::starting_at(start);
        let mut failure = None;
        self.blocks(|_, last, bytes| {
            if failure.is_none() && last >= start {
                let records = Ledger::records_in(&bytes).map_err(io::Error::other)?;
                let wanted = records.iter().filter(|record| record.seq() >= start);
                failure = wanted.map(|record| replay.apply(record)).find_map(Result::err);
            }
            Ok(())
        })?;
        let audit = match failure {
            None => frozen.audit_from(start, &replay),
            Some(violation) => {
                let mut audit = frozen.audit();
                audit.violations.push(violation);
                audit
            }
        };
        let told = audit.violations.iter().map(|one| format!("invariant {}: {}", one.invariant, one.detail));
        violations.extend(told);
        Ok(audit)
    }
}

/// Whether an entry comes after what is wanted.
type StopBefore<'a> = &'a dyn Fn(&Inventory, &Entry) -> bool;

/// Whether what was applied is more than what is wanted.
type StopAfter<'a> = &'a dyn Fn(&Inventory) -> bool;

/// When an entry happens, for people.
fn time_of(inventory: &Inventory, entry: &Entry) -> UtcMillis {
    let offset = entry.utc_offset_ms.or(inventory.utc_offset_ms()).unwrap_or_default();
    inventory.now().max(entry.stamp).to_utc(offset)
}

/// The state that is saved in a file, of its chunks.
fn restore(file: &BackupFile) -> io::Result<Inventory> {
    let (_, mut reader) = record::open(&file.path)?;
    let mut failure = None;
    let mut in_state = false;
    let chunks = iter::from_fn(|| {
        loop {
            match reader.next() {
                Ok(Some(Item::State(_))) => in_state = true,
                Ok(Some(Item::Chunk(bytes))) => return Some(bytes.to_vec()),
                Ok(Some(Item::Entry { .. })) if !in_state => {}
                Ok(_) => return None,
                Err(error) => {
                    failure = Some(error);
                    return None;
                }
            }
        }
    });
    let restored = Inventory::restore(chunks);
    // What is wrong with the file says more than what could not be made of it.
    failure.map_or(Ok(()), Err)?;
    restored.map_err(|error| invalid_backup(&file.name(), error))
}

impl RebuiltState {
    fn apply(&mut self, entry: &Entry) {
        let after = self.checksum_after;
        for record in self.inventory.apply_unasked(entry).records.iter().filter(|record| record.seq() > after)
        {
            self.checksum.update(&codec::encode(record));
        }
    }

    /// Applies as many of an entry's commands, in order, as make no record after `seq`; what time did before them alone
    /// may be more than that, and then nothing.
    fn apply_part(&mut self, index: u64, entry: Entry, seq: Seq) {
        let before = self.inventory.freeze();
        let with = |count: usize| {
            let mut inventory = Inventory::restore(before.chunks()).expect("a state that was just frozen");
            inventory.apply_unasked(&Entry { requests: entry.requests[..count].to_vec(), ..entry.clone() });
            Some(inventory).filter(|inventory| inventory.last_seq() <= seq)
        };
        let (mut fits, mut too_many) = (with(0), entry.requests.len());
        let mut count = 0;
        while fits.is_some() && count + 1 < too_many {
            let middle = usize::midpoint(count, too_many);
            match with(middle) {
                Some(inventory) => (fits, count) = (Some(inventory), middle),
                None => too_many = middle,
            }
        }
        // Time that only passes belongs to what comes after.
        let is_part = |made: &Inventory| count > 0 || made.last_seq() > before.last_seq();
        if let Some(inventory) = fits.filter(is_part) {
            self.inventory = inventory;
            self.index = index;
        }
    }

    /// Whether it is what the member had where a file ends.
    fn check(&self, file: &BackupFile) -> io::Result<()> {
        let end = file.head.end;
        let is_same = self.inventory.digest().total() == end.digest && self.inventory.last_seq() == end.seq;
        if is_same {
            return Ok(());
        }
        Err(invalid_backup(&file.name(), "replaying its log does not produce the end state in its header"))
    }
}
