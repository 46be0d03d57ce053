//! The `--occurred-at` option of the commands that move goods.

use clap::Args;
use holdfast_sdk::api::time::Timestamp;

/// The time of a late report.
#[derive(Debug, Clone, Copy, Args)]
pub struct Occurred {
    /// When the goods moved, in RFC 3339 format. The report is then never refused for lack of stock, and a later count absorbs it
    #[arg(long = "occurred-at", id = "occurred_at", value_name = "TIME")]
    pub at: Option<Timestamp>,
}
