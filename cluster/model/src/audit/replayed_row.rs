//! Replays one row's movements, for both kinds of replay. This shares only the row type with `commands`, which wrote the movements, so an
//! audit finds bugs in either.
//!
//! *Stranded* units are those that model version 7 booked onto a removed row.

use crate::collections::u56::{TooLarge, U56};
use crate::tables::Row;
use crate::tables::rows::Number;
use crate::tables::rows::extras::RowExtra;
use crate::{Cause, Movement, MovementDetail, MovementKind, Seq};

/// A row as rebuilt from the ledger.
#[derive(Clone)]
pub(super) struct ReplayedRow {
    pub row: Row,
    pub extra: RowExtra,
    /// Whether the ledger contains the row's first movement.
    pub whole: bool,
    /// Whether the trimmed ledger leaves open if the row still exists. A first `Retired` movement retires a row and a second removes it, so
    /// a single retained one is ambiguous. So are movements that may all be those of stranded units.
    pub maybe_gone: bool,
}

impl ReplayedRow {
    /// An empty row, ready for its `Created` movement.
    fn new(names: (u32, u32), number: Number) -> Self {
        Self { row: Row::new(names, number, 0), extra: RowExtra::default(), whole: true, maybe_gone: false }
    }

    /// A row that the ledger has not mentioned so far.
    pub fn absent(names: (u32, u32)) -> Self {
        let mut absent = Self::new(names, Number::default());
        absent.row.removed = true;
        absent
    }

    /// Validates and applies the row's next movement in a ledger that starts at `first`. A `Created` movement resets the row and takes
    /// `next_number`. If the row's earlier movements were trimmed, its balances are first derived from this one.
    pub fn apply(&mut self, movement: &Movement, first: Seq, next_number: &mut Number) -> Result<(), String> {
        // Model version 7 can book onto a removed row. The audit of the state reports such units until they are restored.
        let may_be_stranded = matches!(
            movement.kind,
            MovementKind::TransferIn
                | MovementKind::Blocked
                | MovementKind::Released
                | MovementKind::WrittenOff
        ) && (self.row.removed || self.maybe_gone);
        let is_stranded = may_be_stranded && self.row.removed && movement.prev_seq.0 == self.row.last_seq;
        if movement.kind == MovementKind::Created {
            if !self.row.removed && !self.maybe_gone {
                return Err("the row already exists".to_owned());
            }
            *self = Self::new(self.names(), *next_number);
            // Stranded blocks outlive their row.
            self.extra.blocked = extra_after(movement).blocked;
            *next_number = next_number.next();
        } else if self.row.removed {
            // A row can be missing here only if its earlier movements were trimmed, or if this one strands units on it.
            if movement.prev_seq == Seq(0) || (movement.prev_seq >= first && !is_stranded) {
                return Err("the row does not exist".to_owned());
            }
            *self = Self::before(self.names(), movement).ok_or("its quantity is invalid")?;
        }
        if !self.whole {
            self.assume_original(movement);
        }
        let was_retired = self.row.retired;
        self.verify_and_advance(movement)?;
        self.maybe_gone |= may_be_stranded;
        // The first `Retired` movement retires a row, and the second removes it.
        self.row.removed = is_stranded || (movement.kind == MovementKind::Retired && was_retired);
        Ok(())
    }

    /// If `movement` is a reversal, sets the lifetime total that it lowers to its quantity. This is for rows whose totals are unknown,
    /// where the subtraction would otherwise underflow.
    pub fn assume_original(&mut self, movement: &Movement) {
        let total = reversed_total(&mut self.row, movement);
        if let (Some(total), Ok(qty)) = (total, movement.qty.unsigned_abs().try_into()) {
            *total = qty;
        }
    }

    /// The interned numbers of the row's store and item.
    pub fn names(&self) -> (u32, u32) {
        (self.row.store, self.row.item)
    }

    /// Reconstructs the balances that a row had before `movement`. Its lifetime totals are unknown.
    pub fn before(names: (u32, u32), movement: &Movement) -> Option<Self> {
        let (available, reserved) = effect(movement)?;
        let mut row = Row::new(names, Number::default(), 0);
        row.available = movement.available.checked_sub(available)?;
        row.reserved = movement.reserved.checked_add_signed(reserved.checked_neg()?)?;
        row.version = movement.version.checked_sub(1)?.try_into().ok()?;
        row.last_seq = movement.prev_seq.0;
        // The movement does not tell whether the units that it ends were committed or blocked, so assume that they were not.
        let mut extra = extra_after(movement);
        let qty = movement.qty.unsigned_abs();
        match movement.kind {
            MovementKind::Committed => extra.committed = extra.committed.checked_sub(qty)?,
            MovementKind::Blocked if movement.cause == Cause::Row => {}
            MovementKind::Blocked => extra.blocked = extra.blocked.checked_sub(qty)?,
            MovementKind::WrittenOff => extra.blocked = extra.blocked.checked_add(qty)?,
            MovementKind::Reversed => match reopened_kind(movement) {
                Some(MovementKind::Confirmed) => extra.committed = extra.committed.checked_sub(qty)?,
                Some(_) => extra.blocked = extra.blocked.checked_sub(qty)?,
                None => {}
            },
            _ => {}
        }
        Some(Self { row, extra, whole: false, maybe_gone: false })
    }

    /// Checks that `movement` continues the row's chain, applies it, and checks that the result is the balance that it states.
    fn verify_and_advance(&mut self, movement: &Movement) -> Result<(), String> {
        let row = &mut self.row;
        if movement.prev_seq.0 != row.last_seq || movement.version != row.version.get() + 1 {
            return Err(format!(
                "it does not follow the row's movement {}, version {}",
                row.last_seq,
                row.version.get()
            ));
        }
        change(row, movement).ok_or("its quantity is invalid")?;
        if (row.available, row.reserved) != (movement.available, movement.reserved) {
            return Err(format!("replay gives {} available and {} reserved", row.available, row.reserved));
        }
        row.version = movement.version.try_into().map_err(|error: TooLarge| error.to_string())?;
        row.last_seq = movement.seq.0;
        let before = std::mem::replace(&mut self.extra, extra_after(movement));
        if !is_possible_change(before, self.extra, movement) {
            return Err(format!(
                "it cannot follow {} committed, {} blocked and the low-stock level {:?}",
                before.committed, before.blocked, before.low_stock_at
            ));
        }
        self.maybe_gone = !self.whole && movement.kind == MovementKind::Retired;
        Ok(())
    }
}

/// The committed and blocked quantities and the low-stock level that a movement states for its row.
pub(super) fn extra_after(movement: &Movement) -> RowExtra {
    let extra = |detail: &MovementDetail| RowExtra {
        committed: detail.committed,
        blocked: detail.blocked,
        low_stock_at: detail.low_stock_at,
        preordered: movement.preordered(),
        signal_basis: movement.signal_basis(),
        planned_buffer: movement.planned_buffer(),
        ranking_buffer: movement.tagged().map_or(0, |tagged| tagged.ranking_buffer),
        sale_stopped: movement.is_sale_stopped(),
    };
    movement.detail.as_deref().map_or_default(extra)
}

/// Whether `movement` can change a row's committed and blocked quantities and its low-stock level from `before` to `after`.
fn is_possible_change(before: RowExtra, after: RowExtra, movement: &Movement) -> bool {
    let difference = |after: u64, before: u64| i128::from(after) - i128::from(before);
    let settings = |extra: RowExtra| RowExtra { committed: 0, blocked: 0, preordered: 0, ..extra };
    let change = (difference(after.committed, before.committed), difference(after.blocked, before.blocked));
    extra_changes(movement).any(|possible| possible == change)
        && (settings(before) == settings(after) || may_change_low_stock_level(movement))
}

/// The possible changes to a row's (committed, blocked) quantities. A release, for example, does not say which kind it freed.
pub(super) fn extra_changes(movement: &Movement) -> impl Iterator<Item = (i128, i128)> {
    let signs: &[(i128, i128)] = match movement.kind {
        MovementKind::Committed => &[(1, 0)],
        // The row reserves the units of its stranded blocks again.
        MovementKind::Blocked if movement.cause == Cause::Row => &[(0, 0)],
        MovementKind::Blocked => &[(0, 1)],
        MovementKind::WrittenOff => &[(0, -1)],
        MovementKind::Confirmed => &[(0, 0), (-1, 0)],
        MovementKind::Released => &[(0, 0), (-1, 0), (0, -1)],
        MovementKind::Reversed => match reopened_kind(movement) {
            Some(MovementKind::Confirmed) => &[(1, 0)],
            Some(_) => &[(0, 1)],
            None => &[(0, 0)],
        },
        _ => &[(0, 0)],
    };
    let qty = i128::from(movement.qty);
    signs.iter().map(move |(committed, blocked)| (committed * qty, blocked * qty))
}

/// For a reversal whose units are reserved again, the kind of its original.
fn reopened_kind(movement: &Movement) -> Option<MovementKind> {
    movement.reversal().filter(|reversal| reversal.reopened.is_some()).map(|reversal| reversal.kind)
}

/// The row's lifetime total that a movement of this kind increases, if it is one of the unsigned ones.
fn total_of(row: &mut Row, kind: MovementKind) -> Option<&mut U56> {
    match kind {
        MovementKind::Confirmed | MovementKind::Sold => Some(&mut row.sold),
        MovementKind::Received => Some(&mut row.received),
        MovementKind::TransferOut => Some(&mut row.transferred_out),
        MovementKind::TransferIn => Some(&mut row.transferred_in),
        _ => None,
    }
}

/// The lifetime total that a reversal lowers. `None` for other movements, and if the original was on a row that has been merged.
fn reversed_total<'a>(row: &'a mut Row, movement: &Movement) -> Option<&'a mut U56> {
    let is_own = movement.tagged().is_none_or(|tagged| !tagged.corrects_merged_row);
    total_of(row, movement.reversal().filter(|_| is_own)?.kind)
}

/// Whether `movement` may change a row's settings, such as its low-stock level. Any other movement must restate them unchanged.
pub(super) fn may_change_low_stock_level(movement: &Movement) -> bool {
    matches!(movement.kind, MovementKind::Policy | MovementKind::Retired)
}

/// A movement's changes to the available and reserved quantities, or `None` if its quantity is invalid.
fn effect(movement: &Movement) -> Option<(i64, i64)> {
    let qty = movement.qty;
    let possible = match movement.kind {
        MovementKind::Adjusted | MovementKind::Counted | MovementKind::Expected | MovementKind::Shortfall => {
            true
        }
        MovementKind::Policy | MovementKind::Retired | MovementKind::Reactivated => qty == 0,
        MovementKind::Reversed => match (movement.reversal()?.kind, reopened_kind(movement)) {
            (MovementKind::Confirmed | MovementKind::WrittenOff, _)
            | (MovementKind::Sold | MovementKind::TransferOut, None) => qty > 0,
            (MovementKind::Received | MovementKind::TransferIn, None) => qty < 0,
            (MovementKind::Adjusted, None) => qty != 0,
            (MovementKind::Counted, None) => true,
            _ => false,
        },
        _ => qty >= 0,
    };
    if !possible {
        return None;
    }
    Some(match movement.kind {
        MovementKind::Created
        | MovementKind::Received
        | MovementKind::Adjusted
        | MovementKind::Counted
        | MovementKind::TransferIn => (qty, 0),
        MovementKind::Reversed if reopened_kind(movement).is_some() => (0, qty),
        MovementKind::Reversed => (qty, 0),
        MovementKind::Sold | MovementKind::TransferOut => (-qty, 0),
        MovementKind::Reserved | MovementKind::Blocked => (-qty, qty),
        MovementKind::Confirmed | MovementKind::WrittenOff => (0, -qty),
        MovementKind::Released | MovementKind::Expired => (qty, -qty),
        MovementKind::Extended
        | MovementKind::Shortfall
        | MovementKind::Policy
        | MovementKind::Retired
        | MovementKind::Reactivated
        | MovementKind::Committed
        | MovementKind::Expected => (0, 0),
    })
}

/// Applies a movement to a row's balances and totals. Returns `None` if the movement is invalid.
fn change(row: &mut Row, movement: &Movement) -> Option<()> {
    let (available, reserved) = effect(movement)?;
    row.available = row.available.checked_add(available)?;
    row.reserved = row.reserved.checked_add_signed(reserved)?;
    let (signed, qty) = (movement.qty, movement.qty.unsigned_abs());
    let add = |sum: &mut U56| {
        *sum = sum.get().checked_add(qty)?.try_into().ok()?;
        Some(())
    };
    match movement.kind {
        MovementKind::Created => add(&mut row.opening),
        MovementKind::Confirmed
        | MovementKind::Sold
        | MovementKind::Received
        | MovementKind::TransferOut
        | MovementKind::TransferIn => add(total_of(row, movement.kind)?),
        MovementKind::Reversed => match reversed_total(row, movement) {
            Some(total) => total.get().checked_sub(qty)?.try_into().ok().map(|lowered| *total = lowered),
            None if movement.withdraws_count() => {
                row.counted.checked_add(signed).map(|sum| row.counted = sum)
            }
            None => row.adjusted.checked_add(signed).map(|sum| row.adjusted = sum),
        },
        MovementKind::Adjusted => row.adjusted.checked_add(signed).map(|sum| row.adjusted = sum),
        MovementKind::WrittenOff => row.adjusted.checked_sub(signed).map(|sum| row.adjusted = sum),
        MovementKind::Counted => row.counted.checked_add(signed).map(|sum| row.counted = sum),
        MovementKind::Policy => {
            let Cause::Policy(policy) = movement.cause else { return None };
            policy.is_possible().then(|| row.set_policy(policy))
        }
        MovementKind::Retired => {
            row.retired = true;
            Some(())
        }
        MovementKind::Reactivated => {
            row.retired = false;
            Some(())
        }
        MovementKind::Reserved
        | MovementKind::Released
        | MovementKind::Expired
        | MovementKind::Extended
        | MovementKind::Shortfall
        | MovementKind::Committed
        | MovementKind::Blocked
        | MovementKind::Expected => Some(()),
    }
}
