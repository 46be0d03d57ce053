//! The part of a reversal's look-up that works out what a row would be without its last count. Called by `reversal_lookup`.
//!
//! A count does more than correct the balance: it absorbs every change that occurred before it and is reported later. Withdrawing it
//! gives those changes their effect back, unless the count before it includes them too.

use std::collections::BTreeSet;

use super::MAX_LOOKUP_MOVEMENTS;
use super::reversal_lookup::{RowHead, Stop};
use crate::types::ledger::reversal::CountWithdrawal;
use crate::{CountTime, Movement, MovementKind, Original, Record, Seq};

/// Returns `None` if the row has been counted again since `count`, which must be in the chain of movements that ends at `head`.
pub(super) fn look_up<E>(
    count: Seq,
    head: RowHead,
    read: &mut impl FnMut(Seq) -> Result<Record, Stop<E>>,
) -> Result<Option<CountWithdrawal>, Stop<E>> {
    let (mut next, mut withdrawn) = (head.last_seq, BTreeSet::new());
    // A correction follows the change that it cancels, so reading backwards finds it first.
    let (mut booked, mut unmatched, mut absorbed) = (0_i128, 0_i128, Vec::new());
    while next >= count {
        let movement = read(next)?.into_movement().ok_or(Stop::OutOfReach)?;
        if is_standing_count(&movement, &mut withdrawn) && movement.seq != count {
            return Ok(None);
        }
        if movement.kind == MovementKind::Counted || movement.withdraws_count() {
            booked += i128::from(movement.qty);
        }
        if movement.is_already_counted_correction() {
            unmatched += i128::from(movement.qty);
        } else if movement.goods_moved() != 0 && unmatched != 0 {
            absorbed.push((occurrence(&movement), std::mem::take(&mut unmatched)));
        }
        next = movement.prev_seq;
    }
    let previous = latest_count(next, head, read)?;
    absorbed.retain(|(change, _)| previous.is_some_and(|count| count.includes(change, head.clock)));
    let correction = absorbed.iter().map(|(_, qty)| qty).sum::<i128>() - booked;
    let correction = i64::try_from(correction).map_err(|_| Stop::OutOfReach)?;
    Ok(Some(CountWithdrawal { read_with: head.counts, correction, previous }))
}

/// The latest count among a row's movements up to `next`. One that is beyond the look-up's reach is taken to be older than any
/// report that is still to come.
fn latest_count<E>(
    mut next: Seq,
    head: RowHead,
    read: &mut impl FnMut(Seq) -> Result<Record, Stop<E>>,
) -> Result<Option<CountTime>, Stop<E>> {
    let (mut latest, mut withdrawn): (Option<CountTime>, _) = (None, BTreeSet::new());
    for _ in 0..MAX_LOOKUP_MOVEMENTS {
        let movement = match read(next) {
            Err(Stop::OutOfReach) => break,
            record => record?.into_movement().ok_or(Stop::OutOfReach)?,
        };
        if movement.kind == MovementKind::Created
            || latest.is_some_and(|time| movement.at_utc <= time.recorded_utc())
        {
            break;
        }
        if is_standing_count(&movement, &mut withdrawn) {
            let time = match movement.fact().and_then(|fact| fact.occurred_at) {
                Some(at) => CountTime::Placed { at, through: movement.seq, is_named: false },
                None => CountTime::Committed { seq: movement.seq, at: movement.at, at_utc: movement.at_utc },
            };
            latest = latest.filter(|latest| !latest.is_before(time, head.clock)).or(Some(time));
        }
        next = movement.prev_seq;
    }
    Ok(latest)
}

/// Call it for a row's movements from the newest backwards. It collects the counts that they withdraw.
fn is_standing_count(movement: &Movement, withdrawn: &mut BTreeSet<Seq>) -> bool {
    withdrawn.extend(movement.reversal().map(|reversal| reversal.of));
    movement.kind == MovementKind::Counted
        && !movement.is_already_counted_correction()
        && !withdrawn.contains(&movement.seq)
}

/// Where a change falls in time. A reversal takes the place of its original.
fn occurrence(change: &Movement) -> Original {
    let mut original = Original::of(change, None, false);
    if let Some(reversal) = change.reversal() {
        (original.seq, original.committed_at) = (reversal.of, reversal.occurred_at);
    }
    original
}
