//! What a change needs by itself: the role, and every store that it touches.

use std::time::Duration;

use holdfast_api::Problem;
use holdfast_api::access::Judged;
use holdfast_model::{
    Command, HoldId, Inventory, LetterAction, Line, OrderAction, OrderId, Request as ModelRequest, Role,
    StoreId, SubscriptionAction, TransferId,
};
use holdfast_replica::Replica;

use super::Caller;
use crate::errors::of_read_error;

/// Whether a caller may have all of these done.
///
/// # Errors
/// When one needs a role or a store that it lacks, or this node does not know within `timeout` what one touches.
pub async fn check_commands(
    replica: &Replica,
    caller: &Caller,
    requests: &[ModelRequest],
    timeout: Duration,
) -> Result<(), Problem> {
    for request in requests {
        caller.judged().needs_role(role_of(&request.command))?;
    }
    if caller.stores.is_none() {
        return Ok(());
    }
    // Something is only found by its id once this node has applied all that was acknowledged.
    if requests.iter().any(|request| names_something_known(&request.command)) {
        let caught_up = replica.read_barrier(timeout).await;
        caught_up.map_err(|error| of_read_error(&error))?;
    }
    replica.read(|inventory| {
        requests.iter().try_for_each(|request| check_stores(caller.judged(), &request.command, inventory))
    })
}

/// Whether a command is for administrators alone.
pub fn needs_admin(command: &Command) -> bool {
    role_of(command) == Role::Admin
}

/// Whether a caller may see something of these stores: all must be in its scope.
///
/// # Errors
/// When one is not.
pub fn may_see<'a>(
    caller: Option<&Caller>,
    mut stores: impl Iterator<Item = &'a StoreId>,
) -> Result<(), Problem> {
    match caller {
        Some(caller) => stores.try_for_each(|store| caller.judged().needs_store(store)),
        None => Ok(()),
    }
}

fn role_of(command: &Command) -> Role {
    match command {
        Command::Reserve { .. }
        | Command::Confirm { .. }
        | Command::Release { .. }
        | Command::Extend { .. }
        | Command::Order { .. } => Role::Sell,
        Command::CreateSku { .. }
        | Command::Adjust { .. }
        | Command::Count { .. }
        | Command::RecordSale { .. }
        | Command::Receive { .. }
        | Command::Transfer { .. }
        | Command::ReceiveTransfer { .. }
        | Command::CloseTransfer { .. }
        | Command::CancelTransfer { .. }
        | Command::SetPolicy { .. }
        | Command::Fact(_)
        | Command::RetireSku { .. }
        | Command::ReactivateSku { .. } => Role::Stock,
        Command::Tick
        | Command::Subscription { .. }
        | Command::DeadLetter { .. }
        | Command::Configure { .. }
        | Command::TrimLedger { .. }
        | Command::RaiseModelVersion { .. }
        | Command::ApiKey { .. } => Role::Admin,
    }
}

/// Whether what a command touches is told by something that is there already.
fn names_something_known(command: &Command) -> bool {
    matches!(
        command,
        Command::Confirm { .. }
            | Command::Release { .. }
            | Command::Extend { .. }
            | Command::ReceiveTransfer { .. }
            | Command::CloseTransfer { .. }
            | Command::CancelTransfer { .. }
            | Command::Order { .. }
            | Command::Subscription { action: SubscriptionAction::Unsubscribe, .. }
    )
}

fn check_stores(caller: Judged<'_>, command: &Command, inventory: &Inventory) -> Result<(), Problem> {
    let of_lines = |lines: &[Line]| lines.iter().try_for_each(|line| caller.needs_store(&line.store));
    match command {
        Command::CreateSku { store, .. }
        | Command::Adjust { store, .. }
        | Command::Count { store, .. }
        | Command::RecordSale { store, .. }
        | Command::Receive { store, .. }
        | Command::SetPolicy { store, .. }
        | Command::RetireSku { store, .. }
        | Command::ReactivateSku { store, .. }
        | Command::Subscription { action: SubscriptionAction::Subscribe { store, .. }, .. }
        | Command::DeadLetter { action: LetterAction::Keep { store, .. }, .. } => caller.needs_store(store),
        Command::Fact(fact) => caller.needs_store(&fact.store),
        Command::Reserve { lines, .. } => of_lines(lines),
        Command::Confirm { hold, .. } | Command::Release { hold, .. } | Command::Extend { hold, .. } => {
            check_hold(caller, *hold, inventory)
        }
        Command::Transfer { from, to, .. } => {
            caller.needs_store(from)?;
            caller.needs_store(to)
        }
        Command::ReceiveTransfer { transfer, .. }
        | Command::CloseTransfer { transfer, .. }
        | Command::CancelTransfer { transfer, .. } => check_transfer(caller, *transfer, inventory),
        Command::Order { order, action } => {
            if let OrderAction::Place { lines, .. } | OrderAction::ReplaceLines { lines, .. } = action {
                of_lines(lines)?;
            }
            check_order(caller, *order, inventory)
        }
        Command::Subscription { subscription, action: SubscriptionAction::Unsubscribe } => {
            let found = inventory.subscription(*subscription);
            found.map_or(Ok(()), |subscription| caller.needs_store(&subscription.store))
        }
        Command::Tick
        | Command::DeadLetter { action: LetterAction::Requeue | LetterAction::Remove, .. }
        | Command::Configure { .. }
        | Command::TrimLedger { .. }
        | Command::RaiseModelVersion { .. }
        | Command::ApiKey { .. } => Err(caller.in_some_stores()),
    }
}

/// A hold that is not known is none of anybody's, and refused as that.
fn check_hold(caller: Judged<'_>, hold: HoldId, inventory: &Inventory) -> Result<(), Problem> {
    let lines = inventory.hold(hold).map(|hold| hold.lines).unwrap_or_default();
    lines.iter().try_for_each(|line| caller.needs_store(&line.row.store))
}

fn check_order(caller: Judged<'_>, order: OrderId, inventory: &Inventory) -> Result<(), Problem> {
    let lines = inventory.order(order).map(|order| order.hold.lines).unwrap_or_default();
    lines.iter().try_for_each(|line| caller.needs_store(&line.row.store))
}

fn check_transfer(caller: Judged<'_>, transfer: TransferId, inventory: &Inventory) -> Result<(), Problem> {
    let found = inventory.transfer(transfer);
    let mut stores = found.iter().flat_map(|transfer| [&transfer.from, &transfer.to]);
    stores.try_for_each(|store| caller.needs_store(store))
}
