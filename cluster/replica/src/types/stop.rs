//! The stop signal that a replica's tasks share. Any task can raise it with a reason.

use std::sync::OnceLock;

use tokio::sync::Notify;

/// A one-shot signal that the member has stopped participating.
#[derive(Default)]
pub struct Stop {
    reason: OnceLock<String>,
    told: Notify,
}

impl Stop {
    /// Stops the member. Only the first reason is kept.
    pub fn halt(&self, reason: String) {
        if self.reason.set(reason).is_ok() {
            self.told.notify_waiters();
        }
    }

    /// The reason for stopping, or `None` while the member is running.
    pub fn reason(&self) -> Option<&str> {
        self.reason.get().map(String::as_str)
    }

    /// Waits until the member has stopped, and returns the reason.
    pub async fn stopped(&self) -> &str {
        loop {
            let told = self.told.notified();
            tokio::pin!(told);
            told.as_mut().enable();
            if let Some(reason) = self.reason() {
                return reason;
            }
            told.await;
        }
    }
}
