//! Asks for a dead letter to be delivered again.

use crate::commands::prelude::*;
use crate::{DeadLetterId, LetterStatus};

pub struct RequeueLetter {
    pub id: DeadLetterId,
}

impl<'a> Handler<'a> for RequeueLetter {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Admin, Target::Cluster) }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        super::letter_work(scale, self.id, 0)
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let known = state.letters.get(state.known_letter(self.id)?);
        retry_if(known.status == LetterStatus::Requeued, Outcome::DeadLetter(self.id), 0)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        state.change_letter(state.known_letter(self.id)?, |known| known.status = LetterStatus::Requeued);
        Ok(Success::applied(Outcome::DeadLetter(self.id)))
    }
}
