//! Deletes the oldest archived records. The leader proposes this once they are past their retention.

use crate::commands::prelude::*;

pub struct TrimArchive {
    /// The oldest position to keep.
    pub before: Seq,
}

impl<'a> Handler<'a> for TrimArchive {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Cluster)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        state.archive.trim(self.before);
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
