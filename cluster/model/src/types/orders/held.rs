//! Refunds that are not due until a person releases them.

use serde::{Deserialize, Serialize};

use crate::{Amount, Line, Owed, PaymentId};

/// The reason on the order event that holds a refund. Unlike the withdrawal by a chargeback, it can concern one that was never due.
pub(crate) const REFUND_HELD: &str = "held until a person releases it";

/// The same for a refund of money that has not arrived yet.
pub(crate) const REFUND_AWAITS_CAPTURE: &str = "held until its payment is captured";

/// The reason on the order event that records the dismissal of a held refund.
pub(crate) const REFUND_DISMISSED: &str = "dismissed";

/// Why a refund waits for a person.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum HoldCause {
    /// Its goods have left a store.
    #[default]
    GoodsLeft,
    /// It has no amount, and the order has several payments or the cancellation asked for the hold.
    AmountNeeded,
}

impl HoldCause {
    /// The name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::GoodsLeft => "GOODS_LEFT",
            Self::AmountNeeded => "AMOUNT_NEEDED",
        }
    }
}

/// A refund that waits for a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct HeldRefund {
    /// The refund, or the whole payment.
    pub of: Owed,
    /// The payment that it would draw on.
    pub payment: PaymentId,
    /// The cancelled units.
    pub lines: Vec<Line>,
    /// The amount, if that is known.
    pub amount: Option<Amount>,
    /// Why it is held.
    pub cause: HoldCause,
}
