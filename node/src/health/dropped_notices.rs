//! Warns while new notices find no space, and for a day after any was dropped.

use holdfast_api::time::rfc3339;
use holdfast_api::{HealthCheck, HealthFinding};
use holdfast_model::{Inventory, UtcMillis};

/// How long a loss is reported, so that one at night is seen the next day.
const REPORTED_FOR_MS: i64 = 24 * 3_600_000;

pub fn check(inventory: &Inventory, now: UtcMillis) -> Option<HealthFinding> {
    let dropped = inventory.dropped_notices();
    let message = if dropped.is_dropping {
        "The dead letters have no space for new notices, which are dropped.".to_owned()
    } else {
        let at = dropped.last_at.filter(|at| now.0.saturating_sub(at.0) < REPORTED_FOR_MS)?;
        format!("A notice was dropped at {}, which makes {} in all.", rfc3339(at), dropped.count)
    };
    Some(HealthCheck::NoticesDropped.finding("cluster", message))
}
