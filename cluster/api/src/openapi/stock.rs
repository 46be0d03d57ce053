//! Stock rows.

use super::answers::RowAt;
use super::{Document, LEDGER, RESERVE};
use crate::routes::{Route, RowHoldRoute, StockRoute};
use crate::{
    Adjust, Confirm, Count, ErrorCode as Code, Hold, NewSku, Policy, Receive, Release, Reserve, Retire, Row,
    RowPage, Sale,
};

/// What an event of a store is refused with.
const EVENT: &[Code] =
    &[Code::UnknownItem, Code::EventExists, Code::EventTooOld, Code::EventTableFull, Code::ModelVersion];

/// Rows: made, looked at, corrected, counted, sold from and received into.
pub fn describe_stock(document: &mut Document) {
    document.tag("Stock");
    for &route in StockRoute::ALL {
        match route {
            StockRoute::Get => document
                .operation(route, "row", "One row, now or as it was")
                .query::<u64>("atSeq", "Right after this movement.")
                .looks()
                .answers_one_of::<Row, RowAt>(200, "The row; as it was when `atSeq` was given.")
                .refuses(&[Code::UnknownItem])
                .refuses(LEDGER),
            StockRoute::ListByStore => document
                .operation(route, "rowsOfStore", "A store's rows")
                .query::<u64>("after", "`next` of the page before.")
                .pages()
                .looks()
                .answers::<RowPage>(200, "Some rows."),
            StockRoute::ListByItem => document
                .operation(route, "rowsOfItem", "An item in every store")
                .query::<u64>("after", "`next` of the page before.")
                .pages()
                .looks()
                .answers::<RowPage>(200, "Some rows."),
            StockRoute::Create => document
                .operation(route, "createSku", "A new row")
                .takes::<NewSku>()
                .changes()
                .creates::<Row>("The row")
                .refuses(&[Code::SkuExists]),
            StockRoute::Remove => document
                .operation(route, "removeRow", "Takes an empty row away")
                .changes()
                .answers::<Row>(200, "The row as it was.")
                .refuses(&[Code::UnknownItem, Code::NotEmpty, Code::UnsupportedMediaType]),
            StockRoute::Adjust => document
                .operation(route, "adjust", "Corrects what is available")
                .takes::<Adjust>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(&[Code::UnknownItem, Code::BelowZero, Code::VersionConflict]),
            StockRoute::Count => document
                .operation(route, "count", "A stocktake")
                .takes::<Count>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(EVENT)
                .refuses(LEDGER),
            StockRoute::Sale => document
                .operation(route, "recordSale", "A sale that has happened")
                .takes::<Sale>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(EVENT),
            StockRoute::Receive => document
                .operation(route, "receive", "Goods that have arrived")
                .takes::<Receive>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(EVENT),
            StockRoute::SetPolicy => document
                .operation(route, "setPolicy", "What may be sold of a row")
                .may_take::<Policy>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(&[Code::UnknownItem, Code::VersionConflict]),
            StockRoute::Retire => document
                .operation(route, "retire", "A row takes no new holds")
                .may_take::<Retire>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(&[Code::UnknownItem]),
            StockRoute::Reactivate => document
                .operation(route, "reactivate", "Lets a retired row take holds again")
                .may_take::<Retire>()
                .changes()
                .answers::<Row>(200, "The row.")
                .refuses(&[Code::UnknownItem, Code::ModelVersion]),
        };
    }
}

/// Holds of one line, made and ended at its row.
pub fn describe_holds_of_a_row(document: &mut Document) {
    document.tag("Stock");
    for &route in RowHoldRoute::ALL {
        match route {
            RowHoldRoute::Reserve => document
                .operation(route, "reserve", "A hold of one line")
                .takes::<Reserve>()
                .changes()
                .creates::<Hold>("The hold")
                .refuses(RESERVE),
            RowHoldRoute::Confirm => document
                .operation(route, "confirm", "Sells a hold of this row, or a part")
                .takes::<Confirm>()
                .changes()
                .answers::<Hold>(200, "The hold.")
                .refuses(super::holds::CONFIRM),
            RowHoldRoute::Release => document
                .operation(route, "release", "Gives back a hold of this row, or a part")
                .takes::<Release>()
                .changes()
                .answers::<Hold>(200, "The hold.")
                .refuses(super::holds::RELEASE),
        };
    }
}
