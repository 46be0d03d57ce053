//! A connection to `/feed` that moves to the next node when one fails, for `feed` and `store_copy`.

use std::time::Duration;

use holdfast_api::routes::FeedRoute;
use holdfast_api::{ErrorCode, Problem};

use crate::streams::feed::FeedError;
use crate::streams::lines::{Encoding, LineStream, OpenResult};
use crate::transport::backoff::Backoff;
use crate::{Client, Error};

/// The time limit for opening the feed. It grows by this much for each round over all nodes, up to the attempt timeout.
const OPEN_TIMEOUT: Duration = Duration::from_secs(1);

pub struct Connection {
    client: Client,
    idle_timeout: Duration,
    encoding: Encoding,
    /// The node that was tried last.
    node: Option<String>,
    /// The number of attempts that have failed since the feed was last opened.
    failures: usize,
    pub lines: Option<LineStream>,
    is_greeted: bool,
    /// The backoff for the current outage, or `None` while the feed is being served.
    pace: Option<Backoff>,
}

impl Connection {
    pub const fn new(client: Client, idle_timeout: Duration, encoding: Encoding) -> Self {
        Self {
            client,
            idle_timeout,
            encoding,
            node: None,
            failures: 0,
            lines: None,
            is_greeted: false,
            pace: None,
        }
    }

    /// Records a valid line. A stream's first line does not end an outage, because a node that fails right after sending it is not
    /// serving the feed.
    pub fn made_progress(&mut self) {
        if std::mem::replace(&mut self.is_greeted, true) {
            self.pace = None;
        }
        // A fenced site that is cut off from its successor would serve its feed for ever.
        if self.node.as_ref().is_some_and(|node| self.client.nodes().is_replaced(node)) {
            self.lines = None;
        }
    }

    /// Converts the problem that ended an open stream into a final error, or returns `None` if reconnecting may help. A stream ends when
    /// its key expires, and by then the key file may have the next one.
    pub fn final_error(&self, problem: &Problem) -> Option<FeedError> {
        if problem.code == ErrorCode::Unauthenticated && self.client.transport().key_file().is_some() {
            return None;
        }
        FeedError::of(problem)
    }

    /// Makes one attempt to open the feed. Each parameter of `query` starts with `&`.
    pub async fn connect(&mut self, query: &str) -> Result<(), FeedError> {
        let candidates = self.client.stream_candidates().await;
        let last = candidates.iter().position(|node| Some(node) == self.node.as_ref());
        let turn =
            last.map_or_else(|| fastrand::usize(..candidates.len()), |last| (last + 1) % candidates.len());
        let node = self.node.insert(candidates[turn].clone()).clone();
        let path = format!("{}{query}", FeedRoute::Stream.access().path).replacen('&', "?", 1);
        let rounds = u32::try_from(1 + self.failures / candidates.len()).unwrap_or(u32::MAX);
        let time_limit = OPEN_TIMEOUT.saturating_mul(rounds).min(self.client.options().attempt_timeout);
        match LineStream::open(
            self.client.transport(),
            &node,
            &path,
            time_limit,
            self.idle_timeout,
            self.encoding,
        )
        .await
        {
            OpenResult::Open(lines) => {
                self.failures = 0;
                if lines.is_from_node() {
                    self.client.track_membership();
                }
                (self.lines, self.is_greeted) = (Some(lines), false);
                Ok(())
            }
            OpenResult::Refused(problem) => match FeedError::of(&problem) {
                Some(error) => Err(error),
                None => self.failed(format!("{node}: {}", problem.detail), Some(problem)).await,
            },
            OpenResult::TlsMismatch(detail) => {
                self.client.nodes().tls_mismatch(&node, detail.clone());
                self.failed(detail, None).await?;
                self.client.tls_error().map_or(Ok(()), |error| Err(error.into()))
            }
            OpenResult::Failed(detail) => self.failed(detail, None).await,
        }
    }

    /// Backs off and moves on to the next node. Fails if the outage has lasted for the call timeout.
    pub async fn failed(&mut self, detail: String, problem: Option<Box<Problem>>) -> Result<(), FeedError> {
        self.lines = None;
        self.failures += 1;
        let client = &self.client;
        let pace = self.pace.get_or_insert_with(|| Backoff::within(client.options().call_timeout));
        if pace.wait(None).await {
            return Ok(());
        }
        self.pace = None;
        Err(Error::Unavailable { detail, problem }.into())
    }
}
