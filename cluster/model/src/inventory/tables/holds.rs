//! The table of holds: open ones ordered by deadline, and ended ones until their retention window is over.
//!
//! The reserve, hold, order and expiry commands change it.

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use super::clock::Clock;
use super::digest::{DigestInput, DigestKind};
use super::expiry_index::{ExpiryIndex, HoldSortKey};
pub use super::hold_lines::{HoldLine, HoldLines};
use super::rows::RowNames;
use crate::collections::paged::Paged;
use crate::collections::slab::{Identified, Slab};
use crate::collections::sorted::SortedSet;
use crate::{ClusterTime, HoldId, HoldLineView, HoldStatus, HoldView, OrderId, Owner, RowKey};

/// What ended a hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum EndedBy {
    Confirm = 1,
    Release,
    Expiry,
    /// Its order has another hold now.
    Replacement,
}

/// When a hold ends, if it does. It takes no room for its alignment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Option<ClusterTime>", into = "Option<ClusterTime>")]
#[repr(Rust, packed)]
pub struct Deadline {
    is_set: bool,
    at: ClusterTime,
}

impl From<Option<ClusterTime>> for Deadline {
    fn from(deadline: Option<ClusterTime>) -> Self {
        Self { is_set: deadline.is_some(), at: deadline.unwrap_or_default() }
    }
}

impl From<Deadline> for Option<ClusterTime> {
    fn from(deadline: Deadline) -> Self {
        deadline.is_set.then_some(deadline.at)
    }
}

/// A hold as readers see it.
pub fn view(hold: &Hold, clock: &Clock, row_key: impl Fn(u32) -> RowKey) -> HoldView {
    let lines = hold.lines.iter().map(|line| HoldLineView {
        row: row_key(line.row),
        requested: line.requested,
        granted: line.granted,
        reserved: line.reserved,
        confirmed: line.confirmed,
        released: line.released,
        expired: line.expired(),
    });
    let deadline = hold.deadline();
    let left = |deadline: ClusterTime| if hold.ended_by.is_some() { 0 } else { deadline.since(clock.now) };
    HoldView {
        hold: hold.id,
        status: hold.status(),
        expires_at: deadline,
        expires_at_utc: deadline.map(|at| at.to_utc(clock.utc_offset_ms.unwrap_or_default())),
        expires_in_ms: deadline.map(left),
        owner: hold.owner.clone(),
        order: hold.order,
        lines: lines.collect(),
    }
}

/// One hold.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hold {
    pub id: HoldId,
    /// Hash of what was asked for, to tell a repeat from another use of the id.
    pub content: u64,
    pub owner: Option<Owner>,
    /// The order whose goods it holds: it ends with that alone.
    pub order: Option<OrderId>,
    /// The last movement of its making. No two holds share it, so it orders those that are due or ended together.
    pub made_seq: u64,
    /// The last movement that it made.
    pub last_seq: u64,
    pub deadline: Deadline,
    /// What ended it; none while it is open.
    pub ended_by: Option<EndedBy>,
    /// From when on it is remembered for the window of ended holds; 0 while it is open.
    pub ended_at: ClusterTime,
    pub lines: HoldLines,
}

impl Identified for Hold {
    fn uuid(&self) -> Uuid {
        self.id.uuid()
    }
}

impl Hold {
    /// When it ends; none when it does not.
    pub fn deadline(&self) -> Option<ClusterTime> {
        self.deadline.into()
    }

    pub fn is_open(&self) -> bool {
        self.lines.iter().any(|line| line.reserved > 0)
    }

    /// Rows and quantities of the lines that still reserve something.
    pub fn reserved_lines(&self) -> impl Iterator<Item = (u32, u64)> {
        self.lines.iter().map(|line| (line.row, line.reserved)).filter(|&(_, qty)| qty > 0)
    }

    /// An ended hold is confirmed when any unit was sold, else it is as its last act says.
    pub fn status(&self) -> HoldStatus {
        let sold = self.lines.iter().any(|line| line.confirmed > 0);
        match self.ended_by {
            None => HoldStatus::Held,
            Some(_) if sold => HoldStatus::Confirmed,
            Some(EndedBy::Confirm) => HoldStatus::Confirmed,
            Some(EndedBy::Release | EndedBy::Replacement) => HoldStatus::Released,
            Some(EndedBy::Expiry) => HoldStatus::Expired,
        }
    }

    /// Whether its order keeps it: then it is forgotten along with that.
    pub fn is_retained_by_order(&self) -> bool {
        self.order.is_some() && self.ended_by != Some(EndedBy::Replacement)
    }

    /// The hold's share of the digest: one hash for itself and one for each line.
    pub fn digest(&self, names: impl Fn(u32) -> RowNames) -> u128 {
        let id = self.id.uuid().as_u128();
        let owner = self.owner.as_ref().map_or(0, |owner| xxh3_128(owner.as_str().as_bytes()));
        let order = self.order.map_or(0, |order| order.uuid().as_u128());
        let ended_by = self.ended_by.map_or(0, |by| by as u64);
        let head = DigestInput::new()
            .wide(id)
            .wide(owner)
            .wide(order)
            .numbers(&[u64::from(self.order.is_some())])
            .optional(self.deadline().map(|deadline| deadline.0))
            .numbers(&[self.content, self.made_seq, self.last_seq, ended_by, self.ended_at.0])
            .hash(DigestKind::Hold);
        (0_u64..).zip(self.lines.iter()).fold(head, |sum, (place, line)| {
            let row = names(line.row);
            let numbers = [place, line.requested, line.granted, line.reserved, line.confirmed, line.released];
            let mut line = DigestInput::new();
            line.wide(id).wide(row.store).wide(row.item).numbers(&numbers);
            sum.wrapping_add(line.hash(DigestKind::HoldLine))
        })
    }
}

/// Holds that are counted at most each time that time passes: to count a million takes 25 ms, and everybody waits meanwhile.
const MAX_COUNTED_PER_ENTRY: usize = 4096;

/// So many holds may come due without being listed by row: the first command that is short of stock lists them in no time. More
/// are a crowd, which is listed beforehand, since to list a million at once takes as long as an election timeout.
const BURST_THRESHOLD: usize = 512;

/// Lines of a crowd that are listed for each millisecond that passes, beyond as many as the last entry added. It goes by time, so
/// that a node which applies many entries spends no more on it.
const INDEXED_LINES_PER_MS: usize = 60;

/// A crowd is listed a millisecond earlier for so many open lines, 20 s for a million: a fifth more than all of them would take.
const LINES_PER_LEAD_MS: usize = 50;

/// How often time is to pass while a crowd is listed, and the most of it that one entry makes up for.
const INDEXING_TICK_MS: u64 = 10;
const MAX_STEP_MS: u64 = 50;

/// All holds, and the ways to find them.
#[derive(Default)]
pub struct Holds {
    holds: Slab<Hold>,
    /// Open holds that have a deadline.
    deadlines: SortedSet<HoldSortKey>,
    /// How many lines they have, and how many they had when time passed last.
    lines: usize,
    lines_before: usize,
    /// Up to when time has passed.
    now: ClusterTime,
    /// How many of them there are up to `counted`.
    due: u64,
    /// Deadlines that have come are counted up to this one.
    counted: HoldSortKey,
    /// Lines of open holds by row, up to the turn `listed`, which decides no outcome. Most holds end long before they are due,
    /// and never come here.
    expiry_index: ExpiryIndex,
    listed: HoldSortKey,
    ended: SortedSet<HoldSortKey>,
    /// Ended holds that their orders keep.
    kept: u64,
    /// Ended holds by how they ended: sold, given back, expired.
    ended_as: [u64; 3],
}

impl Holds {
    pub fn find(&self, id: HoldId) -> Option<u32> {
        self.holds.find(id.uuid())
    }

    pub fn glance(&self, id: HoldId) -> Option<u32> {
        self.holds.glance(id.uuid())
    }

    pub fn get(&self, ix: u32) -> &Hold {
        self.holds.get(ix)
    }

    /// As [`Self::find`]; `hint` is the slot that the prefetch found, if any.
    pub fn find_with_hint(&self, id: HoldId, hint: Option<u32>) -> Option<u32> {
        hint.filter(|&ix| self.holds.is_at(ix, id.uuid())).or_else(|| self.find(id))
    }

    /// Adds a hold whose id is new; returns its place.
    pub fn insert(&mut self, hold: Hold) -> u32 {
        let ix = self.holds.insert(hold);
        self.add_to_indexes(ix);
        ix
    }

    /// Changes a hold and keeps every index right.
    pub fn change(&mut self, ix: u32, change: impl FnOnce(&mut Hold)) {
        self.remove_from_indexes(ix);
        change(self.holds.get_mut(ix));
        self.add_to_indexes(ix);
    }

    /// Forgets a hold.
    pub fn evict(&mut self, ix: u32) {
        self.remove_from_indexes(ix);
        self.holds.remove(ix);
    }

    fn add_to_indexes(&mut self, ix: u32) {
        let hold = self.holds.get(ix);
        if let Some(place) = ended_as(hold) {
            self.ended_as[place] += 1;
        }
        if hold.ended_by.is_some() && hold.is_retained_by_order() {
            self.kept += 1;
        } else if hold.ended_by.is_some() {
            self.ended.insert(HoldSortKey { at: hold.ended_at, made_seq: hold.made_seq, ix });
        } else if let Some(deadline) = hold.deadline() {
            let turn = HoldSortKey { at: deadline, made_seq: hold.made_seq, ix };
            self.deadlines.insert(turn);
            self.lines += hold.lines.len();
            self.due += u64::from(turn <= self.counted);
            if turn <= self.listed {
                for (row, qty) in hold.reserved_lines() {
                    self.expiry_index.insert(row, turn, qty);
                }
            }
        }
    }

    fn remove_from_indexes(&mut self, ix: u32) {
        let hold = self.holds.get(ix);
        if let Some(place) = ended_as(hold) {
            self.ended_as[place] -= 1;
        }
        if hold.ended_by.is_some() && hold.is_retained_by_order() {
            self.kept -= 1;
        } else if hold.ended_by.is_some() {
            self.ended.remove(&HoldSortKey { at: hold.ended_at, made_seq: hold.made_seq, ix });
        } else if let Some(deadline) = hold.deadline() {
            let turn = HoldSortKey { at: deadline, made_seq: hold.made_seq, ix };
            self.deadlines.remove(&turn);
            self.lines -= hold.lines.len();
            self.due -= u64::from(turn <= self.counted);
            if turn <= self.listed {
                for (row, qty) in hold.reserved_lines() {
                    self.expiry_index.remove(row, turn, qty);
                }
            }
        }
    }

    /// Lets time pass up to `now`, which is not before what it was.
    pub fn advance_to(&mut self, now: ClusterTime) {
        let step_ms = now.since(self.now).min(MAX_STEP_MS);
        self.now = now;
        let (mut new, last) = (0, HoldSortKey::last_at(now));
        if self.next_due().is_some_and(|(deadline, _)| deadline <= now) {
            let due = self.deadlines.after(self.counted).take_while(|turn| **turn <= last);
            for &turn in due.take(MAX_COUNTED_PER_ENTRY) {
                new += 1;
                self.counted = turn;
            }
        }
        self.due += new as u64;
        if new < MAX_COUNTED_PER_ENTRY {
            self.counted = last;
        }
        let added = self.lines.saturating_sub(self.lines_before);
        self.lines_before = self.lines;
        if self.burst_indexing_start().is_some_and(|at| at <= now) {
            self.index_by_row(now.plus(self.lead_ms()), step_ms as usize * INDEXED_LINES_PER_MS + added);
        }
    }

    /// How long before its deadline a crowd is listed.
    fn lead_ms(&self) -> u64 {
        (self.lines / LINES_PER_LEAD_MS) as u64
    }

    /// When time is to pass next for a crowd to be listed.
    pub fn next_indexing_time(&self) -> Option<ClusterTime> {
        Some(self.burst_indexing_start()?.max(self.now.plus(INDEXING_TICK_MS)))
    }

    /// From when on there is a crowd to list.
    fn burst_indexing_start(&self) -> Option<ClusterTime> {
        let crowd = self.deadlines.after(self.listed).nth(BURST_THRESHOLD)?.at;
        Some(ClusterTime(crowd.0.saturating_sub(self.lead_ms())))
    }

    /// The open hold with the earliest deadline.
    pub fn next_due(&self) -> Option<(ClusterTime, u32)> {
        self.deadlines.first().map(|turn| (turn.at, turn.ix))
    }

    /// Units of `row` that open holds whose deadline has come still reserve.
    pub fn due_on(&mut self, row: u32) -> u64 {
        self.index_by_row(self.now, usize::MAX);
        self.expiry_index.units_due(row, self.now)
    }

    /// The open hold on `row` whose deadline has come and whose turn is next.
    pub fn next_due_on(&mut self, row: u32) -> Option<u32> {
        self.index_by_row(self.now, usize::MAX);
        self.expiry_index
            .first(row)
            .filter(|turn| *turn <= HoldSortKey::last_at(self.now))
            .map(|turn| turn.ix)
    }

    /// Lists by row the open holds that are due by `until`, and stops early after so many `lines`.
    fn index_by_row(&mut self, until: ClusterTime, mut lines: usize) {
        if self.next_due().is_none_or(|(deadline, _)| deadline > until) {
            return;
        }
        let holds = self.deadlines.after(self.listed).map_while(|&turn| {
            if lines == 0 || turn > HoldSortKey::last_at(until) {
                return None;
            }
            let hold = self.holds.get(turn.ix);
            self.listed = turn;
            lines = lines.saturating_sub(hold.lines.len());
            Some(hold.reserved_lines().map(move |(row, qty)| (row, turn, qty)))
        });
        self.expiry_index.extend(holds.flatten());
    }

    /// The hold that ended first, of those that no order keeps.
    pub fn first_ended(&self) -> Option<(ClusterTime, u32)> {
        self.ended.first().map(|turn| (turn.at, turn.ix))
    }

    pub fn open_count(&self) -> u64 {
        self.holds.len() as u64 - self.ended_count()
    }

    pub fn ended_count(&self) -> u64 {
        self.ended.len() as u64 + self.kept
    }

    /// Ended holds by how they ended: sold, given back, expired.
    pub fn ended_as(&self) -> [u64; 3] {
        self.ended_as
    }

    /// Open holds that have a deadline, the earliest first.
    pub fn by_deadline(&self) -> impl Iterator<Item = &Hold> {
        self.deadlines.iter().map(|turn| self.holds.get(turn.ix))
    }

    /// Open holds whose deadline has come. Where a great many have at once, they are counted by and by.
    pub fn due_count(&self) -> u64 {
        self.due
    }

    /// The holds without the ways to find them: enough for a frozen state.
    pub fn frozen(&self) -> Paged<Option<Hold>> {
        self.holds.slots()
    }
}

/// Where an ended hold is counted.
fn ended_as(hold: &Hold) -> Option<usize> {
    match hold.status() {
        HoldStatus::Held => None,
        HoldStatus::Confirmed => Some(0),
        HoldStatus::Released => Some(1),
        HoldStatus::Expired => Some(2),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hold(id: u128, deadline: u64, rows: &[u32]) -> Hold {
        let line = |&row| HoldLine { row, requested: 2, granted: 2, reserved: 2, confirmed: 0, released: 0 };
        Hold {
            id: HoldId::from_uuid(Uuid::from_u128(id)),
            content: 0,
            owner: None,
            order: None,
            made_seq: u64::try_from(id).unwrap(),
            last_seq: 0,
            deadline: Some(ClusterTime(deadline)).into(),
            ended_by: None,
            ended_at: ClusterTime(0),
            lines: rows.iter().map(line).collect(),
        }
    }

    /// The holds that are due on a row, in turn; what they reserve of it is what is told.
    fn due(holds: &mut Holds, row: u32, now: u64) -> Vec<u64> {
        holds.advance_to(ClusterTime(now));
        let units = holds.due_on(row);
        let mut listed = Vec::new();
        while let Some(ix) = holds.next_due_on(row) {
            holds.remove_from_indexes(ix);
            listed.push(ix);
        }
        listed.iter().for_each(|&ix| holds.add_to_indexes(ix));
        let reserved = listed.iter().flat_map(|&ix| holds.get(ix).reserved_lines());
        assert_eq!(units, reserved.filter(|&(other, _)| other == row).map(|(_, qty)| qty).sum::<u64>());
        listed.into_iter().map(|ix| holds.get(ix).made_seq).collect()
    }

    #[test]
    fn due_holds_are_found_by_row_in_turn_also_after_changes() {
        let mut holds = Holds::default();
        for (id, deadline, rows) in [(1, 30, &[7, 8][..]), (2, 10, &[7]), (3, 10, &[8]), (4, 50, &[7])] {
            holds.insert(hold(id, deadline, rows));
        }
        assert_eq!(due(&mut holds, 7, 9), [0_u64; 0]);
        assert_eq!(due(&mut holds, 7, 30), [2, 1]);
        assert_eq!(due(&mut holds, 8, 30), [3, 1]);
        let place = |holds: &Holds, id| holds.find(HoldId::from_uuid(Uuid::from_u128(id))).unwrap();
        let first = place(&holds, 1);
        holds.change(first, |hold| hold.lines.change(|lines| lines[1].reserved = 0));
        let second = place(&holds, 2);
        holds.change(second, |hold| hold.deadline = Some(ClusterTime(60)).into());
        holds.insert(hold(5, 20, &[8]));
        assert_eq!(due(&mut holds, 7, 30), [1]);
        assert_eq!(due(&mut holds, 8, 30), [3, 5]);
        assert_eq!(due(&mut holds, 7, 60), [1, 4, 2]);
        assert_eq!(due(&mut holds, 9, 60), [0_u64; 0]);
    }

    #[test]
    fn a_great_many_that_are_due_at_once_are_counted_by_and_by_and_found_at_once() {
        let mut holds = Holds::default();
        let (all, part) = (2 * MAX_COUNTED_PER_ENTRY + 5, MAX_COUNTED_PER_ENTRY);
        for id in 1..=all {
            holds.insert(hold(id as u128, 10, &[7]));
        }
        let counted = |holds: &mut Holds, now| {
            holds.advance_to(ClusterTime(now));
            holds.due_count() as usize
        };
        assert_eq!([9, 10].map(|now| counted(&mut holds, now)), [0, part]);
        while holds.due_count() > 0 {
            let (_, first) = holds.next_due().unwrap();
            holds.change(first, |hold| hold.ended_by = Some(EndedBy::Expiry));
        }
        assert_eq!(holds.due_on(7) as usize, 2 * (all - part), "those that are not counted yet");
        assert_eq!([11, 11, 12].map(|now| counted(&mut holds, now)), [part, all - part, all - part]);
    }

    /// 2,000 holds of two lines that are due at 1000: their lead is 80 ms.
    fn crowd() -> Holds {
        let mut holds = Holds::default();
        for id in 1..=2000 {
            holds.insert(hold(id, 1000, &[7, 8]));
        }
        holds
    }

    /// How many of the crowd are listed when time has passed.
    fn listed(holds: &mut Holds, now: u64) -> u64 {
        holds.advance_to(ClusterTime(now));
        holds.listed.made_seq
    }

    #[test]
    fn a_crowd_is_listed_by_and_by_before_it_is_due_and_counts_only_from_then() {
        let mut holds = crowd();
        assert_eq!(holds.next_indexing_time(), Some(ClusterTime(920)));
        assert_eq!([919, 920, 920, 930].map(|now| listed(&mut holds, now)), [0, 30, 30, 330]);
        assert_eq!(holds.next_indexing_time(), Some(ClusterTime(940)));
        assert_eq!([990, 991].map(|now| listed(&mut holds, now)), [1830, 1830]);
        assert_eq!(holds.next_indexing_time(), None, "few are left");
        assert_eq!(due(&mut holds, 7, 999), [0_u64; 0]);
        assert!(due(&mut holds, 7, 1000).into_iter().eq(1..=2000));
    }

    #[test]
    fn a_crowd_that_comes_late_is_listed_as_fast_as_it_came() {
        assert_eq!(listed(&mut crowd(), 990), 2000);
    }

    #[test]
    fn changes_count_whether_a_hold_is_listed_or_not() {
        let mut holds = crowd();
        assert_eq!([919, 920].map(|now| listed(&mut holds, now)), [0, 30]);
        for id in [30, 31] {
            let ix = holds.find(HoldId::from_uuid(Uuid::from_u128(id))).unwrap();
            holds.change(ix, |hold| hold.ended_by = Some(EndedBy::Release));
        }
        holds.insert(hold(2001, 970, &[7]));
        assert_eq!(due(&mut holds, 7, 970), [2001]);
        assert!(due(&mut holds, 8, 1000).into_iter().eq((1..30).chain(32..=2000)));
    }

    #[test]
    fn a_hold_takes_little() {
        assert_eq!(size_of::<Option<Hold>>(), 120);
    }
}
