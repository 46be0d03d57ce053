//! Checkpoints, by which a restored cluster tells the agent which events it has.
//!
//! A heartbeat names the last event of the delivered prefix. The cluster logs it after those events and their dead letters, so any
//! state that has the checkpoint has them too, whichever backups and branches led to it.

use holdfast_sdk::model::Reference;

use super::Outbox;

impl Outbox {
    /// The checkpoint of event `number`, if the outbox has it. The checksum tells it from that number in any other outbox.
    pub fn checkpoint(&mut self, number: u64) -> Option<Reference> {
        let entry = self.read(number.min(self.last_number()).checked_sub(1)?, 1).ok()?.pop()?;
        // A repair's placeholder has no time, and is the same in every outbox.
        let is_unique = entry.number == number && entry.accepted_ms != 0;
        Reference::new(format!("{number}.{:016x}", entry.checksum())).ok().filter(|_| is_unique)
    }

    /// The event after which delivery resumes in a cluster that reports `checkpoint`. All events follow one that is unknown.
    pub fn resume_after(&mut self, checkpoint: Option<&Reference>) -> u64 {
        checkpoint
            .and_then(number_of)
            .filter(|&number| self.checkpoint(number).as_ref() == checkpoint)
            .unwrap_or(self.pruned_through())
    }

    /// Whether a checkpoint certainly names an event that this outbox has never had.
    pub fn is_foreign(&mut self, checkpoint: &Reference) -> bool {
        number_of(checkpoint).is_some_and(|number| {
            number > self.last_number() || self.checkpoint(number).is_some_and(|own| own != *checkpoint)
        })
    }
}

fn number_of(checkpoint: &Reference) -> Option<u64> {
    checkpoint.as_str().split_once('.')?.0.parse().ok()
}
