//! Sets the time zone in which the chain's days begin and end. Closed periods keep their ends.

use crate::Books;
use crate::commands::prelude::*;

pub struct SetTimeZone<'a> {
    /// An IANA name, which the node has checked.
    pub name: &'a Reference,
}

impl<'a> Handler<'a> for SetTimeZone<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::administrative(Target::Cluster) }
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        retry_if(state.books().time_zone.as_ref() == Some(self.name), OutcomeRef::Ticked, 0)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let books = Books { time_zone: Some(self.name.clone()), ..state.books().clone() };
        state.recent_mut().books().set((), books);
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
