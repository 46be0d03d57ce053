//! An order's life from checkout to fulfillment, cancellation, refund and return.

use holdfast_api::{
    CancelOrder, Extend, NewFulfillment, NewOrder, NewOrderLines, NewReturn, Order, ReportPayment,
    ReportRefund,
};
use holdfast_model::{OrderId, RefundId};
use reqwest::Method;
use uuid::Uuid;

use crate::routes::calls::{Idempotency, new_hold_id, new_order_id};
use crate::{Client, Error};

/// Checkout, fulfillment and returns.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Places an order that may defer its fulfillment, source lines from groups, or take over a cart. Generates the order ID,
    /// and the ID of a new hold, if the body lacks them.
    pub async fn check_out(&self, mut body: NewOrder) -> Result<Order, Error> {
        body.order_id.get_or_insert_with(new_order_id);
        if body.from_hold_id.is_none() {
            body.hold_id.get_or_insert_with(new_hold_id);
        }
        self.change(Method::POST, "/orders", Idempotency::Inherent, &body).await
    }

    /// Replaces an order's lines, which may name groups. After the payment of a deferred order, this moves its open units to
    /// other stores. Generates the ID of the replacement hold if the body has none.
    pub async fn move_order_lines(&self, order: OrderId, mut body: NewOrderLines) -> Result<Order, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        self.change(Method::PUT, &format!("/orders/{order}/lines"), Idempotency::Inherent, &body).await
    }

    /// Records the result of a payment. If the body names a hold that the order no longer has, the payment sells nothing and is
    /// due for a refund.
    pub async fn report_payment(&self, order: OrderId, body: &ReportPayment) -> Result<Order, Error> {
        self.change(Method::POST, &format!("/orders/{order}/payment"), Idempotency::Inherent, body).await
    }

    /// Moves an unpaid order's deadline to `ttl_seconds` from now, unless it is later already.
    pub async fn extend_order(&self, order: OrderId, ttl_seconds: u64) -> Result<Order, Error> {
        let path = format!("/orders/{order}/extend");
        self.change(Method::POST, &path, Idempotency::Keyed, &Extend { ttl_seconds }).await
    }

    /// Records that all open units of a paid order have left their stores, or only the lines given in `body`.
    pub async fn fulfil_order(&self, order: OrderId, body: &NewFulfillment) -> Result<Order, Error> {
        self.change(Method::POST, &format!("/orders/{order}/fulfillments"), Idempotency::Inherent, body).await
    }

    /// Cancels all open units of an order, or only the lines given in `body`. After payment, this records a refund that is due.
    /// Generates a refund ID for a partial cancellation that has neither one nor an idempotency key.
    pub async fn cancel_order_lines(&self, order: OrderId, mut body: CancelOrder) -> Result<Order, Error> {
        // Under the caller's key, a generated ID would make the caller's own retry differ from the first request.
        let needs_id = body.lines.is_some() && body.refund_id.is_none() && self.key().is_none();
        let generated = needs_id.then(new_refund_id);
        body.refund_id = body.refund_id.or_else(|| generated.clone());
        let path = format!("/orders/{order}/cancel");
        self.change(Method::POST, &path, Idempotency::Inherent, &body).await.map_err(
            |error| match generated {
                Some(refund) => error.about(&format!("repeat it with the refund ID {refund}")),
                None => error,
            },
        )
    }

    /// Records that a refund has been paid, either of a whole payment or for cancelled units.
    pub async fn report_refund(&self, order: OrderId, body: &ReportRefund) -> Result<Order, Error> {
        self.change(Method::POST, &format!("/orders/{order}/refund"), Idempotency::Inherent, body).await
    }

    /// Takes back units that have left with an order.
    pub async fn return_order(&self, order: OrderId, body: &NewReturn) -> Result<Order, Error> {
        self.change(Method::POST, &format!("/orders/{order}/returns"), Idempotency::Inherent, body).await
    }
}

fn new_refund_id() -> RefundId {
    RefundId::new(format!("R-{}", Uuid::now_v7())).expect("a UUID is short and printable")
}
