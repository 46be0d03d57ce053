//! The read routes of orders, with their OpenAPI descriptions.

use crate::wire::route::{READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes for orders. The order service serves these too.
    OrderRoute {
        List: ("GET", "/orders", READ, LookedUp),
        Get: ("GET", "/orders/{orderId}", READ, LookedUp),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::{ItemId, Owner, Reference, StoreId};

    use super::OrderRoute;
    use crate::openapi::Document;
    use crate::orders::{Order, OrderPage, order_selections};
    use crate::problem::ErrorCode as Code;
    use crate::wire::route::Route;
    use crate::wire::time::Timestamp;

    /// Adds the order operations.
    pub fn describe_orders(document: &mut Document) {
        document.tag("Orders");
        let selections: Vec<&str> = order_selections().map(|(name, _)| name).collect();
        for &route in OrderRoute::ALL {
            match route {
                OrderRoute::List => document
                    .operation(route, "orders", "List orders")
                    .query_of(
                        "status",
                        &selections,
                        "Filter by status. `REFUND_DUE` selects orders with an outstanding refund, `REFUND_HELD` those with a held one, \
                         `AWAITING_FULFILLMENT` paid or committed orders with open units, and `OPEN` all that reserve stock. \
                         `READY_TO_PICK` selects those that a store has yet to pick and has the goods for, and `READY` those that \
                         a store has picked. `REROUTABLE` selects those that rerouting would move now.",
                    )
                    .query::<StoreId>("storeId", "Only orders with a line in this store.")
                    .query::<bool>("storeClosed", "If true, only orders with a line in a closed store.")
                    .query::<ItemId>("itemId", "Only orders with a line of this item.")
                    .query::<Reference>(
                        "reference",
                        "Only orders with this external reference, including archived ones.",
                    )
                    .query::<Owner>("owner", "Only orders with this owner.")
                    .query::<holdfast_model::PaymentId>("paymentId", "Only orders with this payment.")
                    .query::<bool>("ignoreCase", "If true, `owner` and `paymentId` match in any case.")
                    .query::<Timestamp>("createdBefore", "Only orders that were placed before this time.")
                    .query::<Timestamp>("readyBefore", "Only orders that a store has had ready since before this time.")
                    .query::<bool>(
                        "paymentDue",
                        "If true, only unpaid orders of which goods were handed over and not all returned. Archived ones are listed only \
                         with `reference`, `contains`, `since` or `until`.",
                    )
                    .searches("the reference and the owner")
                    .query::<u64>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<OrderPage>(
                        200,
                        "A page of open and recent orders. Archived ones are listed only with `reference`, `contains`, `order`, \
                         `since` or `until`.",
                    )
                    .refuses(&[Code::Overloaded, Code::LedgerRebuilding]),
                OrderRoute::Get => document
                    .operation(route, "order", "Get an order")
                    .looks()
                    .answers::<Order>(200, "The order.")
                    .refuses(&[Code::UnknownOrder, Code::LedgerRebuilding]),
            };
        }
        crate::writes::orders(document);
    }
}
