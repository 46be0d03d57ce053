//! The routes that read lots.

use crate::wire::route::{READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// The routes that read lots.
    LotRoute {
        OfStore: ("GET", "/stores/{storeId}/lots", READ, Named),
        DateList: ("GET", "/stores/{storeId}/date-list", READ, Named),
        OfChain: ("GET", "/lots", READ, AllStores),
        Trace: ("GET", "/catalog/{itemId}/lots/{lot}", READ, AllStores),
    }
}

/// Adds the operations on lots.
#[cfg(feature = "openapi")]
pub fn describe_lots(document: &mut crate::openapi::Document) {
    use holdfast_model::{ItemId, StoreId};

    use crate::problem::ErrorCode as Code;
    use crate::wire::route::Route;
    use crate::{CountList, Date, DateList, LotPage, LotTrace};

    let (of_item, expires_by) =
        ("Only the lots of this item.", "Only the lots whose date is this one or earlier.");
    document.tag("Lots");
    for &route in LotRoute::ALL {
        let operation = match route {
            LotRoute::OfStore => document
                .operation(route, "storeLots", "List the lots that a store may have")
                .query::<ItemId>("itemId", of_item)
                .query::<Date>("expiresBy", expires_by)
                .looks()
                .answers::<LotPage>(200, "The lots."),
            LotRoute::DateList => document
                .operation(route, "dateList", "List the rows whose dates a store should check, and its blocked lots")
                .parameter(serde_json::json!({
                    "name": "limit", "in": "query",
                    "description": "The maximum number of rows. Defaults to 1 % of the store's rows, and to at least 10.",
                    "schema": {"type": "integer", "minimum": 1, "maximum": CountList::MAX_ROWS},
                }))
                .looks()
                .answers::<DateList>(200, "The list."),
            LotRoute::OfChain => document
                .operation(route, "lots", "List the lots of all stores")
                .query::<ItemId>("itemId", of_item)
                .query::<Date>("expiresBy", expires_by)
                .query::<StoreId>("after", "The `next` value of the previous page.")
                .pages()
                .looks()
                .answers::<LotPage>(200, "A page of lots."),
            LotRoute::Trace => document
                .operation(route, "lotTrace", "Show where a lot came in and went")
                .looks()
                .answers::<LotTrace>(200, "The lot's stores. There are none if no request has named it."),
        };
        operation.refuses(&[Code::UnknownItem, Code::Overloaded]).refuses(crate::problem::codes::LEDGER);
    }
    crate::writes::lots(document);
}
