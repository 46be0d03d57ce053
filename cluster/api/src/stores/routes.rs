//! The read routes of stores, with their OpenAPI descriptions.

use crate::wire::route::{READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// The route that reads a store's status. The sync service relays it.
    StoreRoute {
        Get: ("GET", "/stores/{storeId}", READ, Named),
    }
    /// Routes that list stores, or a store's orders. Every store may read the directory, so that its staff can choose where goods go.
    StoreListRoute {
        // `/stores` is taken by the sync service's list.
        List: ("GET", "/heartbeats", READ, LookedUp),
        OpenOrders: ("GET", "/stores/{storeId}/open-orders", READ, Named),
        Directory: ("GET", "/store-directory", READ, NoStore),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::StoreId;

    use super::{StoreListRoute, StoreRoute};
    use crate::openapi::Document;
    use crate::stores::{StoreDirectory, StoreOrderPage};
    use crate::stores::{StoreStatus, StoreStatusPage};
    use crate::wire::route::Route;

    /// Adds the operations on one store's heartbeats.
    pub fn describe_stores(document: &mut Document) {
        document.tag("Stores");
        for &route in StoreRoute::ALL {
            match route {
                StoreRoute::Get => document
                    .operation(
                        route,
                        "storeStatus",
                        "Get a store's record, and tell whether it is live or silent",
                    )
                    .looks()
                    .answers::<StoreStatus>(200, "The store's status."),
            };
        }
        crate::writes::heartbeats(document);
    }

    pub fn describe_store_records(document: &mut Document) {
        for &route in StoreListRoute::ALL {
            match route {
                StoreListRoute::OpenOrders => document
                    .operation(
                        route,
                        "storeOrders",
                        "List a store's open orders, and why a closed store still has them",
                    )
                    .query::<u64>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<StoreOrderPage>(200, "A page of orders."),
                StoreListRoute::Directory => document
                    .operation(route, "storeDirectory", "List the ids, names and states of all stores")
                    .query::<StoreId>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<StoreDirectory>(200, "A page of stores."),
                StoreListRoute::List => document
                    .operation(route, "storeStatuses", "List the stores that send heartbeats")
                    .query::<bool>("silent", "Only silent stores.")
                    .query::<StoreId>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<StoreStatusPage>(200, "A page of the caller's stores."),
            };
        }
        crate::writes::stores(document);
    }
}
