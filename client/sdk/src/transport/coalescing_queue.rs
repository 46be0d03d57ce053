//! Decides which calls share a request, for `coalescer` and `fast_path`. There is one *lane* per node and credential.
//!
//! A call that finds its lane idle is sent by its own caller, as a plain request. Calls that arrive meanwhile are queued, and a task
//! sends them in batches. A batch waits for the response to the previous one, but only briefly, so a slow request holds up no other.
//! The lane stays busy until its last batch has ended, so that those callers' next calls share one request again.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use holdfast_api::MAX_CALLS;
use parking_lot::Mutex;
use reqwest::header::HeaderValue;
use tokio::sync::{Notify, oneshot};
use tokio::task::JoinSet;

/// How long queued calls wait for each batch in flight. It is about a commit on a local network. The waits add up, because each batch
/// needs a connection, and a node that is slow to respond would get slower with every handshake.
const MAX_WAIT: Duration = Duration::from_millis(2);

/// The key of one queue: a node's address and a credential. Items with different credentials cannot share a request.
pub type Lane = (String, Option<HeaderValue>);

/// Batches items of type `T`, each of which gets a response of type `A`.
#[derive(Debug)]
pub struct CoalescingQueue<T, A>(Mutex<Lanes<T, A>>);

#[derive(Debug)]
struct Lanes<T, A> {
    /// The lanes that have a plain request in flight.
    single: HashSet<Lane>,
    /// The lanes that a task is draining, with their items.
    queued: HashMap<Lane, Queued<T, A>>,
    /// The addresses of servers that take no batches, such as the order service.
    unsupported: HashSet<String>,
}

#[derive(Debug)]
struct Queued<T, A> {
    calls: Vec<(T, oneshot::Sender<A>)>,
    /// Wakes the lane's task.
    arrived: Arc<Notify>,
}

/// How a call is sent.
pub enum Turn<'a, T, A> {
    /// The caller sends a plain request, and keeps the guard until that ends.
    Single(Option<SingleGuard<'a, T, A>>),
    /// The call is in a batch. If the channel closes, it was not applied, and the caller sends a plain request.
    Queued(oneshot::Receiver<A>),
}

/// Keeps a lane busy.
pub struct SingleGuard<'a, T, A>(&'a CoalescingQueue<T, A>, Lane);

impl<T, A> Drop for SingleGuard<'_, T, A> {
    fn drop(&mut self) {
        self.0.0.lock().single.remove(&self.1);
    }
}

impl<T, A> Default for CoalescingQueue<T, A> {
    fn default() -> Self {
        let (single, queued, unsupported) = Default::default();
        Self(Mutex::new(Lanes { single, queued, unsupported }))
    }
}

impl<T: Send + 'static, A: Send + 'static> CoalescingQueue<T, A> {
    /// Lets a call go at once, or queues its `item`. `sender` is called if the lane has no task yet. It returns the function that sends
    /// a batch, which returns a response for each item, or none if the batch was not applied.
    pub fn enter<S, F>(
        self: &Arc<Self>,
        lane: Lane,
        item: impl FnOnce() -> T,
        sender: impl FnOnce(&Lane) -> S,
    ) -> Turn<'_, T, A>
    where
        S: Fn(Vec<T>) -> F + Send + 'static,
        F: Future<Output = Vec<A>> + Send + 'static,
    {
        let mut lanes = self.0.lock();
        if lanes.unsupported.contains(&lane.0) {
            return Turn::Single(None);
        }
        let (respond, response) = oneshot::channel();
        if let Some(queued) = lanes.queued.get_mut(&lane) {
            queued.calls.push((item(), respond));
            queued.arrived.notify_one();
        } else if lanes.single.insert(lane.clone()) {
            return Turn::Single(Some(SingleGuard(self, lane)));
        } else {
            let arrived = Arc::new(Notify::new());
            lanes
                .queued
                .insert(lane.clone(), Queued { calls: vec![(item(), respond)], arrived: arrived.clone() });
            drop(lanes);
            let send = sender(&lane);
            tokio::spawn(Drainer { queue: self.clone(), lane: Some(lane) }.run(send, arrived));
        }
        Turn::Queued(response)
    }

    /// Sends only plain requests to `address` from now on.
    pub fn mark_unsupported(&self, address: &str) {
        self.0.lock().unsupported.insert(address.to_owned());
    }
}

/// The task that sends a lane's batches. It frees the lane when the last one has ended, or when its runtime shuts down.
struct Drainer<T, A> {
    queue: Arc<CoalescingQueue<T, A>>,
    lane: Option<Lane>,
}

impl<T: Send + 'static, A: Send + 'static> Drainer<T, A> {
    async fn run<F: Future<Output = Vec<A>> + Send + 'static>(
        mut self,
        send: impl Fn(Vec<T>) -> F,
        arrived: Arc<Notify>,
    ) {
        let mut in_flight = JoinSet::new();
        while self.lane.is_some() {
            // Callers that have just got a response add their next call to this batch.
            tokio::task::yield_now().await;
            while in_flight.try_join_next().is_some() {}
            let (items, callers) = self.next_batch(in_flight.is_empty());
            if items.is_empty() {
                tokio::select! {
                    () = arrived.notified() => {}
                    _ = in_flight.join_next() => {}
                }
                continue;
            }
            in_flight.spawn(respond(send(items), callers));
            let wait = MAX_WAIT * u32::try_from(in_flight.len()).unwrap_or(u32::MAX);
            let _ = tokio::time::timeout(wait, in_flight.join_next()).await;
        }
    }

    /// Takes items whose callers still wait. Frees the lane if there are none and it `is_idle`.
    fn next_batch(&mut self, is_idle: bool) -> (Vec<T>, Vec<oneshot::Sender<A>>) {
        let mut lanes = self.queue.0.lock();
        let queued = self.lane.as_ref().and_then(|lane| lanes.queued.get_mut(lane));
        let calls = &mut queued.expect("the task owns its lane").calls;
        calls.retain(|(_, caller)| !caller.is_closed());
        let count = calls.len().min(MAX_CALLS);
        let batch = calls.drain(..count).unzip();
        if let Some(lane) = self.lane.take_if(|_| count == 0 && is_idle) {
            lanes.queued.remove(&lane);
        }
        batch
    }
}

impl<T, A> Drop for Drainer<T, A> {
    fn drop(&mut self) {
        if let Some(lane) = &self.lane {
            self.queue.0.lock().queued.remove(lane);
        }
    }
}

/// Passes the responses to a batch to its callers.
async fn respond<A>(request: impl Future<Output = Vec<A>>, mut callers: Vec<oneshot::Sender<A>>) {
    let abandoned = async {
        for caller in &mut callers {
            caller.closed().await;
        }
    };
    let responses = tokio::select! {
        responses = request => responses,
        // Closing the connection keeps the node from applying writes that their callers have cancelled, or retried elsewhere.
        () = abandoned => return,
    };
    for (caller, response) in callers.into_iter().zip(responses) {
        // The send fails only if the caller has given up.
        drop(caller.send(response));
    }
}

/// Returns the `decoded` responses to a batch of `count` calls, or the error for all of them.
pub fn one_each<T>(decoded: Result<Vec<T>, impl std::fmt::Display>, count: usize) -> Result<Vec<T>, String> {
    match decoded {
        Ok(responses) if responses.len() == count => Ok(responses),
        Ok(responses) => Err(format!("{} responses to {count} coalesced requests", responses.len())),
        Err(error) => Err(format!("cannot decode the coalesced response: {error}")),
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::sleep;

    use super::*;

    const COMMIT: Duration = Duration::from_millis(50);

    fn enter(queue: &Arc<CoalescingQueue<u8, u8>>, item: u8) -> Turn<'_, u8, u8> {
        let echo = |items| async {
            sleep(COMMIT).await;
            items
        };
        queue.enter(("node".to_owned(), None), || item, |_| echo)
    }

    #[tokio::test(start_paused = true)]
    async fn a_lane_is_busy_until_its_last_batch_has_ended() {
        let queue = Arc::default();
        let alone = enter(&queue, 0);
        assert!(matches!(alone, Turn::Single(Some(_))));
        let Turn::Queued(first) = enter(&queue, 1) else { panic!("a plain request is in flight") };
        drop(alone);

        sleep(COMMIT / 2).await;
        let Turn::Queued(second) = enter(&queue, 2) else { panic!("a batch is in flight") };
        let entered = tokio::time::Instant::now();
        assert_eq!((first.await, second.await), (Ok(1), Ok(2)));
        assert!(entered.elapsed() <= COMMIT + MAX_WAIT, "the slow batch held up the next");

        sleep(MAX_WAIT).await;
        assert!(matches!(enter(&queue, 3), Turn::Single(Some(_))));
    }

    #[tokio::test(start_paused = true)]
    async fn a_stalled_node_gets_few_requests() {
        let (queue, requests) = (Arc::<CoalescingQueue<(), ()>>::default(), Arc::new(Mutex::new(0)));
        let stall = |_: &Lane| {
            let requests = requests.clone();
            move |_| {
                *requests.lock() += 1;
                std::future::pending()
            }
        };
        let mut calls = Vec::new();
        for _ in 0..1000 {
            calls.push(queue.enter(("node".to_owned(), None), || (), stall));
            sleep(MAX_WAIT).await;
        }
        assert!((30..=50).contains(&*requests.lock()), "{requests:?}");
    }
}
