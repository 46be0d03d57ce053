//! The options that make `order list` and `transfer list` include archived records.

use clap::Args;
use holdfast_sdk::ListOrder;
use holdfast_sdk::api::time::Timestamp;

use super::occurred::timestamp;

/// Selects and sorts records by their creation.
#[derive(Debug, Args)]
pub struct Creation {
    /// List the newest first, including archived ones
    #[arg(long)]
    newest: bool,
    /// List only those created at or after this time, in RFC 3339 format, including archived ones
    #[arg(long, value_name = "TIME", value_parser = timestamp)]
    pub since: Option<Timestamp>,
    /// List only those created before this time, in RFC 3339 format, including archived ones
    #[arg(long, value_name = "TIME", value_parser = timestamp)]
    pub until: Option<Timestamp>,
}

impl Creation {
    pub fn order(&self) -> Option<ListOrder> {
        self.newest.then_some(ListOrder::Newest)
    }
}
