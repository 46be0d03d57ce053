//! The problems of refused commands on stocktakes.

use holdfast_model::{
    Caps, ItemRef, MAX_COUNTERS, MAX_ITEM_TALLIES, MAX_LATE_ITEMS, MAX_OPEN_STOCKTAKES, MAX_STOCKTAKE_ITEMS,
    MAX_STOCKTAKE_TALLIES, MAX_STOCKTAKES, MAX_TALLIES_PER_COMMAND, MAX_TALLY_AGE_MS, MAX_TALLY_QTY,
    StocktakeLimit, StocktakeRefusal, StocktakeStatus, TallyFault,
};

use crate::{ErrorCode as Code, Problem};

pub(super) fn problem(cause: &StocktakeRefusal) -> Problem {
    match cause {
        StocktakeRefusal::Unknown(id) => {
            Problem::new(Code::UnknownStocktake, format!("there is no stocktake {id}"))
        }
        StocktakeRefusal::Exists(id) => Problem::new(
            Code::StocktakeExists,
            format!("{id} was opened with another store, scope or reference"),
        ),
        StocktakeRefusal::UnknownStore(store) => {
            Problem::new(Code::UnknownItem, format!("the store {store} has no rows"))
                .with("storeId", store.as_str())
        }
        StocktakeRefusal::InvalidItem(item) => {
            let detail =
                format!("{item} cannot be counted: it is a kit, or neither a store nor the catalog has it");
            Problem::new(Code::UnknownItem, detail).with("itemId", item.as_str())
        }
        StocktakeRefusal::Closed(status) => closed(*status),
        StocktakeRefusal::Limit(limit) => exceeded(*limit),
        StocktakeRefusal::InvalidTally(id, fault) => {
            let detail = format!("tally {id}: {}; no tally of the request was stored", explain(fault));
            Problem::new(Code::InvalidTally, detail).with("tallyId", id.as_str())
        }
    }
}

fn closed(status: StocktakeStatus) -> Problem {
    let (state, detail) = match status {
        StocktakeStatus::Open => ("OPEN", "the stocktake is still open"),
        StocktakeStatus::Posting => {
            ("POSTING", "the stocktake is being posted; to correct an item, count it again")
        }
        StocktakeStatus::Posted => {
            ("POSTED", "the stocktake is already posted; to correct an item, count it again")
        }
        StocktakeStatus::Cancelled => ("CANCELLED", "the stocktake is cancelled; open a new one"),
    };
    Problem::new(Code::StocktakeClosed, detail).with("state", state)
}

fn exceeded(limit: StocktakeLimit) -> Problem {
    let (limit, what) = match limit {
        StocktakeLimit::OpenInStore => {
            (MAX_OPEN_STOCKTAKES, "open stocktakes in a store; post or cancel one")
        }
        StocktakeLimit::Stocktakes => (MAX_STOCKTAKES, "open stocktakes in the cluster; post or cancel some"),
        StocktakeLimit::ScopeItems => (MAX_STOCKTAKE_ITEMS, "listed items; use a prefix"),
        StocktakeLimit::CommandTallies => {
            (MAX_TALLIES_PER_COMMAND, "tallies in a request; send several requests")
        }
        StocktakeLimit::ItemTallies => {
            (MAX_ITEM_TALLIES, "tallies of an item; correct a tally instead of adding one")
        }
        StocktakeLimit::StocktakeTallies => {
            (MAX_STOCKTAKE_TALLIES, "tallies in a stocktake; count the store in parts")
        }
        StocktakeLimit::Counters => (MAX_COUNTERS, "counters in a stocktake; count the store in parts"),
        StocktakeLimit::LateItems => (MAX_LATE_ITEMS, "items with late tallies; open a new stocktake"),
        StocktakeLimit::Records => {
            (Caps::LATEST.stocktake_records, "tallies in all open stocktakes; post or cancel some")
        }
    };
    Problem::new(Code::StocktakeLimit, format!("the limit is {limit} {what}")).with("limit", limit)
}

fn explain(fault: &TallyFault) -> String {
    match fault {
        TallyFault::Unknown(ItemRef::Id(item)) => {
            format!("neither a store nor the catalog has the item {item}")
        }
        TallyFault::Unknown(ItemRef::Code(code)) => {
            format!("no item in the catalog has the code {:?}", code.as_str())
        }
        TallyFault::Kit(item) => format!("{item} is a kit, so count its components"),
        TallyFault::OutsideScope(item) => format!("the stocktake does not cover {item}"),
        TallyFault::OtherItem(item) => {
            format!(
                "this id belongs to a tally of {item}, so use another id, or a higher revision to correct that tally"
            )
        }
        TallyFault::Quantity => format!("it has more than {MAX_TALLY_QTY} units"),
        TallyFault::TooOld => format!(
            "occurredAt is more than {} days before the opening, so check the sender's clock",
            MAX_TALLY_AGE_MS / 86_400_000
        ),
    }
}
