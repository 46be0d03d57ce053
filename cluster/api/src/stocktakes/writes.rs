//! The write routes of stocktakes. None is a batch operation, because a request carries many tallies itself.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::{Command, StocktakeAction, StocktakeId};

use crate::problem::ErrorCode::{self, *};
use crate::wire::route::STOCK;
use crate::wire::route::Scope::Named;
use crate::wire::write::BodyRule::{Absent, Array, Optional};
use crate::wire::write::{Visitor, Write, route};
use crate::{CounterReport, LatePosting, NewPosting, NewStocktake, NewTally, Retire, Stocktake};

/// Visits the routes that take a stocktake from its opening to its posting.
pub fn stocktakes(visitor: &mut impl Visitor) {
    visitor.visit(&OPEN_STOCKTAKE);
    visitor.visit(&ADD_TALLIES);
    visitor.visit(&POST_STOCKTAKE);
    visitor.visit(&REPORT_COUNTER);
    visitor.visit(&POST_LATE_TALLIES);
    visitor.visit(&CANCEL_STOCKTAKE);
}

const CHANGE: &[ErrorCode] = &[UnknownStocktake, StocktakeClosed];

pub const OPEN_STOCKTAKE: Write<(), NewStocktake, Stocktake> = route("POST", "/stocktakes", STOCK, Named)
    .label("stocktakes")
    .summary("openStocktake", "Open a stocktake")
    .creates("The stocktake")
    .refuses(&[&[StocktakeExists, StocktakeLimit, UnknownItem]])
    .command(|body, ()| body.into_command());

pub const ADD_TALLIES: Write<StocktakeId, Vec<NewTally>, Stocktake> =
    route("POST", "/stocktakes/{stocktakeId}/tallies", STOCK, Named)
        .label("stocktakes/tallies")
        .body(Array)
        .summary("addTallies", "Add, correct or withdraw 1 to 1,000 tallies, all or nothing")
        .responds("The stocktake.")
        .refuses(&[CHANGE, &[InvalidTally, StocktakeLimit]])
        .command(NewTally::into_command);

pub const POST_STOCKTAKE: Write<StocktakeId, NewPosting, Stocktake> =
    route("POST", "/stocktakes/{stocktakeId}/post", STOCK, Named)
        .label("stocktakes/post")
        .summary("postStocktake", "Book one dated count for each item of a stocktake")
        .may_accept("The leader goes on posting. Poll the stocktake, or repeat the request.")
        .responds("The stocktake is posted.")
        .refuses(&[CHANGE, &[VersionConflict]])
        .command(|body, stocktake| Ok(body.into_command(stocktake)));

pub const REPORT_COUNTER: Write<StocktakeId, CounterReport, Stocktake> =
    route("POST", "/stocktakes/{stocktakeId}/counters", STOCK, Named)
        .label("stocktakes/counters")
        .summary("reportCounter", "Join, finish or submit an open stocktake")
        .responds("The stocktake. Unless it is open, nothing has changed.")
        .refuses(&[&[UnknownStocktake, StocktakeLimit]])
        .command(|body, stocktake| Ok(body.into_command(stocktake)));

pub const POST_LATE_TALLIES: Write<StocktakeId, LatePosting, Stocktake> =
    route("POST", "/stocktakes/{stocktakeId}/post-late", STOCK, Named)
        .label("stocktakes/post-late")
        .body(Optional)
        .summary("postLateTallies", "Book the held items of a posted stocktake")
        .responds("The stocktake. Poll it while it is `POSTING`.")
        .refuses(&[CHANGE, &[VersionConflict]])
        .command(|body, stocktake| Ok(body.into_command(stocktake)));

pub const CANCEL_STOCKTAKE: Write<StocktakeId, Retire, Stocktake> =
    route("POST", "/stocktakes/{stocktakeId}/cancel", STOCK, Named)
        .label("stocktakes/cancel")
        .body(Absent)
        .summary("cancelStocktake", "End an open stocktake without changing any stock")
        .responds("The stocktake.")
        .refuses(&[CHANGE])
        .command(|_, stocktake| Ok(Command::Stocktake { stocktake, action: StocktakeAction::Cancel }));
