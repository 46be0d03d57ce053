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
    FulfillmentMode, GroupId, History, HoldId, HoldView, Line, OrderId, OrderView, Properties, Refusal,
    Source, SourcedLine, StoreId, Target, TransferId,
};

/// Why a command is outside a caller's scope.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OutOfScope {
    /// It needs this store.
    Store(StoreId),
    /// It concerns all stores.
    AllStores,
}

/// Why a command fails its check.
pub enum Denial {
    /// The whole request is forbidden.
    Lacks(OutOfScope),
    /// This command must not be proposed, although the request's others may.
    Refused(Box<Refusal>),
}

pub type InScope = Result<(), Denial>;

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

    /// The check of most commands: the caller needs every store of the target and of the lines.
    pub(crate) fn target(&self, properties: &Properties<'_>) -> InScope {
        let lines = properties.lines.unwrap_or_default();
        match properties.target {
            Target::Row(store, _) | Target::Store(store) | Target::NewTransfer { from: store, .. } => {
                self.store(store)
            }
            Target::NewHold(_) => self.lines(lines),
            // The lines of a partial confirm or release can only affect rows of the hold.
            Target::Hold(hold) => self.hold(hold),
            Target::Transfer(transfer) => self.destination(transfer),
            Target::Order(order) => self.lines(lines).and_then(|()| self.whole_order(order)),
            Target::Subscription(id) => {
                self.history.subscription(id).map_or(Ok(()), |it| self.store(&it.store))
            }
            Target::Stocktake(id) => self.history.stocktake(id).map_or(Ok(()), |it| self.store(&it.store)),
            Target::ApiKey(_) | Target::Cluster | Target::Movement(_) => {
                Err(Denial::Lacks(OutOfScope::AllStores))
            }
            Target::Batch => Ok(()),
        }
    }

    /// Checks the lines that may name a group. The state machine may choose any store of a group, so the caller needs them all.
    pub(crate) fn sources(&mut self, lines: &'a [SourcedLine]) -> InScope {
        for line in lines {
            match &line.source {
                Source::Store(store) => self.store(store)?,
                Source::Group { group, .. } if self.own_groups.insert(group) => self.group(group)?,
                Source::Group { .. } => {}
            }
        }
        Ok(())
    }

    /// Notes that an earlier command of the request creates a transfer to the store `to`.
    pub(crate) fn note_shipment(&mut self, transfer: TransferId, to: &'a StoreId) {
        self.shipped.entry(transfer).or_default().insert(to);
    }

    /// Checks the source of a transfer. The source of an expected delivery is its destination.
    pub(crate) fn source(&self, transfer: TransferId) -> InScope {
        self.history.transfer(transfer).map_or(Ok(()), |transfer| self.store(&transfer.from))
    }

    /// Whether the transfer exists and the caller has its source.
    pub(crate) fn has_source(&self, transfer: TransferId) -> bool {
        self.history.transfer(transfer).is_some_and(|known| self.stores.contains(&known.from))
    }

    /// Checks the destination of a transfer. An unknown transfer is refused here. Otherwise, below model version 7, the caller could
    /// create it in a concurrent request and book its arrival in another store.
    pub(crate) fn destination(&self, transfer: TransferId) -> InScope {
        match (self.history.transfer(transfer), self.shipped.get(&transfer)) {
            (Some(known), _) => self.store(&known.to),
            (None, Some(stores)) => stores.iter().try_for_each(|store| self.store(store)),
            (None, None) => Err(Denial::Refused(Box::new(Refusal::UnknownTransfer { transfer }))),
        }
    }

    pub(crate) fn store(&self, store: &StoreId) -> InScope {
        lacking(Some(store).filter(|store| !self.stores.contains(store)))
    }

    /// An order that can be rerouted may come to take stock from any store of its group.
    pub(crate) fn rerouting(&self, rerouting: Option<&crate::Rerouting>) -> InScope {
        rerouting.map_or(Ok(()), |rerouting| self.group(&rerouting.group))
    }

    fn group(&self, group: &GroupId) -> InScope {
        let own = set_of(self.stores);
        lacking(self.history.group(group).unwrap_or_default().iter().find(|store| !own.contains(store)))
    }

    pub(crate) fn lines(&self, lines: &[Line]) -> InScope {
        lines.iter().try_for_each(|line| self.store(&line.store))
    }

    /// Looks up an order. One whose id is yet to be generated is new, so placing it does not wait for the archive.
    pub(crate) fn find_order(&self, order: OrderId) -> Option<OrderView> {
        if order.uuid().is_nil() { None } else { self.history.order(order) }
    }

    pub(crate) fn hold(&self, hold: HoldId) -> InScope {
        self.history.hold(hold).map_or(Ok(()), |hold| lacking(hold.store_outside(self.stores)))
    }

    /// The money of an order also concerns the stores whose lines an edit has removed for a refund.
    pub(crate) fn all_money(&self, order: OrderId) -> InScope {
        self.whole_order(order)?;
        let progress = self.find_order(order).and_then(|order| order.detail?.progress);
        let mut refunded = progress.iter().flat_map(|it| &it.edits).filter(|edit| edit.refund.is_some());
        refunded.try_for_each(|edit| self.lines(&edit.removed))
    }

    pub(crate) fn whole_order(&self, order: OrderId) -> InScope {
        self.find_order(order).map_or(Ok(()), |order| lacking(order.hold.store_outside(self.stores)))
    }

    /// Checks a command that ends the `named` units of an order, or else all of its open units. Expired units count as open,
    /// because a late payment can still buy them.
    pub(crate) fn open_units(&self, order: OrderId, named: Option<&[Line]>) -> InScope {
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

fn lacking(store: Option<&StoreId>) -> InScope {
    store.map_or(Ok(()), |store| Err(Denial::Lacks(OutOfScope::Store(store.clone()))))
}
