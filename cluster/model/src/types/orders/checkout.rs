//! The checks at checkout and at payment, and the reasons for which a payment cannot buy its order.

use serde::{Deserialize, Serialize};

use crate::{ItemId, LaunchCause, Quantity};

/// What a request does if the goods of a line are gone: its item's sale is stopped, or its row is oversold and cannot cover it on top
/// of the committed units.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum IfShort {
    /// Refuse the request. A payment is due for a refund instead.
    Refuse,
    /// Go ahead, and leave the row oversold.
    Accept,
}

/// A line of the basket that was priced, whatever its store.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct ExpectedLine {
    /// The item or the kit, as it was ordered.
    pub item_id: ItemId,
    /// The number of units.
    pub qty: Quantity,
}

impl ExpectedLine {
    /// Creates a line.
    #[must_use]
    pub const fn new(item_id: ItemId, qty: Quantity) -> Self {
        Self { item_id, qty }
    }
}

/// Why a successful payment is due for a refund as a whole.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum RefundCause {
    /// The goods of a line are gone, or blocked.
    InsufficientStock,
    /// The sale of an item is stopped.
    SaleStopped,
    /// The order has another hold or another basket than the payment names.
    LinesChanged,
    /// The order expired, and the payment did not reacquire it.
    OrderExpired,
    /// The order was cancelled.
    OrderCancelled,
    /// Another payment has bought the order.
    AlreadyPaid,
    /// The order expired, and a launch does not let it reserve its units again.
    Launch(LaunchCause),
}

impl RefundCause {
    /// The name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::InsufficientStock => "INSUFFICIENT_STOCK",
            Self::SaleStopped => "SALE_STOPPED",
            Self::LinesChanged => "LINES_CHANGED",
            Self::OrderExpired => "ORDER_EXPIRED",
            Self::OrderCancelled => "ORDER_CANCELLED",
            Self::AlreadyPaid => "ALREADY_PAID",
            Self::Launch(cause) => cause.name(),
        }
    }
}
