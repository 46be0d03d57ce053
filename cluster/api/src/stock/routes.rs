//! The read routes of stock rows, availability and groups of stores, with their OpenAPI descriptions.

use crate::wire::route::{READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes that read stock rows.
    StockRoute {
        Get: ("GET", "/inventory/{storeId}/items/{itemId}", READ, Named),
        ListByStore: ("GET", "/inventory/{storeId}/items", READ, Named),
        ListByItem: ("GET", "/items/{itemId}", READ, AllStores),
        ListOversold: ("GET", "/oversold", READ, LookedUp),
        OrdersAtRisk: ("GET", "/inventory/{storeId}/items/{itemId}/orders-at-risk", READ, Named),
        ListStores: ("GET", "/inventory", READ, LookedUp),
    }
    /// Routes for groups of stores.
    GroupRoute {
        List: ("GET", "/groups", READ, AllStores),
        Get: ("GET", "/groups/{groupId}", READ, LookedUp),
    }
    /// The route that reads many items in many stores. It changes nothing, and is a POST only for the size of its query.
    AvailabilityRoute {
        Read: ("POST", "/availability", READ, LookedUp),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::{GroupId, StoreId};

    use super::{AvailabilityRoute, GroupRoute, StockRoute};
    use crate::openapi::{Document, RowAt};
    use crate::orders::OrdersAtRisk;
    use crate::problem::ErrorCode as Code;
    use crate::problem::codes::LEDGER;
    use crate::stock::{Availability, AvailabilityQuery, Group, GroupPage, Row, RowPage, StockedStorePage};
    use crate::wire::route::Route;

    /// Adds the operations that create, read and change stock rows.
    pub fn describe_stock(document: &mut Document) {
        document.tag("Stock");
        for &route in StockRoute::ALL {
            match route {
                StockRoute::Get => document
                    .operation(route, "row", "Get a row, now or at a past sequence number")
                    .query::<u64>("atSeq", "Read the row as of this sequence number.")
                    .looks()
                    .answers_one_of::<Row, RowAt>(200, "The row, as of `atSeq` if given.")
                    .refuses(&[Code::UnknownItem])
                    .refuses(LEDGER),
                StockRoute::ListByStore => document
                    .operation(route, "rowsOfStore", "List a store's rows")
                    .query::<String>("prefix", "Only items whose id starts with this text.")
                    .contains_in("the item's id, name and barcodes")
                    .query::<bool>("lowStock", "Only rows at or below their `lowStockAt`.")
                    .query::<bool>("lowOrSoldOut", "Like `lowStock`, with a level of 0 for a row that has none. It leaves out closed stores and untracked items.")
                    .query::<bool>("oversold", "Only rows that have promised more than they can supply.")
                    .query::<u64>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<RowPage>(200, "A page of rows.")
                    .refuses(&[Code::Overloaded]),
                StockRoute::ListByItem => document
                    .operation(route, "rowsOfItem", "List an item's rows across stores")
                    .query::<u64>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<RowPage>(200, "A page of rows."),
                StockRoute::ListStores => document
                    .operation(route, "stockedStores", "List the caller's stores that have rows")
                    .query::<bool>("withLowOrSoldOut", "Whether each store has `lowOrSoldOut`. A page can then be short and still have a `next`.")
                    .query::<StoreId>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<StockedStorePage>(200, "A page of stores."),
                StockRoute::ListOversold => document
                    .operation(route, "oversoldRows", "List the oversold rows of all of the caller's stores")
                    .query::<u64>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<RowPage>(200, "A page of rows."),
                StockRoute::OrdersAtRisk => document
                    .operation(route, "ordersAtRisk", "List the open orders on an oversold row")
                    .query::<u64>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<OrdersAtRisk>(
                        200,
                        "A page of orders, which is empty unless the row is oversold.",
                    )
                    .refuses(&[Code::UnknownItem, Code::Overloaded]),
            };
        }
        crate::writes::rows(document);
    }

    /// Adds the availability read of a node or of a service that relays it to one.
    pub fn describe_availability(document: &mut Document) {
        document.tag("Availability");
        for &route in AvailabilityRoute::ALL {
            match route {
                AvailabilityRoute::Read => document
                    .operation(route, "availability", "Read the availability of many items in many stores")
                    .takes::<AvailabilityQuery>()
                    .looks()
                    .answers::<Availability>(200, "The quantities, all at one sequence number.")
                    .refuses(&[Code::UnknownGroup, Code::TooManyPairs, Code::Overloaded]),
            };
        }
    }

    /// Adds the operations for store groups.
    pub fn describe_groups(document: &mut Document) {
        document.tag("Groups");
        for &route in GroupRoute::ALL {
            match route {
                GroupRoute::List => document
                    .operation(route, "groups", "List store groups")
                    .query::<GroupId>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<GroupPage>(200, "A page of groups.")
                    .refuses(&[Code::Overloaded]),
                GroupRoute::Get => document
                    .operation(route, "group", "Get a store group")
                    .looks()
                    .answers::<Group>(200, "The group.")
                    .refuses(&[Code::UnknownGroup]),
            };
        }
        crate::writes::groups(document);
    }
}
