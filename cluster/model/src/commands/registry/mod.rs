//! Webhook subscriptions and dead letters. These commands write nothing to the ledger.

pub mod keep_letter;
pub mod remove_letter;
pub mod requeue_letter;
pub mod subscribe;
pub mod unsubscribe;

use crate::DeadLetterId;
use crate::commands::prelude::*;

/// The work of changing a dead letter, which hashes its body. `new_bytes` is the size of the body that the command brings.
fn letter_work(scale: &Scale<'_>, id: DeadLetterId, new_bytes: usize) -> Work {
    let known_bytes = scale.state().dead_letter(id).map_or(0, |known| known.body.as_bytes().len());
    scale.once().plus(RESERVATION + (known_bytes + new_bytes) as u64 / 4)
}
