//! Third invariant: each unit of a hold is reserved, confirmed, released or expired, and a unit that has ended stays in its state.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_model::{Cause, HoldId, HoldStatus, HoldView, MovementKind, OrderEventKind, Record};

use super::ObservedState;

/// The holds as they were after the previous entry.
#[derive(Default)]
pub struct Ends {
    before: BTreeMap<HoldId, HoldView>,
}

impl Ends {
    pub fn check(&mut self, observed: &ObservedState<'_>) {
        // A hold that reserved units in this entry is new or has reacquired expired units, so it is not compared with its earlier
        // state.
        let taken: BTreeSet<HoldId> = observed
            .new_movements
            .iter()
            .filter(|movement| movement.kind == MovementKind::Reserved)
            .filter_map(|movement| match movement.cause {
                Cause::Hold { hold, .. } => Some(hold),
                _ => None,
            })
            .collect();
        for hold in &observed.holds {
            check_lines(hold);
            check_status(hold);
            if let Some(before) = self.before.get(&hold.hold).filter(|_| !taken.contains(&hold.hold)) {
                check_kept(&after_cancellation(before, observed), hold);
            }
        }
        self.before = observed.holds.iter().map(|hold| (hold.hold, hold.clone())).collect();
    }
}

fn check_lines(hold: &HoldView) {
    for line in &hold.lines {
        let ends = [line.reserved, line.confirmed, line.released, line.expired];
        let units: u128 = ends.map(u128::from).iter().sum();
        assert_eq!(units, u128::from(line.granted), "third invariant: {line:?} of {}", hold.hold);
        assert!(line.granted <= line.requested, "third invariant: {line:?} of {}", hold.hold);
    }
    assert!(
        hold.lines.iter().any(|line| line.granted > 0),
        "third invariant: a hold without units: {hold:?}"
    );
}

fn check_status(hold: &HoldView) {
    let any = |of: fn(&holdfast_model::HoldLineView) -> u64| hold.lines.iter().any(|line| of(line) > 0);
    let (reserved, confirmed) = (any(|line| line.reserved), any(|line| line.confirmed));
    let is_right = match hold.status {
        HoldStatus::Held => reserved,
        HoldStatus::Confirmed => !reserved && confirmed,
        HoldStatus::Released => !reserved && !confirmed && any(|line| line.released),
        HoldStatus::Expired => !reserved && !confirmed && any(|line| line.expired),
    };
    assert!(is_right, "third invariant: status of {hold:?}");
}

/// Cancelling an expired order turns its expired units into released ones, so that no payment can buy them.
fn after_cancellation(before: &HoldView, observed: &ObservedState<'_>) -> HoldView {
    let cancels = |record: &Record| {
        let cancellation = (OrderEventKind::CancelledAfterExpiry, before.hold);
        matches!(record, Record::Order(event) if (event.kind, event.hold) == cancellation)
    };
    let mut hold = before.clone();
    if observed.records.iter().any(cancels) {
        hold.lines.iter_mut().for_each(|line| line.released += std::mem::take(&mut line.expired));
    }
    hold
}

/// Checks that no confirmed, released or expired unit has changed its state.
fn check_kept(before: &HoldView, after: &HoldView) {
    for (old, new) in before.lines.iter().zip(&after.lines) {
        let is_kept = new.row == old.row
            && new.granted == old.granted
            && new.reserved <= old.reserved
            && new.confirmed >= old.confirmed
            && new.released >= old.released
            && new.expired >= old.expired;
        assert!(is_kept, "third invariant: {old:?} of {} became {new:?}", before.hold);
    }
    assert_eq!(before.lines.len(), after.lines.len(), "third invariant: lines of {}", before.hold);
}
