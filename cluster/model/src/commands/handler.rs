//! The trait that every command implements, and what its methods receive.

use crate::commands::holds::basket::{Basket, HoldRequest};
use crate::commands::{Attribution, Decision, InScope, OutcomeRef, Scale, Step, Success, Timing, Work};
use crate::tables::{HoldSlot, Order, OrderSlot, TransferSlot};
use crate::{HoldId, Inventory, OrderId, Properties, Refusal, RunChange, ScopeCheck, Seq, TransferId};

/// Everything that is particular to one command. Only [`Self::properties`] and [`Self::apply`] have no default.
///
/// The methods are listed in the order in which a request meets them. The node calls the first three, the leader the next
/// three, and every member the others, in [`Inventory::perform`].
pub trait Handler<'a> {
    /// Who may send the command, what it acts on, and whether it is safe to retry.
    fn properties(&self) -> Properties<'a>;

    /// Visits the store, item, event and payment ids that are neither in the command's target nor in its lines.
    fn visit_ids(&self, _visit: &mut dyn FnMut(&str)) {}

    /// Checks that a caller who is restricted to some stores has those that the command needs. `apply` repeats the node's check.
    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        check.target(&self.properties())
    }

    /// The hold and the goods of a command that reserves a new basket, which the leader may refuse without a log entry. Its
    /// [`Self::apply`] must change nothing before it calls [`Inventory::claim_basket`].
    fn new_basket(&self) -> Option<(&HoldRequest<'a>, &Basket<'a>)> {
        None
    }

    /// Estimates how long [`Self::apply`] takes, so that the leader can bound the time of a log entry.
    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once()
    }

    /// Whether the command's order shows that it has been applied. Admission never refuses such a retry, however large it is.
    fn is_recorded_in(&self, _order: &Order) -> bool {
        false
    }

    /// The [`Content`] hash of a command whose content has item ids. See [`SentHash`].
    fn sorted_hash(&self) -> Option<u64> {
        None
    }

    /// The version of the record that the command changes, for a record that stores none. It is a hash, and 0 if there is no record.
    fn record_version(&self, _state: &Inventory) -> Option<u64> {
        None
    }

    /// Checks the limits that bind a retry too. The others belong in [`Self::apply`], because a setting may have changed since the
    /// first attempt.
    fn check_limits(&self, _state: &Inventory, _cx: &Context<'_>) -> Result<(), Refusal> {
        Ok(())
    }

    /// Recognises a retry that has no idempotency key and no event id. It is identified either by the state that the command leads to,
    /// with [`retry_if`], or by an id of the caller's, with [`retry_or`].
    fn retry(&self, _state: &Inventory, _step: &Step, _cx: &Context<'_>) -> Retry {
        Ok(None)
    }

    /// Notes the row settings or the catalog entry that the command replaces, so that its run can be undone.
    fn begin_change(&self, _state: &Inventory) -> Option<RunChange> {
        None
    }

    /// Applies a command that is no retry. It must validate before it mutates, because a refusal changes nothing.
    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision;
}

/// What a command gets from its request, besides its own fields.
pub struct Context<'a> {
    pub by: Attribution<'a>,
    pub timing: Timing,
    pub subject: Subject,
    /// Whether the request has an idempotency key.
    pub has_key: bool,
}

/// The hold, order or transfer that is a command's [`Target`].
#[derive(Clone, Copy)]
pub enum Subject {
    /// The record does not exist, or the target is of another kind.
    Absent,
    Hold(HoldSlot),
    Order(OrderSlot),
    Transfer(TransferSlot),
}

impl Context<'_> {
    /// The slot of the command's target, or else the refusal for an unknown `hold`.
    pub const fn hold(&self, hold: HoldId) -> Result<HoldSlot, Refusal> {
        if let Subject::Hold(ix) = self.subject { Ok(ix) } else { Err(Refusal::UnknownHold { hold }) }
    }

    /// The slot of the command's target, or else the refusal for an unknown `order`.
    pub const fn order(&self, order: OrderId) -> Result<OrderSlot, Refusal> {
        if let Subject::Order(ix) = self.subject { Ok(ix) } else { Err(Refusal::UnknownOrder { order }) }
    }

    /// The slot of the command's target, or else the refusal for an unknown `transfer`.
    pub const fn transfer(&self, transfer: TransferId) -> Result<TransferSlot, Refusal> {
        if let Subject::Transfer(ix) = self.subject {
            Ok(ix)
        } else {
            Err(Refusal::UnknownTransfer { transfer })
        }
    }
}

/// The response to a retry, or `None` if the command is new. The refusal is for an id that is reused with other content.
pub type Retry = Result<Option<Success>, Refusal>;

/// A command is a retry if the state that it leads to `is_reached`. `seq` is the last ledger record of the first attempt, or 0.
pub fn retry_if(is_reached: bool, what: impl Into<OutcomeRef>, seq: u64) -> Retry {
    Ok(is_reached.then(|| Success::unchanged(what, Seq(seq))))
}

/// A command whose id is in use is a retry if its content `is_same`. Otherwise it is refused with `conflict`.
pub fn retry_or(is_same: bool, what: impl Into<OutcomeRef>, seq: u64, conflict: Refusal) -> Retry {
    if is_same { retry_if(true, what, seq) } else { Err(conflict) }
}
