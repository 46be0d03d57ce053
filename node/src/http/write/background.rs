//! Makes background batches take turns on the leader. However many stores deliver a backlog at once, another write then queues behind
//! at most one of their batches.

use std::time::Duration;

use holdfast_api::{ErrorCode, Problem};
use tokio::sync::OwnedMutexGuard;
use tokio::time::{sleep, timeout};

use crate::http::App;

/// While batches queue, each command is followed by this pause. It is about twice its cost on all members, so backlogs take a third
/// of the time at most.
const PAUSE_PER_COMMAND: Duration = Duration::from_micros(50);

/// The right to run one background batch. Dropping it passes it on.
pub struct BackgroundTurn {
    guard: Option<OwnedMutexGuard<()>>,
    has_waited: bool,
    /// The size of the batch, once it is known.
    pub commands: usize,
}

impl BackgroundTurn {
    /// Waits until no other background batch is running.
    ///
    /// # Errors
    /// After half of the request timeout. The other half is left for the batch itself.
    pub async fn take(app: &App) -> Result<Self, Problem> {
        if let Ok(guard) = app.background_turn().try_lock_owned() {
            return Ok(Self { guard: Some(guard), has_waited: false, commands: 0 });
        }
        let guard = timeout(app.request_timeout() / 2, app.background_turn().lock_owned()).await;
        let guard = guard.map_err(|_| {
            Problem::new(ErrorCode::Overloaded, "too many background batches are waiting; retry")
        })?;
        Ok(Self { guard: Some(guard), has_waited: true, commands: 0 })
    }
}

impl Drop for BackgroundTurn {
    fn drop(&mut self) {
        if self.has_waited {
            let (guard, pause) =
                (self.guard.take(), PAUSE_PER_COMMAND * u32::try_from(self.commands).unwrap_or(0));
            holdfast_task::spawn(async move {
                sleep(pause).await;
                drop(guard);
            });
        }
    }
}
