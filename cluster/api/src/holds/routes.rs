//! The read routes of holds, carts and blocks, with their OpenAPI descriptions.

use crate::wire::route::{READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes for holds with any number of lines.
    HoldRoute {
        List: ("GET", "/holds", READ, LookedUp),
        Get: ("GET", "/holds/{holdId}", READ, LookedUp),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::{ItemId, Owner, StoreId};

    use super::HoldRoute;
    use crate::holds::{Hold, HoldList};
    use crate::openapi::Document;
    use crate::problem::ErrorCode as Code;
    use crate::wire::route::Route;

    /// Adds the operations that reserve, confirm and release a hold through its row's path.
    pub fn describe_holds_of_a_row(document: &mut Document) {
        document.tag("Stock");
        crate::writes::row_holds(document);
    }

    /// Adds the operations for multi-line holds.
    pub fn describe_holds(document: &mut Document) {
        document.tag("Holds");
        for &route in HoldRoute::ALL {
            match route {
                HoldRoute::List => document
                    .operation(route, "openHolds", "List holds, by default the open ones by earliest expiry")
                    .looks()
                    .query::<StoreId>("storeId", "Only holds with a line in this store.")
                    .query::<ItemId>("itemId", "Only holds with a line of this item.")
                    .query_of(
                        "status",
                        &["HELD", "CONFIRMED", "RELEASED", "EXPIRED", "WRITTEN_OFF"],
                        "Filter by status. Defaults to `HELD`.",
                    )
                    .query_of("kind", &["RESERVATION", "COMMITTED", "BLOCK"], "Filter by kind.")
                    .query::<Owner>("owner", "Only holds with this owner.")
                    .query::<bool>("ignoreCase", "If true, `owner` matches in any case.")
                    .query::<String>("after", "The `next` value of the previous page.")
                    .pages()
                    .answers::<HoldList>(
                        200,
                        "A page of open and recent holds. Archived ones are not listed.",
                    )
                    .refuses(&[Code::Overloaded]),
                HoldRoute::Get => document
                    .operation(route, "hold", "Get a hold")
                    .looks()
                    .answers::<Hold>(200, "The hold.")
                    .refuses(&[Code::UnknownHold, Code::LedgerRebuilding]),
            };
        }
        crate::writes::holds(document);
    }
}
