//! Decides which commands a caller that is restricted to specific stores may execute.
//!
//! The node checks a whole request before it proposes it. From model version 7 on, `apply` checks each command again, because an
//! order, a cart or a group can change in between.
//!
//! A command needs the stores whose stock it changes. A command on a hold or an order needs all of that record's stores, except for
//! the work that one store does on an order that it shares with others: fulfilling, cancelling and taking back units. An unknown
//! hold, order or group passes, and the command is then refused as not found.

use std::collections::{BTreeMap, BTreeSet};

use crate::collections::btree::set_of;
use crate::{
    Command, FulfillmentMode, GroupId, History, HoldId, HoldView, Line, OrderAction, OrderId, OrderView,
    Refusal, Source, StoreId, Target, TransferId,
};

/// Why a command is outside a caller's scope.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OutOfScope {
    /// It needs this store.
    Store(StoreId),
    /// It concerns all stores.
    AllStores,
}

type Verdict = Result<(), OutOfScope>;

impl Command {
    /// Whether the stores that the command needs depend on the state.
    #[must_use]
    pub fn has_dynamic_scope(&self) -> bool {
        match self.properties().target {
            Target::Hold(_)
            | Target::Transfer(_)
            | Target::Order(_)
            | Target::Movement(_)
            | Target::Stocktake(_)
            | Target::Subscription(_) => true,
            Target::NewHold(_) => {
                self.sourced_lines().iter().any(|line| matches!(line.source, Source::Group { .. }))
            }
            Target::Row(..)
            | Target::NewTransfer { .. }
            | Target::Store(_)
            | Target::ApiKey(_)
            | Target::Cluster
            | Target::Batch => false,
        }
    }
}

impl HoldView {
    /// The first store of the hold that is not among `stores`.
    #[must_use]
    pub fn store_outside(&self, stores: &[StoreId]) -> Option<&StoreId> {
        self.lines.iter().map(|line| &line.row.store).find(|store| !stores.contains(store))
    }
}

impl OrderView {
    /// A store that a caller with `stores` lacks to see the order. Each store fulfils its own part of a deferred order, so one line
    /// is enough there.
    #[must_use]
    pub fn store_outside(&self, stores: &[StoreId]) -> Option<&StoreId> {
        let has_own_line = || self.hold.lines.iter().any(|line| stores.contains(&line.row.store));
        if self.fulfillment() == FulfillmentMode::Deferred && has_own_line() {
            return None;
        }
        self.hold.store_outside(stores)
    }
}

/// Checks the commands of one caller in order.
pub struct ScopeCheck<'a> {
    stores: &'a [StoreId],
    history: &'a History<'a>,
    /// The groups that have passed. A batch may name a group of a thousand stores on each of its lines.
    own_groups: BTreeSet<&'a GroupId>,
    /// The destinations of the transfers that earlier commands create. If several use one id, any of them may be the one to succeed.
    shipped: BTreeMap<TransferId, BTreeSet<&'a StoreId>>,
}

impl<'a> ScopeCheck<'a> {
    /// Starts a check for a caller that is restricted to `stores`.
    #[must_use]
    pub const fn new(stores: &'a [StoreId], history: &'a History<'a>) -> Self {
        Self { stores, history, own_groups: BTreeSet::new(), shipped: BTreeMap::new() }
    }

    /// Checks the next command. Returns a refusal if the command must not be proposed, although the caller's others may.
    ///
    /// # Errors
    /// If the command needs a store that the caller lacks.
    pub fn command(&mut self, command: &'a Command) -> Result<Option<Refusal>, OutOfScope> {
        let has_chargeback = !command.options().charged_back.is_empty();
        let (command, properties) = (command.plain(), command.properties());
        self.sources(command)?;
        match properties.target {
            Target::Row(store, _) | Target::Store(store) => self.store(store)?,
            Target::NewHold(_) => self.lines(properties.lines.unwrap_or_default())?,
            // The lines of a partial confirm or release can only affect rows of the hold.
            Target::Hold(hold) => self.hold(hold)?,
            Target::NewTransfer { transfer, from, to, .. } => {
                self.store(from)?;
                if matches!(command, Command::Transfer { at_once: true, .. }) {
                    self.store(to)?;
                }
                self.shipped.entry(transfer).or_default().insert(to);
            }
            Target::Transfer(transfer) if matches!(command, Command::CancelTransfer { .. }) => {
                // The source of an expected delivery is its destination.
                self.history.transfer(transfer).map_or(Ok(()), |transfer| self.store(&transfer.from))?;
            }
            Target::Transfer(transfer) if matches!(command, Command::Action(it) if matches!(**it, crate::Action::ShipRequest { .. })) =>
            {
                self.history.transfer(transfer).map_or(Ok(()), |transfer| self.store(&transfer.from))?;
            }
            // Either end may learn of a delay.
            Target::Transfer(transfer)
                if matches!(command, Command::Reschedule { .. })
                    && self
                        .history
                        .transfer(transfer)
                        .is_some_and(|known| self.stores.contains(&known.from)) => {}
            Target::Transfer(transfer) => return self.arrival(transfer),
            Target::Order(order) => {
                self.order(order, command)?;
                if has_chargeback {
                    self.all_money(order)?;
                }
            }
            // The originals are attached after the node's check, so only `apply` sees them.
            Target::Movement(_) => {
                command.originals().iter().try_for_each(|original| self.store(&original.row.store))?;
            }
            Target::Subscription(subscription) => {
                let found = self.history.subscription(subscription);
                found.map_or(Ok(()), |subscription| self.store(&subscription.store))?;
            }
            Target::Stocktake(stocktake) => {
                self.history.stocktake(stocktake).map_or(Ok(()), |stocktake| self.store(&stocktake.store))?;
            }
            Target::ApiKey(_) | Target::Cluster => return Err(OutOfScope::AllStores),
            Target::Batch => {}
        }
        Ok(None)
    }

    fn store(&self, store: &StoreId) -> Verdict {
        lacking(Some(store).filter(|store| !self.stores.contains(store)))
    }

    /// Checks the lines that may name a group. The state machine may choose any store of a group, so the caller needs them all.
    fn sources(&mut self, command: &'a Command) -> Verdict {
        for line in command.sourced_lines() {
            match &line.source {
                Source::Store(store) => self.store(store)?,
                Source::Group { group, .. } if self.own_groups.insert(group) => self.group(group)?,
                Source::Group { .. } => {}
            }
        }
        Ok(())
    }

    /// An order that can be rerouted may come to take stock from any store of its group.
    pub(crate) fn rerouting(&self, rerouting: Option<&crate::Rerouting>) -> Verdict {
        rerouting.map_or(Ok(()), |rerouting| self.group(&rerouting.group))
    }

    fn group(&self, group: &GroupId) -> Verdict {
        let own = set_of(self.stores);
        lacking(self.history.group(group).unwrap_or_default().iter().find(|store| !own.contains(store)))
    }

    fn lines(&self, lines: &[Line]) -> Verdict {
        lines.iter().try_for_each(|line| self.store(&line.store))
    }

    /// Looks up an order. One whose id is yet to be generated is new, so placing it does not wait for the archive.
    fn find_order(&self, order: OrderId) -> Option<OrderView> {
        if order.uuid().is_nil() { None } else { self.history.order(order) }
    }

    fn hold(&self, hold: HoldId) -> Verdict {
        self.history.hold(hold).map_or(Ok(()), |hold| lacking(hold.store_outside(self.stores)))
    }

    /// Checks a command that receives or closes a transfer. An unknown transfer is refused here. Otherwise, below model version 7,
    /// the caller could create it in a concurrent request and book its arrival in another store.
    fn arrival(&self, transfer: TransferId) -> Result<Option<Refusal>, OutOfScope> {
        match (self.history.transfer(transfer), self.shipped.get(&transfer)) {
            (Some(known), _) => self.store(&known.to)?,
            (None, Some(stores)) => stores.iter().try_for_each(|store| self.store(store))?,
            (None, None) => return Ok(Some(Refusal::UnknownTransfer { transfer })),
        }
        Ok(None)
    }

    fn order(&self, order: OrderId, command: &Command) -> Verdict {
        let Command::Order { action, .. } = command else { return self.all_money(order) };
        let lines = command.properties().lines;
        match action {
            // A store takes back goods from any order, whichever store they left from.
            OrderAction::Return(request) => match &request.to {
                Some(to) => self.store(to),
                None => self.lines(&request.lines),
            },
            OrderAction::Pick { cleared, .. } => {
                cleared.iter().try_for_each(|row| self.store(&row.store))?;
                self.open_units(order, lines)
            }
            OrderAction::Reroute { .. } => self.find_order(order).map_or(Ok(()), |order| {
                let progress = order.detail.as_ref().and_then(|detail| detail.progress.as_ref());
                self.rerouting(progress.and_then(|progress| progress.rerouting.as_ref()))?;
                lacking(order.hold.store_outside(self.stores))
            }),
            // An amount draws on the whole order's payment, so stating one needs all of its stores.
            OrderAction::Fulfil { .. }
            | OrderAction::Cancel { .. }
            | OrderAction::CancelLines { amount: None, .. } => self.open_units(order, lines),
            OrderAction::Place { .. }
            | OrderAction::Checkout(_)
            | OrderAction::Commit
            | OrderAction::Edit(_)
            | OrderAction::ReplaceLines { .. }
            | OrderAction::ReplaceSourced { .. }
            | OrderAction::Extend { .. }
            | OrderAction::CancelLines { amount: Some(_), .. }
            | OrderAction::Pay { .. }
            | OrderAction::PayForHold { .. }
            | OrderAction::Refund { .. }
            | OrderAction::RefundLines { .. } => {
                self.lines(lines.unwrap_or_default())?;
                command.cart().map_or(Ok(()), |cart| self.hold(cart))?;
                self.whole_order(order)
            }
        }
    }

    /// The money of an order also concerns the stores whose lines an edit has removed for a refund.
    fn all_money(&self, order: OrderId) -> Verdict {
        self.whole_order(order)?;
        let progress = self.find_order(order).and_then(|order| order.detail?.progress);
        let mut refunded = progress.iter().flat_map(|it| &it.edits).filter(|edit| edit.refund.is_some());
        refunded.try_for_each(|edit| self.lines(&edit.removed))
    }

    fn whole_order(&self, order: OrderId) -> Verdict {
        self.find_order(order).map_or(Ok(()), |order| lacking(order.hold.store_outside(self.stores)))
    }

    /// Checks a command that ends the `named` units of an order, or else all of its open units. Expired units count as open,
    /// because a late payment can still buy them.
    fn open_units(&self, order: OrderId, named: Option<&[Line]>) -> Verdict {
        self.lines(named.unwrap_or_default())?;
        let Some(order) = self.find_order(order) else { return Ok(()) };
        // Without this check, the retry of another store's command on an ended order would return that order.
        lacking(order.store_outside(self.stores))?;
        if named.is_some() {
            return Ok(());
        }
        let mut open = order.hold.lines.iter().filter(|line| line.reserved > 0 || line.expired > 0);
        open.try_for_each(|line| self.store(&line.row.store))
    }
}

fn lacking(store: Option<&StoreId>) -> Verdict {
    store.map_or(Ok(()), |store| Err(OutOfScope::Store(store.clone())))
}
