//! Loads one store's data and follows its changes, as a stream that survives node failures.

use std::time::Duration;

use futures_util::stream::{self, Stream};
use holdfast_api::{CopyPart, Cursor, FeedLine, StoreChanges};
use holdfast_model::StoreId;

use crate::streams::connection::Connection;
use crate::streams::lines::Encoding;
use crate::transport::url::parameter;
use crate::{Client, FeedError};

/// A node that sends nothing for this long is considered dead. A healthy node sends a line after six idle seconds.
const IDLE_TIMEOUT: Duration = Duration::from_secs(15);

/// What the caller of [`Client::follow_store`] already has.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum CopyStart {
    /// Nothing, so everything is loaded.
    Load,
    /// The changes up to those with this [`StoreChanges::resume`] token.
    Resume(String),
    /// The store's rows as of this feed cursor. The other parts are loaded.
    RowsAt(Cursor),
}

impl Client {
    /// Streams `parts` of a store's data, compressed, and then their changes.
    ///
    /// Store each batch together with its `resume` token, which continues the stream after a restart, even during the first load.
    /// After [`FeedError::Compacted`], [`FeedError::Ahead`] or [`FeedError::OtherEpoch`], load a new copy.
    pub fn follow_store(
        &self,
        store: &StoreId,
        parts: &[CopyPart],
        start: CopyStart,
    ) -> impl Stream<Item = Result<StoreChanges, FeedError>> + Unpin + use<> {
        let parts: Vec<&str> = parts.iter().map(|part| part.name()).collect();
        let follower = Follower {
            connection: Connection::new(self.clone(), IDLE_TIMEOUT, Encoding::Gzip),
            query: parameter("storeId", store.as_str()) + &parameter("copy", &parts.join(",")),
            start,
        };
        Box::pin(stream::unfold(Some(follower), |follower| async move {
            let mut follower = follower?;
            let next = follower.next().await;
            let is_over = next.as_ref().is_err_and(FeedError::is_final);
            Some((next, (!is_over).then_some(follower)))
        }))
    }
}

struct Follower {
    connection: Connection,
    query: String,
    start: CopyStart,
}

impl Follower {
    async fn next(&mut self) -> Result<StoreChanges, FeedError> {
        loop {
            let Some(lines) = &mut self.connection.lines else {
                let start = match &self.start {
                    CopyStart::Load => String::new(),
                    CopyStart::Resume(token) => parameter("resume", token),
                    CopyStart::RowsAt(cursor) => parameter("after", &cursor.to_string()),
                };
                self.connection.connect(&format!("{}{start}", self.query)).await?;
                continue;
            };
            match lines.next_with(parse).await {
                Ok(Some(Ok(changes))) => {
                    self.connection.made_progress();
                    self.start = CopyStart::Resume(changes.resume.clone());
                    return Ok(changes);
                }
                // If the error is final, the next node refuses the request with it.
                Ok(Some(Err(detail))) | Err(detail) => self.connection.failed(detail, None).await?,
                Ok(None) => self.connection.failed("the stream has ended".to_owned(), None).await?,
            }
        }
    }
}

/// Parses a batch, or the detail of the error that ends the stream.
fn parse(line: &[u8]) -> serde_json::Result<Result<StoreChanges, String>> {
    serde_json::from_slice(line).map(Ok).or_else(|error| match serde_json::from_slice(line) {
        Ok(FeedLine { error: Some(problem), .. }) => Ok(Err(problem.detail)),
        _ => Err(error),
    })
}
