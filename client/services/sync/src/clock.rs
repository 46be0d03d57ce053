//! Reads the wall clock, for timestamps and lag estimates. No decision about stock depends on it.

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_sdk::model::UtcMillis;

/// The current time in milliseconds since the Unix epoch.
pub fn now_ms() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since.as_millis()).unwrap_or(i64::MAX)
}

/// The current time in RFC 3339 format.
pub fn now_text() -> String {
    holdfast_api::time::rfc3339(UtcMillis(now_ms()))
}
