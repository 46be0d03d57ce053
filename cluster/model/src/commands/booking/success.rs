//! The result that a command handler returns to `apply`.
//!
//! It refers to the changed record by slot. `apply` builds the full [`Outcome`] only when it needs a reply.

use crate::commands::prelude::*;

pub type Decision = Result<Success, Refusal>;

/// The result of a command that was not refused.
pub struct Success {
    pub what: OutcomeRef,
    /// If the command was a retry, the sequence number of the last ledger record that the original command wrote.
    pub repeats: Option<Seq>,
    /// The command's own last record, if those of the pending matches that it has settled follow.
    pub last: Option<Seq>,
}

/// A command's outcome, usually as the slot of the record that it changed. The full view of that record is built only on a member
/// where a client is waiting for the reply, or when the reply is stored for deduplication.
pub enum OutcomeRef {
    Row(RowSlot),
    Hold(HoldSlot),
    Transfer(TransferSlot),
    Order(OrderSlot),
    /// Success with no record to return. It is named after the `Tick` command, but any command with an empty response uses it.
    Ticked,
    Other(Box<Outcome>),
}

impl From<Outcome> for OutcomeRef {
    fn from(outcome: Outcome) -> Self {
        Self::Other(Box::new(outcome))
    }
}

impl From<RowSlot> for OutcomeRef {
    fn from(ix: RowSlot) -> Self {
        Self::Row(ix)
    }
}

impl From<HoldSlot> for OutcomeRef {
    fn from(ix: HoldSlot) -> Self {
        Self::Hold(ix)
    }
}

impl From<TransferSlot> for OutcomeRef {
    fn from(ix: TransferSlot) -> Self {
        Self::Transfer(ix)
    }
}

impl From<OrderSlot> for OutcomeRef {
    fn from(ix: OrderSlot) -> Self {
        Self::Order(ix)
    }
}

impl Success {
    pub fn applied(what: impl Into<OutcomeRef>) -> Self {
        Self { what: what.into(), repeats: None, last: None }
    }

    /// The result of a retry, or of an operation that turns out to have nothing to do.
    pub fn unchanged(what: impl Into<OutcomeRef>, seq: Seq) -> Self {
        Self { what: what.into(), repeats: Some(seq), last: None }
    }
}

impl Inventory {
    /// Builds the outcome from the current state. It must be called before the next command runs.
    pub(crate) fn outcome(&self, what: OutcomeRef) -> Outcome {
        match what {
            OutcomeRef::Row(ix) => Outcome::Row(self.row_view(ix)),
            OutcomeRef::Hold(ix) => Outcome::Hold(self.hold_view(self.holds.get(ix))),
            OutcomeRef::Transfer(ix) => {
                Outcome::Transfer(self.transfer_view(self.transfers.get(ix)).without_cost())
            }
            OutcomeRef::Order(ix) => Outcome::Order(self.order_view(self.orders.get(ix))),
            OutcomeRef::Ticked => Outcome::Ticked,
            OutcomeRef::Other(outcome) => *outcome,
        }
    }
}
