//! Creates or changes a store's record.

use crate::commands::prelude::*;
use crate::{MAX_STORE_RECORDS, StoreChange, StoreRecord};

pub struct PutStore<'a> {
    pub store: &'a StoreId,
    pub change: &'a StoreChange,
}

impl<'a> Handler<'a> for PutStore<'a> {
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
        let Self { store, change } = *self;
        state.check_no_look_alike(store)?;
        let old = state.store_record(store).cloned();
        if old.is_none() && state.store_records.all().len() as u64 >= MAX_STORE_RECORDS {
            return Err(Refusal::MonitoringFull);
        }
        let record = old.unwrap_or_default().changed(change, state.clock.utc().0);
        state.set_store_record(step, cx.by, store, Some(record));
        Ok(Success::applied(Outcome::Store(Box::new(state.store(store)))))
    }
}
