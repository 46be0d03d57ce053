//! The write routes of orders.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::{Action, OrderId, Owed};

use crate::audit_log::{Change, action};
use crate::problem::ErrorCode::{self, *};
use crate::problem::codes;
use crate::wire::route::Scope::Named;
use crate::wire::route::{ANY_ROLE, SELL};
use crate::wire::write::BodyRule::Optional;
use crate::wire::write::{Visitor, Write, route};
use crate::{
    CancelOrder, ChargebackReversal, CommitOrder, ExtendOrder, NewChargeback, NewFulfillment, NewOrder,
    NewOrderLines, NewRefund, NewReturn, Order, OrderPicks, RefundDismissal, RefundRelease, ReportPayment,
    ReportRefund, RerouteOrder,
};

/// Visits the routes that take an order from checkout to fulfillment, refund and return.
pub fn orders(visitor: &mut impl Visitor) {
    visitor.visit(&PLACE_ORDER);
    visitor.visit(&REPLACE_ORDER_LINES);
    visitor.visit(&PAY_ORDER);
    visitor.visit(&CANCEL_ORDER);
    visitor.visit(&REFUND_ORDER);
    visitor.visit(&EXTEND_ORDER);
    visitor.visit(&FULFIL_ORDER);
    visitor.visit(&RETURN_ORDER);
    visitor.visit(&COMMIT_ORDER);
    visitor.visit(&REROUTE_ORDER);
    visitor.visit(&PICK_ORDER);
    visitor.visit(&REQUEST_REFUND);
    visitor.visit(&RECORD_CHARGEBACK);
    visitor.visit(&REVERSE_CHARGEBACK);
    visitor.visit(&RELEASE_REFUND);
    visitor.visit(&DISMISS_REFUND);
}

/// Error codes of a request that adds a fulfillment, refund or return to an order.
const RECORD_UNITS: &[ErrorCode] =
    &[UnknownOrder, OrderConflict, NoLines, TooManyLines, OrderHistoryFull, VersionConflict];

/// Error codes of every request on an existing order.
const ON_ORDER: &[ErrorCode] = &[UnknownOrder, VersionConflict];

/// Error codes of a decision on a held or withdrawn refund.
const DECIDE_REFUND: &[ErrorCode] = &[UnknownOrder, UnknownPayment, OrderConflict, VersionConflict];

pub const PLACE_ORDER: Write<(), NewOrder, Order> = route("POST", "/orders", SELL, Named)
    .label("orders")
    .batch_op("placeOrder")
    .summary("placeOrder", "Place an order, from lines or from an open hold")
    .creates("The order")
    .refuses(&[codes::RESERVE, codes::SOURCE, codes::CART, &[OrderExists, TotalsChanged]])
    .command(|body, ()| body.into_command());

/// The stock role may send an edit without a refund, which the write path checks.
pub const REPLACE_ORDER_LINES: Write<OrderId, NewOrderLines, Order> =
    route("PUT", "/orders/{orderId}/lines", ANY_ROLE, Named)
        .label("orders/lines")
        .batch_op("replaceOrderLines")
        .summary("replaceOrderLines", "Replace an order's lines, or edit a paid order")
        .responds("The order.")
        .refuses(&[
            ON_ORDER,
            codes::RESERVE,
            codes::SOURCE,
            &[
                OrderConflict,
                TotalsChanged,
                EditExists,
                RefundExceedsPayment,
                RecordChanged,
                OrderHistoryFull,
            ],
        ])
        .command(NewOrderLines::into_command);

pub const PAY_ORDER: Write<OrderId, ReportPayment, Order> =
    route("POST", "/orders/{orderId}/payment", SELL, Named)
        .label("orders/payment")
        .batch_op("payOrder")
        .summary("payOrder", "Record the outcome of a payment")
        .responds("The order.")
        .refuses(&[ON_ORDER, &[PaymentExists, TooManyPayments, OrderConflict]])
        .command(ReportPayment::into_command);

pub const CANCEL_ORDER: Write<OrderId, CancelOrder, Order> =
    route("POST", "/orders/{orderId}/cancel", SELL, Named)
        .label("orders/cancel")
        .batch_op("cancelOrder")
        .body(Optional)
        .summary("cancelOrder", "Cancel an unpaid order, or open units of a paid one")
        .responds("The order.")
        .refuses(&[
            RECORD_UNITS,
            &[ExceedsOrder, RefundExists, RecordChanged, RefundExceedsPayment, IdempotencyKeyRequired],
        ])
        .command(CancelOrder::into_command);

pub const REFUND_ORDER: Write<OrderId, ReportRefund, Order> =
    route("POST", "/orders/{orderId}/refund", SELL, Named)
        .label("orders/refund")
        .batch_op("refundOrder")
        .summary("refundOrder", "Record that a refund was paid, or has failed")
        .responds("The order.")
        .refuses(&[
            ON_ORDER,
            &[
                UnknownPayment,
                UnknownRefund,
                RefundNotDue,
                OrderHistoryFull,
                RefundExists,
                RefundExceedsPayment,
            ],
        ])
        .command(ReportRefund::into_command);

pub const EXTEND_ORDER: Write<OrderId, ExtendOrder, Order> =
    route("POST", "/orders/{orderId}/extend", SELL, Named)
        .label("orders/extend")
        .batch_op("extendOrder")
        .summary("extendOrder", "Extend an unpaid order's deadline")
        .responds("The order.")
        .refuses(&[ON_ORDER, &[OrderConflict, TtlOutOfRange]])
        .command(|body, order| Ok(body.into_command(order)));

/// Like a return and a pick, it accepts the sell role or the stock role, which the write path checks.
pub const FULFIL_ORDER: Write<OrderId, NewFulfillment, Order> =
    route("POST", "/orders/{orderId}/fulfillments", ANY_ROLE, Named)
        .label("orders/fulfillments")
        .batch_op("fulfilOrder")
        .summary("fulfilOrder", "Record that units of a paid order left their stores")
        .responds("The order.")
        .refuses(&[RECORD_UNITS, &[ExceedsOrder, FulfillmentExists, StockBlocked, RecordChanged]])
        .command(|body, order| Ok(body.into_command(order)));

pub const RETURN_ORDER: Write<OrderId, NewReturn, Order> =
    route("POST", "/orders/{orderId}/returns", ANY_ROLE, Named)
        .label("orders/returns")
        .batch_op("returnOrder")
        .summary("returnOrder", "Take back units that left with an order")
        .responds("The order.")
        .refuses(&[RECORD_UNITS, &[OverReturn, ReturnExists, UnknownItem, HoldExists]])
        .command(|body, order| Ok(body.checked()?.into_command(order)));

pub const COMMIT_ORDER: Write<OrderId, CommitOrder, Order> =
    route("POST", "/orders/{orderId}/commit", SELL, Named)
        .label("orders/commit")
        .batch_op("commitOrder")
        .body(Optional)
        .summary("commitOrder", "Commit a deferred order without a payment")
        .responds("The order.")
        .refuses(&[
            ON_ORDER,
            &[OrderConflict, RecordChanged, InsufficientStock, StockBlocked, ItemRetired, UnknownItem],
        ])
        .command(|body, order| Ok(body.into_command(order)));

pub const REROUTE_ORDER: Write<OrderId, RerouteOrder, Order> =
    route("POST", "/orders/{orderId}/reroute", SELL, Named)
        .label("orders/reroute")
        .batch_op("rerouteOrder")
        .body(Optional)
        .summary("rerouteOrder", "Move an order's lines off oversold rows")
        .responds("The order.")
        .refuses(&[ON_ORDER, codes::RESERVE])
        .command(|body, order| Ok(body.into_command(order)));

pub const PICK_ORDER: Write<OrderId, OrderPicks, Order> =
    route("POST", "/orders/{orderId}/picks", ANY_ROLE, Named)
        .label("orders/picks")
        .batch_op("pickOrder")
        .body(Optional)
        .summary("pickOrder", "Record which open units of an order are set aside")
        .responds("The order.")
        .refuses(&[RECORD_UNITS, &[ExceedsOrder, RecordChanged]])
        .command(OrderPicks::into_command);

pub const REQUEST_REFUND: Write<OrderId, NewRefund, Order> =
    route("POST", "/orders/{orderId}/refunds", SELL, Named)
        .label("orders/refunds")
        .batch_op("requestRefund")
        .summary("requestRefund", "Make a refund due, in any state of the order")
        .responds("The order.")
        .refuses(&[
            ON_ORDER,
            &[UnknownPayment, OrderConflict, RefundExists, RefundExceedsPayment, OrderHistoryFull],
        ])
        .command(NewRefund::into_command);

pub const RECORD_CHARGEBACK: Write<OrderId, NewChargeback, Order> =
    route("POST", "/orders/{orderId}/chargebacks", SELL, Named)
        .label("orders/chargebacks")
        .batch_op("recordChargeback")
        .summary("recordChargeback", "Record that a payment was charged back")
        .responds("The order.")
        .refuses(&[ON_ORDER, &[UnknownPayment, PaymentExists]])
        .command(|body, order| Ok(body.into_command(order)));

pub const REVERSE_CHARGEBACK: Write<OrderId, ChargebackReversal, Order> =
    route("POST", "/orders/{orderId}/chargebacks/reverse", SELL, Named)
        .label("orders/chargebacks/reverse")
        .batch_op("reverseChargeback")
        .summary("reverseChargeback", "Record that a dispute was won")
        .responds("The order.")
        .refuses(&[DECIDE_REFUND, &[PaymentExists]])
        .audit(|command| match action(command)? {
            Action::ReverseChargeback { order, payment } => {
                Some(Change::of_money("reverse_chargeback", *order, &Owed::Payment(payment.clone())))
            }
            _ => None,
        })
        .command(|body, order| Ok(body.into_command(order)));

pub const RELEASE_REFUND: Write<OrderId, RefundRelease, Order> =
    route("POST", "/orders/{orderId}/held-refunds/release", SELL, Named)
        .label("orders/held-refunds/release")
        .batch_op("releaseRefund")
        .summary("releaseRefund", "Make a held refund due")
        .responds("The order.")
        .refuses(&[
            DECIDE_REFUND,
            &[UnknownRefund, RefundExists, RefundExceedsPayment, OrderHistoryFull, QuantityOutOfRange],
        ])
        .audit(|command| match action(command)? {
            Action::ReleaseRefund { order, refund, .. } => {
                Some(Change::of_money("release_refund", *order, refund))
            }
            _ => None,
        })
        .command(RefundRelease::into_command);

pub const DISMISS_REFUND: Write<OrderId, RefundDismissal, Order> =
    route("POST", "/orders/{orderId}/held-refunds/dismiss", SELL, Named)
        .label("orders/held-refunds/dismiss")
        .batch_op("dismissRefund")
        .summary("dismissRefund", "Withdraw a refund that is held or due")
        .responds("The order.")
        .refuses(&[DECIDE_REFUND, &[UnknownRefund, RefundExists]])
        .audit(|command| match action(command)? {
            Action::DismissRefund { order, refund } => {
                Some(Change::of_money("dismiss_refund", *order, refund))
            }
            _ => None,
        })
        .command(RefundDismissal::into_command);
