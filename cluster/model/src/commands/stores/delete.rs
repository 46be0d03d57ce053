//! Deletes a store's record. Its rows stay, and a store without a record counts as open.

use crate::StoreRecord;
use crate::commands::prelude::*;

pub struct DeleteStore<'a> {
    pub store: &'a StoreId,
}

impl<'a> Handler<'a> for DeleteStore<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { batchable: false, ..Properties::new(Role::Stock, Target::Store(self.store)) }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn record_version(&self, state: &Inventory) -> Option<u64> {
        Some(state.store_record(self.store).map_or(0, StoreRecord::version))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let store = self.store;
        if state.store_record(store).is_some() {
            state.set_store_record(step, cx.by, store, None);
        }
        Ok(Success::applied(Outcome::Store(Box::new(state.store(store)))))
    }
}
