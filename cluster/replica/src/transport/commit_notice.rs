//! Coalesces `AppendEntries` requests that carry no entries, before `peer_client` sends them. Most of them only announce a new
//! commit index. Under load the next entries follow immediately and carry that index too. A separate request would cost every
//! member a message, and would delay those entries until its response arrived.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::Poll;

use futures_util::stream::{Stream, StreamExt, unfold};
use openraft::raft::AppendEntriesRequest;

use crate::host::Host;
use crate::types::{Types, is_heavy};

/// How many times the sender of an `AppendEntries` request without entries yields to other tasks, in case a request with entries
/// follows and replaces it. In that time the leader has to apply, respond, propose the next entry and pass it through openraft, and
/// each step takes a yield or two. On an idle runtime all the yields take a few microseconds.
const MAX_YIELDS: u32 = 16;

/// Drops an `AppendEntries` request without entries if another request, which also carries the commit index, follows immediately.
/// After entries that are slow to apply, the empty request is sent at once, so that the peer can start applying them. To openraft,
/// a dropped request looks like one with a late response: the response to the later request covers both.
pub fn coalesce_commits<H, S>(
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

/// Returns the next item if it arrives within `MAX_YIELDS` yields.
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

    /// Builds an `AppendEntries` request with `entries` blank entries after index `prev`, and commit index `commit`.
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

    /// Returns a request's previous log index, commit index and number of entries.
    fn summary(request: &Request) -> (u64, u64, usize) {
        let index = |id: &Option<openraft::alias::LogIdOf<Types<ProductionHost>>>| {
            id.as_ref().map_or(0, openraft::LogId::index)
        };
        (index(&request.prev_log_id), index(&request.leader_commit), request.entries.len())
    }

    #[tokio::test]
    async fn a_commit_notice_is_merged_into_the_next_request_with_entries() {
        let requests = [request(1, 1, 1), request(2, 2, 0), request(2, 2, 3), request(5, 5, 0)];
        let sent: Vec<_> = coalesce_commits::<ProductionHost, _>(iter(requests))
            .map(|request| summary(&request))
            .collect()
            .await;
        assert_eq!(sent, [(1, 1, 1), (2, 2, 3), (5, 5, 0)]);
    }

    #[tokio::test]
    async fn only_the_last_of_consecutive_commit_notices_is_sent() {
        let requests = [request(7, 5, 0), request(7, 6, 0), request(7, 7, 0)];
        let sent: Vec<_> = coalesce_commits::<ProductionHost, _>(iter(requests))
            .map(|request| summary(&request))
            .collect()
            .await;
        assert_eq!(sent, [(7, 7, 0)]);
    }

    #[tokio::test]
    async fn the_commit_notice_for_a_heavy_entry_is_sent_immediately() {
        let mut requests =
            [request(1, 1, 1), request(2, 2, 0), request(2, 2, 1), request(3, 3, 0), request(3, 3, 1)];
        let bytes = bytes::Bytes::from(vec![0; 1 << 20]);
        requests[0].entries[0].payload = EntryPayload::Normal(Proposal { bytes, entry: None });
        let sent: Vec<_> = coalesce_commits::<ProductionHost, _>(iter(requests))
            .map(|request| summary(&request))
            .collect()
            .await;
        assert_eq!(sent, [(1, 1, 1), (2, 2, 0), (2, 2, 1), (3, 3, 1)]);
    }

    #[tokio::test]
    async fn a_commit_notice_is_sent_if_no_request_follows() {
        let mut sent =
            coalesce_commits::<ProductionHost, _>(Box::pin(iter([request(7, 7, 0)]).chain(pending())));
        assert_eq!(sent.next().await.as_ref().map(summary), Some((7, 7, 0)));
    }
}
