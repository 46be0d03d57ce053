//! Unit tests of the hold table and its indexes.

use super::terms::HoldTerms;
use super::{Holds, *};
use crate::tables::{EndedBy, Hold, HoldLine, RowSlot};
use crate::{ClusterTime, HoldId, HoldKind};

fn hold(id: u128, deadline: u64, rows: &[u32]) -> Hold {
    let line = |&row| HoldLine {
        row: RowSlot::from(row),
        requested: 2,
        granted: 2,
        reserved: 2,
        confirmed: 0,
        released: 0,
    };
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
        is_forced: false,
        terms: HoldTerms::default(),
        kind: HoldKind::Reservation,
    }
}

/// Returns the holds that are due on `row`, in expiry order. Also asserts that `due_on` reports the units that they reserve.
fn due(holds: &mut Holds, row: u32, now: u64) -> Vec<u64> {
    let row = RowSlot::from(row);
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
fn due_holds_are_found_by_row_in_expiry_order_after_changes() {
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
fn a_mass_expiry_is_counted_incrementally_but_its_units_are_due_immediately() {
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
    assert_eq!(
        holds.due_on(7.into()) as usize,
        2 * (all - part),
        "holds that are not counted yet are still due"
    );
    assert_eq!([11, 11, 12].map(|now| counted(&mut holds, now)), [part, all - part, all - part]);
}

/// Builds 2,000 two-line holds that all expire at 1,000 ms. The table starts to index them for expiry 80 ms earlier.
fn mass_expiry() -> Holds {
    let mut holds = Holds::default();
    for id in 1..=2000 {
        holds.insert(hold(id, 1000, &[7, 8]));
    }
    holds
}

/// Advances the clock to `now` and returns how many of the holds from `mass_expiry` have been indexed for expiry.
fn listed(holds: &mut Holds, now: u64) -> u64 {
    holds.advance_to(ClusterTime(now));
    holds.listed.made_seq
}

#[test]
fn a_mass_expiry_is_indexed_incrementally_and_is_due_only_at_its_deadline() {
    let mut holds = mass_expiry();
    assert_eq!(holds.next_indexing_time(), Some(ClusterTime(920)));
    assert_eq!([919, 920, 920, 930].map(|now| listed(&mut holds, now)), [0, 30, 30, 330]);
    assert_eq!(holds.next_indexing_time(), Some(ClusterTime(940)));
    assert_eq!([990, 991].map(|now| listed(&mut holds, now)), [1830, 1830]);
    assert_eq!(holds.next_indexing_time(), None, "too few holds remain to index ahead of time");
    assert_eq!(due(&mut holds, 7, 999), [0_u64; 0]);
    assert!(due(&mut holds, 7, 1000).into_iter().eq(1..=2000));
}

#[test]
fn a_mass_expiry_close_to_its_deadline_is_indexed_in_one_step() {
    assert_eq!(listed(&mut mass_expiry(), 990), 2000);
}

#[test]
fn changes_apply_whether_or_not_a_hold_is_indexed_for_expiry() {
    let mut holds = mass_expiry();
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
fn a_hold_occupies_120_bytes() {
    assert_eq!(size_of::<Option<Hold>>(), 120);
}
