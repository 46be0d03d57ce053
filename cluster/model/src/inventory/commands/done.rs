//! The result that a command handler returns to `apply`.
//!
//! It refers to the changed record by slot. `apply` builds the full [`Outcome`] only when it needs a reply.

use crate::inventory::state::Inventory;
use crate::{Outcome, Refusal, Seq};

pub type Decision = Result<Done, Refusal>;

/// What a command that was not refused did.
pub struct Done {
    pub what: What,
    /// The command was a repeat, of something whose last movement this is.
    pub repeats: Option<Seq>,
}

/// Where what it did is seen: nothing is made of that for members whom nobody asked.
pub enum What {
    Row(u32),
    Hold(u32),
    Transfer(u32),
    Order(u32),
    Ticked,
    Other(Box<Outcome>),
}

impl From<Outcome> for What {
    fn from(outcome: Outcome) -> Self {
        Self::Other(Box::new(outcome))
    }
}

impl Done {
    pub fn now(what: impl Into<What>) -> Self {
        Self { what: what.into(), repeats: None }
    }

    pub fn before(what: impl Into<What>, seq: Seq) -> Self {
        Self { what: what.into(), repeats: Some(seq) }
    }
}

impl Inventory {
    /// What a command did, as it stands right after it.
    pub(crate) fn outcome(&self, what: What) -> Outcome {
        match what {
            What::Row(ix) => Outcome::Row(self.row_view(ix)),
            What::Hold(ix) => Outcome::Hold(self.hold_view(self.holds.get(ix))),
            What::Transfer(ix) => Outcome::Transfer(self.transfer_view(self.transfers.get(ix))),
            What::Order(ix) => Outcome::Order(self.order_view(self.orders.get(ix))),
            What::Ticked => Outcome::Ticked,
            What::Other(outcome) => *outcome,
        }
    }
}
