//! Sends heartbeats to one peer, for `peer_client`. openraft sends no heartbeat while the previous one is in flight, so a single lost
//! message or a long round trip could cost an idle leader its lease. Here a slow heartbeat finishes in the background, and its
//! response stands in for that of the next slow one.
//!
//! That extends openraft's idea of its lease by at most the append timeout. Linearizable reads are not affected: they
//! rely on `follower_acks`, which records when each acknowledged request was really sent.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures_util::stream::{self, StreamExt};
use openraft::AsyncRuntime;
use openraft::alias::LogIdOf;
use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult};
use parking_lot::Mutex;

use crate::host::{Host, Moment, detach};
use crate::transport::append_pipeline::{AppendOutcome, AppendPipeline};
use crate::transport::peer_client::{CallError, unreachable};
use crate::types::Types;

/// The heartbeats to one peer.
pub struct Heartbeats<H: Host>(Arc<Mutex<Option<LateResponse<H>>>>);

/// A response that arrived after its time limit.
struct LateResponse<H: Host> {
    sent: Moment<H>,
    /// The log position that the heartbeat asked the peer to confirm.
    prev: Option<LogIdOf<Types<H>>>,
    result: AppendResult<Types<H>>,
}

impl<H: Host> Default for Heartbeats<H> {
    fn default() -> Self {
        Self(Arc::default())
    }
}

impl<H: Host> Heartbeats<H> {
    /// Sends a heartbeat. Returns its response if that arrives within `time_limit`, and otherwise a recent late response.
    pub async fn send(
        &self,
        pipeline: AppendPipeline<H>,
        request: AppendEntriesRequest<Types<H>>,
        time_limit: Duration,
    ) -> AppendOutcome<H> {
        let (sent, prev, max_age) = (Moment::<H>::now(), request.prev_log_id, pipeline.timeout);
        let mut responses = pipeline.send(stream::iter([request]));
        if let Ok(Some(outcome)) = H::Runtime::timeout(time_limit, responses.next()).await {
            *self.0.lock() = None;
            return outcome;
        }
        let slot = self.0.clone();
        detach::<H>(async move {
            if let Some(Ok(result)) = responses.next().await {
                *slot.lock() = Some(LateResponse { sent, prev, result });
            }
        });
        let late = self.0.lock().take().filter(|late| {
            // openraft applies a conflict to the position in the current heartbeat.
            let is_conflict = matches!(late.result, Err(AppendError::Conflict { .. }));
            late.sent.elapsed() <= max_age && (!is_conflict || late.prev == prev)
        });
        let timed_out = || unreachable(&CallError::Io(io::ErrorKind::TimedOut.into())).into();
        late.map(|late| late.result).ok_or_else(timed_out)
    }
}
