//! Says what to do when a command is short of stock because it may not sell incoming units. The refusal's encoding, fixed by earlier
//! releases, cannot tell that from any other shortage, so the advice follows from the command.

use holdfast_api::{ErrorCode, Problem};
use holdfast_model::{Command, FulfillmentMode, Goods, Inventory, OrderAction, Refusal};

use crate::http::App;

const DEFER: &str =
    "an IMMEDIATE order cannot take incoming units, so place a pre-order with fulfillment DEFERRED";
const RECEIVE: &str = "pre-ordered units cannot be sold before they arrive, so receive their delivery first";

/// The advice for a command, should it be short of stock.
pub fn of(command: &Command) -> Option<&'static str> {
    let accepts_incoming = || command.options().accept_until.is_some();
    match command.plain() {
        Command::Confirm { reacquire: false, .. } => Some(RECEIVE),
        Command::Order { action: OrderAction::Checkout(checkout), .. } => {
            let may_preorder = accepts_incoming() || matches!(checkout.goods, Goods::Cart(_));
            (checkout.fulfillment == FulfillmentMode::Immediate && may_preorder).then_some(DEFER)
        }
        Command::Order { .. } => accepts_incoming().then_some(DEFER),
        _ => None,
    }
}

/// Adds `advice` to a problem that reports a shortage, if goods are on their way to one of its rows.
pub fn add(app: &App, advice: Option<&str>, refusal: &Refusal, mut problem: Problem) -> Problem {
    let has_incoming = |inventory: &Inventory| match refusal {
        Refusal::InsufficientStock { lines, .. } => {
            // A kit has no row of its own.
            lines.iter().any(|line| {
                inventory.row(&line.row.store, &line.row.item).is_none_or(|row| row.detail.incoming > 0)
            })
        }
        _ => true,
    };
    if let Some(advice) = advice
        && problem.code == ErrorCode::InsufficientStock
        && !problem.more.contains_key("cause")
        && app.replica().read(has_incoming)
    {
        problem.detail = format!("{}; {advice}", problem.detail);
    }
    problem
}
