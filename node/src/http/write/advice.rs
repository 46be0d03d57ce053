//! Says what to do about a refusal whose encoding, fixed by earlier releases, cannot tell its cause. The advice follows from the command.

use holdfast_api::{ErrorCode, Problem};
use holdfast_model::{Command, FulfillmentMode, Goods, Inventory, OrderAction, Refusal, RowView};

use crate::http::App;

#[derive(Clone, Copy)]
pub enum Advice {
    /// An order may be short of stock because it may not sell incoming units.
    Defer,
    /// The same for a confirm.
    Receive,
    /// An edit states no version.
    StateVersion,
}

impl Advice {
    /// The advice for a command, should it be refused.
    pub fn of(command: &Command) -> Option<Self> {
        let options = command.options();
        let accepts_incoming = options.accept_until.is_some();
        match command.plain() {
            Command::Confirm { reacquire: false, .. } => Some(Self::Receive),
            Command::Order { action: OrderAction::Checkout(checkout), .. } => {
                let may_preorder = accepts_incoming || matches!(checkout.goods, Goods::Cart(_));
                (checkout.fulfillment == FulfillmentMode::Immediate && may_preorder).then_some(Self::Defer)
            }
            Command::Order { action: OrderAction::Edit(_), .. } if options.tagged.if_version.is_none() => {
                Some(Self::StateVersion)
            }
            Command::Order { .. } => accepts_incoming.then_some(Self::Defer),
            _ => None,
        }
    }

    /// Adds the advice to a problem, if it concerns that.
    pub fn add_to(self, app: &App, refusal: &Refusal, mut problem: Problem) -> Problem {
        let is_short = |has_incoming: fn(&RowView) -> bool| {
            let on_rows = |inventory: &Inventory| match refusal {
                // A kit has no row of its own.
                Refusal::InsufficientStock { lines, .. } => lines.iter().any(|line| {
                    inventory.row(&line.row.store, &line.row.item).is_none_or(|row| has_incoming(&row))
                }),
                _ => true,
            };
            problem.code == ErrorCode::InsufficientStock
                && !problem.more.contains_key("cause")
                && app.replica().read(on_rows)
        };
        let text = match self {
            Self::Defer if is_short(|row| row.detail.incoming > 0) => {
                "an IMMEDIATE order cannot take incoming units, so place a pre-order with fulfillment DEFERRED"
            }
            Self::Receive if is_short(|row| row.detail.preordered > 0) => {
                "pre-ordered units cannot be sold before they arrive, so receive their delivery first"
            }
            Self::StateVersion if problem.code == ErrorCode::VersionConflict => {
                "an edit needs ifVersion once its order has had a cancellation, a fulfillment or another edit"
            }
            _ => return problem,
        };
        problem.detail = format!("{}; {text}", problem.detail);
        problem
    }
}
