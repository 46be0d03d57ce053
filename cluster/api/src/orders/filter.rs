//! The `status` filter of the order list.

use holdfast_model::{OrderSelection, OrderStatus, PaymentState};

use crate::problem::{order_status_name, payment_state_name};

/// Selects which orders to list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OrderFilter {
    /// All orders.
    All,
    /// Orders with this status.
    Status(OrderStatus),
    /// Orders with a refund due.
    RefundDue,
}

impl OrderFilter {
    /// Parses the `status` query parameter. `None` selects all orders.
    ///
    /// # Errors
    /// Returns a message if the name is neither an order status nor `REFUND_DUE`.
    pub fn of(name: Option<&str>) -> Result<Self, String> {
        let Some(name) = name else { return Ok(Self::All) };
        if name == payment_state_name(PaymentState::RefundDue) {
            return Ok(Self::RefundDue);
        }
        let known = OrderStatus::all().find(|&status| order_status_name(status) == name);
        known.map(Self::Status).ok_or_else(|| {
            format!("status must be PLACED, COMMITTED, PAID, FULFILLED, CANCELLED, EXPIRED or REFUND_DUE, got {name:?}")
        })
    }
}

/// The values of `status` in `GET /orders`, each with the orders that it selects.
pub fn order_selections() -> impl Iterator<Item = (&'static str, OrderSelection)> {
    OrderStatus::all().map(|status| (order_status_name(status), OrderSelection::Status(status))).chain([
        ("REFUND_DUE", OrderSelection::RefundDue),
        ("AWAITING_FULFILLMENT", OrderSelection::AwaitingFulfillment),
        ("OPEN", OrderSelection::Open),
        ("READY_TO_PICK", OrderSelection::ReadyToPick),
        ("READY", OrderSelection::Ready),
        ("REROUTABLE", OrderSelection::Reroutable),
        ("REFUND_HELD", OrderSelection::RefundHeld),
    ])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_order_filter_accepts_a_status_or_refund_due() {
        assert_eq!(OrderFilter::of(None), Ok(OrderFilter::All));
        assert_eq!(OrderFilter::of(Some("PAID")), Ok(OrderFilter::Status(OrderStatus::Paid)));
        assert_eq!(OrderFilter::of(Some("REFUND_DUE")), Ok(OrderFilter::RefundDue));
        assert!(OrderFilter::of(Some("paid")).is_err());
    }
}
