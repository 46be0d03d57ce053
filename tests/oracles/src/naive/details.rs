//! The signals, the incoming quantities and the links that movements carry.

use std::collections::BTreeSet;

use holdfast_model::{
    Cause, Incoming, Movement, MovementKind, OrderEventKind, Record, RowKey, Seq, Signal, UtcMillis, codec,
};

use super::facts::units_moved;
use super::{Naive, row_of};

impl Naive {
    /// Adds stock signals to the movements after sequence number `before`, all written by one command or expiry.
    pub(super) fn add_details(&mut self, before: Seq) {
        let written =
            self.ledger.iter().filter_map(Record::movement).filter(|movement| movement.seq > before);
        let written: Vec<Movement> = written.cloned().collect();
        for row in written.iter().map(row_of).collect::<BTreeSet<RowKey>>() {
            // Find the movements that took the row into or out of stock. A `Created` movement has no predecessor, so it never does.
            let crosses = |movement: &&Movement| {
                self.in_stock.get(&movement.prev_seq).is_some_and(|was| *was != self.in_stock[&movement.seq])
            };
            let crossings: Vec<&Movement> =
                written.iter().filter(|movement| row_of(movement) == row).filter(crosses).collect();
            // After an even number of transitions into and out of stock, the row is back in its original state and needs no signal.
            if let Some(last) = crossings.last().filter(|_| crossings.len() % 2 == 1) {
                let signal = if self.in_stock[&last.seq] { Signal::BackInStock } else { Signal::OutOfStock };
                self.movement_mut(last.seq).detail.get_or_insert_default().signals =
                    [signal].into_iter().collect();
            }
        }
    }

    /// Adds to the latest movement what its transfer still has in transit.
    pub(super) fn add_incoming(&mut self) {
        let movement = self.last_movement().clone();
        if let Some(incoming) = self.incoming_after(&movement) {
            self.last_movement().detail.get_or_insert_default().incoming = Some(incoming);
        }
    }

    /// Links the movements of goods and the counts after record `before` to the first record of their command.
    pub(super) fn link_movements(&mut self, before: Seq) {
        let is_own = |record: &&mut Record| match &**record {
            Record::Movement(movement) => movement.kind != MovementKind::Expired,
            Record::Order(event) => event.kind != OrderEventKind::Expired,
        };
        let mut own = self.ledger.iter_mut().filter(|it| it.seq() > before).filter(is_own);
        let first = own.next().map(|record| record.seq());
        for record in own {
            if let Record::Movement(movement) = record
                && (units_moved(movement) != 0 || movement.kind == MovementKind::Counted)
            {
                movement.tagged_mut().first_seq = first;
            }
        }
    }

    pub(super) fn last_movement(&mut self) -> &mut Movement {
        self.movement_mut(self.last_seq())
    }

    fn incoming_after(&self, movement: &Movement) -> Option<Incoming> {
        let Cause::Transfer { transfer: id } = movement.cause else { return None };
        let view =
            &self.transfers.iter().find(|transfer| transfer.view.transfer == id && !transfer.at_once)?.view;
        // Only the model can construct this type, so decode it from its fields.
        let fields = (id, &view.to, view.in_transit(), None::<UtcMillis>);
        Some(codec::decode(&codec::encode(&fields)).expect("the fields are those of `Incoming`"))
    }

    fn movement_mut(&mut self, seq: Seq) -> &mut Movement {
        match self.ledger.iter_mut().find(|record| record.seq() == seq) {
            Some(Record::Movement(movement)) => movement,
            other => unreachable!("record {seq} is {other:?}"),
        }
    }
}
