//! Stores and removes dead letters. A caller sends some, and the rules raise others as notices.

use crate::commands::prelude::*;
use crate::dedup::StoredOutcome;
use crate::tables::registry::{DeadLetter, RegistryRecord};
use crate::{DeadLetterId, Direction, LetterBody, LetterCause, LetterStatus};

pub struct NewLetter<'a> {
    pub id: DeadLetterId,
    pub store: &'a StoreId,
    pub direction: Direction,
    pub reason: &'a Reason,
    pub body: &'a LetterBody,
    pub cause: Option<&'a LetterCause>,
}

impl Inventory {
    /// Allocates the creation number of a subscription, a dead letter or a report without an event id.
    pub(crate) fn next_number(&mut self) -> u64 {
        self.clock.last_number += 1;
        self.clock.last_number
    }

    /// Stores a new dead letter under the next creation number, unless it exceeds a limit.
    fn insert_letter(&mut self, letter: DeadLetter) -> Decision {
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

    /// Refuses a letter if its category (see [`crate::LetterRoom`]) has reached its limit on letters or on bytes.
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

    /// Stores the UTC time of each dead letter from before model version 7. A time that is derived shifts with the clock's offset.
    pub(crate) fn pin_letter_times(&mut self) {
        let (_, offset_ms) = self.clock.utc();
        let slots = self.letters.after(None, 0).filter_map(|letter| self.letters.find(letter.id.uuid()));
        for ix in Vec::from_iter(slots) {
            self.change_letter(ix, |letter| letter.at_utc = Some(letter.at.to_utc(offset_ms)));
        }
    }

    /// Stores a dead letter. If its id is known, the redelivery of that letter has failed, and it gets the new reason and cause.
    pub(crate) fn keep_letter(&mut self, new: &NewLetter<'_>) -> Decision {
        let letter = DeadLetter {
            id: new.id,
            store: new.store.clone(),
            direction: new.direction,
            status: LetterStatus::Dead,
            reason: new.reason.clone(),
            body: new.body.clone(),
            at: self.clock.now,
            number: 0, // `insert_letter` assigns it.
            at_utc: self.rules().fixed_creation_times.then(|| self.clock.utc().0),
            cause: new.cause.filter(|_| self.rules().typed_letter_causes).cloned().map(Box::new),
        };
        let Some(ix) = self.letters.find(new.id.uuid()) else { return self.insert_letter(letter) };
        // A known letter already counts against the limit of its category, so it needs space only if it moves to another.
        if self.letter_room(&letter.summary()) != self.letter_room(&self.letters.get(ix).summary()) {
            self.check_letter_room(&letter)?;
        }
        self.change_letter(ix, |known| {
            known.status = letter.status;
            known.reason = letter.reason;
            known.cause = letter.cause;
        });
        Ok(Success::applied(Outcome::DeadLetter(new.id)))
    }

    /// Deletes a dead letter. If it contains a refused store event, that event is marked as voided, so that a resend books nothing.
    pub(crate) fn remove_letter(&mut self, step: &Step, id: DeadLetterId) -> Decision {
        if let Some(event) = self.discarded_event(id)
            && self.known_event(step, event).is_none()
        {
            self.remember_event(event, 0, StoredOutcome::voided());
        }
        let letter = self.letters.remove(self.known_letter(id)?);
        self.sums.registry = self.sums.registry.wrapping_sub(letter.digest());
        Ok(Success::applied(Outcome::DeadLetterRemoved(id)))
    }

    pub(crate) fn known_letter(&self, id: DeadLetterId) -> Result<u32, Refusal> {
        self.letters.find(id.uuid()).ok_or(Refusal::UnknownDeadLetter { letter: id })
    }
}
