//! The read routes of stocktakes, with their OpenAPI descriptions.

use crate::wire::route::{READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes for stocktakes.
    StocktakeRoute {
        List: ("GET", "/stocktakes", READ, LookedUp),
        Get: ("GET", "/stocktakes/{stocktakeId}", READ, LookedUp),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::{ItemId, StocktakeId, StoreId};

    use super::StocktakeRoute;
    use crate::openapi::Document;
    use crate::problem::ErrorCode as Code;
    use crate::stocktakes::{LineFilter, StocktakePage, StocktakeReport, StocktakeStatus};
    use crate::wire::route::Route;

    pub fn describe_stocktakes(document: &mut Document) {
        document.tag("Stocktakes");
        for &route in StocktakeRoute::ALL {
            match route {
                StocktakeRoute::List => document
                    .operation(route, "stocktakes", "List open and recent stocktakes")
                    .query::<StoreId>("storeId", "Only those of this store.")
                    .query_of("status", &StocktakeStatus::ALL.map(StocktakeStatus::name), "Filter by status.")
                    .query::<bool>("submitted", "Only those that wait for a supervisor, or only the others.")
                    .query::<StocktakeId>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<StocktakePage>(200, "A page of the stocktakes of the caller's stores."),
                StocktakeRoute::Get => document
                    .operation(route, "stocktake", "Get a stocktake with a page of its lines")
                    .query_of("filter", &LineFilter::ALL.map(LineFilter::name), "Only these lines.")
                    .query::<ItemId>("itemId", "Only the line of this item.")
                    .query::<String>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<StocktakeReport>(
                        200,
                        "The stocktake. A page can be short or empty and still have a `next`.",
                    )
                    .refuses(&[
                        Code::UnknownStocktake,
                        Code::Overloaded,
                        Code::LedgerRebuilding,
                        Code::LedgerDamaged,
                    ]),
            };
        }
        crate::writes::stocktakes(document);
    }
}
