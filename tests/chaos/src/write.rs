//! Sends a single write on behalf of the harness, such as the creation of a stock row, and records it in the history.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::history::{End, History};
use crate::op::Op;
use crate::site::{State, TestCluster};

/// The pause between attempts, and so the resolution of the measured time.
const RETRY_INTERVAL: Duration = Duration::from_millis(2);

/// Sends a write to the running nodes in turn until one accepts or refuses it.
///
/// # Errors
/// Fails if no node does so within `time_limit`.
pub async fn until_completed(
    cluster: &TestCluster,
    history: &History,
    (shelf, op): (u64, &Op),
    time_limit: Duration,
) -> Result<(), String> {
    let since = Instant::now();
    let up = cluster.all(State::Up);
    for node in up.iter().cycle() {
        let call = history.call(shelf, *node, cluster.api.incarnation(*node), op.clone());
        let end = cluster.api.perform(*node, shelf, op).await;
        let is_completed = matches!(end, End::Responded { .. });
        history.end(call, cluster.api.incarnation(*node), end);
        if is_completed {
            return Ok(());
        }
        if since.elapsed() > time_limit {
            break;
        }
        sleep(RETRY_INTERVAL).await;
    }
    Err(format!("no write completed within {time_limit:?}"))
}
