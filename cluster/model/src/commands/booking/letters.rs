//! Stores and removes dead letters. A caller sends some, and the rules raise others as notices.

use crate::commands::{Decision, Step, Success};
use crate::dedup::StoredOutcome;
use crate::tables::registry::DeadLetter;
use crate::tables::registry::RegistryRecord;
use crate::{DeadLetterId, Inventory, LetterAction, LetterCause, LetterStatus, Outcome, Refusal};

impl Inventory {
    pub(crate) fn act_on_letter(
        &mut self,
        step: &Step,
        id: DeadLetterId,
        found: Option<u32>,
        action: &LetterAction,
        cause: Option<&LetterCause>,
    ) -> Decision {
        let known = found.ok_or(Refusal::UnknownDeadLetter { letter: id });
        match action {
            LetterAction::Keep { store, direction, reason, body } => {
                let letter = DeadLetter {
                    id,
                    store: store.clone(),
                    direction: *direction,
                    status: LetterStatus::Dead,
                    reason: reason.clone(),
                    body: body.clone(),
                    at: self.clock.now,
                    number: 0,
                    at_utc: self.rules().fixed_creation_times.then(|| self.clock.utc().0),
                    cause: cause.filter(|_| self.rules().typed_letter_causes).cloned().map(Box::new),
                };
                let Some(ix) = found else { return self.keep_letter(letter) };
                if self.letter_room(&letter.summary()) != self.letter_room(&self.letters.get(ix).summary()) {
                    self.check_letter_room(&letter)?;
                }
                // The redelivery of a requeued letter has failed.
                self.change_letter(ix, |known| {
                    known.status = letter.status;
                    known.reason = letter.reason;
                    known.cause = letter.cause;
                });
                Ok(Success::applied(Outcome::DeadLetter(id)))
            }
            LetterAction::Requeue => {
                self.change_letter(known?, |known| known.status = LetterStatus::Requeued);
                Ok(Success::applied(Outcome::DeadLetter(id)))
            }
            LetterAction::Remove => {
                // As after a void, the event books nothing if its store sends it again.
                if let Some(event) = self.discarded_event(id)
                    && self.known_event(step, event).is_none()
                {
                    self.remember_event(event, 0, StoredOutcome::voided());
                }
                let letter = self.letters.remove(known?);
                self.sums.registry = self.sums.registry.wrapping_sub(letter.digest());
                Ok(Success::applied(Outcome::DeadLetterRemoved(id)))
            }
        }
    }

    /// Allocates the creation number of a subscription, a dead letter or a report without an event id.
    pub(crate) fn next_number(&mut self) -> u64 {
        self.clock.last_number += 1;
        self.clock.last_number
    }

    fn keep_letter(&mut self, letter: DeadLetter) -> Decision {
        let limit_bytes = self.config.max_dead_letter_bytes;
        if letter.body.as_bytes().len() as u64 > limit_bytes {
            return Err(Refusal::DeadLetterTooLarge { limit_bytes });
        }
        self.check_letter_room(&letter)?;
        let letter = DeadLetter { number: self.next_number(), ..letter };
        self.sums.registry = self.sums.registry.wrapping_add(letter.digest());
        let id = letter.id;
        self.letters.insert(letter);
        Ok(Success::applied(Outcome::DeadLetter(id)))
    }

    fn check_letter_room(&self, letter: &DeadLetter) -> Result<(), Refusal> {
        if self.has_room_for_letter(self.letter_room(&letter.summary()), letter.bytes()) {
            return Ok(());
        }
        Err(Refusal::DeadLettersFull {
            limit: self.config.max_dead_letters,
            cap_bytes: self.config.dead_letter_cap_bytes,
        })
    }

    pub(crate) fn change_letter(&mut self, ix: u32, change: impl FnOnce(&mut DeadLetter)) {
        let before = self.letters.get(ix).digest();
        self.letters.change(ix, change);
        let after = self.letters.get(ix).digest();
        self.sums.registry = self.sums.registry.wrapping_sub(before).wrapping_add(after);
    }
}
