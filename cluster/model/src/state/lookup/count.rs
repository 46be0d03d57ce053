//! The leader's ledger look-up for a late count, which is a stock count reported after it was taken. The look-up finds which of the
//! row's stock changes the counted quantity already includes.
//!
//! [`Inventory::count_query`] copies what it needs from the state in constant time. [`CountQuery::run`] then walks the row's
//! movements backwards through a reader that the caller supplies, so it holds no lock and does no I/O of its own.
//!
//! Say that a shelf is counted as 10 at 9:00, 2 units are sold at 9:30, and the count arrives at 10:00. The look-up finds that the count
//! does not include the sale, so on hand becomes 8.

use std::collections::{BTreeMap, BTreeSet};

use super::count_withdrawal::time_of;
use crate::tables::RowSlot;
use crate::tables::recent::events::EventKind;
use crate::tables::timeline::RowTimes;
use crate::{
    ClusterTime, Command, CountLookup, CountTime, FactKind, Inventory, ItemId, ItemRef, MAX_CLOCK_STEP_MS,
    Movement, MovementKind, PastCount, Record, RowHistory, Seq, StoreEventKind, StoreId, UtcMillis,
};

/// The maximum number of a row's movements that the leader reads from the ledger to place one past stock count in the row's
/// history. A count that needs more is refused with [`crate::Refusal::CursorCompacted`]. The limit keeps a look-up well within the
/// default request timeout.
pub const MAX_LOOKUP_MOVEMENTS: u64 = 50_000;

/// The input of the ledger look-up that the leader runs for a stock count taken in the past: when the count was taken, and a copy
/// of its row's state.
#[derive(Debug, Clone, Copy)]
pub struct CountQuery {
    /// When the count was taken, according to its sender.
    stated: Option<UtcMillis>,
    /// The last ledger record that the count includes, according to its sender.
    as_of_seq: Option<Seq>,
    /// Whether `as_of_seq` is only how far the sender had read the ledger, so that the count may include later records too.
    seq_is_last_seen: bool,
    /// The last ledger record when the query was made.
    read_at: Seq,
    ledger_start: Seq,
    /// An upper bound on the commit time of every record that was trimmed from the ledger.
    trimmed_at: UtcMillis,
    clock: (UtcMillis, i64),
    corrects_clock: bool,
    row: Option<RowState>,
}

#[derive(Debug, Clone, Copy)]
struct RowState {
    number: u64,
    last_seq: Seq,
    net_changes: i64,
    times: RowTimes,
}

impl Inventory {
    /// Prepares the leader's ledger look-up for a stock count that states when it was taken, as a time or a sequence number. A
    /// stated time after `now` is ignored.
    ///
    /// None for other commands, and before model version 3, where a count carries a [`crate::CountBasis`] instead.
    #[must_use]
    pub fn count_query(&self, command: &Command, now: UtcMillis) -> Option<CountQuery> {
        if !self.rules().timed_facts || !command.needs_lookup() {
            return None;
        }
        let mut occurred_at = command.occurred_at();
        let mut seq_is_last_seen = command.options().tagged.seq_is_last_seen;
        let (store, item, kind) = if let Some(voided) = command.voided_event() {
            // Voiding the void of a count books that count again.
            let report = self.recent.events().get(self.recent.chain(voided).last()?)?.report.as_ref()?;
            let EventKind::Count { ref item, counted, as_of_seq, seq_is_last_seen: is_seen } = report.what
            else {
                return None;
            };
            (occurred_at, seq_is_last_seen) = (report.occurred_at, is_seen);
            (&report.store, item.clone(), FactKind::Count { counted, as_of_seq })
        } else if let Command::StoreEvent(event) = command.plain() {
            let StoreEventKind::Scan { code, kind } = &event.kind else { return None };
            (&event.store, self.resolve(&ItemRef::Code(code.clone()), occurred_at).ok()?.item, *kind)
        } else {
            command.fact().map(|fact| (fact.store, self.counted_item(&fact).item, fact.kind))?
        };
        let FactKind::Count { as_of_seq, .. } = kind else { return None };
        // The clock of a sender that counts at this moment may be slightly ahead.
        let stated = if seq_is_last_seen {
            occurred_at.map(|time| time.min(now))
        } else {
            occurred_at.filter(|time| *time <= now)
        };
        Some(CountQuery {
            seq_is_last_seen: seq_is_last_seen && stated.is_some(),
            ..self.row_query(store, &self.stocked_as(store, &item), stated, as_of_seq)
        })
    }

    /// Prepares the look-up for a count of a row that was taken at `stated`, as of `as_of_seq`.
    pub(in crate::state) fn row_query(
        &self,
        store: &StoreId,
        item: &ItemId,
        stated: Option<UtcMillis>,
        as_of_seq: Option<Seq>,
    ) -> CountQuery {
        let slot = self.find_row(store, item);
        let mut query = self.slot_query(slot, stated, as_of_seq);
        if let Some((row, ix)) = query.row.as_mut().zip(slot) {
            row.times.latest_count = self.latest_count(ix);
        }
        query
    }

    /// Like [`Self::row_query`], by row slot and ignoring the row's agreements, which affect only whether the count is superseded.
    pub(in crate::state) fn slot_query(
        &self,
        row: Option<RowSlot>,
        stated: Option<UtcMillis>,
        as_of_seq: Option<Seq>,
    ) -> CountQuery {
        let row = row.map(|ix| {
            let row = self.rows.get(ix);
            let (number, last_seq) = (row.number.get(), Seq(row.last_seq));
            RowState { number, last_seq, net_changes: row.net_changes(), times: self.timeline.of_row(ix) }
        });
        let clock = self.clock.utc();
        CountQuery {
            stated,
            as_of_seq,
            seq_is_last_seen: false,
            read_at: self.clock.last_seq,
            ledger_start: self.clock.ledger_start,
            trimmed_at: self.timeline.trimmed_at().unwrap_or(clock.0),
            clock,
            corrects_clock: self.rules().clock_corrections,
            row,
        }
    }
}

impl CountQuery {
    /// Reads the ledger to find which of the row's stock changes the count already includes. `read` returns the ledger record with
    /// a given sequence number; it is only called for records that the ledger held when the query was made. Only `read` fails.
    pub fn run<E>(&self, mut read: impl FnMut(Seq) -> Result<Record, E>) -> Result<CountLookup, E> {
        let time = match (self.stated, self.as_of_seq) {
            (_, Some(seq)) if seq > self.read_at => return Ok(CountLookup::SeqAhead),
            (Some(at), Some(seen)) if self.seq_is_last_seen => {
                CountTime::Seen { at, seen, through: self.read_at }
            }
            (Some(time), _) => CountTime::Stated(time),
            (None, None) => return Ok(CountLookup::OnArrival),
            (None, Some(seq)) if seq.next() < self.ledger_start => {
                return Ok(CountLookup::OutOfReach { oldest: self.ledger_start });
            }
            (None, Some(seq)) => {
                let (at, at_utc) = self.commit_time(seq, &mut read)?;
                CountTime::Committed {
                    seq,
                    at,
                    at_utc: CountTime::Committed { seq, at, at_utc }.utc(self.clock),
                }
            }
        };
        let history = match self.row {
            None => RowHistory::CreatedLater,
            // A later count supersedes this one, so the row's history does not matter.
            Some(row) if row.times.latest_count.is_some_and(|latest| time.is_before(latest, self.clock)) => {
                RowHistory::Skipped
            }
            Some(row) => self.walk(row, time.recorded_utc(), &mut read)?,
        };
        let row_number = self.row.map(|row| row.number);
        Ok(CountLookup::Past(PastCount { time, read_at: self.read_at, row_number, history }))
    }

    /// Whether the row has a count that was taken after the stated time.
    pub(in crate::state) fn is_superseded(&self) -> bool {
        let times = self.stated.zip(self.row.and_then(|row| row.times.latest_count));
        times.is_some_and(|(stated, latest)| CountTime::Stated(stated).is_before(latest, self.clock))
    }

    /// Finds the latest count after the stated time, provided that all such counts are *repetitions*: book entries that changed nothing.
    /// Withdrawn counts are ignored. Returns `None` if there is another later count, or the ledger does not reach back far enough.
    pub(in crate::state) fn latest_repetition<E>(
        &self,
        read: &mut impl FnMut(Seq) -> Result<Record, E>,
    ) -> Result<Option<Seq>, E> {
        let Some((row, time)) = self.row.zip(self.stated) else { return Ok(None) };
        let (mut next, mut withdrawn) = (row.last_seq, BTreeSet::new());
        let mut latest: Option<(Seq, CountTime)> = None;
        for _ in 0..MAX_LOOKUP_MOVEMENTS {
            if next < self.ledger_start {
                return Ok(latest.filter(|_| self.trimmed_at <= time).map(|(seq, _)| seq));
            }
            let Record::Movement(movement) = read(next)? else { break };
            let tags = movement.tagged();
            let before_rename = tags.and_then(|tags| tags.continues);
            if movement.at_utc < time || (movement.kind == MovementKind::Created && before_rename.is_none()) {
                return Ok(latest.map(|(seq, _)| seq));
            }
            withdrawn.extend(movement.reversal().map(|reversal| reversal.of));
            let is_count =
                movement.kind == MovementKind::Counted && !movement.is_already_counted_correction();
            let taken = time_of(&movement);
            if is_count && !withdrawn.contains(&next) && CountTime::Stated(time).is_before(taken, self.clock)
            {
                let is_repetition = movement.qty == 0 && tags.is_some_and(|tags| tags.book_entry);
                if !is_repetition {
                    break;
                }
                if latest.is_none_or(|(_, latest)| latest.is_before(taken, self.clock)) {
                    latest = Some((next, taken));
                }
            }
            next = before_rename.unwrap_or(movement.prev_seq);
        }
        Ok(None)
    }

    /// The row's opening stock, if the ledger shows that the row was created after the stated time. A rename does not count as that.
    pub(in crate::state) fn later_opening<E>(
        &self,
        read: &mut impl FnMut(Seq) -> Result<Record, E>,
    ) -> Result<Option<i64>, E> {
        let Some((row, time)) = self.row.zip(self.stated) else { return Ok(None) };
        let mut next = row.last_seq;
        for _ in 0..MAX_LOOKUP_MOVEMENTS {
            if next < self.ledger_start {
                break;
            }
            let Record::Movement(movement) = read(next)? else { break };
            if movement.at_utc <= time {
                break;
            }
            let before_rename = movement.tagged().and_then(|tags| tags.continues);
            if movement.kind == MovementKind::Created && before_rename.is_none() {
                return Ok(Some(movement.qty));
            }
            next = before_rename.unwrap_or(movement.prev_seq);
        }
        Ok(None)
    }

    /// Whether the row is certainly unchanged since the stated time. `settled` is a ledger record that was committed by that time.
    pub(super) fn is_unchanged_since_count(&self, settled: Seq) -> bool {
        self.row.is_some_and(|row| row.last_seq <= settled && row.times.newest_stated <= self.stated)
    }

    /// The row's net stock change after the stated time, or `None` if the ledger does not reach back that far.
    pub(in crate::state) fn changed_after<E>(
        &self,
        read: &mut impl FnMut(Seq) -> Result<Record, E>,
    ) -> Result<Option<i64>, E> {
        let Some((row, time)) = self.row.zip(self.stated) else { return Ok(Some(0)) };
        Ok(match self.walk(row, time, read)? {
            RowHistory::SeenByCount(seen) => row.net_changes.checked_sub(seen),
            RowHistory::Skipped | RowHistory::CreatedLater | RowHistory::OutOfReach { .. } => None,
        })
    }

    /// The row's net stock change after the recorded `count`, or `None` if the ledger cannot tell.
    pub(in crate::state) fn changed_since<E>(
        &self,
        count: CountTime,
        read: &mut impl FnMut(Seq) -> Result<Record, E>,
    ) -> Result<Option<i64>, E> {
        let ((stated, as_of_seq, seq_is_last_seen), Some(row)) = (count.as_stated(), self.row) else {
            return Ok(None);
        };
        let history =
            Self { stated, as_of_seq, seq_is_last_seen, ..*self }.walk(row, count.recorded_utc(), read)?;
        Ok(if let RowHistory::SeenByCount(seen) = history { row.net_changes.checked_sub(seen) } else { None })
    }

    /// The commit time of record `seq`. For a trimmed record, this is the latest time at which it can have been committed.
    fn commit_time<E>(
        &self,
        seq: Seq,
        read: &mut impl FnMut(Seq) -> Result<Record, E>,
    ) -> Result<(ClusterTime, UtcMillis), E> {
        let kept = seq.max(self.ledger_start);
        if kept > self.read_at {
            let (_, offset_ms) = self.clock;
            let at = u64::try_from(self.trimmed_at.0.saturating_sub(offset_ms)).unwrap_or_default();
            return Ok((ClusterTime(at), self.trimmed_at));
        }
        let record = read(kept)?;
        let at_utc = if kept == seq { record.at_utc() } else { record.at_utc().min(self.trimmed_at) };
        Ok((record.at(), at_utc))
    }

    /// If the leader's wall clock was ahead when it stamped `movement`, returns the commit time according to the current UTC offset.
    fn corrected_commit_time(&self, movement: &Movement) -> Option<UtcMillis> {
        let latest = movement.at.to_utc(self.clock.1);
        (self.corrects_clock && movement.at_utc.0.saturating_sub(latest.0) > MAX_CLOCK_STEP_MS)
            .then_some(latest)
    }

    /// Sums the row's stock changes that a count taken at `time` already includes. It starts from the row's total net change, walks the
    /// movements backwards, and subtracts those that occurred after `time`. It stops once no older one can have.
    fn walk<E>(
        &self,
        row: RowState,
        time: UtcMillis,
        read: &mut impl FnMut(Seq) -> Result<Record, E>,
    ) -> Result<RowHistory, E> {
        let mut seen = i128::from(row.net_changes);
        let (mut next, mut reads) = (row.last_seq, 0);
        // Changes without a stated time are ordered by sequence: once one precedes the count, so do all older ones.
        let mut unstated_are_after = true;
        let mut newest_stated = row.times.newest_stated;
        // The reversal of a change without a stated time is on the same side of the count as that change, which is yet to be read.
        let mut reversals: BTreeMap<Seq, i128> = BTreeMap::new();
        loop {
            // Decide whether the movement `next` and the older ones still matter, and whether they can be read.
            if self.as_of_seq.is_some_and(|seq| next <= seq) {
                unstated_are_after = false;
                if self.stated.is_none() {
                    // The count occurred at that commit, and everything booked by then had already happened.
                    break;
                }
            }
            let stated_may_be_after = newest_stated > Some(time);
            if !unstated_are_after && !stated_may_be_after {
                break;
            }
            if next < self.ledger_start {
                // The rest is trimmed. That is harmless only if all of it certainly precedes the count.
                if self.as_of_seq.is_none() && !stated_may_be_after && self.commit_time(next, read)?.1 <= time
                {
                    break;
                }
                return Ok(RowHistory::OutOfReach { oldest: self.ledger_start });
            }
            if reads == MAX_LOOKUP_MOVEMENTS {
                return Ok(RowHistory::OutOfReach { oldest: next.next() });
            }
            reads += 1;
            let Record::Movement(movement) = read(next)? else {
                // A row's chain holds only movements, so this ledger is corrupt. The audit reports that.
                return Ok(RowHistory::OutOfReach { oldest: next.next() });
            };
            // A row that was created by renaming another one continues that row's history.
            if let Some(before_rename) = movement.tagged().and_then(|tagged| tagged.continues) {
                next = before_rename;
                continue;
            }
            if movement.kind == MovementKind::Created {
                if self.stated.is_none() {
                    return Ok(RowHistory::CreatedLater);
                }
                break;
            }
            // Decide on which side of the count the movement occurred. A misdated one was stamped by a clock that was ahead.
            let is_misdated = self.corrected_commit_time(&movement).is_some_and(|at| at <= time);
            let is_committed_before = is_misdated || movement.at_utc <= time;
            if self.as_of_seq.is_none() && is_committed_before {
                unstated_are_after = false;
            }
            let stated = movement.fact().filter(|fact| fact.occurred_at.is_some());
            let reversed = reversals.remove(&movement.seq).unwrap_or_default();
            let is_after = match (stated, movement.reversal()) {
                (Some(fact), _) => {
                    newest_stated = fact.newest_before;
                    !is_misdated && fact.occurred_at > Some(time)
                }
                (None, Some(reversal)) => {
                    *reversals.entry(reversal.of).or_default() += i128::from(movement.goods_moved());
                    false
                }
                // The sender had not read this movement, but saw its effect on the shelf. A sale that left the goods there had none.
                (None, None)
                    if self.seq_is_last_seen && is_committed_before && !movement.is_sale_on_books() =>
                {
                    false
                }
                (None, None) => unstated_are_after,
            };
            if is_after {
                seen -= i128::from(movement.goods_moved()) + reversed;
            }
            next = movement.prev_seq;
        }
        let too_large = RowHistory::OutOfReach { oldest: next.next() };
        Ok(i64::try_from(seen).map_or(too_large, RowHistory::SeenByCount))
    }
}
