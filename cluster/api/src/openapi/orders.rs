//! Describes the order routes, which both the node and the order service serve.

use holdfast_model::{ItemId, Reference, StoreId};

use super::holds::CART;
use super::{Document, RESERVE, SOURCE};
use crate::routes::{OrderRoute, Route};
use crate::{
    CancelOrder, ErrorCode as Code, Extend, NewFulfillment, NewOrder, NewOrderLines, NewReturn, Order,
    OrderPage, ReportPayment, ReportRefund, order_selections,
};

/// Error codes of a request that adds a fulfillment, refund or return to an order.
const RECORD_UNITS: &[Code] =
    &[Code::UnknownOrder, Code::OrderConflict, Code::NoLines, Code::TooManyLines, Code::OrderHistoryFull];

/// Adds the order operations.
pub fn describe_orders(document: &mut Document) {
    document.tag("Orders");
    let selections: Vec<&str> = order_selections().map(|(name, _)| name).collect();
    for &route in OrderRoute::ALL {
        match route {
            OrderRoute::Place => document
                .operation(route, "placeOrder", "Place an order, from lines or from an open hold")
                .takes::<NewOrder>()
                .changes()
                .creates::<Order>("The order")
                .refuses(RESERVE)
                .refuses(SOURCE)
                .refuses(CART)
                .refuses(&[Code::OrderExists]),
            OrderRoute::List => document
                .operation(route, "orders", "List orders")
                .query_of(
                    "status",
                    &selections,
                    "Filter by status. `REFUND_DUE` selects orders with an outstanding refund, \
                     `AWAITING_FULFILLMENT` paid orders with open units, and `OPEN` all that reserve stock.",
                )
                .query::<StoreId>("storeId", "Only orders with a line in this store.")
                .query::<ItemId>("itemId", "Only orders with a line of this item.")
                .query::<Reference>(
                    "reference",
                    "Only orders with this external reference, including archived ones.",
                )
                .query::<u64>("after", "The `next` value of the previous page.")
                .pages()
                .looks()
                .answers::<OrderPage>(
                    200,
                    "A page of open and recent orders. Archived ones are listed only with `reference`.",
                )
                .refuses(&[Code::Overloaded, Code::LedgerRebuilding]),
            OrderRoute::Get => document
                .operation(route, "order", "Get an order")
                .looks()
                .answers::<Order>(200, "The order.")
                .refuses(&[Code::UnknownOrder, Code::LedgerRebuilding]),
            OrderRoute::ReplaceLines => document
                .operation(route, "replaceOrderLines", "Replace an order's lines")
                .takes::<NewOrderLines>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(RESERVE)
                .refuses(SOURCE)
                .refuses(&[
                    Code::UnknownOrder,
                    Code::OrderConflict,
                    Code::TotalsChanged,
                    Code::RecordChanged,
                    Code::OrderHistoryFull,
                ]),
            OrderRoute::Pay => document
                .operation(route, "payOrder", "Record the outcome of a payment")
                .takes::<ReportPayment>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(&[
                    Code::UnknownOrder,
                    Code::PaymentExists,
                    Code::TooManyPayments,
                    Code::OrderConflict,
                ]),
            OrderRoute::Cancel => document
                .operation(route, "cancelOrder", "Cancel an unpaid order, or open units of a paid one")
                .may_take::<CancelOrder>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(RECORD_UNITS)
                .refuses(&[
                    Code::ExceedsOrder,
                    Code::RefundExists,
                    Code::RecordChanged,
                    Code::RefundExceedsPayment,
                    Code::IdempotencyKeyRequired,
                ]),
            OrderRoute::Refund => document
                .operation(route, "refundOrder", "Record that a refund was paid")
                .takes::<ReportRefund>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(&[
                    Code::UnknownOrder,
                    Code::UnknownPayment,
                    Code::UnknownRefund,
                    Code::RefundNotDue,
                ]),
            OrderRoute::Extend => document
                .operation(route, "extendOrder", "Extend an unpaid order's deadline")
                .takes::<Extend>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(&[Code::UnknownOrder, Code::OrderConflict, Code::TtlOutOfRange]),
            OrderRoute::Fulfil => document
                .operation(route, "fulfilOrder", "Record that units of a paid order left their stores")
                .takes::<NewFulfillment>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(RECORD_UNITS)
                .refuses(&[
                    Code::ExceedsOrder,
                    Code::FulfillmentExists,
                    Code::StockBlocked,
                    Code::RecordChanged,
                ]),
            OrderRoute::Return => document
                .operation(route, "returnOrder", "Take back units that left with an order")
                .takes::<NewReturn>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(RECORD_UNITS)
                .refuses(&[Code::OverReturn, Code::ReturnExists, Code::UnknownItem, Code::HoldExists]),
        };
    }
}
