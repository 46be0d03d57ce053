//! The routes of stocktakes, with their OpenAPI descriptions. None of them is a batch operation: a request carries many tallies itself.

use crate::wire::route::{READ, STOCK, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes for stocktakes.
    StocktakeRoute {
        Open: ("POST", "/stocktakes", STOCK, Named),
        List: ("GET", "/stocktakes", READ, LookedUp),
        Get: ("GET", "/stocktakes/{stocktakeId}", READ, LookedUp),
        Tally: ("POST", "/stocktakes/{stocktakeId}/tallies", STOCK, Named),
        Post: ("POST", "/stocktakes/{stocktakeId}/post", STOCK, Named),
        Cancel: ("POST", "/stocktakes/{stocktakeId}/cancel", STOCK, Named),
        Counter: ("POST", "/stocktakes/{stocktakeId}/counters", STOCK, Named),
        PostLate: ("POST", "/stocktakes/{stocktakeId}/post-late", STOCK, Named),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::{ItemId, StocktakeId, StoreId};

    use super::StocktakeRoute;
    use crate::openapi::Document;
    use crate::problem::ErrorCode as Code;
    use crate::stocktakes::{
        CounterReport, LatePosting, LineFilter, NewPosting, NewStocktake, NewTally, Stocktake, StocktakePage,
        StocktakeReport, StocktakeStatus,
    };
    use crate::wire::route::Route;

    const CHANGE: &[Code] = &[Code::UnknownStocktake, Code::StocktakeClosed];

    pub fn describe_stocktakes(document: &mut Document) {
        document.tag("Stocktakes");
        for &route in StocktakeRoute::ALL {
            match route {
                StocktakeRoute::Open => document
                    .operation(route, "openStocktake", "Open a stocktake")
                    .takes::<NewStocktake>()
                    .changes()
                    .creates::<Stocktake>("The stocktake")
                    .refuses(&[Code::StocktakeExists, Code::StocktakeLimit, Code::UnknownItem]),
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
                StocktakeRoute::Tally => document
                    .operation(
                        route,
                        "addTallies",
                        "Add, correct or withdraw 1 to 1,000 tallies, all or nothing",
                    )
                    .takes::<Vec<NewTally>>()
                    .changes()
                    .answers::<Stocktake>(200, "The stocktake.")
                    .refuses(CHANGE)
                    .refuses(&[Code::InvalidTally, Code::StocktakeLimit]),
                StocktakeRoute::Post => document
                    .operation(route, "postStocktake", "Book one dated count for each item of a stocktake")
                    .takes::<NewPosting>()
                    .changes()
                    .answers::<Stocktake>(200, "The stocktake is posted.")
                    .answers::<Stocktake>(
                        202,
                        "The leader goes on posting. Poll the stocktake, or repeat the request.",
                    )
                    .refuses(CHANGE)
                    .refuses(&[Code::VersionConflict]),
                StocktakeRoute::Counter => document
                    .operation(route, "reportCounter", "Join, finish or submit an open stocktake")
                    .takes::<CounterReport>()
                    .changes()
                    .answers::<Stocktake>(200, "The stocktake. Unless it is open, nothing has changed.")
                    .refuses(&[Code::UnknownStocktake, Code::StocktakeLimit]),
                StocktakeRoute::PostLate => document
                    .operation(route, "postLateTallies", "Book the held items of a posted stocktake")
                    .may_take::<LatePosting>()
                    .changes()
                    .answers::<Stocktake>(200, "The stocktake. Poll it while it is `POSTING`.")
                    .refuses(CHANGE)
                    .refuses(&[Code::VersionConflict]),
                StocktakeRoute::Cancel => document
                    .operation(route, "cancelStocktake", "End an open stocktake without changing any stock")
                    .changes()
                    .answers::<Stocktake>(200, "The stocktake.")
                    .refuses(CHANGE)
                    .refuses(&[Code::UnsupportedMediaType]),
            };
        }
    }
}
