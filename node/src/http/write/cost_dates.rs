//! The admission step that refuses a `costFrom` without a cost or in the future. `apply` would ignore the first and take the second for now.

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_api::Problem;
use holdfast_api::time::rfc3339;
use holdfast_http::response::malformed;
use holdfast_model::Request;

/// How far the caller's clock may be ahead of this node's.
const MAX_AHEAD_MS: u128 = 60_000;

/// Checks the dates of the costs that `requests` put.
///
/// # Errors
/// If one has no cost or is in the future.
pub fn check(requests: &[Request]) -> Result<(), Problem> {
    for details in
        requests.iter().filter_map(|request| request.command.options().tagged.item_details.as_ref())
    {
        let Some(from) = details.cost_from else { continue };
        if details.cost.flatten().is_none() {
            return Err(malformed("costFrom dates a cost, so send it together with cost"));
        }
        let now_ms = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis();
        if u128::try_from(from.0).is_ok_and(|from| from > now_ms + MAX_AHEAD_MS) {
            return Err(malformed(format!(
                "costFrom {} is in the future; put the cost once it applies",
                rfc3339(from)
            )));
        }
    }
    Ok(())
}
