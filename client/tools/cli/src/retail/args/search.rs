//! The options that make `order list` and `transfer list` include archived records.

use clap::Args;
use holdfast_engines::cluster::time_zone::DayOrTime;
use holdfast_engines::output::failure::Failure;
use holdfast_sdk::api::time::Timestamp;
use holdfast_sdk::{Client, ListOrder};

/// Selects and sorts records by their creation.
#[derive(Debug, Args)]
pub struct Creation {
    /// List the newest first, including archived ones
    #[arg(long)]
    newest: bool,
    /// List only those created at or after this RFC 3339 time or the start of this date, including archived ones
    #[arg(long, value_name = "DATE|TIME")]
    since: Option<DayOrTime>,
    /// List only those created before this RFC 3339 time or the start of this date, including archived ones
    #[arg(long, value_name = "DATE|TIME")]
    until: Option<DayOrTime>,
}

impl Creation {
    pub fn order(&self) -> Option<ListOrder> {
        self.newest.then_some(ListOrder::Newest)
    }

    /// The times of `--since` and `--until`.
    pub async fn range(&self, client: &Client) -> Result<[Option<Timestamp>; 2], Failure> {
        let mut range = [None, None];
        for (time, stated) in range.iter_mut().zip([self.since, self.until]) {
            if let Some(stated) = stated {
                *time = Some(stated.start(client).await?.into());
            }
        }
        Ok(range)
    }
}
