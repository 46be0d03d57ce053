//! Creates and adjusts rows for [`Inventory::perform`], and holds the rules for facts under model versions 1 and 2.
//!
//! Those versions apply facts in arrival order, which is wrong for late ones. They must not change: old log entries and backups
//! replay under them. `facts` has the current rules and calls these for the older versions.

use super::lines::MergedLine;
use super::step::{Attribution, RowName, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::rows::{Row, signed, spread};
use crate::inventory::tables::undo::Undo;
use crate::{CatalogRefusal, Cause, CountBasis, Event, MAX_TOTAL, MovementKind, Quantity, Refusal, RowKey};

impl Inventory {
    pub(super) fn create_sku(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
        opening: u64,
    ) -> Decision {
        if let Some(ix) = self.find_row(name.store, name.item) {
            let current_version = self.rows.get(ix).version.get();
            return Err(Refusal::SkuExists { row: name.key(), current_version });
        }
        if self.catalog.components(name.item).is_some() {
            return Err(CatalogRefusal::IsKit(name.item.clone()).into());
        }
        if opening > MAX_TOTAL {
            return Err(out_of_range(name.key()));
        }
        Ok(Success::applied(OutcomeRef::Row(self.create_row(step, by, name, opening))))
    }

    /// Finds a row, or creates an empty one for goods that have turned up in a store without it.
    pub(super) fn row_or_create(&mut self, step: &mut Step, by: Attribution<'_>, name: RowName<'_>) -> u32 {
        self.find_row(name.store, name.item).unwrap_or_else(|| self.create_row(step, by, name, 0))
    }

    /// Refuses the lines of items that no store has ever had.
    pub(super) fn check_items_are_known(&self, lines: &[MergedLine<'_>]) -> Result<(), Refusal> {
        let unknown = lines.iter().filter(|merged| self.items.find(merged.line.item.as_str()).is_none());
        let rows: Vec<RowKey> = unknown.map(MergedLine::key).collect();
        if rows.is_empty() { Ok(()) } else { Err(Refusal::UnknownItem { rows, omitted: 0 }) }
    }

    pub(super) fn create_row(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
        opening: u64,
    ) -> u32 {
        let (store, item) = (self.stores.intern(name.store), self.items.intern(name.item));
        let hash = spread(store, self.items.hash(item));
        self.undo.push(|| match self.rows.find(hash, |old| (old.store, old.item) == (store, item)) {
            Some(removed) => Undo::Row(removed, self.rows.get(removed).clone()),
            None => Undo::RowAdded,
        });
        let ix = self.rows.create(hash, (store, item), opening);
        self.book(step, by, ix, (MovementKind::Created, signed(opening), Cause::Row), |_| {});
        ix
    }

    pub(super) fn adjust(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
        delta: i64,
        expected_version: Option<u64>,
    ) -> Decision {
        if delta == 0 {
            return Err(out_of_range(name.key()));
        }
        let ix = self.known_row(name)?;
        self.check_version(ix, expected_version)?;
        let fits = |row: &Row| delta > 0 || row.available.saturating_add(delta) >= 0;
        if !step.is_fact() && !fits(self.rows.get(ix)) {
            let available = self.rows.get(ix).available.saturating_add_unsigned(self.due_on(ix));
            if available.saturating_add(delta) < 0 {
                return Err(Refusal::BelowZero { available, delta });
            }
            // Expiring holds increments the row's version, which is why `expected_version` was checked first.
            self.expire_due_on(step, ix, fits);
        }
        let row = self.rows.get(ix);
        let adjusted = row.adjusted.saturating_add(delta);
        self.check_overflow(ix, delta, adjusted.unsigned_abs())?;
        self.book(step, by, ix, (MovementKind::Adjusted, delta, Cause::Row), |row| {
            row.available += delta;
            row.adjusted = adjusted;
        });
        Ok(Success::applied(OutcomeRef::Row(ix)))
    }

    pub(super) fn count_in_arrival_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
        counted: u64,
        as_of: Option<&CountBasis>,
        event: Option<&Event>,
    ) -> Decision {
        let ix = self.known_row(name)?;
        let row = self.rows.get(ix);
        let then = match as_of {
            None => row.on_hand(),
            Some(basis) => self.on_hand_at(name, basis)?,
        };
        if counted > MAX_TOTAL || then.unsigned_abs() > MAX_TOTAL {
            return Err(out_of_range(name.key()));
        }
        let correction = signed(counted) - then;
        let sum = row.counted + correction;
        self.check_overflow(ix, correction, sum.unsigned_abs())?;
        self.book(step, by, ix, (MovementKind::Counted, correction, cause_of(event)), |row| {
            row.available += correction;
            row.counted = sum;
        });
        Ok(Success::applied(OutcomeRef::Row(ix)))
    }

    /// The row's on-hand quantity when a stock count was taken, as the leader recorded it in `basis`. Refuses if the count's
    /// sequence number is uncommitted or trimmed from the ledger, or if the row did not exist then.
    fn on_hand_at(&self, name: RowName<'_>, basis: &CountBasis) -> Result<i64, Refusal> {
        let (last, oldest) = (self.clock.last_seq, self.clock.ledger_start);
        if basis.seq > last {
            return Err(Refusal::SeqAhead { last });
        }
        if basis.seq.next() < oldest {
            return Err(Refusal::CursorCompacted { oldest });
        }
        basis.on_hand.ok_or_else(|| Refusal::UnknownItem { rows: vec![name.key()], omitted: 0 })
    }

    pub(super) fn sell_in_arrival_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
        qty: Quantity,
        event: Option<&Event>,
    ) -> Decision {
        let ix = self.known_row(name)?;
        let qty = qty.get();
        self.check_overflow(ix, -signed(qty), self.rows.get(ix).sold.get() + qty)?;
        self.book(step, by, ix, (MovementKind::Sold, signed(qty), cause_of(event)), |row| {
            row.available -= signed(qty);
            row.sold += qty;
        });
        Ok(Success::applied(OutcomeRef::Row(ix)))
    }

    pub(super) fn receive_in_arrival_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
        qty: Quantity,
        event: Option<&Event>,
    ) -> Decision {
        let ix = self.known_row(name)?;
        let qty = qty.get();
        self.check_overflow(ix, signed(qty), self.rows.get(ix).received.get() + qty)?;
        self.book(step, by, ix, (MovementKind::Received, signed(qty), cause_of(event)), |row| {
            row.available += signed(qty);
            row.received += qty;
        });
        Ok(Success::applied(OutcomeRef::Row(ix)))
    }

    pub(super) fn known_row(&self, name: RowName<'_>) -> Result<u32, Refusal> {
        self.find_row(name.store, name.item)
            .ok_or_else(|| Refusal::UnknownItem { rows: vec![name.key()], omitted: 0 })
    }

    pub(super) fn check_version(&self, ix: u32, expected: Option<u64>) -> Result<(), Refusal> {
        let current_version = self.rows.get(ix).version.get();
        match expected {
            Some(expected) if expected != current_version => {
                Err(Refusal::VersionConflict { current_version })
            }
            _ => Ok(()),
        }
    }

    /// Refuses a change if it would take a row beyond `MAX_TOTAL`. `delta` is the change to the balances, and `sum` is the new
    /// value of the affected lifetime total.
    pub(super) fn check_overflow(&self, ix: u32, delta: i64, sum: u64) -> Result<(), Refusal> {
        if self.rows.get(ix).can_change_by(delta) && sum <= MAX_TOTAL {
            Ok(())
        } else {
            Err(out_of_range(self.row_key(ix)))
        }
    }
}

pub(super) fn out_of_range(row: RowKey) -> Refusal {
    Refusal::QuantityOutOfRange { row: Some(row) }
}

fn cause_of(event: Option<&Event>) -> Cause {
    event.map_or(Cause::Row, |event| Cause::Event { event: event.id.clone() })
}
