//! Puts a refusal's [`Explanation`] into words: a stop-sale, a launch, a store's state, an unknown store, a changed basket, a revoked
//! payment, a transfer that is only requested, or the status of an ended hold.
//!
//! These get the codes that released clients already handle, such as `insufficient_stock`, and name their `cause` beside it.

use holdfast_model::{
    Advice, Explanation, HoldKind, LaunchCause, LaunchRefusal, MAX_LAUNCH_OWNERS, Refusal, RefusalCause,
    StoppedItem, StoreId, UnsourcedLine,
};

use super::{ErrorCode, Problem};
use crate::holds::status_of_kind;
use crate::wire::time::rfc3339;

impl Problem {
    /// The problem for `refusal`, with the `cause` that its code does not tell.
    #[must_use]
    pub fn explained(refusal: &Refusal, explanation: Option<&Explanation>) -> Self {
        let problem = Self::from(refusal);
        let Some(cause) = explanation.and_then(|it| it.cause.as_ref()) else { return problem };
        match cause {
            RefusalCause::SaleStopped(stopped) => problem.with_stop_sale(stopped),
            RefusalCause::StoreClosed(store) => problem.with_store_state("STORE_CLOSED", store, "closed"),
            RefusalCause::StorePaused(store, None) => {
                problem.with_store_state("STORE_PAUSED", store, "paused")
            }
            RefusalCause::StorePaused(store, Some(until)) => {
                problem.with_store_state("STORE_PAUSED", store, &format!("paused until {}", rfc3339(*until)))
            }
            RefusalCause::UnknownStore(store) => {
                problem.caused_by("UNKNOWN_STORE", UNKNOWN_STORE).with("storeId", store.as_str())
            }
            RefusalCause::LinesChanged => {
                let detail = "the basket differs from expectedLines, so nothing was ordered; read it again and show the buyer its new price";
                Self { detail: detail.to_owned(), ..problem }.with("cause", "LINES_CHANGED")
            }
            RefusalCause::PaymentRevoked => problem.caused_by(
                "PAYMENT_REVOKED",
                "a payment of it was revoked, so report another or commit it before its goods leave",
            ),
            RefusalCause::NotShipped(transfer) => {
                let detail = format!(
                    "transfer {transfer} is only requested; its source store must ship it first, or cancel it"
                );
                Self { detail, ..problem }.with("cause", "NOT_SHIPPED").with("state", "REQUESTED")
            }
            RefusalCause::AlreadyShipped { transfer, qty, received } => {
                let detail = format!(
                    "transfer {transfer} has been shipped with {qty} units, of which {received} have arrived; receive or close the \
                     rest, and create another transfer for further goods"
                );
                Self { detail, ..problem }
            }
            &RefusalCause::HoldEnded(kind, status) => {
                let is_confirmed =
                    matches!(refusal, Refusal::HoldConfirmed { .. } | Refusal::HoldExists { .. });
                if is_confirmed && kind != HoldKind::Block {
                    problem
                } else {
                    problem.with("state", status_of_kind(kind, status))
                }
            }
        }
    }

    /// Adds what concerns the command rather than its refusal: a stopped kit in its cart or order, and what to send instead.
    #[must_use]
    pub fn with_advice(mut self, explanation: Option<&Explanation>) -> Self {
        let Some(explanation) = explanation else { return self };
        if let Some(kit) = &explanation.stopped_kit {
            self = self.with_stop_sale(kit);
        }
        let is_short = self.code == ErrorCode::InsufficientStock && !self.more.contains_key("cause");
        let text = match explanation.advice {
            Some(Advice::Defer) if is_short => {
                "an IMMEDIATE order cannot take incoming units, so place a pre-order with fulfillment DEFERRED"
            }
            Some(Advice::Receive) if is_short => {
                "pre-ordered units cannot be sold before they arrive, so receive their delivery first"
            }
            Some(Advice::StateVersion) if self.code == ErrorCode::VersionConflict => {
                "an edit needs ifVersion once its order has had a cancellation, a fulfillment or another edit"
            }
            _ => return self,
        };
        Self { detail: format!("{}; {text}", self.detail), ..self }
    }

    /// Names a stop-sale, unless the problem has a cause already.
    fn with_stop_sale(self, StoppedItem { item, reason }: &StoppedItem) -> Self {
        let reason = reason.as_ref().map_or("", |reason| reason.as_str());
        let text = format!("the sale of {item} is stopped: {reason}");
        // The advice for blocked units does not apply.
        let explained = if self.code == ErrorCode::StockBlocked && !self.more.contains_key("cause") {
            Self { detail: format!("{text}; it cannot be handed over, even with force"), ..self }
                .with("cause", "SALE_STOPPED")
        } else {
            self.caused_by("SALE_STOPPED", &text)
        };
        if explained.more.contains_key("itemId") {
            explained
        } else {
            explained.with("itemId", item.as_str())
        }
    }

    pub(super) fn with_launch(self, line: &UnsourcedLine, launch: &LaunchRefusal) -> Self {
        let (item, remaining) = (&line.item, line.available);
        let limit = launch.limit_per_owner.map_or(0, holdfast_model::Quantity::get);
        let (detail, problem) = match launch.cause {
            LaunchCause::NotStarted => {
                let start = launch.starts_at.map_or_default(rfc3339);
                (
                    format!("the sale of {item} starts at {start}; try again then"),
                    self.with("startsAt", start),
                )
            }
            LaunchCause::OwnerLimit => (
                format!("{item} is limited to {limit} per owner, and this owner may add {remaining}"),
                self.with("limit", limit).with("remaining", remaining),
            ),
            LaunchCause::OwnerRequired => (
                format!("{item} is limited to {limit} per owner, so its cart or order needs an owner"),
                self.with("limit", limit),
            ),
            _ => (
                format!(
                    "the launch of {item} has {MAX_LAUNCH_OWNERS} owners, and takes no new one until another gives up its units"
                ),
                self.with("limit", limit).with("maxOwners", MAX_LAUNCH_OWNERS),
            ),
        };
        Self { detail, ..problem }.with("cause", launch.cause.name()).with("itemId", item.as_str())
    }

    fn with_store_state(self, cause: &str, store: &StoreId, state: &str) -> Self {
        if self.more.contains_key("cause") {
            return self;
        }
        self.caused_by(cause, &format!("store {store} is {state}")).with("storeId", store.as_str())
    }

    fn caused_by(self, cause: &str, text: &str) -> Self {
        if self.more.contains_key("cause") {
            return self;
        }
        Self { detail: format!("{}; {text}", self.detail), ..self }.with("cause", cause)
    }
}

pub(super) fn look_alike_store(store: &StoreId, existing: &StoreId) -> Problem {
    let detail = format!(
        "the store \"{existing}\" exists, and \"{store}\" differs from it only in case, accents or spaces; use the existing id, or give \
         a new store a distinct one"
    );
    Problem::new(ErrorCode::UnknownItem, detail)
        .with("cause", "UNKNOWN_STORE")
        .with("storeId", store.as_str())
        .with("existingStoreId", existing.as_str())
}

pub(super) const UNKNOWN_STORE: &str = "the store is not known, and the setting requireKnownStores is on: check its id, or create it with PUT /stores/{storeId}";
