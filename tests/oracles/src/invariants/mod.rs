//! The six invariants of the model, one per module. They use only public reads and ledger records, and share no code with the model's
//! own audit, which must agree with them.

mod ledger;
mod one_effect;
mod one_end;
mod orders;
mod reserved;
mod sums;

use std::collections::BTreeSet;

use holdfast_model::{
    Applied, Cause, Entry, HoldId, HoldView, Inventory, Movement, OrderId, OrderView, Record, RowKey,
    RowView, TransferId, TransferView,
};

/// Checks the invariants of one inventory after each entry, starting with its first.
#[derive(Default)]
pub struct Witness {
    records: Vec<Record>,
    /// The stock movements in `records`.
    ledger: Vec<Movement>,
    rows: BTreeSet<RowKey>,
    holds: BTreeSet<HoldId>,
    transfers: BTreeSet<TransferId>,
    orders: BTreeSet<OrderId>,
    order_events: orders::Orders,
    balances: ledger::Balances,
    ends: one_end::Ends,
    effects: one_effect::Effects,
}

/// The records and views that are visible after an entry.
struct ObservedState<'a> {
    ledger: &'a [Movement],
    /// The movements that the entry wrote.
    new_movements: &'a [Movement],
    all_records: &'a [Record],
    /// The records that the entry wrote.
    records: &'a [Record],
    rows: Vec<RowView>,
    holds: Vec<HoldView>,
    transfers: Vec<TransferView>,
    orders: Vec<OrderView>,
}

impl Witness {
    /// Every movement so far.
    pub fn ledger(&self) -> &[Movement] {
        &self.ledger
    }

    /// Checks all invariants on the state after an entry.
    ///
    /// # Panics
    /// When an invariant does not hold.
    pub fn look(&mut self, inventory: &Inventory, entry: &Entry, applied: &Applied) {
        let (before, records_before) = (self.ledger.len(), self.records.len());
        for record in &applied.records {
            self.note(record);
        }
        let observed = ObservedState {
            new_movements: &self.ledger[before..],
            ledger: &self.ledger,
            records: &self.records[records_before..],
            all_records: &self.records,
            rows: self.rows.iter().filter_map(|row| inventory.row(&row.store, &row.item)).collect(),
            holds: self.holds.iter().filter_map(|&hold| inventory.hold(hold)).collect(),
            transfers: self.transfers.iter().filter_map(|&it| inventory.transfer(it)).collect(),
            orders: self.orders.iter().filter_map(|&order| inventory.order(order)).collect(),
        };
        sums::check(&observed);
        reserved::check(&observed);
        self.ends.check(&observed);
        self.balances.check(&observed, inventory);
        self.order_events.check(&observed, inventory);
        self.effects.check(inventory, entry, applied);
    }

    fn note(&mut self, record: &Record) {
        self.records.push(record.clone());
        match record {
            Record::Movement(movement) => self.note_movement(movement),
            Record::Order(event) => {
                self.orders.insert(event.order);
            }
        }
    }

    fn note_movement(&mut self, movement: &Movement) {
        self.rows.insert(row_of(movement));
        match movement.cause {
            Cause::Hold { hold, .. } => {
                self.holds.insert(hold);
            }
            Cause::Transfer { transfer } => {
                self.transfers.insert(transfer);
            }
            Cause::Row | Cause::Event { .. } | Cause::Policy(_) | Cause::Fact(_) => {}
        }
        self.ledger.push(movement.clone());
    }
}

fn row_of(movement: &Movement) -> RowKey {
    RowKey { store: movement.store.clone(), item: movement.item.clone() }
}
