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
use self::parts::{Id, Int, PackedRowSlot};
use self::refused::Refused;
use super::StateReader;
use crate::{ArchiveId, Command, Outcome, Reply, Seq, codec};

/// The heap overhead in bytes of a refusal that is stored in full. It decides eviction, so changing it needs a new model version.
const VERBATIM_BYTES: u64 = 128;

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
        let outcome = match (&reply.result, command.plain()) {
            (Ok(Outcome::Row(row)), Command::Reverse(_)) => Ok(Done::Reversed {
                row: PackedRowSlot::of(&row.row, state)?,
                seq: Int::unsigned(reply.seq.0),
            }),
            // A kit's row shows its components' latest movement, which may be newer than the reply's, so the sequence number is stored.
            (Ok(Outcome::Row(row)), _)
                if state.rules().exact_stored_replies && ![Seq(0), row.last_seq].contains(&reply.seq) =>
            {
                return Some(Self::resolved(reply.seq, reply.seq));
            }
            (Ok(Outcome::Ticked), Command::Action(_)) => Ok(Done::Acted { seq: Int::unsigned(reply.seq.0) }),
            (Ok(outcome), _) => Ok(Done::of(outcome, reply.seq)),
            (Err(refusal), _) => Err(Refused::of(refusal, command, state)?),
        };
        Some(Self(outcome))
    }

    /// The outcome of an event that was voided before it arrived.
    pub const fn voided() -> Self {
        Self(Ok(Done::Voided))
    }

    /// The outcome of an event that named a kit or a code as its item, and wrote the ledger records from `first` to `last`.
    pub fn resolved(first: Seq, last: Seq) -> Self {
        Self(Ok(Done::Resolved { first: Int::unsigned(first.0), seq: Int::unsigned(last.0) }))
    }

    /// The memory that the outcome takes outside its record. Only a refusal without a compact form has any.
    #[inline]
    pub fn heap_bytes(&self) -> u64 {
        match &self.0 {
            Err(Refused::Verbatim(refusal)) => VERBATIM_BYTES + codec::encode(refusal).len() as u64,
            Err(Refused::Launch(refusal)) => VERBATIM_BYTES + codec::encode(refusal).len() as u64,
            _ => 0,
        }
    }

    /// A placeholder outcome for a marker in the event table, which only records the order or transfer that a report belongs to.
    pub fn pointing_to(document: ArchiveId) -> Self {
        let seq = Int::unsigned(0);
        Self(Ok(match document {
            ArchiveId::Order(order) => Done::Order { order: Id::of(order.uuid()), seq },
            ArchiveId::Transfer(transfer) => Done::Transfer { transfer: Id::of(transfer.uuid()), seq },
            ArchiveId::Hold(_) | ArchiveId::Key(_) | ArchiveId::Event(_) => Done::Ticked,
        }))
    }

    pub const fn is_voided(&self) -> bool {
        matches!(self.0, Ok(Done::Voided))
    }

    /// An outcome that stores only `seq`, the last ledger record that its command wrote.
    pub fn wrote(seq: Seq) -> Self {
        let seq = Int::unsigned(seq.0);
        Self(Ok(Done::Booked { first: seq, seq, conflict: None }))
    }

    /// The first and the last ledger record of a store event, or 0 for both. For an event on one row, both are its last record.
    pub fn records(&self) -> (Seq, Seq) {
        match &self.0 {
            Ok(Done::Row(row)) => (row.seq(), row.seq()),
            Ok(Done::Booked { first, seq, .. } | Done::Resolved { first, seq }) => (first.seq(), seq.seq()),
            _ => (Seq(0), Seq(0)),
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
                let (mut outcome, seq) = done.outcome(command.plain(), state)?;
                // A partial update does not carry the whole entry, so the rest comes from the catalog.
                if let Outcome::CatalogItem(entry) = &mut outcome
                    && let Some(patch) = &command.options().tagged.item_patch
                {
                    patch.complete(entry, state.catalog_item(&entry.item));
                }
                (Ok(outcome), seq)
            }
            Err(refused) => (Err(refused.refusal(command, state)?), Seq(0)),
        };
        Some(Reply { result, seq, replayed: true })
    }
}
