//! Orders, at a node or at the order service.

use super::{Document, RESERVE};
use crate::routes::{OrderRoute, Route};
use crate::{
    Cancel, ErrorCode as Code, Order, OrderPage, PayOrder, PlaceOrder, RefundOrder, ReplaceOrderLines,
};

/// The life of an order.
pub fn describe_orders(document: &mut Document) {
    document.tag("Orders");
    for &route in OrderRoute::ALL {
        match route {
            OrderRoute::Place => document
                .operation(route, "placeOrder", "Places an order and holds its goods")
                .takes::<PlaceOrder>()
                .changes()
                .creates::<Order>("The order")
                .refuses(RESERVE)
                .refuses(&[Code::OrderExists]),
            OrderRoute::List => document
                .operation(route, "orders", "Orders, all or by status")
                .query_of(
                    "status",
                    &["PLACED", "PAID", "CANCELLED", "EXPIRED", "REFUND_DUE"],
                    "Only those that stand there; `REFUND_DUE`: those for which money is owed.",
                )
                .query::<u64>("after", "`next` of the page before.")
                .pages()
                .looks()
                .answers::<OrderPage>(200, "Some orders."),
            OrderRoute::Get => document
                .operation(route, "order", "One order")
                .looks()
                .answers::<Order>(200, "The order.")
                .refuses(&[Code::UnknownOrder]),
            OrderRoute::ReplaceLines => document
                .operation(route, "replaceOrderLines", "Other lines for an order")
                .takes::<ReplaceOrderLines>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(RESERVE)
                .refuses(&[Code::UnknownOrder, Code::OrderConflict]),
            OrderRoute::Pay => document
                .operation(route, "payOrder", "How a payment went")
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
                .operation(route, "cancelOrder", "Takes an order back before it is paid")
                .may_take::<Cancel>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(&[Code::UnknownOrder, Code::OrderConflict]),
            OrderRoute::Refund => document
                .operation(route, "refundOrder", "A payment was given back")
                .takes::<RefundOrder>()
                .changes()
                .answers::<Order>(200, "The order.")
                .refuses(&[Code::UnknownOrder, Code::UnknownPayment, Code::RefundNotDue]),
        };
    }
}
