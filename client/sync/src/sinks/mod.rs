//! Sinks: brokers that are given every record of the feed, in order and at least once.
//!
//! Where a sink stands its broker knows, and nothing of it is kept here. After any failure it is connected anew and asked
//! again, and the feed goes on from what it says. Where the feed cannot go on from there, or the broker has nothing, the sink
//! is given all that the ledger still has, from the oldest record on.

mod kafka;
mod nats;
mod rabbitmq;
mod target;

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use futures_util::{Stream, StreamExt};
use holdfast_api::{Cursor, Record};
use holdfast_sdk::{Client, FeedError, FeedEvent, FeedFilter};
use tokio::sync::mpsc;
use tokio::time::timeout;

pub use target::Target;

use crate::metrics::SinkMetrics;

use kafka::Kafka;
use nats::Nats;
use rabbitmq::RabbitMq;
use target::Broker;

/// Most records that are published together. As many more are read in the meantime, and that is what a sink takes of memory:
/// a record has less than 2 KiB.
const BATCH: usize = 500;
/// How long a broker may take to be connected, or to have some records safe.
const BROKER_TIMEOUT: Duration = Duration::from_secs(30);
/// The first wait after a failure; it doubles from time to time.
const FIRST_BACKOFF: Duration = Duration::from_millis(100);
/// No wait is longer.
const MAX_BACKOFF: Duration = Duration::from_secs(10);

/// A broker that keeps records.
trait Sink: Sized + Send {
    /// Connects, and asks up to where everything is there; none when nothing is.
    fn open(to: &Target) -> impl Future<Output = Result<(Self, Option<Cursor>), String>> + Send;

    /// Publishes records, the first of which comes right after `after`, and waits until all of them are safe there.
    fn publish(
        &mut self,
        after: &Cursor,
        messages: Vec<Message>,
    ) -> impl Future<Output = Result<(), String>> + Send;
}

/// A record as it is published.
struct Message {
    /// Right after it.
    cursor: Cursor,
    /// What it is about: messages of one key stay in order.
    key: String,
    /// JSON, as the feed has it.
    body: Vec<u8>,
}

impl Message {
    fn new(cursor: Cursor, record: &Record) -> Self {
        // No id has a slash; brokers part a key at its dots.
        let word = |id: &str| id.replace('.', "/");
        let key = match record {
            Record::Movement(movement) => {
                format!("stock.{}.{}", word(&movement.store_id), word(&movement.item_id))
            }
            Record::Order(event) => format!("order.{}", event.order_id),
        };
        Self { cursor, key, body: serde_json::to_vec(record).expect("a record is JSON") }
    }
}

/// How a sink stands.
#[derive(Debug)]
pub struct Standing {
    /// Where it is, without credentials.
    pub name: String,
    /// The last sequence that is safe there, as far as is known.
    pub seq: AtomicU64,
    /// Records that it took since this process started.
    pub records: AtomicU64,
    /// Failures since then, each of which it was connected anew after.
    pub failures: AtomicU64,
}

impl Standing {
    /// Before anything is known of it.
    pub fn new(to: &Target) -> Self {
        let (seq, records, failures) = Default::default();
        Self { name: to.to_string(), seq, records, failures }
    }

    /// The same as numbers, when the feed has come to `last`.
    pub fn numbers(&self, last: u64) -> SinkMetrics {
        SinkMetrics {
            name: self.name.clone(),
            records: self.records.load(Ordering::Relaxed),
            failures: self.failures.load(Ordering::Relaxed),
            lag: last.saturating_sub(self.seq.load(Ordering::Relaxed)),
        }
    }
}

/// Gives a sink the feed, for ever.
pub async fn run(client: Client, to: Target, standing: Arc<Standing>) -> Infallible {
    match to.broker {
        Broker::Nats => feed::<Nats>(&client, &to, &standing).await,
        Broker::RabbitMq => feed::<RabbitMq>(&client, &to, &standing).await,
        Broker::Kafka => feed::<Kafka>(&client, &to, &standing).await,
    }
}

async fn feed<S: Sink>(client: &Client, to: &Target, standing: &Standing) -> Infallible {
    let mut wait = FIRST_BACKOFF;
    loop {
        let before = standing.records.load(Ordering::Relaxed);
        let Err(error) = feed_until_it_fails::<S>(client, to, standing).await;
        holdfast_metrics::one(&standing.failures);
        let has_moved = standing.records.load(Ordering::Relaxed) > before;
        // One line for each time that it begins to fail.
        if has_moved || wait == FIRST_BACKOFF {
            tracing::warn!(sink = standing.name, error, "cannot publish the feed to a sink; retrying");
        }
        wait = if has_moved { FIRST_BACKOFF } else { (wait * 2).min(MAX_BACKOFF) };
        tokio::time::sleep(wait.mul_f64(0.5 + fastrand::f64() / 2.0)).await;
    }
}

async fn feed_until_it_fails<S: Sink>(
    client: &Client,
    to: &Target,
    standing: &Standing,
) -> Result<Infallible, String> {
    let opened = timeout(BROKER_TIMEOUT, S::open(to)).await;
    let (mut sink, last) = opened.map_err(|_| "connecting to the broker timed out".to_owned())??;
    tracing::info!(sink = standing.name, after = last.as_ref().map(Cursor::to_string), "a sink is connected");
    let mut after = last.unwrap_or(Cursor::bare(0));
    loop {
        standing.seq.store(after.seq, Ordering::Relaxed);
        let mut feed = read_ahead(client.subscribe(Some(after.clone()), &FeedFilter::default()));
        let error = loop {
            let mut events = Vec::with_capacity(BATCH);
            if feed.recv_many(&mut events, BATCH).await == 0 {
                return Err("the feed ended".to_owned());
            }
            let (messages, error) = split_events(events);
            if let Some(Message { cursor, .. }) = messages.last() {
                let (cursor, count) = (cursor.clone(), messages.len() as u64);
                // One that began with a bare sequence is of the history that the feed turned out to be of.
                after.epoch.clone_from(&cursor.epoch);
                let published = timeout(BROKER_TIMEOUT, sink.publish(&after, messages)).await;
                published.map_err(|_| "publishing to the broker timed out".to_owned())??;
                standing.seq.store(cursor.seq, Ordering::Relaxed);
                holdfast_metrics::add(&standing.records, count);
                after = cursor;
            }
            if let Some(error) = error {
                break error;
            }
        };
        after = oldest(&error).ok_or_else(|| error.to_string())?;
        tracing::warn!(
            sink = standing.name,
            %error,
            "cannot resume the feed from a sink's cursor; publishing from the oldest retained record"
        );
    }
}

/// Reads the feed while a broker is busy: what comes in one piece from the network is far less than it takes at once.
fn read_ahead(
    mut feed: impl Stream<Item = Result<FeedEvent, FeedError>> + Unpin + Send + 'static,
) -> mpsc::Receiver<Result<FeedEvent, FeedError>> {
    let (give, taken) = mpsc::channel(BATCH);
    tokio::spawn(async move {
        loop {
            let event = tokio::select! {
                event = feed.next() => event,
                // The sink was given up.
                () = give.closed() => None,
            };
            let Some(event) = event else { break };
            if give.send(event).await.is_err() {
                break;
            }
        }
    });
    taken
}

/// The records among what has come, and what ends the feed.
fn split_events(events: Vec<Result<FeedEvent, FeedError>>) -> (Vec<Message>, Option<FeedError>) {
    let (mut messages, mut end) = (Vec::with_capacity(events.len()), None);
    for event in events {
        match event {
            Ok(FeedEvent::Record { cursor, record }) => messages.push(Message::new(cursor, &record)),
            Err(error) if error.is_final() => end = Some(error),
            // While no node answers the feed goes on trying, and whoever keeps the view says so.
            Ok(FeedEvent::Bookmark { .. }) | Err(_) => {}
        }
    }
    (messages, end)
}

/// Right before the oldest record, when the feed ended since it cannot go on from a cursor.
fn oldest(error: &FeedError) -> Option<Cursor> {
    match error {
        FeedError::Compacted { oldest } => Some(Cursor::bare(oldest.saturating_sub(1))),
        FeedError::Ahead { .. } | FeedError::OtherEpoch { .. } => Some(Cursor::bare(0)),
        FeedError::Client(_) => None,
    }
}

/// Why something failed: what lies deepest says most.
fn root_cause(error: &(dyn std::error::Error + 'static)) -> String {
    std::iter::successors(Some(error), |error| error.source()).last().unwrap_or(error).to_string()
}
