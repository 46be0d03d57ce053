//! Checks the stores of a restricted caller's commands before they are proposed, so that a whole request is refused at once.
//! `commands` calls it. The rule is the model's [`ScopeCheck`], which `apply` repeats for each command.

use holdfast_api::access::Judged;
use holdfast_api::{Problem, subscribes_to_all_orders};
use holdfast_model::{History, OutOfScope, Refusal, Request, ScopeCheck};

/// Checks the stores of every request. Returns the position and the refusal of each command that must not be proposed.
///
/// # Errors
/// Fails if a command needs a store that is outside the caller's scope.
pub fn check_stores(
    caller: Judged<'_>,
    requests: &[Request],
    history: &History<'_>,
) -> Result<Vec<(usize, Refusal)>, Problem> {
    let Some(stores) = caller.stores else { return Ok(Vec::new()) };
    let (mut check, mut refusals) = (ScopeCheck::new(stores, history), Vec::new());
    for (position, request) in requests.iter().enumerate() {
        if subscribes_to_all_orders(&request.command) {
            return Err(caller.in_some_stores());
        }
        match check.command(&request.command) {
            Ok(refusal) => refusals.extend(refusal.map(|refusal| (position, refusal))),
            Err(OutOfScope::Store(store)) => return Err(caller.not_in_store(&store)),
            Err(OutOfScope::AllStores) => return Err(caller.in_some_stores()),
        }
    }
    Ok(refusals)
}
