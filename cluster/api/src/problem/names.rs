//! The names of statuses in JSON, which problems and response bodies share.

use holdfast_model::{HoldKind, HoldStatus, OrderStatus, PaymentState, TransferStatus};

/// The API name of a hold's status.
#[must_use]
pub const fn status_name(status: HoldStatus) -> &'static str {
    match status {
        HoldStatus::Held => "HELD",
        HoldStatus::Confirmed => "CONFIRMED",
        HoldStatus::Released => "RELEASED",
        HoldStatus::Expired => "EXPIRED",
    }
}

/// The API name of a transfer's status.
#[must_use]
pub const fn transfer_status_name(status: TransferStatus) -> &'static str {
    match status {
        TransferStatus::Shipped => "SHIPPED",
        TransferStatus::Received => "RECEIVED",
        TransferStatus::Cancelled => "CANCELLED",
    }
}

/// The name of a hold's kind in JSON.
#[must_use]
pub const fn hold_kind_name(kind: HoldKind) -> &'static str {
    match kind {
        HoldKind::Committed => "COMMITTED",
        HoldKind::Block => "BLOCK",
        _ => "RESERVATION",
    }
}

/// The API name of an order's status.
#[must_use]
pub const fn order_status_name(status: OrderStatus) -> &'static str {
    match status {
        OrderStatus::Placed => "PLACED",
        OrderStatus::Paid => "PAID",
        OrderStatus::Cancelled => "CANCELLED",
        OrderStatus::Expired => "EXPIRED",
        OrderStatus::Fulfilled => "FULFILLED",
        OrderStatus::Committed => "COMMITTED",
    }
}

/// The API name of a payment's state.
#[must_use]
pub const fn payment_state_name(state: PaymentState) -> &'static str {
    match state {
        PaymentState::Failed => "FAILED",
        PaymentState::Accepted => "ACCEPTED",
        PaymentState::RefundDue => "REFUND_DUE",
        PaymentState::Refunded => "REFUNDED",
    }
}
