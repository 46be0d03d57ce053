//! Time arguments, such as the `--occurred-at` option of the commands that move goods.

use clap::Args;
use holdfast_engines::clock::{self, past_time};
use holdfast_sdk::api::time::{self, Timestamp};

/// The time of a late report.
#[derive(Debug, Clone, Copy, Args)]
pub struct Occurred {
    /// When the goods moved, in RFC 3339 format. The report is then never refused for lack of stock, and a later count absorbs it
    #[arg(long = "occurred-at", id = "occurred_at", value_name = "TIME", value_parser = past_time)]
    pub at: Option<Timestamp>,
}

/// Checks a time that a request carries as text.
pub fn rfc3339_time(text: &str) -> Result<String, &'static str> {
    timestamp(text).map(|_| text.to_owned())
}

/// Checks the time at which a sale opens. One that has passed would open it at once, and look like a success.
pub fn future_time(text: &str) -> Result<String, &'static str> {
    let text = rfc3339_time(text)?;
    if time::parse(&text) > Some(clock::now()) {
        Ok(text)
    } else {
        Err("the time has passed; check its date and offset")
    }
}

/// Parses a time in the past or the future.
pub fn timestamp(text: &str) -> Result<Timestamp, &'static str> {
    let parsed = time::parse(text).map(Timestamp::from);
    parsed.ok_or("expected an RFC 3339 time with an offset, such as 2026-11-24T09:00:00+01:00")
}
