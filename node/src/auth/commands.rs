//! Authorizes commands by their content: the caller needs each command's role, and the stores that `stores` requires. The write
//! path calls it before submitting.

use std::time::Duration;

use holdfast_api::{ErrorCode, Problem};
use holdfast_http::response::malformed;
use holdfast_model::{ApiKeyAction, Command, Refusal, Request as ModelRequest, Role};
use holdfast_replica::Replica;

use super::Caller;
use super::jwt::ESCAPED_PREFIX;
use super::stores::check_stores;
use crate::errors::{of_archive_error, of_read_error};

/// The most rows that one request may correct without the stock role. Staff correct a shelf or an order's lines
/// at a time, and more is a stocktake, which a supervisor posts.
const MAX_FLOOR_CORRECTIONS: usize = 100;

/// Checks that the caller is authorized to execute every command in `requests`. Returns the position and the refusal of each
/// command that must not be proposed although the others may.
///
/// # Errors
/// Fails if the caller lacks a required role or store, or if the linearizable read or the archive look-up that finds the
/// stores does not complete within `timeout`.
pub async fn check_commands(
    replica: &Replica,
    caller: &Caller,
    requests: &[ModelRequest],
    timeout: Duration,
) -> Result<Vec<(usize, Refusal)>, Problem> {
    for request in requests {
        if let Err(missing) = request.command.check_roles(caller.roles)
            && !caller.service().is_some_and(|service| service.may_execute(&request.command))
        {
            caller.judged().needs_role(missing)?;
        }
        check_key_name(&request.command)?;
    }
    if caller.is_limited() {
        check_limited(caller, requests)?;
    }
    if caller.stores.is_none() {
        return Ok(Vec::new());
    }
    // A look-up by ID is reliable only after this node has applied every acknowledged write.
    if requests.iter().any(|request| request.command.has_dynamic_scope()) {
        let caught_up = replica.read_barrier(timeout).await;
        caught_up.map_err(|error| of_read_error(&error))?;
    }
    let checked = replica.read_history(timeout, |history| check_stores(caller.judged(), requests, history));
    // Inline, this future would enlarge that of every write, also from unrestricted callers.
    Box::pin(checked).await.map_err(|error| of_archive_error(&error))?
}

/// Checks what a limited role does not allow, although it allows each of the commands.
fn check_limited(caller: &Caller, requests: &[ModelRequest]) -> Result<(), Problem> {
    let commands = || requests.iter().map(|request| &request.command);
    if commands().map(Command::corrected_rows).sum::<usize>() > MAX_FLOOR_CORRECTIONS {
        let detail = format!(
            "{} needs the role stock to count, adjust, block or ship more than {MAX_FLOOR_CORRECTIONS} rows at once",
            caller.name
        );
        return Err(Problem::new(ErrorCode::Forbidden, detail).with("role", Role::Stock.as_str()));
    }
    Ok(())
}

/// Refuses to create an API key that could share its actor, and so its idempotency keys, with a token's escaped subject.
fn check_key_name(command: &Command) -> Result<(), Problem> {
    match command {
        Command::ApiKey { name, action: ApiKeyAction::Create { .. } } | Command::Enrolment { name, .. }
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
