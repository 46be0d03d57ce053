//! Describes the order routes, which both the node and the order service serve.

use super::{Document, RESERVE};
use crate::routes::{OrderRoute, Route};
use crate::{
    Cancel, ErrorCode as Code, Order, OrderPage, PayOrder, PlaceOrder, RefundOrder, ReplaceOrderLines,
};

/// Adds the order operations.
pub fn describe_orders(document: &mut Document) {
    document.tag("Orders");
    for &route in OrderRoute::ALL {
        match route {
            OrderRoute::Place => document
                .operation(route, "placeOrder", "Place an order and reserve its stock")
                .takes::<PlaceOrder>()
                .changes()
                .creates::<Order>("The order")
                .refuses(RESERVE)
                .refuses(&[Code::OrderExists]),
            OrderRoute::List => document
                .operation(route, "orders", "List orders")
                .query_of(
                    "status",
                    &["PLACED", "PAID", "CANCELLED", "EXPIRED", "REFUND_DUE"],
                    "Filter by status. `REFUND_DUE` selects orders with an outstanding refund.",
                )
                .query::<u64>("after", "The `next` value of the previous page.")
                .pages()
                .looks()
                .answers::<OrderPage>(200, "A page of orders."),
            OrderRoute::Get => document
                .operation(route, "order", "Get an order")
                .looks()
                .answers::<Order>(200, "The order.")
                .refuses(&[Code::UnknownOrder]),
            OrderRoute::ReplaceLines => document
                .operation(route, "replaceOrderLines", "Replace an order's lines")
                .takes::<ReplaceOrderLines>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(RESERVE)
                .refuses(&[Code::UnknownOrder, Code::OrderConflict]),
            OrderRoute::Pay => document
                .operation(route, "payOrder", "Record the outcome of a payment")
                .takes::<PayOrder>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(&[
                    Code::UnknownOrder,
                    Code::PaymentExists,
                    Code::TooManyPayments,
                    Code::OrderConflict,
                ]),
            OrderRoute::Cancel => document
                .operation(route, "cancelOrder", "Cancel an unpaid order")
                .may_take::<Cancel>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(&[Code::UnknownOrder, Code::OrderConflict]),
            OrderRoute::Refund => document
                .operation(route, "refundOrder", "Record that a payment was refunded")
                .takes::<RefundOrder>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(&[Code::UnknownOrder, Code::UnknownPayment, Code::RefundNotDue]),
        };
    }
}
