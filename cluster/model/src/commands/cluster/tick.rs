//! Only advances the clock, which `apply` has done already. It also stands for the archive look-up at the end of an entry.

use crate::commands::{Context, Decision, Handler, OutcomeRef, Step, Success};
use crate::{Inventory, Properties, Target};

pub struct Tick;

impl<'a> Handler<'a> for Tick {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Cluster)
    }

    fn apply(&self, _: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
