//! The part of a reversal's look-up that works out what a row would be without one of its counts. Called by `reversal`.
//!
//! A count does more than correct the balance: it absorbs every change that occurred before it and is reported later. Without it, on
//! hand is what the latest remaining count saw, plus the changes that this one does not include.

use std::collections::BTreeSet;

use super::reversal::{ReadLedger, Stop};
use crate::types::ledger::reversal::CountWithdrawal;
use crate::{
    CountTime, MAX_LOOKUP_MOVEMENTS, Movement, MovementKind, Original, ReasonCode, RowHead, StatedCount,
};

/// Computes how withdrawing `count` changes its row: the correction to on hand, and the count that becomes the latest. Returns `None` if a
/// later count supersedes it, so that it has no effect. `count` must be in the chain of movements that ends at `head`.
pub(in crate::state) fn look_up<E>(
    count: &Movement,
    head: RowHead,
    is_void: bool,
    read: &mut impl ReadLedger<E>,
) -> Result<Option<CountWithdrawal>, Stop<E>> {
    // A later import that matched the row's balance (an *agreement*) supersedes the count, although it wrote no movement.
    if head.agreed.is_some_and(|agreed| time_of(count).is_before(agreed, head.clock)) {
        return Ok(None);
    }
    let mut next = head.last_seq;
    let mut withdrawn = BTreeSet::from([count.seq]);
    let mut movements = Vec::new();
    // Walk backwards to find the latest remaining count and the oldest withdrawn one, as positions in `movements`. An agreement has no
    // position. A count beyond the look-up's reach is assumed to be older than any report that is still to come.
    let mut latest: Option<(Option<usize>, CountTime)> = head.agreed.map(|time| (None, time));
    let mut oldest_withdrawn = 0;
    for position in 0..2 * MAX_LOOKUP_MOVEMENTS as usize {
        let movement = match read(next) {
            Err(Stop::OutOfReach) if next < count.seq => break,
            record => record?.into_movement().ok_or(Stop::OutOfReach)?,
        };
        // A movement that was committed by the time of the latest remaining count cannot be a later count, and neither can older ones.
        let is_too_old =
            next < count.seq && latest.is_some_and(|(_, time)| movement.at_utc <= time.recorded_utc());
        let before_rename =
            movement.tagged().and_then(|tagged| tagged.continues).filter(|_| head.follows_renames);
        if is_too_old || (movement.kind == MovementKind::Created && before_rename.is_none()) {
            break;
        }
        withdrawn.extend(movement.reversal().map(|reversal| reversal.of));
        if movement.kind == MovementKind::Counted && !movement.is_already_counted_correction() {
            let time = time_of(&movement);
            if withdrawn.contains(&next) {
                oldest_withdrawn = position;
            } else if supersedes(&movement, count, head) {
                // A late count from before model version 8 would become the latest, but its quantity was not recorded.
                let is_unknown = time.is_before(time_of(count), head.clock) && movement.qty == 0;
                return if is_void && is_unknown { Err(Stop::OutOfReach) } else { Ok(None) };
            } else if latest.is_none_or(|(_, latest)| latest.is_before(time, head.clock)) {
                latest = Some(((!movement.has_agreed()).then_some(position), time));
            }
        }
        next = before_rename.unwrap_or(movement.prev_seq);
        movements.push(movement);
    }
    let previous = latest.map(|(_, time)| time);
    let position = latest.and_then(|(position, _)| position).unwrap_or(oldest_withdrawn);
    let base = movements.get(position).ok_or(Stop::OutOfReach)?;
    // Recompute on hand from the latest remaining count, or else from the balance before the oldest withdrawn one.
    let on_hand = if let Some((None, agreed)) = latest {
        on_hand_by_agreement(count, agreed, head, read)?
    } else if let Some(stated) = latest.and(stated(base)).filter(|stated| stated.is_superseded) {
        // The count was superseded when it arrived and never set the balance, so start from the quantity that it stated.
        let changed = i128::from(head.query.changed_since(stated.time, read)?.ok_or(Stop::OutOfReach)?);
        // If a stocktake found nothing, the row must still have had the units that have left it since.
        if stated.counted == 0 && is_superseded_tally(base) {
            changed.max(0)
        } else {
            i128::from(stated.counted) - i128::from(base.deficit()) + changed
        }
    } else {
        // Start from the balance at `base`, and add the newer changes that the remaining count does not include.
        let mut on_hand =
            i128::from(base.on_hand()) - i128::from(if latest.is_some() { 0 } else { base.qty });
        for change in movements[..position].iter().filter(|movement| movement.goods_moved() != 0) {
            let occurrence = occurrence(change, read)?;
            if !previous.is_some_and(|count| count.includes(&occurrence, head.clock)) {
                on_hand += i128::from(change.goods_moved());
            }
        }
        on_hand
    };
    let correction =
        i64::try_from(on_hand - i128::from(movements[0].on_hand())).map_err(|_| Stop::OutOfReach)?;
    Ok(Some(CountWithdrawal { read_with: head.counts, correction, previous }))
}

/// The row's on hand if the agreement at `time` were its latest count. An agreement records no quantity, so this walks back to the last
/// balance that no later count had affected, and adds the changes since then that the agreement does not include.
fn on_hand_by_agreement<E>(
    count: &Movement,
    time: CountTime,
    head: RowHead,
    read: &mut impl ReadLedger<E>,
) -> Result<i128, Stop<E>> {
    // The walk must pass these: later counts that were in effect at this point, and changes whose correction it has already met.
    let mut pending = BTreeSet::from([count.seq]);
    let (mut next, mut changed) = (head.last_seq, 0);
    for _ in 0..2 * MAX_LOOKUP_MOVEMENTS {
        let movement = read(next)?.into_movement().ok_or(Stop::OutOfReach)?;
        if let Some(reversal) = movement.reversal().filter(|_| movement.withdraws_count()) {
            pending.extend((reversal.occurred_at >= time.recorded_utc()).then_some(reversal.of));
        } else if movement.is_already_counted_correction() {
            pending.extend(movement.tagged().and_then(|tagged| tagged.corrects));
        }
        if movement.goods_moved() != 0 && !time.includes(&occurrence(&movement, read)?, head.clock) {
            changed += i128::from(movement.goods_moved());
        }
        pending.remove(&movement.seq);
        if pending.is_empty() {
            let own =
                if movement.kind == MovementKind::Counted { movement.qty } else { movement.goods_moved() };
            return Ok(i128::from(movement.on_hand()) - i128::from(own) + changed);
        }
        next = movement.prev_seq;
    }
    Err(Stop::OutOfReach)
}

/// Whether a stocktake booked `count` when the row already had a later count.
pub(super) fn is_superseded_tally(count: &Movement) -> bool {
    count.reason_code() == Some(ReasonCode::Stocktake) && stated(count).is_some_and(|it| it.is_superseded)
}

/// The quantity and time that a count reported, if its movement records them.
fn stated(count: &Movement) -> Option<StatedCount> {
    count.tagged()?.count
}

/// The time that a count's movement records. A count from before model version 8 records none.
fn recorded_time(count: &Movement) -> Option<CountTime> {
    stated(count).map(|stated| stated.time).or_else(|| count.tagged()?.agreed)
}

/// When a count was taken: its recorded time, else the time that its fact stated, else its commit time.
pub(super) fn time_of(count: &Movement) -> CountTime {
    match (recorded_time(count), count.fact().and_then(|fact| fact.occurred_at)) {
        (Some(time), _) => time,
        (None, Some(at)) => CountTime::Placed { at, through: count.seq, is_named: false },
        (None, None) => CountTime::Committed { seq: count.seq, at: count.at, at_utc: count.at_utc },
    }
}

/// Whether the count `other` overrides `count`. The one taken later wins. On a tie, or if the one that arrived later has no recorded time,
/// the one that arrived later wins.
fn supersedes(other: &Movement, count: &Movement, head: RowHead) -> bool {
    if other.seq > count.seq {
        recorded_time(other).is_none() || !time_of(other).is_before(time_of(count), head.clock)
    } else {
        recorded_time(count).is_some() && time_of(count).is_before(time_of(other), head.clock)
    }
}

/// Describes when `change` occurred, for comparison with a count. A reversal is dated like the movement that it reverses.
fn occurrence<E>(change: &Movement, read: &mut impl ReadLedger<E>) -> Result<Original, Stop<E>> {
    let mut original = Original::of(change, None, false).with_rebooking_fields(change);
    if let Some(reversal) = change.reversal() {
        (original.seq, original.committed_at) = (reversal.of, reversal.occurred_at);
        original.tagged.is_sale_on_books = match read(reversal.of) {
            Err(Stop::OutOfReach) => false,
            record => record?.movement().is_some_and(Movement::is_sale_on_books),
        };
    }
    Ok(original)
}
