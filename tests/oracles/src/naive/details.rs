//! The signals and the incoming quantities that movements carry from model version 5 on. They are derived from the ledger once a
//! command has ended.

use std::collections::BTreeSet;

use holdfast_model::{Cause, Incoming, Movement, Record, RowKey, Seq, Signal, UtcMillis, codec};

use super::{Naive, row_of};

impl Naive {
    /// Adds stock signals and incoming quantities to the movements after sequence number `before`, all written by one command or
    /// expiry.
    pub(super) fn add_details(&mut self, before: Seq) {
        if self.model_version < 5 {
            return;
        }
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
        for movement in &written {
            if let Some(incoming) = self.incoming_after(movement) {
                self.movement_mut(movement.seq).detail.get_or_insert_default().incoming = Some(incoming);
            }
        }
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
