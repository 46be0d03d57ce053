//! Authorizes commands by their content: the caller needs each command's role and access to every store that it touches. The
//! write path calls it before submitting, and read handlers use it to check the stores of what they return.

use std::time::Duration;

use holdfast_api::Problem;
use holdfast_api::access::Judged;
use holdfast_http::response::malformed;
use holdfast_model::{
    ApiKeyAction, Command, HoldId, Inventory, OrderId, Request as ModelRequest, Role, StoreId, Target,
    TransferId,
};
use holdfast_replica::Replica;

use super::Caller;
use super::jwt::ESCAPED_PREFIX;
use crate::errors::of_read_error;

/// Checks that the caller is authorized to execute every command in `requests`.
///
/// # Errors
/// Fails if the caller lacks a required role or store, or if the linearizable read that finds the stores does not complete
/// within `timeout`.
pub async fn check_commands(
    replica: &Replica,
    caller: &Caller,
    requests: &[ModelRequest],
    timeout: Duration,
) -> Result<(), Problem> {
    for request in requests {
        caller.judged().needs_role(request.command.properties().role)?;
        check_key_name(&request.command)?;
    }
    if caller.stores.is_none() {
        return Ok(());
    }
    // A look-up by ID is reliable only after this node has applied every acknowledged write.
    if requests.iter().any(|request| needs_state(request.command.properties().target)) {
        let caught_up = replica.read_barrier(timeout).await;
        caught_up.map_err(|error| of_read_error(&error))?;
    }
    replica.read(|inventory| {
        requests.iter().try_for_each(|request| check_stores(caller.judged(), &request.command, inventory))
    })
}

/// Refuses to create an API key that could share its actor, and so its idempotency keys, with a token's escaped subject.
fn check_key_name(command: &Command) -> Result<(), Problem> {
    match command {
        Command::ApiKey { name, action: ApiKeyAction::Create { .. } }
            if name.as_str().starts_with(ESCAPED_PREFIX) =>
        {
            Err(malformed(format!(
                "names that start with {ESCAPED_PREFIX} are reserved for the subjects of tokens"
            )))
        }
        _ => Ok(()),
    }
}

/// Whether a command requires the admin role.
pub fn needs_admin(command: &Command) -> bool {
    command.properties().role == Role::Admin
}

/// Checks that the caller may access all of `stores`.
///
/// # Errors
/// Fails if a store is outside the caller's scope.
pub fn may_see<'a>(
    caller: Option<&Caller>,
    mut stores: impl Iterator<Item = &'a StoreId>,
) -> Result<(), Problem> {
    match caller {
        Some(caller) => stores.try_for_each(|store| caller.judged().needs_store(store)),
        None => Ok(()),
    }
}

/// Whether finding the stores that a command's `target` touches requires a linearizable read of the replicated state.
const fn needs_state(target: Target<'_>) -> bool {
    match target {
        Target::Hold(_) | Target::Transfer(_) | Target::Order(_) | Target::Subscription(_) => true,
        Target::Row(..)
        | Target::NewHold(_)
        | Target::NewTransfer { .. }
        | Target::Store(_)
        | Target::ApiKey(_)
        | Target::Cluster => false,
    }
}

fn check_stores(caller: Judged<'_>, command: &Command, inventory: &Inventory) -> Result<(), Problem> {
    let properties = command.properties();
    let check_lines =
        || properties.lines.unwrap_or_default().iter().try_for_each(|line| caller.needs_store(&line.store));
    match properties.target {
        Target::Row(store, _) | Target::Store(store) => caller.needs_store(store),
        Target::NewHold(_) => check_lines(),
        // A partial confirm or release can only affect rows of the hold.
        Target::Hold(hold) => check_hold(caller, hold, inventory),
        Target::NewTransfer { from, to, .. } => {
            caller.needs_store(from)?;
            caller.needs_store(to)
        }
        Target::Transfer(transfer) => check_transfer(caller, transfer, inventory),
        Target::Order(order) => {
            check_lines()?;
            check_order(caller, order, inventory)
        }
        Target::Subscription(subscription) => {
            let found = inventory.subscription(subscription);
            found.map_or(Ok(()), |subscription| caller.needs_store(&subscription.store))
        }
        Target::ApiKey(_) | Target::Cluster => Err(caller.in_some_stores()),
    }
}

/// Checks that the caller may access every store of a hold. An unknown hold passes, and the state machine then refuses the
/// command as not found.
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
