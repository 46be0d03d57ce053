//! Records the row settings and catalog entries that a run, such as an import, replaces, so that undoing the run can restore them.

use crate::commands::prelude::*;
use crate::{LetterBody, Recorded, RunChange, RunId, codec};

impl Inventory {
    /// Captures the settings of an item's row in `store` before a command changes them. Without a store, it captures the catalog entry.
    #[cold]
    pub(crate) fn begin_change(&self, store: Option<&StoreId>, item: &ItemId) -> RunChange {
        let before = self.recorded(store, item);
        RunChange { store: store.cloned(), item: Some(item.clone()), before, after: Recorded::default() }
    }

    /// Adds the new values to `change` and appends it to the changes of `run`, unless the command has changed nothing.
    #[cold]
    pub(crate) fn finish_change(&mut self, run: RunId, mut change: RunChange) {
        let Some(item) = &change.item else { return };
        change.after = self.recorded(change.store.as_ref(), item);
        if change.after == change.before {
            return;
        }
        if let (Some((_, before)), Some((_, after))) = (&mut change.before.entry, &mut change.after.entry) {
            before.drop_shared_costs(after);
        }
        let number = self.run_change_count(run) + 1;
        let encoded = LetterBody::new(codec::encode(&change));
        self.recent_mut().run_changes().set((run, number), encoded);
        self.recent_mut().run_change_counts().set(run, number);
    }
}
