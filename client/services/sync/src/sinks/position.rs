//! Turns a requested position in the feed into a cursor that the cluster can resume from.

use std::str::FromStr;

use futures_util::StreamExt;
use holdfast_api::{Cursor, CursorError};
use holdfast_sdk::{Client, Error, FeedError, FeedFilter};

/// Where a sink should continue.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Position {
    /// With the oldest record that the ledger retains.
    Oldest,
    /// With the next record that is written.
    Latest,
    /// With the record after this cursor.
    After(Cursor),
}

impl FromStr for Position {
    type Err = CursorError;

    fn from_str(text: &str) -> Result<Self, CursorError> {
        match text {
            "oldest" => Ok(Self::Oldest),
            "latest" => Ok(Self::Latest),
            _ => text.parse().map(Self::After),
        }
    }
}

impl Position {
    /// Returns the position's cursor, with the cluster's epoch.
    ///
    /// # Errors
    /// Fails if the cursor is ahead of the ledger, compacted or from another epoch, or if the cluster is unavailable.
    pub async fn resolve(self, client: &Client) -> Result<Cursor, FeedError> {
        match self {
            Self::Oldest => match check(client, Some(Cursor::bare(0))).await {
                Err(FeedError::Compacted { oldest }) => {
                    check(client, Some(Cursor::bare(oldest.saturating_sub(1)))).await
                }
                other => other,
            },
            Self::Latest => check(client, None).await,
            Self::After(cursor) => check(client, Some(cursor)).await,
        }
    }
}

/// Opens the feed, which validates the cursor and begins with a bookmark at its starting position.
async fn check(client: &Client, after: Option<Cursor>) -> Result<Cursor, FeedError> {
    let seq = after.as_ref().map(|after| after.seq);
    let mut feed = client.subscribe(after, &FeedFilter::default());
    let first = feed.next().await.ok_or_else(|| Error::Protocol("the feed ended".to_owned()))??;
    let start = first.cursor();
    Ok(Cursor { epoch: start.epoch.clone(), seq: seq.unwrap_or(start.seq) })
}
