//! The queue behind `coalescer` and `fast_path`. It has one lane per node and credential. While a lane's request is in flight,
//! new items wait, and they are sent together when its response arrives.

use std::collections::HashMap;
use std::mem;

use holdfast_api::MAX_CALLS;
use holdfast_model::codec::CodecError;
use parking_lot::Mutex;
use reqwest::header::HeaderValue;
use tokio::sync::oneshot;

/// The key of one queue: a node's address and a credential. Items with different credentials cannot share a request.
pub type Lane = (String, Option<HeaderValue>);

/// Queues items of type `T` to be sent in batches, with one queue per node and credential. Each item receives a response of type
/// `A`.
#[derive(Debug)]
pub struct CoalescingQueue<T, A>(Mutex<HashMap<Lane, Vec<QueuedRequest<T, A>>>>);

#[derive(Debug)]
struct QueuedRequest<T, A> {
    what: T,
    answer: oneshot::Sender<A>,
}

impl<T, A> Default for CoalescingQueue<T, A> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T, A> CoalescingQueue<T, A> {
    /// Adds an item to the queue for `lane` (one node and credential) and returns the receiver for its response. The returned
    /// flag is true if no task is draining that queue, in which case the caller must start one.
    pub fn queue(&self, lane: &Lane, what: T) -> (oneshot::Receiver<A>, bool) {
        let (answer, answered) = oneshot::channel();
        let mut lanes = self.0.lock();
        let is_first = !lanes.contains_key(lane);
        lanes.entry(lane.clone()).or_default().push(QueuedRequest { what, answer });
        (answered, is_first)
    }

    /// Takes the next batch of items queued for `lane`, with their response senders, skipping callers that have given up. If the
    /// queue is empty, removes it and returns `None`. Yields to the scheduler first, so that callers that just got a response can
    /// add their next item to this batch.
    pub async fn next(&self, lane: &Lane) -> Option<(Vec<T>, Vec<oneshot::Sender<A>>)> {
        tokio::task::yield_now().await;
        let mut lanes = self.0.lock();
        let waiting = lanes.get_mut(lane)?;
        waiting.retain(|one| !one.answer.is_closed());
        let rest = waiting.split_off(waiting.len().min(MAX_CALLS));
        let next = mem::replace(waiting, rest);
        if next.is_empty() {
            lanes.remove(lane);
            return None;
        }
        Some(next.into_iter().map(|one| (one.what, one.answer)).unzip())
    }
}

/// Unpacks the result of decoding a coalesced response. Returns the individual responses (none if decoding failed), and the error
/// message to give any caller whose response is missing.
pub fn decoded_responses<T>(read: Result<Vec<T>, CodecError>) -> (Vec<T>, String) {
    match read {
        Ok(answers) => (answers, "the coalesced response has no entry for this request".to_owned()),
        Err(error) => (Vec::new(), format!("cannot decode the coalesced response: {error}")),
    }
}

/// Sends each caller its response, or `missing()` once the responses run out.
pub fn distribute<A>(
    callers: Vec<oneshot::Sender<A>>,
    answers: impl IntoIterator<Item = A>,
    missing: impl Fn() -> A,
) {
    let mut answers = answers.into_iter();
    for caller in callers {
        // The send fails only if the caller has given up.
        drop(caller.send(answers.next().unwrap_or_else(&missing)));
    }
}
