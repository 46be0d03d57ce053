//! The web shop and the stores' devices, as light clients in this process. People act in an open loop: the next customer does not
//! wait for the last one's response. A failed request is counted by its cause, and the day goes on.

pub mod agent;
mod follow;
pub mod phone;
pub mod web;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicUsize};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_sdk::model::StoreId;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::{RwLock, watch};
use tokio::time::{Instant, Interval, MissedTickBehavior, interval_at, sleep, sleep_until};

pub use self::agent::basket;
use super::shelves::Shelves;
use super::wire::Caller;
use super::workload::{PHONES_PER_STORE, Size};
use crate::failure::{During, Result};
use crate::http::within;

/// The name of the threads that run the light clients.
pub const THREAD_NAME: &str = "light-clients";
/// The attempts of a write outlast an election many times over. If all fail, so will the final check.
const WRITE_ATTEMPTS: usize = 30;
const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// After a night that changed every row, catch-ups take minutes. Their phase must include them all, or the next would measure them.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(1200);

/// What all light clients share.
pub struct World {
    pub size: Size,
    pub shelves: Shelves,
    /// The last store has the real agent.
    pub stores: Vec<Store>,
    /// The nodes' URLs.
    pub nodes: Vec<String>,
    pub order_url: String,
    pub sync_url: String,
    pub agent_url: String,
    /// The client of the real agent.
    pub till: Caller,
    /// Whether the tills sell.
    pub is_open: AtomicBool,
    /// Every write holds a read guard until it is tallied and acknowledged, so that stopping a [`Load`] leaves none in doubt.
    pub writes: RwLock<()>,
    /// A device holds a read guard while its copy is behind.
    pub catch_ups: RwLock<()>,
    pub outcomes: Mutex<Outcomes>,
}

pub struct Store {
    pub id: StoreId,
    /// The API key of its devices, unless the run is in plaintext.
    pub key: Option<String>,
    pub agent_token: Token,
    pub phone_tokens: [Token; PHONES_PER_STORE],
    handed_over: AtomicUsize,
    received: AtomicUsize,
}

/// The token with which a device resumes its copy, if it has one.
pub type Token = watch::Sender<Option<String>>;

impl Store {
    pub fn new(id: StoreId, key: Option<String>, agent_token: String, phone_token: &str) -> Self {
        Self {
            id,
            key,
            agent_token: Token::new(Some(agent_token)),
            phone_tokens: std::array::from_fn(|_| Token::new(Some(phone_token.to_owned()))),
            handed_over: AtomicUsize::new(0),
            received: AtomicUsize::new(0),
        }
    }
}

/// What the clients have seen in the current phase.
#[derive(Default)]
pub struct Outcomes {
    pub requests: u64,
    /// By request and cause.
    pub failures: BTreeMap<String, u64>,
    pub latencies: BTreeMap<&'static str, Vec<Duration>>,
    /// Earlier arrivals are not timed, or one phase's backlog would make the next phase look slow.
    pub timed_from: Option<Instant>,
}

impl World {
    pub fn outcomes(&self) -> MutexGuard<'_, Outcomes> {
        self.outcomes.lock().expect("counting does not panic")
    }

    /// Counts a request, and returns its response if it succeeded.
    pub fn count<T>(&self, what: &str, result: Result<T>) -> Option<T> {
        let mut outcomes = self.outcomes();
        outcomes.requests += 1;
        result
            .inspect_err(|cause| *outcomes.failures.entry(format!("{what}: {cause}")).or_default() += 1)
            .ok()
    }

    pub fn time(&self, what: &'static str, since: Instant) {
        let mut outcomes = self.outcomes();
        if outcomes.timed_from.is_some_and(|from| from <= since) {
            outcomes.latencies.entry(what).or_default().push(since.elapsed());
        }
    }

    pub async fn until_copies_are_current(&self) -> Result<()> {
        within(CATCH_UP_TIMEOUT, "current copies on all devices", async || {
            self.catch_ups.try_write().map(drop).during("some are behind")
        })
        .await
    }

    /// Repeats an idempotent write until it succeeds. Every failed attempt counts.
    async fn write<T, F: Future<Output = Result<T>>>(
        &self,
        what: &str,
        attempt: impl Fn() -> F,
    ) -> Option<T> {
        for _ in 0..WRITE_ATTEMPTS {
            if let Some(response) = self.count(what, attempt().await) {
                return Some(response);
            }
            sleep(RETRY_PAUSE).await;
        }
        None
    }
}

/// A group of clients with a thread of their own, so that a phone's work does not add to a checkout's latency.
pub struct Load(Option<Runtime>);

impl Load {
    fn new() -> Result<Self> {
        let runtime =
            Builder::new_multi_thread().worker_threads(1).thread_name(THREAD_NAME).enable_all().build();
        Ok(Self(Some(runtime.during("a runtime")?)))
    }

    /// Starts `client` at a random time within `ramp`.
    fn spawn(&self, ramp: Duration, client: impl Future<Output = ()> + Send + 'static) {
        self.0.as_ref().expect("it runs until it is dropped").spawn(async move {
            sleep(ramp.mul_f64(fastrand::f64())).await;
            client.await;
        });
    }

    /// Waits for the writes in flight, and closes all connections.
    pub async fn stop(mut self, world: &World) {
        let (_no_writes, runtime) = (world.writes.write().await, self.0.take());
        tokio::task::spawn_blocking(move || drop(runtime)).await.expect("a runtime stops");
    }
}

impl Drop for Load {
    fn drop(&mut self) {
        self.0.take().into_iter().for_each(Runtime::shutdown_background);
    }
}

/// Starts `action` at the arrivals of a Poisson process. It gets the time at which it was due, from which its latency counts.
async fn arrivals<F: Future<Output = ()> + Send + 'static>(mean: Duration, action: impl Fn(Instant) -> F) {
    let mut due = Instant::now();
    loop {
        due += mean.mul_f64(-(1.0 - fastrand::f64()).ln());
        sleep_until(due).await;
        tokio::spawn(action(due));
    }
}

/// The timer of a device that has been running for a while.
fn timer(period: Duration) -> Interval {
    let mut timer = interval_at(Instant::now() + period.mul_f64(fastrand::f64()), period);
    timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
    timer
}
