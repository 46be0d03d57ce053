//! Pipelines `AppendEntries` requests to one peer, for `peer_client`. A request does not wait for the previous response, so a new
//! entry reaches a distant member in one round trip instead of up to two.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures_util::stream::{Stream, StreamExt, unfold};
use openraft::alias::{EntryOf, InstantOf, LogIdOf};
use openraft::base::BoxStream;
use openraft::errors::RPCError;
use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult};
use openraft::{EntryPayload, Instant as _};
use tokio::task::unconstrained;

use crate::host::Host;
use crate::host::network::{Channel, MAX_INFLIGHT_APPENDS};
use crate::transport::inflight_limiter::InflightLimiter;
use crate::transport::message::{Append, AppendResponse, EntryRecord, PeerRequest, PeerResponse};
use crate::transport::peer_client::{CallError, Peers, unreachable};
use crate::types::{Blob, LogIdRecord, MembershipRecord, PayloadRecord, Peer, Types, VoteRecord};

/// The target size of one append message. A single larger entry is sent on its own.
const APPEND_BYTES: usize = 4 << 20;

/// The append timeout doubles after each timeout, at most this many times. It must grow, or nothing would ever commit
/// over a slow disk or network. It must be capped, so that a partitioned peer is retried soon after it returns.
const MAX_DOUBLINGS: u32 = 3;

/// The result of one append request, as openraft expects it.
pub type AppendOutcome<H> = Result<AppendResult<Types<H>>, RPCError<Types<H>>>;

/// The append pipeline to one member.
#[derive(Clone)]
pub struct AppendPipeline<H: Host> {
    pub peers: Peers<H>,
    /// The member that receives the entries.
    pub to: Peer,
    pub channel: Channel,
    /// The base timeout for one request.
    pub timeout: Duration,
    /// How many times the timeout has doubled. A timeout raises it, and a fast response lowers it.
    pub doublings: Arc<AtomicU32>,
}

/// An append request that is ready to send.
struct Request<H: Host> {
    append: Append,
    prev: Option<LogIdOf<Types<H>>>,
    last: Option<LogIdOf<Types<H>>>,
    /// Whether trailing log entries were left out of the request to keep it within `APPEND_BYTES`.
    is_cut: bool,
}

impl<H: Host> AppendPipeline<H> {
    /// Sends the requests concurrently and yields their results in order. The stream ends after the first request that fails or
    /// is only partly appended, because later requests would not follow on from it.
    pub fn send<S>(self, requests: S) -> BoxStream<'static, AppendOutcome<H>>
    where
        S: Stream<Item = AppendEntriesRequest<Types<H>>> + Send + 'static,
    {
        let (pipeline, limiter) = (Arc::new(self), InflightLimiter::new(MAX_INFLIGHT_APPENDS, APPEND_BYTES));
        let calls =
            take_through(requests.map(Request::<H>::new), |request| request.is_cut).map(move |request| {
                let (pipeline, limiter) = (pipeline.clone(), limiter.clone());
                // Requests must start in order. Tokio's cooperative budget could suspend one and let the next overtake it.
                unconstrained(async move { pipeline.call(request, &limiter).await })
            });
        let answers = take_through(calls.buffered(MAX_INFLIGHT_APPENDS as usize), |(_, is_last)| *is_last);
        Box::pin(answers.map(|(outcome, _)| outcome))
    }

    /// Sends one request. Also returns whether the pipeline must end after it.
    async fn call(&self, request: Request<H>, limiter: &InflightLimiter) -> (AppendOutcome<H>, bool) {
        let Request { append, prev, last, is_cut } = request;
        let needed = limiter.needed(append.entries.iter().map(|entry| entry.bytes.0.len()).sum());
        let _permit = limiter.take(needed).await;
        // The peer responds in order, so the timeout grows with the requests in flight ahead of this one.
        let ahead = limiter.taken().saturating_sub(needed);
        let doublings = self.doublings.load(Ordering::Relaxed);
        let timeout = self.timeout.saturating_mul((1 << doublings) * (1 + ahead));
        let (has_entries, term) = (!append.entries.is_empty(), append.vote.term);
        let sent = InstantOf::<Types<H>>::now();
        let answer = self.peers.call_peer(&self.to, self.channel, PeerRequest::Append(append), timeout).await;
        if let Ok(PeerResponse::Append(answer)) = &answer {
            let follows = !matches!(answer, AppendResponse::HigherVote(_));
            self.peers.followers().note(self.to.member.id, sent, follows);
        }
        match &answer {
            Ok(_) if self.channel == Channel::Control => self.doublings.store(0, Ordering::Relaxed),
            // A disk that needed a longer timeout needs it for the next entries too.
            Ok(_) if has_entries && sent.elapsed() < timeout / 4 => {
                self.doublings.store(doublings.saturating_sub(1), Ordering::Relaxed);
            }
            Err(CallError::Io(error)) if error.kind() == io::ErrorKind::TimedOut => {
                self.doublings.store(MAX_DOUBLINGS.min(doublings + 1), Ordering::Relaxed);
            }
            Ok(_) | Err(_) => {}
        }
        let outcome = match (answer, prev) {
            (Ok(PeerResponse::Append(AppendResponse::Success)), _) => Ok(Ok(last)),
            (Ok(PeerResponse::Append(AppendResponse::Partial(upto))), _) => {
                Ok(Ok(upto.map(LogIdRecord::log_id::<H>)))
            }
            (Ok(PeerResponse::Append(AppendResponse::Conflict)), Some(prev)) => {
                Ok(Err(AppendError::Conflict { log_id: prev, hint: None }))
            }
            // A voter whose disk was rolled back can elect a second leader in one term. openraft would ignore that leader's vote, and
            // this member would never win the peer over, so it gives up the term.
            (Ok(PeerResponse::Append(AppendResponse::HigherVote(vote))), _) if vote.term == term => {
                let next = VoteRecord { term: term + 1, node: self.to.member.id, committed: false };
                Ok(Err(AppendError::HigherVote(next.vote::<H>())))
            }
            (Ok(PeerResponse::Append(AppendResponse::HigherVote(vote))), _) => {
                Ok(Err(AppendError::HigherVote(vote.vote::<H>())))
            }
            (Ok(_), _) => Err(unreachable(&CallError::InvalidResponse).into()),
            (Err(error), _) => Err(unreachable(&error).into()),
        };
        let is_whole = !is_cut && matches!(&outcome, Ok(Ok(upto)) if *upto == last);
        (outcome, !is_whole)
    }
}

impl<H: Host> Request<H> {
    /// Converts openraft's request, truncating it to fit one message.
    fn new(request: AppendEntriesRequest<Types<H>>) -> Self {
        let count = request.entries.len();
        let (mut entries, mut size) = (Vec::with_capacity(count), 0);
        for entry in request.entries {
            let record = entry_record::<H>(entry);
            size += record.bytes.0.len();
            if size > APPEND_BYTES && !entries.is_empty() {
                break;
            }
            entries.push(record);
        }
        let is_cut = entries.len() < count;
        let prev = request.prev_log_id;
        let last = entries.last().map(|entry| entry.log_id.log_id::<H>()).or(prev);
        let append = Append {
            vote: VoteRecord::of::<H>(&request.vote),
            prev: prev.as_ref().map(LogIdRecord::of::<H>),
            entries,
            commit: request.leader_commit.as_ref().map(LogIdRecord::of::<H>),
        };
        Self { append, prev, last, is_cut }
    }
}

fn entry_record<H: Host>(entry: EntryOf<Types<H>>) -> EntryRecord {
    let log_id = LogIdRecord::of::<H>(&entry.log_id);
    let (payload, bytes) = match entry.payload {
        EntryPayload::Blank => (PayloadRecord::Blank, Bytes::new()),
        EntryPayload::Normal(proposal) => (PayloadRecord::Normal, proposal.bytes),
        EntryPayload::Membership(membership) => {
            (PayloadRecord::Membership(MembershipRecord::of_plain(&membership)), Bytes::new())
        }
    };
    EntryRecord { log_id, payload, bytes: Blob(bytes) }
}

/// Yields items up to and including the first for which `is_last` is true.
fn take_through<S>(items: S, is_last: impl Fn(&S::Item) -> bool + Send) -> impl Stream<Item = S::Item> + Send
where
    S: Stream<Item: Send> + Send,
{
    unfold(Some((Box::pin(items), is_last)), |rest| async move {
        let (mut items, is_last) = rest?;
        let item = items.next().await?;
        let rest = (!is_last(&item)).then_some((items, is_last));
        Some((item, rest))
    })
}
