//! What is asked for at the same time gathers in lanes: while some of it is on its way to a node, what comes meanwhile waits,
//! and goes as one when the answer is there.

use std::collections::HashMap;
use std::mem;

use holdfast_api::MAX_CALLS;
use holdfast_model::codec::CodecError;
use parking_lot::Mutex;
use reqwest::header::HeaderValue;
use tokio::sync::oneshot;

/// A node, and who asks it: one request is of one caller.
pub type Lane = (String, Option<HeaderValue>);

/// Lanes of `T`, each of which is answered with an `A`.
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
    /// Queues something in a lane. True when nobody carries what waits there: whoever queued it must see to that.
    pub fn queue(&self, lane: &Lane, what: T) -> (oneshot::Receiver<A>, bool) {
        let (answer, answered) = oneshot::channel();
        let mut lanes = self.0.lock();
        let is_first = !lanes.contains_key(lane);
        lanes.entry(lane.clone()).or_default().push(QueuedRequest { what, answer });
        (answered, is_first)
    }

    /// What goes next, and who waits for its answers, without those who have given up; none when the lane is empty, which
    /// it ends. Who was answered just now has his turn first: what he asks next goes along.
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

/// The answers that were read, and what to tell those for whom there is none.
pub fn decoded_responses<T>(read: Result<Vec<T>, CodecError>) -> (Vec<T>, String) {
    match read {
        Ok(answers) => (answers, "the coalesced response has no entry for this request".to_owned()),
        Err(error) => (Vec::new(), format!("cannot decode the coalesced response: {error}")),
    }
}

/// Gives each caller its own answer, and `missing` to those for whom there is none.
pub fn distribute<A>(
    callers: Vec<oneshot::Sender<A>>,
    answers: impl IntoIterator<Item = A>,
    missing: impl Fn() -> A,
) {
    let mut answers = answers.into_iter();
    for caller in callers {
        // One that has given up needs none.
        drop(caller.send(answers.next().unwrap_or_else(&missing)));
    }
}
