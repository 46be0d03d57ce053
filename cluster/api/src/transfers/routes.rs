//! The read routes of transfers and expected deliveries, with their OpenAPI descriptions.

use crate::wire::route::{READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes for transfers between stores.
    TransferRoute {
        List: ("GET", "/transfers", READ, LookedUp),
        Get: ("GET", "/transfers/{transferId}", READ, LookedUp),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::{ItemId, Reference, StoreId};

    use super::TransferRoute;
    use crate::openapi::Document;
    use crate::problem::ErrorCode as Code;
    use crate::transfers::{Transfer, TransferPage};
    use crate::wire::route::Route;

    /// Adds the operations for transfers between stores.
    pub fn describe_transfers(document: &mut Document) {
        document.tag("Transfers");
        for &route in TransferRoute::ALL {
            match route {
                TransferRoute::List => document
                    .operation(route, "transfers", "List transfers and expected deliveries")
                    .query::<StoreId>("storeId", "Only transfers from or to this store.")
                    .query::<StoreId>("fromStoreId", "Only transfers from this store.")
                    .query::<StoreId>("toStoreId", "Only transfers to this store.")
                    .query_of("source", &["SUPPLIER", "STORE"], "Only deliveries from suppliers, or only transfers between stores.")
                    .query::<ItemId>("itemId", "Filter by item.")
                    .query_of("status", &["SHIPPED", "RECEIVED", "CANCELLED", "REQUESTED"], "Filter by status. Only `REQUESTED` lists requests.")
                    .query::<Reference>(
                        "reference",
                        "Only transfers created with exactly this reference. A page can then be short and still have a `next`.",
                    )
                    .query::<crate::wire::time::Timestamp>("expectedBefore", "Only transfers that are expected before this time.")
                    .query::<bool>("withReference", "Whether each transfer shows its `reference`, which costs a read of the ledger.")
                    .searches("the reference and the supplier")
                    .query::<u64>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<TransferPage>(
                        200,
                        "A page of open and recent transfers. Archived ones are listed only with `contains`, `order`, `since` or `until`.",
                    )
                    .refuses(&[Code::Overloaded]),
                TransferRoute::Get => document
                    .operation(route, "transfer", "Get a transfer")
                    .looks()
                    .answers::<Transfer>(200, "The transfer.")
                    .refuses(&[Code::UnknownTransfer, Code::LedgerRebuilding]),
            };
        }
        crate::writes::transfers(document);
    }
}
