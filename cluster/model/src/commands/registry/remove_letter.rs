//! Deletes a dead letter.

use crate::DeadLetterId;
use crate::commands::prelude::*;

pub struct RemoveLetter {
    pub id: DeadLetterId,
}

impl<'a> Handler<'a> for RemoveLetter {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Admin, Target::Cluster)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        super::letter_work(scale, self.id, 0)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, _: &Context<'_>) -> Decision {
        state.remove_letter(step, self.id)
    }
}
