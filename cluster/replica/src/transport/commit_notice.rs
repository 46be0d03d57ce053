//! Requests to a peer that carry no entries. Most tell only how far the leader has committed. Under load the next entries
//! come right after, and carry it along; a request of its own would cost every member a message, and hold up those entries
//! until it is answered.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::Poll;

use futures_util::stream::{Stream, StreamExt, unfold};
use openraft::raft::AppendEntriesRequest;

use crate::host::Host;
use crate::types::{Types, is_heavy};

/// How many turns of the other tasks such a request waits for entries. What lies between is apply, the answers, the
/// next proposal and its way through the consensus library, each a turn or two; where nothing is to be done they pass
/// in a few microseconds.
const MAX_YIELDS: u32 = 16;

/// Those of the consensus library's requests that are sent. `is_cut` says whether the entry after such an index was cut from the
/// log.
pub fn to_send<H, S>(
    input: S,
    is_cut: impl Fn(u64) -> bool + Send + 'static,
) -> Pin<Box<impl Stream<Item = AppendEntriesRequest<Types<H>>> + Send + 'static>>
where
    H: Host,
    S: Stream<Item = AppendEntriesRequest<Types<H>>> + Send + Unpin + 'static,
{
    coalesce_commits::<H, _>(within_log::<H, S>(input, is_cut))
}

/// The same requests without those that carry only a commit when a later one, which carries that too, comes at once, unless the
/// last entries were heavy. To the consensus library a request that was left out is one whose answer is late: the later one answers
/// for both.
fn coalesce_commits<H, S>(
    input: S,
) -> Pin<Box<impl Stream<Item = AppendEntriesRequest<Types<H>>> + Send + 'static>>
where
    H: Host,
    S: Stream<Item = AppendEntriesRequest<Types<H>>> + Send + Unpin + 'static,
{
    Box::pin(unfold((input.fuse(), false), |(mut input, was_heavy)| async move {
        let mut request = input.next().await?;
        while request.entries.is_empty()
            && !was_heavy
            && let Some(later) = next_if_soon(&mut input).await
        {
            request = later;
        }
        let is_heavy = match &request.entries[..] {
            [] => was_heavy,
            entries => entries.iter().any(|entry| is_heavy(&entry.payload)),
        };
        Some((request, (input, is_heavy)))
    }))
}

/// The same requests, but for those that can have no entries any more since the log was cut beyond where they begin
/// (`is_cut`): the first of them is the last. A peer may have been sent a snapshot while it had a request to answer. Then the
/// consensus library knows where to go on, and looks that up only when this stream ends or has come to the end of the log.
fn within_log<H, S>(
    input: S,
    is_cut: impl Fn(u64) -> bool + Send + 'static,
) -> impl Stream<Item = AppendEntriesRequest<Types<H>>> + Send + Unpin + 'static
where
    H: Host,
    S: Stream<Item = AppendEntriesRequest<Types<H>>> + Send + Unpin + 'static,
{
    input.scan(false, move |is_over, request| {
        let next = (!*is_over).then(|| {
            let after = request.prev_log_id.as_ref().map_or(0, openraft::LogId::index);
            *is_over = request.entries.is_empty() && is_cut(after);
            request
        });
        std::future::ready(next)
    })
}

/// The next item, unless there is none after the turns.
async fn next_if_soon<S: Stream + Unpin>(input: &mut S) -> Option<S::Item> {
    let mut yields = 0;
    poll_fn(|cx| match input.poll_next_unpin(cx) {
        Poll::Ready(next) => Poll::Ready(next),
        Poll::Pending if yields == MAX_YIELDS => Poll::Ready(None),
        Poll::Pending => {
            yields += 1;
            cx.waker().wake_by_ref();
            Poll::Pending
        }
    })
    .await
}

#[cfg(test)]
mod tests {
    use futures_util::stream::{iter, pending};
    use openraft::EntryPayload;
    use openraft::entry::RaftEntry;

    use super::*;
    use crate::host::ProductionHost;
    use crate::types::{LogIdRecord, Proposal};

    type Request = AppendEntriesRequest<Types<ProductionHost>>;

    /// A request after entry `prev` that says that `commit` is committed, with so many entries.
    fn request(prev: u64, commit: u64, entries: u64) -> Request {
        let id = |index| LogIdRecord { term: 1, index }.log_id::<ProductionHost>();
        let blank =
            |index| openraft::alias::EntryOf::<Types<ProductionHost>>::new(id(index), EntryPayload::Blank);
        AppendEntriesRequest {
            vote: openraft::alias::VoteOf::<Types<ProductionHost>>::new(1, 1),
            prev_log_id: Some(id(prev)),
            leader_commit: Some(id(commit)),
            entries: (prev + 1..=prev + entries).map(blank).collect(),
        }
    }

    /// What is told of a request: where it begins, how far is committed, how many entries it has.
    fn told(request: &Request) -> (u64, u64, usize) {
        let index = |id: &Option<openraft::alias::LogIdOf<Types<ProductionHost>>>| {
            id.as_ref().map_or(0, openraft::LogId::index)
        };
        (index(&request.prev_log_id), index(&request.leader_commit), request.entries.len())
    }

    #[tokio::test]
    async fn a_commit_travels_with_the_entries_that_come_after_it() {
        let requests = [request(1, 1, 1), request(2, 2, 0), request(2, 2, 3), request(5, 5, 0)];
        let sent: Vec<_> = coalesce_commits::<ProductionHost, _>(iter(requests))
            .map(|request| told(&request))
            .collect()
            .await;
        assert_eq!(sent, [(1, 1, 1), (2, 2, 3), (5, 5, 0)]);
    }

    #[tokio::test]
    async fn of_several_commits_the_last_is_sent() {
        let requests = [request(7, 5, 0), request(7, 6, 0), request(7, 7, 0)];
        let sent: Vec<_> = coalesce_commits::<ProductionHost, _>(iter(requests))
            .map(|request| told(&request))
            .collect()
            .await;
        assert_eq!(sent, [(7, 7, 0)]);
    }

    #[tokio::test]
    async fn a_commit_of_a_heavy_entry_waits_for_no_other() {
        let mut requests =
            [request(1, 1, 1), request(2, 2, 0), request(2, 2, 1), request(3, 3, 0), request(3, 3, 1)];
        let bytes = bytes::Bytes::from(vec![0; 1 << 20]);
        requests[0].entries[0].payload = EntryPayload::Normal(Proposal { bytes, entry: None });
        let sent: Vec<_> = coalesce_commits::<ProductionHost, _>(iter(requests))
            .map(|request| told(&request))
            .collect()
            .await;
        assert_eq!(sent, [(1, 1, 1), (2, 2, 0), (2, 2, 1), (3, 3, 1)]);
    }

    #[tokio::test]
    async fn a_commit_that_nothing_follows_is_sent_all_the_same() {
        let mut sent =
            coalesce_commits::<ProductionHost, _>(Box::pin(iter([request(7, 7, 0)]).chain(pending())));
        assert_eq!(sent.next().await.as_ref().map(told), Some((7, 7, 0)));
    }

    #[tokio::test]
    async fn a_stream_ends_where_the_log_has_nothing_for_it() {
        let requests = [request(3, 1, 2), request(5, 5, 0), request(5, 9, 0), request(5, 9, 4)];
        let sent = async |cut: u64| {
            let requests = to_send::<ProductionHost, _>(iter(requests.clone()), move |after| after < cut);
            requests.map(|request| told(&request)).collect::<Vec<_>>().await
        };
        assert_eq!(sent(9).await, [(3, 1, 2), (5, 5, 0)]);
        assert_eq!(
            sent(5).await,
            [(3, 1, 2), (5, 9, 4)],
            "what follows the last entry that was cut is there"
        );
    }
}
