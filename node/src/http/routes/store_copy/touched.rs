//! Derives from ledger records which parts of a store's copy they may have changed.

use std::collections::HashSet;

use holdfast_model::{
    Cause, HoldId, ItemId, Movement, MovementKind, OrderEventKind, OrderId, OrderStatus, ReasonCode, Record,
    RowView, StoreId, TransferId,
};

/// Something that has to be read again.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Id {
    Row(ItemId),
    /// The catalog entry of a new row.
    Entry(ItemId),
    Order(OrderId),
    Transfer(TransferId),
    /// The shipment of blocked goods that the movement with this sequence number created. Its destination is on the next movement,
    /// which releases the block and does not name the transfer.
    BlockedShipment(u64),
    /// A hold without an order. A movement does not say whether it is a block.
    Hold(HoldId),
    /// The orders on a row that lacks goods, or did. Any change there can decide which of them wait, and until when.
    Queue(ItemId),
    /// The store's trading state.
    Store,
}

/// Distinct ids in the order of their first change, so that new records reach a device oldest first.
#[derive(Default)]
pub struct Touched {
    ordered: Vec<Id>,
    known: HashSet<Id>,
    records: usize,
}

impl Touched {
    /// Adds what a record that concerns `store` may have changed.
    pub fn add(&mut self, store: &StoreId, record: &Record) {
        self.records += 1;
        match record {
            Record::Movement(movement) => self.add_movement(store, movement),
            Record::Order(event)
                if (event.kind, event.status) == (OrderEventKind::Placed, OrderStatus::Placed) => {}
            Record::Order(event) => self.insert(Id::Order(event.order)),
        }
    }

    /// The number of records that have been added.
    pub const fn records(&self) -> usize {
        self.records
    }

    fn add_movement(&mut self, store: &StoreId, movement: &Movement) {
        self.insert(Id::Row(movement.item.clone()));
        match movement.cause {
            Cause::Transfer { transfer } => self.insert(Id::Transfer(transfer)),
            Cause::Hold { .. } if movement.store != *store => {
                self.insert(Id::BlockedShipment(movement.seq.0 - 1));
            }
            Cause::Hold { hold, order: None, .. } => self.insert(Id::Hold(hold)),
            _ => {}
        }
        if movement.store != *store {
            return;
        }
        if let Some(ReasonCode::StoreOpened | ReasonCode::StorePaused | ReasonCode::StoreClosed) =
            movement.reason_code()
        {
            self.insert(Id::Store);
        }
        if movement.kind == MovementKind::Created {
            self.insert(Id::Entry(movement.item.clone()));
        }
        let has_orders = movement.detail.as_ref().is_some_and(|detail| detail.committed > 0);
        // The movement may have ended a shortage, of which the state then shows nothing.
        if has_orders && movement.available < movement.qty.saturating_abs() {
            self.insert(Id::Queue(movement.item.clone()));
        }
    }

    /// Adds a row's queue if the row lacks goods for its orders.
    pub fn add_if_short(&mut self, row: &RowView) {
        if row.available < 0 && row.detail.committed > 0 {
            self.insert(Id::Queue(row.row.item.clone()));
        }
    }

    pub fn insert(&mut self, id: Id) {
        if self.known.insert(id.clone()) {
            self.ordered.push(id);
        }
    }

    pub fn has(&self, id: &Id) -> bool {
        self.known.contains(id)
    }

    pub fn get(&self, index: usize) -> Option<Id> {
        self.ordered.get(index).cloned()
    }
}
