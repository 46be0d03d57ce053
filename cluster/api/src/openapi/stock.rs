//! Describes the routes for stock rows and single-line holds.

use super::answers::RowAt;
use super::{Document, LEDGER, RESERVE};
use crate::routes::{Route, RowHoldRoute, StockRoute};
use crate::{
    Adjustment, Count, ErrorCode as Code, Hold, LineConfirmation, NewSku, OrdersAtRisk, Receive, Release,
    Reserve, Retire, Row, RowPage, RowPolicy, Sale,
};

/// The error codes that a request can return when it reports a sale, receipt or count with an event id.
const EVENT: &[Code] =
    &[Code::UnknownItem, Code::EventExists, Code::EventTooOld, Code::EventTableFull, Code::ModelVersion];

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
                .query::<bool>("lowStock", "Only rows at or below their `lowStockAt`.")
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
            StockRoute::Create => document
                .operation(route, "createSku", "Create a row")
                .takes::<NewSku>()
                .changes()
                .creates::<Row>("The row")
                .refuses(&[Code::SkuExists]),
            StockRoute::Remove => document
                .operation(route, "removeRow", "Delete an empty row")
                .changes()
                .answers::<Row>(200, "The deleted row.")
                .refuses(&[Code::UnknownItem, Code::NotEmpty, Code::UnsupportedMediaType]),
            StockRoute::Adjust => document
                .operation(route, "adjust", "Adjust the available quantity")
                .takes::<Adjustment>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(&[Code::UnknownItem, Code::BelowZero, Code::VersionConflict]),
            StockRoute::Count => document
                .operation(route, "count", "Record a stocktake")
                .takes::<Count>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(EVENT)
                .refuses(LEDGER),
            StockRoute::Sale => document
                .operation(route, "recordSale", "Record a completed sale")
                .takes::<Sale>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(EVENT),
            StockRoute::Receive => document
                .operation(route, "receive", "Record a delivery")
                .takes::<Receive>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(EVENT),
            StockRoute::SetPolicy => document
                .operation(route, "setPolicy", "Set a row's selling policy and low-stock level")
                .may_take::<RowPolicy>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(&[Code::UnknownItem, Code::VersionConflict]),
            StockRoute::Retire => document
                .operation(route, "retire", "Retire a row, so that it accepts no new holds")
                .may_take::<Retire>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(&[Code::UnknownItem]),
            StockRoute::Reactivate => document
                .operation(route, "reactivate", "Reactivate a retired row")
                .may_take::<Retire>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(&[Code::UnknownItem, Code::ModelVersion]),
            StockRoute::OrdersAtRisk => document
                .operation(route, "ordersAtRisk", "List the open orders on an oversold row")
                .query::<u64>("after", "The `next` value of the previous page.")
                .pages()
                .looks()
                .answers::<OrdersAtRisk>(200, "A page of orders, which is empty unless the row is oversold.")
                .refuses(&[Code::UnknownItem, Code::Overloaded]),
        };
    }
}

/// Adds the operations that reserve, confirm and release a hold through its row's path.
pub fn describe_holds_of_a_row(document: &mut Document) {
    document.tag("Stock");
    for &route in RowHoldRoute::ALL {
        match route {
            RowHoldRoute::Reserve => document
                .operation(route, "reserve", "Reserve stock with a single-line hold")
                .takes::<Reserve>()
                .changes()
                .creates::<Hold>("The hold")
                .refuses(RESERVE),
            RowHoldRoute::Confirm => document
                .operation(route, "confirm", "Confirm a hold on this row, fully or partially")
                .takes::<LineConfirmation>()
                .changes()
                .answers::<Hold>(200, "The hold.")
                .refuses(super::holds::CONFIRM),
            RowHoldRoute::Release => document
                .operation(route, "release", "Release a hold on this row, fully or partially")
                .takes::<Release>()
                .changes()
                .answers::<Hold>(200, "The hold.")
                .refuses(super::holds::RELEASE),
        };
    }
}
