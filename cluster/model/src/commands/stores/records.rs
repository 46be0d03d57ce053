//! Stores a store's record, and begins and ends its pauses.
//!
//! The ledger has no kind of record for a store, and one movement for each row would be millions when a chain closes for a holiday. A
//! change of state is therefore announced by one policy movement, on the store's first row.

use crate::commands::prelude::*;
use crate::tables::store_records::digest;
use crate::{StoreRecord, TradingState};

impl Inventory {
    /// Applies the scheduled starts and ends of stores' pauses whose time has come.
    #[inline]
    pub(crate) fn sweep_pauses(&mut self, step: &mut Step) {
        while let Some((_, store)) = self.store_records.next_change().filter(|it| it.0 <= self.clock.utc().0)
        {
            let store = store.clone();
            let record =
                self.store_record(&store).map(|record| record.clone().advanced_to(self.clock.utc().0));
            self.set_store_record(step, Attribution::default(), &store, record);
        }
    }

    /// Stores or deletes a store's record. If its trading state changes, a `Policy` movement on its first row tells the feed's consumers.
    pub(super) fn set_store_record(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        store: &StoreId,
        record: Option<StoreRecord>,
    ) {
        let number = self.intern_store(store);
        let before = self.store_records.state(number);
        let added = record.as_ref().map_or(0, |record| digest(store, record));
        let removed = self.store_records.set(store, number, record).map_or(0, |old| digest(store, &old));
        self.sums.registry = self.sums.registry.wrapping_sub(removed).wrapping_add(added);

        let state = self.store_records.state(number);
        let first_row = self.rows.of_store(number).first().and_then(|&slot| self.live_row(slot));
        if let Some(row) = first_row.filter(|_| state != before) {
            let code = match state {
                TradingState::Open => ReasonCode::StoreOpened,
                TradingState::Paused => ReasonCode::StorePaused,
                TradingState::Closed => ReasonCode::StoreClosed,
            };
            let cause = Cause::Policy(self.rows.get(row.slot()).policy());
            self.book(step, Attribution { code: Some(code), ..by }, row, (MovementKind::Policy, 0, cause));
        }
    }
}
