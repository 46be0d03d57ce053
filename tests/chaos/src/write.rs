//! A single recorded write that the harness itself needs, such as the creation of a probe's row.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::history::{End, History};
use crate::op::Op;
use crate::site::{Site, State};

/// The pause between attempts, and so the resolution of the measured time.
const RETRY_INTERVAL: Duration = Duration::from_millis(2);

/// Sends a write to the running nodes in turn until one answers. Returns how long that took.
///
/// # Errors
/// Fails if no node answers within `patience`.
pub async fn until_answered(
    site: &Site,
    history: &History,
    (shelf, op): (u64, &Op),
    patience: Duration,
) -> Result<Duration, String> {
    let since = Instant::now();
    let up = site.all(State::Up);
    for node in up.iter().cycle() {
        let call = history.call(shelf, *node, site.web.life(*node), op.clone());
        let end = site.web.perform(*node, shelf, op).await;
        let is_answered = matches!(end, End::Answered { .. });
        history.end(call, site.web.life(*node), end);
        if is_answered {
            return Ok(since.elapsed());
        }
        if since.elapsed() > patience {
            break;
        }
        sleep(RETRY_INTERVAL).await;
    }
    Err(format!("no write is answered within {patience:?}"))
}
