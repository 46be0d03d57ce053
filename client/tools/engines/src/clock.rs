//! Compares the times that commands are given with this machine's clock.

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_sdk::api::time::{Timestamp, parse, rfc3339};
use holdfast_sdk::model::UtcMillis;

/// How far a time may be ahead of this machine's clock, to allow for the clock of the machine that it came from.
const MAX_AHEAD_MS: i64 = 5000;

/// Converts a time. One before 1970 becomes 0.
pub fn utc(time: SystemTime) -> UtcMillis {
    let millis = time.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis();
    UtcMillis(i64::try_from(millis).unwrap_or(i64::MAX))
}

/// Reads this machine's clock.
pub fn now() -> UtcMillis {
    utc(SystemTime::now())
}

/// Refuses a time in the future, which usually has the wrong offset. The cluster would silently take it as now.
pub fn check_past(source: &str, time: UtcMillis) -> Result<(), String> {
    let now = now();
    if time.0 - now.0 > MAX_AHEAD_MS {
        return Err(format!(
            "{source} is in the future: it is {}, and the time now is {}",
            rfc3339(time),
            rfc3339(now)
        ));
    }
    Ok(())
}

/// Parses the time of something that has already happened.
pub fn past_time(text: &str) -> Result<Timestamp, String> {
    let time =
        parse(text).ok_or("expected an RFC 3339 time with an offset, such as 2026-11-24T09:00:00+01:00")?;
    check_past("the time", time).map_err(|error| format!("{error}; check its offset"))?;
    Ok(time.into())
}
