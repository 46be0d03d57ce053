//! Outcomes and refusals packed into 32 bytes for the dedup table. `apply` packs the first reply and unpacks it for a retry.
//!
//! A retry carries the same command, so only what the command does not contain is stored: numbers, and the ids of the records
//! involved. The rest of the reply is rebuilt from the command and the state. These types are a storage format: snapshots and the
//! digest include their encoding.

mod done;
mod named_rows;
mod parts;
mod refused;

use serde::{Deserialize, Serialize};

use self::done::Done;
use self::named_rows::rows_named;
use self::refused::Refused;
use super::state_reader::StateReader;
use crate::{ArchiveId, Command, Reply, Seq};

const _: () = assert!(size_of::<StoredOutcome>() <= 32);

/// The compact form in which the dedup table stores a command's reply, so that a retry gets the same reply.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredOutcome(Result<Done, Refused>);

impl Default for StoredOutcome {
    fn default() -> Self {
        Self(Ok(Done::Ticked))
    }
}

impl StoredOutcome {
    /// Packs the reply to `command` for the dedup table. Returns `None` for refusals that are not stored, such as a full dedup
    /// table or a misused idempotency key.
    pub fn of(reply: &Reply, command: &Command, state: &impl StateReader) -> Option<Self> {
        match &reply.result {
            Ok(outcome) => Some(Self(Ok(Done::of(outcome, reply.seq)))),
            Err(refusal) => {
                Refused::of(refusal, command, &rows_named(command, state)).map(|refused| Self(Err(refused)))
            }
        }
    }

    /// The hold, order or transfer that the reply shows. A retry need not name it, because the node may have generated its id.
    pub fn refers_to(&self) -> Option<ArchiveId> {
        match self.0 {
            Ok(Done::Hold { hold, .. }) => Some(ArchiveId::Hold(hold.hold())),
            Ok(Done::Order { order, .. }) => Some(ArchiveId::Order(order.order())),
            Ok(Done::Transfer { transfer, .. }) => Some(ArchiveId::Transfer(transfer.transfer())),
            _ => None,
        }
    }

    /// Rebuilds the reply for a retry of `command`. Returns `None` if the stored outcome cannot belong to that command.
    pub fn reply(&self, command: &Command, state: &impl StateReader) -> Option<Reply> {
        let (result, seq) = match &self.0 {
            Ok(done) => {
                let (outcome, seq) = done.outcome(command, state)?;
                (Ok(outcome), seq)
            }
            Err(refused) => (Err(refused.refusal(command, state)?), Seq(0)),
        };
        Some(Reply { result, seq, replayed: true })
    }
}
