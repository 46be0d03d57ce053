//! Stores a dead letter.

use crate::commands::booking::letters::NewLetter;
use crate::commands::prelude::*;
use crate::{Direction, LetterStatus};

pub struct KeepLetter<'a> {
    pub letter: NewLetter<'a>,
}

impl<'a> Handler<'a> for KeepLetter<'a> {
    fn properties(&self) -> Properties<'a> {
        // A store's agent files the events that the cluster has refused, so the stock role suffices for letters from a store.
        let is_from_store = self.letter.direction == Direction::FromStore;
        Properties {
            other_role: is_from_store.then_some(Role::Stock),
            effect: Effect::Creates,
            idempotent: !self.letter.id.uuid().is_nil(),
            allows_floor_role: is_from_store,
            ..Properties::new(Role::Admin, Target::Store(self.letter.store))
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        super::letter_work(scale, self.letter.id, self.letter.body.as_bytes().len())
    }

    /// A letter that is already stored as dead is a retry. A requeued one is not, because this reports that its redelivery has failed.
    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let NewLetter { id, store, direction, body, .. } = self.letter;
        let Ok(ix) = state.known_letter(id) else {
            // A notice whose pending match has settled in the meantime is obsolete, so it is acknowledged and not stored.
            let is_over = state.recent.events_under(IndexKey::notice(id)).any(|(_, event)| event.is_settled);
            return retry_if(is_over, Outcome::DeadLetter(id), 0);
        };
        let known = state.letters.get(ix);
        if (&known.store, known.direction, &known.body) != (store, direction, body) {
            return Err(Refusal::DeadLetterExists { letter: id });
        }
        retry_if(known.status == LetterStatus::Dead, Outcome::DeadLetter(id), 0)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        state.keep_letter(&self.letter)
    }
}
