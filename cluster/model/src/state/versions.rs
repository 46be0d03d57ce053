//! The versions of the records that store none. Each is a hash of the record, and 0 stands for no record.

use crate::{Action, Command, Inventory, Launch, Refusal, ScaleLabel, StopSale, StoreRecord};

impl Inventory {
    /// The version of the launch, stop-sale, store's record, group or scale labels that `command` changes, if it changes one.
    #[must_use]
    pub fn record_version(&self, command: &Command) -> Option<u64> {
        let version = match command.plain() {
            Command::SetGroup { group, .. } | Command::DeleteGroup { group } => {
                self.group_view(group).map(|group| group.version())
            }
            Command::Action(action) => match &**action {
                Action::SetLaunch { item, .. } | Action::EndLaunch { item } => {
                    self.launch(item).map(Launch::version)
                }
                Action::SetStopSale { item, .. } => {
                    self.catalog.tags(self.final_id(item)).stop_sale.as_deref().map(StopSale::version)
                }
                Action::PutStore { store, .. } | Action::DeleteStore { store } => {
                    self.store_record(store).map(StoreRecord::version)
                }
                Action::SetScaleLabels { .. } => ScaleLabel::version(self.scale_labels()),
                _ => return None,
            },
            _ => return None,
        };
        Some(version.unwrap_or(0))
    }

    /// Checks a command's [`crate::TaggedOptions::if_record_version`].
    ///
    /// # Errors
    /// If the record has another version.
    #[inline]
    pub fn check_record_version(&self, command: &Command) -> Result<(), Refusal> {
        let Some(expected) = command.options().tagged.if_record_version else { return Ok(()) };
        match self.record_version(command) {
            Some(current_version) if current_version != expected => {
                Err(Refusal::VersionConflict { current_version })
            }
            _ => Ok(()),
        }
    }
}
