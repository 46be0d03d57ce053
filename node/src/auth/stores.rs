//! Decides which commands a caller that is restricted to specific stores may execute. `commands` calls it.
//!
//! A command needs the stores whose stock it changes. A command on a hold or an order needs all of that record's stores, except for
//! the work that one store does on an order that it shares with others: fulfilling, cancelling and taking back units.
//!
//! An unknown hold, order or group passes, and the state machine refuses the command as not found. That is also safe if an earlier
//! command of the batch creates the record: such a caller cannot change groups, and creates holds and orders only in its own stores.
//! A transfer is different, because it may lead to any store. An archived record is not unknown: a command brings it back.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_api::Problem;
use holdfast_api::access::Judged;
use holdfast_model::{
    Command, GroupId, History, HoldId, Line, OrderAction, OrderId, OrderView, Refusal, Request, Source,
    StoreId, Target, TransferId,
};

use super::visibility::{needs_hold, needs_order};

/// Whether finding the stores that a command touches requires a linearizable read of the replicated state.
pub fn needs_state(command: &Command) -> bool {
    match command.properties().target {
        Target::Hold(_) | Target::Transfer(_) | Target::Order(_) | Target::Subscription(_) => true,
        Target::NewHold(_) => {
            command.sourced_lines().iter().any(|line| matches!(line.source, Source::Group { .. }))
        }
        Target::Row(..)
        | Target::NewTransfer { .. }
        | Target::Store(_)
        | Target::ApiKey(_)
        | Target::Cluster
        | Target::Batch => false,
    }
}

/// Checks the stores of every request. Returns the position and the refusal of each command that must not be proposed.
///
/// # Errors
/// Fails if a command needs a store that is outside the caller's scope.
pub fn check_stores(
    caller: Judged<'_>,
    requests: &[Request],
    history: &History<'_>,
) -> Result<Vec<(usize, Refusal)>, Problem> {
    let mut check = StoreCheck { caller, history, own_groups: BTreeSet::new(), shipped: BTreeMap::new() };
    let mut refusals = Vec::new();
    for (position, request) in requests.iter().enumerate() {
        refusals.extend(check.command(&request.command)?.map(|refusal| (position, refusal)));
    }
    Ok(refusals)
}

/// Checks the commands of one submission in order.
struct StoreCheck<'a> {
    caller: Judged<'a>,
    history: &'a History<'a>,
    /// The groups that have passed. A batch may name a group of a thousand stores on each of its lines.
    own_groups: BTreeSet<&'a GroupId>,
    /// The destinations of the transfers that earlier commands create. If several use one ID, any of them may be the one to succeed.
    shipped: BTreeMap<TransferId, BTreeSet<&'a StoreId>>,
}

impl<'a> StoreCheck<'a> {
    fn command(&mut self, command: &'a Command) -> Result<Option<Refusal>, Problem> {
        let (caller, properties) = (self.caller, command.properties());
        self.sources(command)?;
        match properties.target {
            Target::Row(store, _) | Target::Store(store) => caller.needs_store(store)?,
            Target::NewHold(_) => self.lines(properties.lines.unwrap_or_default())?,
            // The lines of a partial confirm or release can only affect rows of the hold.
            Target::Hold(hold) => self.hold(hold)?,
            Target::NewTransfer { transfer, from, to, .. } => {
                caller.needs_store(from)?;
                if matches!(command, Command::Transfer { at_once: true, .. }) {
                    caller.needs_store(to)?;
                }
                self.shipped.entry(transfer).or_default().insert(to);
            }
            Target::Transfer(transfer) if matches!(command, Command::CancelTransfer { .. }) => {
                // The source of an expected delivery is its destination.
                let found = self.history.transfer(transfer);
                found.map_or(Ok(()), |transfer| caller.needs_store(&transfer.from))?;
            }
            Target::Transfer(transfer) => return self.arrival(transfer),
            Target::Order(order) => self.order(order, command)?,
            Target::Subscription(subscription) => {
                let found = self.history.subscription(subscription);
                found.map_or(Ok(()), |subscription| caller.needs_store(&subscription.store))?;
            }
            Target::ApiKey(_) | Target::Cluster => return Err(caller.in_some_stores()),
            Target::Batch => {}
        }
        Ok(None)
    }

    /// Checks the lines that may name a group. The state machine may choose any store of a group, so the caller needs them all.
    fn sources(&mut self, command: &'a Command) -> Result<(), Problem> {
        for line in command.sourced_lines() {
            match &line.source {
                Source::Store(store) => self.caller.needs_store(store)?,
                Source::Group { group, .. } if self.own_groups.insert(group) => {
                    let stores = self.history.group(group).unwrap_or_default();
                    stores.iter().try_for_each(|store| self.caller.needs_store(store))?;
                }
                Source::Group { .. } => {}
            }
        }
        Ok(())
    }

    fn lines(&self, lines: &[Line]) -> Result<(), Problem> {
        lines.iter().try_for_each(|line| self.caller.needs_store(&line.store))
    }

    /// Looks up an order. One whose ID is yet to be generated is new, so placing it does not wait for the archive.
    fn find_order(&self, order: OrderId) -> Option<OrderView> {
        if order.uuid().is_nil() { None } else { self.history.order(order) }
    }

    fn hold(&self, hold: HoldId) -> Result<(), Problem> {
        self.history.hold(hold).map_or(Ok(()), |hold| needs_hold(self.caller, &hold))
    }

    /// Checks a command that receives or closes a transfer. An unknown transfer is refused here and not by the state machine.
    /// Otherwise the caller could create it in a concurrent request, and book its arrival in another store.
    fn arrival(&self, transfer: TransferId) -> Result<Option<Refusal>, Problem> {
        match (self.history.transfer(transfer), self.shipped.get(&transfer)) {
            (Some(known), _) => self.caller.needs_store(&known.to)?,
            (None, Some(stores)) => stores.iter().try_for_each(|store| self.caller.needs_store(store))?,
            (None, None) => return Ok(Some(Refusal::UnknownTransfer { transfer })),
        }
        Ok(None)
    }

    fn order(&self, order: OrderId, command: &Command) -> Result<(), Problem> {
        let Command::Order { action, .. } = command else { return Err(self.caller.in_some_stores()) };
        let lines = command.properties().lines;
        match action {
            // A store takes back goods from any order, whichever store they left from.
            OrderAction::Return(request) => match &request.to {
                Some(to) => self.caller.needs_store(to),
                None => self.lines(&request.lines),
            },
            // An amount draws on the whole order's payment, so stating one needs all of its stores.
            OrderAction::Fulfil { .. }
            | OrderAction::Cancel { .. }
            | OrderAction::CancelLines { amount: None, .. } => self.open_units(order, lines),
            OrderAction::Place { .. }
            | OrderAction::Checkout(_)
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
                self.find_order(order).map_or(Ok(()), |order| needs_hold(self.caller, &order.hold))
            }
        }
    }

    /// Checks a command that ends the `named` units of an order, or else all of its open units.
    fn open_units(&self, order: OrderId, named: Option<&[Line]>) -> Result<(), Problem> {
        self.lines(named.unwrap_or_default())?;
        let Some(order) = self.find_order(order) else { return Ok(()) };
        // Without this check, the retry of another store's command on an ended order would return that order.
        needs_order(self.caller, &order)?;
        if named.is_some() {
            return Ok(());
        }
        let mut open = order.hold.lines.iter().filter(|line| line.reserved > 0);
        open.try_for_each(|line| self.caller.needs_store(&line.row.store))
    }
}
