//! Captures why a command was refused, where the refusal's frozen encoding cannot say it.
//!
//! The next command may change the state, so `apply` reads these facts right after the refusal. Only the member on which a client
//! waits does so. An explanation is never encoded or stored, and `holdfast-api` puts it into words.

use crate::{
    Command, FulfillmentMode, Goods, HoldKind, HoldStatus, Inventory, ItemId, OrderAction, OrderStatus,
    Reason, Refusal, RowView, Source, StoreId, Target, TradingState, TransferId, TransferStatus, UtcMillis,
};

/// Explanations in order, each with the position of its reply. Most refusals, such as that of a sold-out row, have none.
pub type Explanations = Vec<(usize, Explanation)>;

/// What the state showed when a command was refused.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Explanation {
    /// The cause behind the refusal.
    pub cause: Option<RefusalCause>,
    /// A stop-sale on the cart or the order whose units were refused. A refusal names only a kit's components, which are still on
    /// sale.
    pub stopped_kit: Option<StoppedItem>,
    /// What the caller could do differently.
    pub advice: Option<Advice>,
}

/// A cause that a refusal does not show.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RefusalCause {
    /// An item of the refused lines is under a stop-sale.
    SaleStopped(StoppedItem),
    /// The store is closed.
    StoreClosed(StoreId),
    /// The store is paused, until this time if there is one.
    StorePaused(StoreId, Option<UtcMillis>),
    /// The store is not known, and the cluster requires known stores.
    UnknownStore(StoreId),
    /// The basket of an unpaid order differs from the expected lines.
    LinesChanged,
    /// A payment of the order was revoked.
    PaymentRevoked,
    /// The transfer is only requested.
    NotShipped(TransferId),
    /// The requested transfer has been shipped already.
    AlreadyShipped {
        /// The transfer.
        transfer: TransferId,
        /// The units that were shipped.
        qty: u64,
        /// The units that have arrived.
        received: u64,
    },
    /// The hold has ended with this status. A partly sold hold is confirmed, even if the rest was released or has expired.
    HoldEnded(HoldKind, HoldStatus),
}

/// An item under a stop-sale.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoppedItem {
    /// The item.
    pub item: ItemId,
    /// The stop-sale's reason.
    pub reason: Option<Reason>,
}

/// What the caller of a refused command could do differently.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Advice {
    /// Place a deferred order, which may take incoming units.
    Defer,
    /// Receive the delivery before confirming its pre-ordered units.
    Receive,
    /// State the order's version in an edit.
    StateVersion,
}

impl Inventory {
    /// Explains why `command` has just been refused, if the state shows more than `refusal` does.
    #[cold]
    pub(super) fn explain(&self, command: &Command, refusal: &Refusal) -> Option<Explanation> {
        let explanation = Explanation {
            cause: self.refusal_cause(refusal),
            stopped_kit: self.stop_sale_on_record(command, refusal),
            advice: self.advice(command, refusal),
        };
        (explanation != Explanation::default()).then_some(explanation)
    }

    fn refusal_cause(&self, refusal: &Refusal) -> Option<RefusalCause> {
        match refusal {
            // The refusal of a launch has its cause in it.
            _ if refusal.launch().is_some() => None,
            Refusal::InsufficientStock { lines, .. } => {
                // A store that is not open offers nothing, so it cannot be the cause for a line that has some units.
                let stores = lines.iter().filter(|line| line.available == 0).map(|line| &line.row.store);
                let stopped = self.first_stopped_item(lines.iter().map(|line| &line.row.item));
                stopped.map(RefusalCause::SaleStopped).or_else(|| self.first_store_not_open(stores))
            }
            Refusal::StockBlocked { lines, .. } => self
                .first_stopped_item(lines.iter().map(|line| &line.row.item))
                .map(RefusalCause::SaleStopped),
            Refusal::Unsourced { lines, .. } => {
                let stores = lines.iter().filter_map(|line| match &line.source {
                    Source::Store(store) => Some(store),
                    Source::Group { .. } => None,
                });
                let stopped = self.first_stopped_item(lines.iter().map(|line| &line.item));
                stopped.map(RefusalCause::SaleStopped).or_else(|| self.first_store_not_open(stores))
            }
            // For a paid order, this refusal is about an edit.
            Refusal::TotalsChanged { order, .. } => {
                let is_unpaid = self.order(*order).is_none_or(|it| it.status == OrderStatus::Placed);
                is_unpaid.then_some(RefusalCause::LinesChanged)
            }
            Refusal::OrderConflict { order, state } => {
                let tagged = self.order(*order)?.detail?.tagged;
                let is_revoked =
                    tagged.is_withheld || (*state == OrderStatus::Placed && tagged.lacks_payment);
                is_revoked.then_some(RefusalCause::PaymentRevoked)
            }
            Refusal::UnknownItem { rows, .. } if self.config().retention.require_known_stores => {
                let row = rows.iter().find(|row| !self.is_known_store(&row.store))?;
                Some(RefusalCause::UnknownStore(row.store.clone()))
            }
            &Refusal::TransferConflict { transfer, state: TransferStatus::Shipped, .. } => {
                let known = self.transfer(transfer)?;
                if known.is_request() {
                    return Some(RefusalCause::NotShipped(transfer));
                }
                let shipped =
                    RefusalCause::AlreadyShipped { transfer, qty: known.qty, received: known.received };
                known.detail.tagged.requested.is_some().then_some(shipped)
            }
            Refusal::HoldReleased { hold }
            | Refusal::HoldExpired { hold }
            | Refusal::HoldConfirmed { hold }
            | Refusal::HoldExists { hold, state: HoldStatus::Confirmed } => {
                self.hold(*hold).map(|hold| RefusalCause::HoldEnded(hold.detail.kind, hold.status))
            }
            _ => None,
        }
    }

    fn first_stopped_item<'a>(&self, mut items: impl Iterator<Item = &'a ItemId>) -> Option<StoppedItem> {
        items.find_map(|item| {
            let reason = self.stop_sale(item)?.reason.clone();
            Some(StoppedItem { item: item.clone(), reason })
        })
    }

    fn first_store_not_open<'a>(
        &self,
        mut stores: impl Iterator<Item = &'a StoreId>,
    ) -> Option<RefusalCause> {
        stores.find_map(|store| {
            let record = self.store_record(store).filter(|record| record.state != TradingState::Open)?;
            Some(if record.state == TradingState::Closed {
                RefusalCause::StoreClosed(store.clone())
            } else {
                RefusalCause::StorePaused(store.clone(), record.paused_until)
            })
        })
    }

    /// For a refusal that is about stock, the first stopped item or kit in the cart or the order that `command` acts on.
    fn stop_sale_on_record(&self, command: &Command, refusal: &Refusal) -> Option<StoppedItem> {
        if !matches!(
            refusal,
            Refusal::InsufficientStock { .. } | Refusal::StockBlocked { .. } | Refusal::Unsourced { .. }
        ) {
            return None;
        }
        let record = match command.plain() {
            Command::Confirm { hold, .. } => Target::Hold(*hold),
            Command::Order { order, .. } => command.cart().map_or(Target::Order(*order), Target::Hold),
            _ => return None,
        };
        self.first_stopped_item(self.stopped_items_of(record).iter())
    }

    /// Suggests another way to send `command`. Most advice is about stock that is short only because its delivery has yet to arrive.
    fn advice(&self, command: &Command, refusal: &Refusal) -> Option<Advice> {
        // Whether stock was lacking on a row that `has_units`, or may have been because the refusal names no row.
        let is_short_of = |has_units: fn(&RowView) -> bool| match refusal {
            // A kit has no row of its own.
            Refusal::InsufficientStock { lines, .. } => lines
                .iter()
                .any(|line| self.row(&line.row.store, &line.row.item).is_none_or(|row| has_units(&row))),
            _ => matches!(refusal, Refusal::Unsourced { .. }),
        };
        let options = command.options();
        let could_preorder = match command.plain() {
            Command::Confirm { reacquire: false, .. } => {
                return is_short_of(|row| row.detail.preordered > 0).then_some(Advice::Receive);
            }
            Command::Order { action: OrderAction::Edit(_), .. } if options.tagged.if_version.is_none() => {
                return Some(Advice::StateVersion);
            }
            Command::Order { action: OrderAction::Checkout(checkout), .. } => {
                checkout.fulfillment == FulfillmentMode::Immediate
                    && (options.accept_until.is_some() || matches!(checkout.goods, Goods::Cart(_)))
            }
            Command::Order { .. } => options.accept_until.is_some(),
            _ => false,
        };
        (could_preorder && is_short_of(|row| row.detail.incoming > 0)).then_some(Advice::Defer)
    }
}
