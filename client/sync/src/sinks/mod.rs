//! Publishes every feed record to message brokers (sinks), in order and at least once. One task runs per sink.
//!
//! A sink's cursor is stored in its broker, not locally. After any failure the task reconnects, reads the cursor and resumes the
//! feed from it. If the broker has no cursor, or the feed cannot resume from it, publishing starts at the ledger's oldest record.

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

/// The maximum number of records published in one batch. At most one more batch is read ahead, and a record is under 2 KiB, so
/// this bounds a sink's memory use.
const BATCH: usize = 500;
/// The time limit for connecting to a broker, and for it to acknowledge a batch.
const BROKER_TIMEOUT: Duration = Duration::from_secs(30);
/// The initial backoff after a failure. It doubles with each failure that made no progress.
const FIRST_BACKOFF: Duration = Duration::from_millis(100);
const MAX_BACKOFF: Duration = Duration::from_secs(10);

/// A connection to a broker that stores records durably.
trait Sink: Sized + Send {
    /// Connects, and returns the cursor up to which the broker has every record, or `None` if it has none.
    fn open(to: &Target) -> impl Future<Output = Result<(Self, Option<Cursor>), String>> + Send;

    /// Publishes a batch of feed records that directly follow the cursor `after`, and waits until the broker has acknowledged
    /// them all.
    fn publish(
        &mut self,
        after: &Cursor,
        messages: Vec<Message>,
    ) -> impl Future<Output = Result<(), String>> + Send;
}

/// A feed record, ready to publish.
struct Message {
    /// The feed cursor right after this record.
    cursor: Cursor,
    /// The routing key. Messages with the same key stay in order.
    key: String,
    /// The record in the feed's JSON format.
    body: Vec<u8>,
}

impl Message {
    fn new(cursor: Cursor, record: &Record) -> Self {
        // Brokers split a key at its dots, so a dot in an ID becomes a slash, which no ID contains.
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

/// A sink's progress and counters, shared with the metrics route.
#[derive(Debug)]
pub struct SinkStatus {
    /// The sink's URL, without credentials.
    pub name: String,
    /// The last sequence number that the broker is known to have.
    pub seq: AtomicU64,
    /// Records acknowledged since this process started.
    pub records: AtomicU64,
    /// The number of failures to connect or publish since this process started. Each causes a reconnect.
    pub failures: AtomicU64,
}

impl SinkStatus {
    /// Creates the status of a sink that has not connected yet.
    pub fn new(to: &Target) -> Self {
        let (seq, records, failures) = Default::default();
        Self { name: to.to_string(), seq, records, failures }
    }

    /// Samples the sink's metrics. Its lag is measured against the sequence number `last`.
    pub fn numbers(&self, last: u64) -> SinkMetrics {
        SinkMetrics {
            name: self.name.clone(),
            records: self.records.load(Ordering::Relaxed),
            failures: self.failures.load(Ordering::Relaxed),
            lag: last.saturating_sub(self.seq.load(Ordering::Relaxed)),
        }
    }
}

/// Publishes the feed to one sink forever, reconnecting after failures.
pub async fn run(client: Client, to: Target, standing: Arc<SinkStatus>) -> Infallible {
    match to.broker {
        Broker::Nats => feed::<Nats>(&client, &to, &standing).await,
        Broker::RabbitMq => feed::<RabbitMq>(&client, &to, &standing).await,
        Broker::Kafka => feed::<Kafka>(&client, &to, &standing).await,
    }
}

async fn feed<S: Sink>(client: &Client, to: &Target, standing: &SinkStatus) -> Infallible {
    let mut wait = FIRST_BACKOFF;
    loop {
        let before = standing.records.load(Ordering::Relaxed);
        let Err(error) = feed_until_it_fails::<S>(client, to, standing).await;
        holdfast_metrics::one(&standing.failures);
        let has_moved = standing.records.load(Ordering::Relaxed) > before;
        // Log once per outage, not once per retry.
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
    standing: &SinkStatus,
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
                // A cursor without an epoch adopts the epoch of the feed.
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

/// Buffers the feed while the broker is busy. One network read yields far fewer records than a broker accepts in a batch.
fn read_ahead(
    mut feed: impl Stream<Item = Result<FeedEvent, FeedError>> + Unpin + Send + 'static,
) -> mpsc::Receiver<Result<FeedEvent, FeedError>> {
    let (give, taken) = mpsc::channel(BATCH);
    tokio::spawn(async move {
        loop {
            let event = tokio::select! {
                event = feed.next() => event,
                // The receiver was dropped, so the subscription is no longer needed.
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

/// Splits feed events into the messages to publish and the error that ended the feed, if any.
fn split_events(events: Vec<Result<FeedEvent, FeedError>>) -> (Vec<Message>, Option<FeedError>) {
    let (mut messages, mut end) = (Vec::with_capacity(events.len()), None);
    for event in events {
        match event {
            Ok(FeedEvent::Record { cursor, record }) => messages.push(Message::new(cursor, &record)),
            Err(error) if error.is_final() => end = Some(error),
            // The feed retries transient errors by itself, and the view's follower already logs them.
            Ok(FeedEvent::Bookmark { .. }) | Err(_) => {}
        }
    }
    (messages, end)
}

/// If the error means that the feed cannot resume from the requested cursor, returns the cursor just before the ledger's oldest
/// record.
fn oldest(error: &FeedError) -> Option<Cursor> {
    match error {
        FeedError::Compacted { oldest } => Some(Cursor::bare(oldest.saturating_sub(1))),
        FeedError::Ahead { .. } | FeedError::OtherEpoch { .. } => Some(Cursor::bare(0)),
        FeedError::Client(_) => None,
    }
}

/// The message of the innermost error, which is the most specific.
fn root_cause(error: &(dyn std::error::Error + 'static)) -> String {
    std::iter::successors(Some(error), |error| error.source()).last().unwrap_or(error).to_string()
}
