//! Logs what an applied entry deletes from history, and the settings that it changes. `State::apply` calls it on every member, so
//! the lines appear however the command was sent. They repeat, with the same index, when a restart replays the entry.

use holdfast_model::{Config, Inventory, Seq, Setting};

/// The settings and the extent of history before an entry.
pub struct HistoryMark {
    config: Config,
    ledger_start: Seq,
    archive_start: Seq,
}

impl HistoryMark {
    pub fn of(inventory: &Inventory) -> Self {
        Self {
            config: inventory.config().clone(),
            ledger_start: inventory.ledger_start(),
            archive_start: inventory.archive_bounds().start,
        }
    }

    /// Logs how the entry at `index` has changed `inventory` since this mark.
    pub fn log_changes(&self, inventory: &Inventory, index: u64) {
        if self.config != *inventory.config() {
            for setting in Setting::all() {
                let (from, to) = (self.config.get(setting), inventory.config().get(setting));
                if from != to {
                    tracing::info!(setting = setting.name(), from, to, index, "a replicated setting changed");
                }
            }
        }
        let (first, end) = (self.ledger_start.0, inventory.ledger_start().0);
        if end > first {
            let (last, records) = (end - 1, end - first);
            tracing::warn!(first, last, records, index, "ledger records were deleted permanently");
        }
        let (first, end) = (self.archive_start.0, inventory.archive_bounds().start.0);
        if end > first {
            let (last, records) = (end - 1, end - first);
            tracing::warn!(first, last, records, index, "archived records were deleted permanently");
        }
    }
}
