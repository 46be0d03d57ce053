//! Orders, from checkout to fulfillment, cancellation, refund and return.

use holdfast_api::routes::OrderRoute;
use holdfast_api::{
    CancelOrder, ChargebackReversal, CommitOrder, ExtendOrder, NewChargeback, NewFulfillment, NewOrder,
    NewOrderLines, NewRefund, NewReturn, Order, OrderPicks, RefundDismissal, RefundRelease, ReportPayment,
    ReportRefund, RerouteOrder, writes,
};
use holdfast_model::OrderId;

use crate::routes::ids::{new_hold_id, new_order_id, new_refund_id};
use crate::transport::url::path;
use crate::{Client, Error};

/// Orders, from checkout to fulfillment, cancellation, refund and return.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Places an order, from lines or from a cart. Generates the IDs of an order from lines and of its hold, if the body lacks them.
    /// A second checkout of one cart returns the same order.
    pub async fn check_out(&self, mut body: NewOrder) -> Result<Order, Error> {
        if body.from_hold_id.is_none() {
            body.order_id.get_or_insert_with(new_order_id);
            body.hold_id.get_or_insert_with(new_hold_id);
        }
        self.write_quickly(&writes::PLACE_ORDER, (), &body).await
    }

    /// Returns an order.
    pub async fn get_order(&self, order: OrderId) -> Result<Order, Error> {
        self.get(&path(OrderRoute::Get, &[&order])).await
    }

    /// The same as [`Self::get_order`].
    pub async fn order_details(&self, order: OrderId) -> Result<Order, Error> {
        self.get_order(order).await
    }

    /// Replaces an order's lines, which may name groups. After the payment of a deferred order, this moves its open units to
    /// other stores. With an `edit_id`, it may also change the items and their totals, and give money back. Generates the ID of the
    /// replacement hold if the body has none.
    pub async fn move_order_lines(&self, order: OrderId, mut body: NewOrderLines) -> Result<Order, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        self.write(&writes::REPLACE_ORDER_LINES, order, &body).await
    }

    /// Passes on a payment provider's report. If the body names a hold that the order no longer has, the payment sells nothing and is
    /// due for a refund. A `partial` payment sells nothing either, and is due for a refund only if the order ends unpaid.
    pub async fn report_payment(&self, order: OrderId, body: &ReportPayment) -> Result<Order, Error> {
        self.write_quickly(&writes::PAY_ORDER, order, body).await
    }

    /// Commits a deferred order without a payment, as for cash on delivery. It no longer expires, and can be picked and fulfilled.
    pub async fn commit_order(&self, order: OrderId, body: &CommitOrder) -> Result<Order, Error> {
        self.write(&writes::COMMIT_ORDER, order, body).await
    }

    /// Moves the unpicked units of an order that allows it off oversold rows, as the order service does by itself.
    pub async fn reroute_order(&self, order: OrderId, mut body: RerouteOrder) -> Result<Order, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        self.write(&writes::REROUTE_ORDER, order, &body).await
    }

    /// Records that all open units of a paid or committed order are set aside, or sets the picked totals of the rows in `body`.
    pub async fn pick_order(&self, order: OrderId, body: &OrderPicks) -> Result<Order, Error> {
        self.write(&writes::PICK_ORDER, order, body).await
    }

    /// Moves an unpaid order's deadline to `ttl_seconds` from now, unless it is later already.
    pub async fn extend_order(&self, order: OrderId, ttl_seconds: u64) -> Result<Order, Error> {
        self.extend_order_with(order, &ExtendOrder::new(ttl_seconds)).await
    }

    /// Like [`Self::extend_order`], with the conditions in `body`.
    pub async fn extend_order_with(&self, order: OrderId, body: &ExtendOrder) -> Result<Order, Error> {
        self.write(&writes::EXTEND_ORDER, order, body).await
    }

    /// Records that all open units of a paid or committed order have left their stores, or only the lines given in `body`.
    pub async fn fulfil_order(&self, order: OrderId, body: &NewFulfillment) -> Result<Order, Error> {
        self.write(&writes::FULFIL_ORDER, order, body).await
    }

    /// Cancels all open units of an order, or only the lines given in `body`. After payment, this records a refund that is due,
    /// unless `refund` is `false`. Generates a refund ID for a partial cancellation that has neither one nor an idempotency key.
    pub async fn cancel_order_lines(&self, order: OrderId, mut body: CancelOrder) -> Result<Order, Error> {
        // Under the caller's key, a generated ID would make the caller's own retry differ from the first request.
        let needs_id = body.lines.is_some() && body.refund_id.is_none() && self.key().is_none();
        let generated = needs_id.then(new_refund_id);
        body.refund_id = body.refund_id.or_else(|| generated.clone());
        let cancelled = self.write(&writes::CANCEL_ORDER, order, &body).await;
        cancelled.map_err(|error| match generated {
            Some(refund) => error.about(&format!("repeat it with the refund ID {refund}")),
            None => error,
        })
    }

    /// Makes a refund due, in any state of the order. No goods move.
    pub async fn request_refund(&self, order: OrderId, body: &NewRefund) -> Result<Order, Error> {
        self.write(&writes::REQUEST_REFUND, order, body).await
    }

    /// Records that the buyer's bank has taken a payment back, which withdraws the refunds that are due from it.
    pub async fn record_chargeback(&self, order: OrderId, body: &NewChargeback) -> Result<Order, Error> {
        self.write(&writes::RECORD_CHARGEBACK, order, body).await
    }

    /// Records that a dispute was won, which makes the withdrawn refunds due again.
    pub async fn reverse_chargeback(
        &self,
        order: OrderId,
        body: &ChargebackReversal,
    ) -> Result<Order, Error> {
        self.write(&writes::REVERSE_CHARGEBACK, order, body).await
    }

    /// Makes a held refund due, or the amount in `body` in its place.
    pub async fn release_refund(&self, order: OrderId, body: &RefundRelease) -> Result<Order, Error> {
        self.write(&writes::RELEASE_REFUND, order, body).await
    }

    /// Withdraws a refund that is held or due, because it is not owed.
    pub async fn dismiss_refund(&self, order: OrderId, body: &RefundDismissal) -> Result<Order, Error> {
        self.write(&writes::DISMISS_REFUND, order, body).await
    }

    /// Records that a refund has been paid or has failed, either of a whole payment or for cancelled units.
    pub async fn report_refund(&self, order: OrderId, body: &ReportRefund) -> Result<Order, Error> {
        self.write(&writes::REFUND_ORDER, order, body).await
    }

    /// Takes back units that have left with an order.
    pub async fn return_order(&self, order: OrderId, body: &NewReturn) -> Result<Order, Error> {
        self.write(&writes::RETURN_ORDER, order, body).await
    }
}
