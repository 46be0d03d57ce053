//! Log entries on their way to a peer. A request does not wait until the last one is answered, so that what is proposed
//! meanwhile takes one round trip to a member that is far away, and not up to two.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures_util::stream::{Stream, StreamExt, unfold};
use openraft::alias::{EntryOf, InstantOf, LogIdOf};
use openraft::base::BoxStream;
use openraft::errors::RPCError;
use openraft::raft::{AppendEntriesRequest, StreamAppendError, StreamAppendResult};
use openraft::{EntryPayload, Instant as _};
use tokio::task::unconstrained;

use crate::host::Host;
use crate::host::network::{Channel, ENTRIES_AT_ONCE};
use crate::transport::inflight_limiter::InflightLimiter;
use crate::transport::message::{Append, AppendAnswer, EntryRecord, PeerRequest, PeerResponse};
use crate::transport::peer_client::{CallError, Peers, unreachable};
use crate::types::{Blob, LogIdRecord, MembershipRecord, PayloadRecord, Peer, Types, VoteRecord};

/// Entries travel in messages of about this size, in bytes; a single larger entry travels alone.
const APPEND_BYTES: usize = 4 << 20;

/// Entries that come too late every time get twice the time each time, so often: a peer whose disk or network is slow must
/// be waited for, or nothing is ever committed; but one that is cut off must be tried again soon after it is back.
const MAX_DOUBLINGS: u32 = 3;

/// What a request with entries came to.
pub type AppendOutcome<H> = Result<StreamAppendResult<Types<H>>, RPCError<Types<H>>>;

/// The way to one member.
pub struct AppendPipeline<H: Host> {
    /// All members.
    pub peers: Peers<H>,
    /// The one that it leads to.
    pub to: Peer,
    /// On which channel.
    pub channel: Channel,
    /// How long a request may take, at first.
    pub timeout: Duration,
    /// How many in a row were not answered in time.
    pub consecutive_timeouts: Arc<AtomicU32>,
}

/// A request as it is sent.
struct Request<H: Host> {
    append: Append,
    prev: Option<LogIdOf<Types<H>>>,
    last: Option<LogIdOf<Types<H>>>,
    /// Whether entries were left out, so that the rest fits a message.
    is_cut: bool,
}

impl<H: Host> AppendPipeline<H> {
    /// Sends requests. Their answers come in order, up to the first to which those after it do not fit.
    pub fn send<S>(self, requests: S) -> BoxStream<'static, AppendOutcome<H>>
    where
        S: Stream<Item = AppendEntriesRequest<Types<H>>> + Send + 'static,
    {
        let (pipeline, limiter) = (Arc::new(self), InflightLimiter::new(ENTRIES_AT_ONCE, APPEND_BYTES));
        let calls =
            take_through(requests.map(Request::<H>::new), |request| request.is_cut).map(move |request| {
                let (pipeline, limiter) = (pipeline.clone(), limiter.clone());
                // They begin in order. None may be held up for having had its share of the processor: the next would overtake it.
                unconstrained(async move { pipeline.call(request, &limiter).await })
            });
        let answers = take_through(calls.buffered(ENTRIES_AT_ONCE as usize), |(_, is_last)| *is_last);
        Box::pin(answers.map(|(outcome, _)| outcome))
    }

    /// Makes a call; says also whether those after it are in vain.
    async fn call(&self, request: Request<H>, limiter: &InflightLimiter) -> (AppendOutcome<H>, bool) {
        let Request { append, prev, last, is_cut } = request;
        let needed = limiter.needed(append.entries.iter().map(|entry| entry.bytes.0.len()).sum());
        let _permit = limiter.take(needed).await;
        // It is answered after those that are under way.
        let ahead = limiter.taken().saturating_sub(needed);
        let consecutive_timeouts = self.consecutive_timeouts.load(Ordering::Relaxed);
        let timeout = self.timeout.saturating_mul((1 << consecutive_timeouts) * (1 + ahead));
        let sent = InstantOf::<Types<H>>::now();
        let answer = self.peers.call_peer(&self.to, self.channel, PeerRequest::Append(append), timeout).await;
        if let Ok(PeerResponse::Append(answer)) = &answer {
            let follows = !matches!(answer, AppendAnswer::HigherVote(_));
            self.peers.followers().note(self.to.member.id, sent, follows);
        }
        match &answer {
            Ok(_) => self.consecutive_timeouts.store(0, Ordering::Relaxed),
            Err(CallError::Io(error)) if error.kind() == io::ErrorKind::TimedOut => {
                self.consecutive_timeouts
                    .store(MAX_DOUBLINGS.min(consecutive_timeouts + 1), Ordering::Relaxed);
            }
            Err(_) => {}
        }
        let outcome = match (answer, prev) {
            (Ok(PeerResponse::Append(AppendAnswer::Success)), _) => Ok(Ok(last)),
            (Ok(PeerResponse::Append(AppendAnswer::Partial(upto))), _) => {
                Ok(Ok(upto.map(LogIdRecord::log_id::<H>)))
            }
            (Ok(PeerResponse::Append(AppendAnswer::Conflict)), Some(prev)) => {
                Ok(Err(StreamAppendError::Conflict(prev)))
            }
            (Ok(PeerResponse::Append(AppendAnswer::HigherVote(vote))), _) => {
                Ok(Err(StreamAppendError::HigherVote(vote.vote::<H>())))
            }
            (Ok(_), _) => Err(unreachable(&CallError::InvalidResponse).into()),
            (Err(error), _) => Err(unreachable(&error).into()),
        };
        let is_whole = !is_cut && matches!(&outcome, Ok(Ok(upto)) if *upto == last);
        (outcome, !is_whole)
    }
}

impl<H: Host> Request<H> {
    /// A request of the consensus library, cut to a size that fits a message.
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

/// The same items, up to the first that is the last.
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
