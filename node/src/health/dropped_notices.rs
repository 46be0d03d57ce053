//! Warns while new notices find no space, and for a day after any may have been dropped.

use holdfast_api::time::rfc3339;
use holdfast_api::{HealthCheck, HealthFinding};
use holdfast_model::{Inventory, UtcMillis, VERSION_10};

/// How long a loss is reported, so that one at night is seen the next day.
const REPORTED_FOR_MS: i64 = 24 * 3_600_000;

#[derive(Default)]
pub struct NoticeSpace {
    /// When this node last saw no space below model version 10, where the state does not record what it drops.
    last_full: Option<UtcMillis>,
}

impl NoticeSpace {
    pub fn check(&mut self, inventory: &Inventory, now: UtcMillis) -> Option<HealthFinding> {
        let dropped = inventory.dropped_notices();
        if dropped.is_dropping && inventory.model_version() < VERSION_10 {
            self.last_full = Some(now);
        }
        let recent = |at: &UtcMillis| now.0.saturating_sub(at.0) < REPORTED_FOR_MS;
        let message = if dropped.is_dropping {
            "The dead letters have no space for new notices, which are dropped.".to_owned()
        } else if let Some(at) = dropped.last_at.filter(recent) {
            format!("A notice was dropped at {}, which makes {} in all.", rfc3339(at), dropped.count)
        } else {
            let at = self.last_full.filter(recent)?;
            format!("Notices may have been dropped, because they had no space until {}.", rfc3339(at))
        };
        Some(HealthCheck::NoticesDropped.finding("cluster", message))
    }
}
