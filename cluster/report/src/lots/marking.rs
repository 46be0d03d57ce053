//! Says which mark a movement makes, changes or withdraws, and what it does to a lot's block.

use holdfast_model::{
    Cause, CountTime, EventId, HoldId, Lot, Movement, MovementKind, NotePurpose, ReasonCode, UNIT_CONVERSION,
    UtcMillis, spelling_key,
};
use xxhash_rust::xxh3::xxh3_64;

use super::history::{History, LotBlock, Mark, MarkKind, Position};
use super::shelf::is_same;
use crate::Lookup;
use crate::books::is_return;
use crate::day::occurred;

/// The most ended blocks that a row remembers, in case a write-off is reversed.
const MAX_ENDED_BLOCKS: usize = 8;

fn hash_of(event: Option<&EventId>) -> u64 {
    event.map_or(0, |id| xxh3_64(id.as_str().as_bytes()))
}

pub(super) fn hold_of(movement: &Movement) -> Option<HoldId> {
    if let Cause::Hold { hold, .. } = movement.cause { Some(hold) } else { None }
}

/// Where a change of the stock that `movement` has posted at the time `at` lies among the row's others.
pub(super) fn position_of_change(movement: &Movement, at: UtcMillis) -> Position {
    let is_stated = movement.fact().is_some_and(|fact| fact.occurred_at.is_some());
    match movement.goods_moved() {
        _ if !is_stated && at == occurred(movement) => Position::committed(at, movement.seq),
        0 => Position(at, Position::COUNT),
        1.. => Position(at, Position::ARRIVAL),
        _ => Position(at, Position::DEPARTURE),
    }
}

/// The mark that a movement makes by itself, if any. Its `before` is not set yet.
pub(super) fn mark_of(movement: &Movement, lookup: &impl Lookup) -> Option<Mark> {
    let note = movement.lot_note();
    let has_lots = note.is_some_and(|note| !note.lots.is_empty());
    let sale = || MarkKind::Sale(note.and_then(|note| note.order_reporter));
    let (mut position, mut qty) = (None, movement.goods_moved().unsigned_abs());
    let mut transfer = if let Cause::Transfer { transfer } = movement.cause { Some(transfer) } else { None };
    let mut event = movement.event();
    let kind = match movement.kind {
        MovementKind::Received if is_return(movement) => MarkKind::Return,
        MovementKind::Received | MovementKind::TransferIn => MarkKind::Arrival,
        MovementKind::TransferOut => MarkKind::Shipment,
        MovementKind::Counted
            if movement.reason.as_ref().is_some_and(|it| it.as_str() == UNIT_CONVERSION) =>
        {
            qty = lookup.conversion(&movement.item)?.factor;
            MarkKind::Conversion
        }
        _ if !has_lots => return None,
        MovementKind::Expected => MarkKind::Announcement,
        MovementKind::Sold | MovementKind::Confirmed => sale(),
        MovementKind::Adjusted if movement.qty > 0 => MarkKind::Arrival,
        MovementKind::Adjusted | MovementKind::WrittenOff => MarkKind::WriteOff,
        MovementKind::Counted => {
            let count = movement.tagged()?.count?;
            qty = count.counted;
            position = Some(match count.time {
                CountTime::Committed { seq, at_utc, .. } => Position::committed(at_utc, seq),
                _ => Position(occurred(movement), Position::COUNT),
            });
            MarkKind::Check
        }
        MovementKind::Policy => {
            let NotePurpose::Paired { is_arrival, event: named, occurred_at, transfer: of } =
                note?.purpose.as_ref()?
            else {
                return None;
            };
            (event, transfer) = (named.as_ref(), *of);
            position = occurred_at
                .map(|at| Position(at, if *is_arrival { Position::ARRIVAL } else { Position::DEPARTURE }));
            if *is_arrival { MarkKind::Arrival } else { sale() }
        }
        _ => return None,
    };
    let lots = note.map_or_default(|note| note.lots.clone());
    let mark = Mark { qty, transfer, event: hash_of(event), ..blank_mark(movement, kind, lots) };
    Some(Mark { position: position.unwrap_or(mark.position), ..mark })
}

pub(super) fn blank_mark(movement: &Movement, kind: MarkKind, lots: Vec<(Lot, u64)>) -> Mark {
    Mark {
        position: position_of_change(movement, occurred(movement)),
        kind,
        before: 0,
        qty: movement.goods_moved().unsigned_abs(),
        lots,
        is_withdrawn: false,
        is_from_store: movement.kind == MovementKind::TransferIn,
        cargo: Vec::new(),
        transfer: None,
        reference: movement.reference.as_ref().map_or(0, |it| xxh3_64(spelling_key(it.as_str()).as_bytes())),
        event: hash_of(movement.event()),
        seq: movement.seq,
        recorded_at: movement.at_utc,
    }
}

/// The row's previous movement, if the same command has booked it.
fn previous_of_command(movement: &Movement, lookup: &impl Lookup) -> Option<Movement> {
    movement.tagged()?.first_seq.filter(|first| *first <= movement.prev_seq)?;
    lookup.movement(movement.prev_seq)
}

/// Whether a movement may withdraw the lots of an earlier one, or restore them.
pub(super) fn may_revise(movement: &Movement, has_withdrawn: bool) -> bool {
    movement.reversal().is_some()
        || (has_withdrawn && movement.event().is_some())
        || matches!(
            movement.lot_note().and_then(|note| note.purpose.as_ref()),
            Some(NotePurpose::Void { .. })
        )
}

impl History {
    /// Withdraws the mark that a movement reverses or voids, or restores that of an event which is booked again after a void.
    pub(super) fn revise(&mut self, movement: &Movement, lookup: &impl Lookup) {
        let (event, is_withdrawn) =
            match (movement.reversal(), movement.lot_note().and_then(|note| note.purpose.as_ref())) {
                (Some(reversal), _) => {
                    let is_rebooked = movement.reason_code() == Some(ReasonCode::Matched);
                    for mark in self.marks.iter_mut().filter(|it| it.seq == reversal.of) {
                        mark.is_withdrawn |= !is_rebooked;
                        mark.qty = if mark.kind == MarkKind::Check { mark.qty } else { 0 };
                    }
                    let original = lookup.movement(reversal.of).filter(|_| !is_rebooked);
                    (hash_of(original.as_ref().and_then(Movement::event)), true)
                }
                (None, Some(NotePurpose::Void { event, is_voided })) => (hash_of(Some(event)), *is_voided),
                (None, _) => (hash_of(movement.event()), false),
            };
        for mark in self.marks.iter_mut().filter(|it| event != 0 && it.event == event) {
            mark.is_withdrawn = is_withdrawn;
        }
    }

    /// The units in all blocks of `lot`.
    pub(super) fn blocked(blocks: &[LotBlock], lot: &Lot) -> u64 {
        blocks.iter().filter(|block| is_same(&block.lot, lot)).map(|block| block.open).sum()
    }

    /// Notes the block that a movement creates for a lot: one that names it, or one in which goods of a single lot arrive.
    pub(super) fn note_new_block(&mut self, movement: &Movement, lookup: &impl Lookup) {
        let only_lot = |arrival: &Movement| {
            let mark = self.marks.iter().rfind(|it| {
                it.seq == arrival.seq && matches!(it.kind, MarkKind::Arrival | MarkKind::Return)
            })?;
            match (&mark.lots[..], &mark.cargo[..]) {
                ([(lot, _)], _) => Some(lot.clone()),
                ([], [cargo]) => Some(cargo.lot.clone()),
                _ => None,
            }
        };
        let found = || match (movement.kind, movement.lot_note()) {
            (MovementKind::Blocked, Some(note)) => {
                Some((movement.clone(), note.lots.first()?.0.clone(), note.cause))
            }
            (MovementKind::Blocked, None) => {
                Some((movement.clone(), only_lot(&previous_of_command(movement, lookup)?)?, None))
            }
            _ => Some((
                previous_of_command(movement, lookup).filter(|it| it.kind == MovementKind::Blocked)?,
                only_lot(movement)?,
                None,
            )),
        };
        let Some((blocked, lot, cause)) = found() else { return };
        if let Some(hold) = hold_of(&blocked).filter(|hold| self.blocks.iter().all(|it| it.hold != *hold)) {
            let mut excess =
                self.blocks.iter().filter(|it| it.open == 0).count().saturating_sub(MAX_ENDED_BLOCKS);
            self.blocks.retain(|it| it.open > 0 || excess.checked_sub(1).map(|less| excess = less).is_none());
            self.blocks.push(LotBlock { hold, lot, cause, open: blocked.qty.unsigned_abs() });
            self.last_block = movement.seq;
        }
    }

    /// Applies a movement of a lot's block. Returns the mark that it makes because of that, if any.
    pub(super) fn change_block(&mut self, movement: &Movement, lookup: &impl Lookup) -> Option<Mark> {
        let block = self.blocks.iter_mut().find(|it| Some(it.hold) == hold_of(movement))?;
        let qty = movement.qty.unsigned_abs();
        block.open = match movement.kind {
            // The merge's last movement takes the block to the other row.
            _ if movement.reason_code() == Some(ReasonCode::Merged) => return None,
            MovementKind::Released | MovementKind::WrittenOff => block.open.saturating_sub(qty),
            MovementKind::Reversed if movement.reversal()?.reopened.is_some() => block.open + qty,
            _ => return None,
        };
        let (lot, is_leaders) = (block.lot.clone(), block.cause.is_some());
        self.last_block = movement.seq;
        if movement
            .lot_note()
            .is_some_and(|note| note.cause.is_some() || movement.kind == MovementKind::WrittenOff)
        {
            return None;
        }
        match movement.kind {
            MovementKind::WrittenOff => {
                let event = hash_of(movement.event());
                let is_rebooked = event != 0 && self.marks.iter().any(|it| it.event == event);
                (!is_rebooked).then(|| blank_mark(movement, MarkKind::WriteOff, vec![(lot, qty)]))
            }
            MovementKind::Released => {
                // Blocked goods that are shipped leave their block just after their departure.
                let shipment = self
                    .marks
                    .iter_mut()
                    .find(|it| it.seq == movement.prev_seq && it.kind == MarkKind::Shipment);
                let is_shipped = || {
                    lookup
                        .movement(movement.prev_seq)
                        .is_some_and(|it| it.at == movement.at && it.qty == movement.qty)
                };
                if let Some(shipment) = shipment.filter(|_| is_shipped()) {
                    if shipment.lots.is_empty() {
                        shipment.lots = vec![(lot, qty)];
                    }
                    return None;
                }
                let left = Self::blocked(&self.blocks, &lot);
                is_leaders.then(|| blank_mark(movement, MarkKind::Search, vec![(lot, left)]))
            }
            _ => None,
        }
    }
}
