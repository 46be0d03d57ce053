//! A no-op whose log entry advances cluster time, so that holds expire. An entry's archive look-up is handled as a tick too.

use crate::commands::prelude::*;

pub struct Tick;

impl<'a> Handler<'a> for Tick {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Cluster)
    }

    fn apply(&self, _: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
