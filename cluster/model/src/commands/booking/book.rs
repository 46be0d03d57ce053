//! Booking a movement, which is the only way to change a row.

use super::live_row::LiveRow;
use super::step::{ArrivalChange, Crossing};
use crate::commands::prelude::*;
use crate::tables::Row;
use crate::tables::rows::extras::RowExtra;
use crate::types::replies::detail::MovementExtension;
use crate::{Movement, MovementDetail, TaggedMovement};

/// The kind, quantity and cause of a movement.
type Booking = (MovementKind, i64, Cause);

impl Inventory {
    /// Applies a movement to a row's balances, and appends the movement to the entry's ledger records.
    pub(crate) fn book(&mut self, step: &mut Step, by: Attribution<'_>, ix: LiveRow, booking: Booking) {
        self.book_with(step, by, ix, booking, |_, _| {});
    }

    /// Like [`Self::book`], but also applies `change` to the row and to its *extra*, the fields that most rows leave at their defaults.
    pub(crate) fn book_with(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: LiveRow,
        (kind, qty, cause): Booking,
        change: impl FnOnce(&mut Row, &mut RowExtra),
    ) {
        use MovementKind::{Counted, Received, Reversed, TransferIn};
        let (ix, seq) = (ix.slot(), self.clock.last_seq.next());
        #[cfg(feature = "planted-bugs")]
        let seq = match crate::planted::is(crate::planted::Bug::SkippedSequence) && seq.0.is_multiple_of(40) {
            true => seq.next(),
            false => seq,
        };
        self.clock.last_seq = seq;
        // Change the row, and with it the undo log, the digest and the indexes.
        let names = self.row_names(ix);
        let row = self.rows.get_mut(ix);
        self.undo.push(|| Undo::Row(ix, row.clone()));
        let old_extra = self.extras.get(ix);
        let (mut extra, level_before) = (old_extra, old_extra.level(row));
        let prev_seq = Seq(row.last_seq);
        // A new row is not yet part of the digest.
        let before = if prev_seq == Seq(0) { 0 } else { row.digest(names) };
        let (available_before, had_supply) = (row.available, row.has_supply());
        apply_movement(row, &mut extra, kind, qty);
        change(row, &mut extra);
        if available_before.min(row.available) < 0 {
            self.oversold.changed.insert(ix);
        }
        // Pre-ordered units never exceed the row's shortage, so a movement that reduces the shortage supplies some of them.
        let supplied = extra.preordered.saturating_sub(row.shortage());
        extra.preordered -= supplied;
        row.version += 1;
        row.last_seq = seq.0;
        self.sums.stock = self.sums.stock.wrapping_sub(before).wrapping_add(row.digest(names));
        if row.has_supply() != had_supply {
            self.rows.index_supply(ix);
        }
        if extra != old_extra {
            self.set_extra(ix, extra);
        }
        let row = self.rows.get(ix);
        debug_assert_eq!(
            i128::from(row.on_hand()),
            row.accounted(),
            "a row's totals add up to on hand: {row:?}"
        );
        // Model version 7 strands units on removed rows, and the repair takes them from there.
        let may_strand = || !self.rules().removed_rows_return || by.code == Some(ReasonCode::Repair);
        debug_assert!(!row.removed || may_strand(), "a removed row has no movements");
        debug_assert!(
            extra.committed + extra.blocked <= row.reserved || may_strand(),
            "committed and blocked units are reserved: {extra:?}, {row:?}"
        );
        // Note what the end of the command needs for stock signals and for notices of double receipts.
        let level = extra.level(row);
        if level != level_before && self.rules().stock_signals {
            step.crossings.push(Crossing {
                row: row.number,
                record: step.records.len(),
                before: level_before,
                after: level,
            });
        }
        if matches!(kind, Received | TransferIn | Reversed | Counted) && self.rules().filed_reports {
            let change = ArrivalChange::Movement { record: step.records.len(), reporter: by.reporter };
            step.arrival_changes.push((ix, change));
        }
        // Append the movement. It states the sellable quantity only where that differs from `available`.
        let at = self.clock.now;
        let sellable = Some(if extra.sale_stopped { 0 } else { row.offered() })
            .filter(|&units| units != row.available && self.rules().sellable_on_movements);
        step.records.push(Record::Movement(Movement {
            seq,
            at,
            at_utc: at.to_utc(self.clock.utc_offset_ms.unwrap_or_default()),
            kind,
            store: self.stores.text(row.store).clone(),
            item: self.items.text(row.item).clone(),
            qty,
            available: row.available,
            reserved: row.reserved,
            version: row.version.get(),
            prev_seq,
            cause,
            actor: by.actor.cloned(),
            reason: by.reason.cloned(),
            reference: by.reference.cloned(),
            detail: movement_detail(&extra, supplied),
        }));
        if sellable.is_some() {
            self.tag_last(step, |tagged| tagged.sellable = sellable);
        }
        if by.recorded_reporter.is_some() && self.rules().reporters_on_movements {
            self.tag_last(step, |tagged| tagged.reporter = by.recorded_reporter);
        }
        if kind == Received && by.cost.is_some() {
            self.tag_last(step, |tagged| tagged.cost = by.cost.copied());
        }
        if extra.ranking_buffer > 0 {
            self.tag_last(step, |tagged| tagged.ranking_buffer = extra.ranking_buffer);
        }
        if extra.sale_stopped {
            self.tag_last(step, |tagged| tagged.sale_stopped = true);
        }
        if let Some(code) = by.code {
            self.tag_last(step, |tagged| tagged.set_reason_code(code));
        }
    }

    /// Changes a row's additional fields and updates the digest. The row's latest movement must state the result.
    pub(crate) fn set_extra(&mut self, ix: RowSlot, extra: RowExtra) {
        let (old, names) = (self.extras.get(ix), self.row_names(ix));
        self.undo.push(|| Undo::RowExtra(ix, old));
        self.extras.set(ix, extra);
        if extra.preordered != old.preordered {
            self.oversold.changed.insert(ix);
        }
        self.sums.stock = self.sums.stock.wrapping_sub(old.digest(names)).wrapping_add(extra.digest(names));
    }

    /// Refuses a movement of unreserved units that would take a balance or a lifetime total of its row beyond `MAX_TOTAL`.
    pub(crate) fn check_bookable(&self, ix: RowSlot, kind: MovementKind, qty: i64) -> Result<(), Refusal> {
        let row = self.rows.get(ix);
        let (delta, total) = match kind {
            MovementKind::Sold => (-qty, signed(row.sold.get())),
            MovementKind::TransferOut => (-qty, signed(row.transferred_out.get())),
            MovementKind::Received => (qty, signed(row.received.get())),
            MovementKind::TransferIn => (qty, signed(row.transferred_in.get())),
            MovementKind::Counted => (qty, row.counted),
            _ => (qty, row.adjusted),
        };
        self.check_overflow(ix, delta, total.saturating_add(qty).unsigned_abs())
    }

    /// Refuses a change if it would take a row beyond `MAX_TOTAL`. `delta` is the change to the balances, and `sum` is the new
    /// value of the affected lifetime total.
    pub(crate) fn check_overflow(&self, ix: RowSlot, delta: i64, sum: u64) -> Result<(), Refusal> {
        let fits = self.rows.get(ix).can_change_by(delta) && sum <= MAX_TOTAL;
        if fits { Ok(()) } else { Err(out_of_range(self.row_key(ix))) }
    }

    /// Sets optional (tagged) fields of the movement that was just booked. Movements have none before model version 8.
    pub(crate) fn tag_last(&self, step: &mut Step, change: impl FnOnce(&mut TaggedMovement)) {
        if self.rules().linked_movements {
            step.change_last_movement(|movement| change(movement.tagged_mut()));
        }
    }
}

/// The detail that states a row's `extra` and the pre-ordered units that a movement has `supplied`, or `None` if all are at the default.
#[inline]
fn movement_detail(extra: &RowExtra, supplied: u64) -> Option<Box<MovementDetail>> {
    if *extra == RowExtra::default() && supplied == 0 {
        return None;
    }
    let RowExtra { committed, blocked, low_stock_at, planned_buffer, .. } = *extra;
    let promises = extra.promises().or_else(|| (supplied > 0 || planned_buffer > 0).then(Default::default));
    let extension = promises.map(|promises| {
        Box::new(MovementExtension { promises, supplied, planned_buffer, ..Default::default() })
    });
    Some(Box::new(MovementDetail { committed, blocked, low_stock_at, extension, ..Default::default() }))
}

/// Changes a row's balances (first match) and its lifetime totals (second match) for a movement of `qty` units.
#[inline]
fn apply_movement(row: &mut Row, extra: &mut RowExtra, kind: MovementKind, qty: i64) {
    use MovementKind as Kind;
    let units = qty.unsigned_abs();
    debug_assert!(
        qty >= 0
            || matches!(
                kind,
                Kind::Adjusted | Kind::Counted | Kind::Expected | Kind::Reversed | Kind::Shortfall
            ),
        "the kind {kind:?} gives the direction of its {qty} units"
    );
    match kind {
        Kind::Reserved | Kind::Blocked => {
            (row.available, row.reserved) = (row.available - qty, row.reserved + units);
        }
        Kind::Released | Kind::Expired => {
            (row.available, row.reserved) = (row.available + qty, row.reserved - units);
        }
        Kind::Confirmed | Kind::WrittenOff => row.reserved -= units,
        Kind::Sold | Kind::TransferOut => row.available -= qty,
        Kind::Received | Kind::TransferIn | Kind::Adjusted | Kind::Counted => row.available += qty,
        Kind::Retired | Kind::Reactivated => row.retired = kind == Kind::Retired,
        Kind::Committed => extra.committed += units,
        Kind::Created | Kind::Extended | Kind::Shortfall | Kind::Policy | Kind::Expected | Kind::Reversed => {
        }
    }
    match kind {
        Kind::Sold | Kind::Confirmed => row.sold += units,
        Kind::Received => row.received += units,
        Kind::TransferIn => row.transferred_in += units,
        Kind::TransferOut => row.transferred_out += units,
        Kind::Adjusted => row.adjusted += qty,
        Kind::Counted => row.counted += qty,
        Kind::Blocked => extra.blocked += units,
        Kind::WrittenOff => (row.adjusted, extra.blocked) = (row.adjusted - qty, extra.blocked - units),
        _ => {}
    }
}

pub fn out_of_range(row: RowKey) -> Refusal {
    Refusal::QuantityOutOfRange { row: Some(row) }
}
