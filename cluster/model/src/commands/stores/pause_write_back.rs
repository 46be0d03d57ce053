//! Tells a store's agent to stop or resume writing balances to its till. It changes nothing for a store without heartbeats.

use crate::commands::prelude::*;

pub struct PauseWriteBack<'a> {
    pub store: &'a StoreId,
    pub paused: bool,
}

impl<'a> Handler<'a> for PauseWriteBack<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Store(self.store))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let Self { store, paused } = *self;
        if let Some(mut monitor) = state.monitors.get(store).cloned() {
            monitor.tagged.is_write_back_paused = paused;
            state.set_monitor(store, Some(monitor));
        }
        Ok(Success::applied(Outcome::Store(Box::new(state.store(store)))))
    }
}
