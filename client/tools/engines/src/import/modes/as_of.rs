//! Decides the time at which the counts of `import --mode set` occurred.

use std::path::Path;
use std::str::FromStr;
use std::time::{Duration, SystemTime};

use holdfast_sdk::Client;
use holdfast_sdk::model::UtcMillis;

use crate::clock::{check_past, utc};
use crate::cluster::time_zone::DayOrTime;
use crate::output::failure::Failure;

/// The value of `--as-of`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AsOf {
    /// When the import starts.
    Now,
    /// At a stated time, or at the end of a stated day.
    At(DayOrTime),
}

impl FromStr for AsOf {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text == "now" {
            return Ok(Self::Now);
        }
        text.parse().map(Self::At).map_err(
            |_| "expected an RFC 3339 time with an offset, such as 2026-11-24T02:00:00+01:00, a date, or now",
        )
    }
}

/// Returns the time of the counts, once it has passed. The cluster would apply a count with a future time on arrival, which
/// would undo every sale since the export.
///
/// The default is the file's modification time. No quantity in the file can be newer, and it is the same on a rerun.
///
/// # Errors
/// Fails if the time is in the future, or if none is stated and the input is not a regular file.
pub async fn resolve(
    client: &Client,
    stated: Option<AsOf>,
    file: &Path,
    saved_at: Option<UtcMillis>,
) -> Result<UtcMillis, Failure> {
    let now = utc(SystemTime::now());
    let (time, source) = match stated {
        Some(AsOf::Now) => (now, "--as-of"),
        Some(AsOf::At(DayOrTime::Time(time))) => (time, "--as-of"),
        Some(AsOf::At(day)) => (day.past_end(client, "--as-of").await?, "--as-of"),
        None => (saved_at.map_or_else(|| modified(file), Ok)?, "the file's modification time"),
    };
    check_past(source, time).map_err(|error| {
        Failure::Usage(format!("{error}; pass the time of the export as --as-of, with its real offset"))
    })?;
    if let Ok(wait_ms) = u64::try_from(time.0 - now.0) {
        tokio::time::sleep(Duration::from_millis(wait_ms)).await;
    }
    Ok(time)
}

fn modified(file: &Path) -> Result<UtcMillis, Failure> {
    let metadata = file.metadata().map_err(|error| Failure::file(file, &error))?;
    let time = metadata.modified().ok().filter(|_| metadata.is_file());
    time.map(utc)
        .ok_or_else(|| Failure::file(file, &"--mode set needs --as-of, because this is not a regular file"))
}
