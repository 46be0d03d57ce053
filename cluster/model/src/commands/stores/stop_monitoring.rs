//! Forgets a store's heartbeats, so that it is not silent until it sends another.

use crate::commands::prelude::*;

pub struct StopMonitoring<'a> {
    pub store: &'a StoreId,
}

impl<'a> Handler<'a> for StopMonitoring<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Stock, Target::Store(self.store)) }
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let store = self.store;
        state.set_monitor(store, None);
        // If only its heartbeats made the store known, its id must stop blocking look-alike ids.
        if state.stores.find(store.as_str()).is_none() {
            state.store_spellings.remove(store);
        }
        Ok(Success::applied(Outcome::Store(Box::new(state.store(store)))))
    }
}
