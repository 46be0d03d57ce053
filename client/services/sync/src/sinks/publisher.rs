//! The task that publishes the feed to one sink: it finds where to start, publishes batches and stores the cursor after each.

use std::collections::HashSet;
use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::{Stream, StreamExt};
use holdfast_api::{Cursor, Record};
use holdfast_sdk::{Client, FeedError, FeedEvent, FeedFilter};
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::kafka::Kafka;
use super::nats::Nats;
use super::position::Position;
use super::rabbitmq::RabbitMq;
use super::sink::{BATCH, Message, Sink};
use super::status::SinkStatus;
use super::target::{Broker, Target};

/// The time limit for connecting to a broker, for reading its position, and for it to acknowledge a batch.
const BROKER_TIMEOUT: Duration = Duration::from_secs(30);
/// How often reading the position from a connected broker may fail before the sink starts without it. With backoff the
/// attempts outlast a broker's election, but a user that may only publish never succeeds.
const RECOVERY_ATTEMPTS: u32 = 10;

/// Publishes the feed to one sink forever. Reconnects after a failure, and starts over when an operator sets the cursor.
pub async fn run(client: Client, to: Target, status: Arc<SinkStatus>) -> Infallible {
    let mut generations = status.cursor.generations();
    loop {
        let generation = *generations.borrow_and_update();
        let mut publisher =
            Publisher { client: &client, to: &to, status: &status, generation, failed_recoveries: 0 };
        tokio::select! {
            () = publisher.run() => {}
            // `status` owns the sender, so this completes only on a change.
            _ = generations.changed() => {}
        }
    }
}

struct Publisher<'a> {
    client: &'a Client,
    to: &'a Target,
    status: &'a Arc<SinkStatus>,
    /// The generation of the cursor that this publisher may advance.
    generation: u64,
    failed_recoveries: u32,
}

impl Publisher<'_> {
    async fn run(&mut self) {
        let mut backoff = super::backoff();
        loop {
            let before = self.status.records.load(Ordering::Relaxed);
            let Err(error) = match self.to.broker {
                Broker::Nats => self.publish_until_failure::<Nats>().await,
                Broker::RabbitMq => self.publish_until_failure::<RabbitMq>().await,
                Broker::Kafka => self.publish_until_failure::<Kafka>().await,
            };
            self.status.fail_to_publish(&error);
            backoff.wait(self.status.records.load(Ordering::Relaxed) > before).await;
        }
    }

    async fn publish_until_failure<S: Sink>(&mut self) -> Result<Infallible, String> {
        let mut sink = within_timeout("connecting to the broker", S::open(self.to, self.status)).await?;
        let mut after = if let Some(stored) = self.status.cursor.get() {
            stored
        } else if let Some(recovered) = self.recover(&mut sink).await? {
            recovered
        } else {
            self.resolve(Position::Oldest).await?
        };
        tracing::info!(sink = self.status.name, %after, "a sink is connected");
        loop {
            self.commit(&mut sink, &after).await;
            // The sequence number of a record that was published ahead of its turn.
            let probe_seq =
                if S::NEEDS_BINDINGS { self.probe_bindings(&mut sink, &after).await? } else { None };
            let error = self.publish_feed(&mut sink, after, probe_seq).await?;
            match error {
                FeedError::Compacted { .. } | FeedError::Ahead { .. } | FeedError::OtherEpoch { .. } => {}
                FeedError::Client(error) => return Err(error.to_string()),
            }
            after = self.resolve(Position::Oldest).await?;
            tracing::warn!(
                sink = self.status.name,
                %error,
                "cannot resume the feed from a sink's cursor; publishing from the oldest retained record"
            );
        }
    }

    /// Publishes the records after `after` except `probe_seq`. Returns the error that ends the feed, or fails if the broker does.
    async fn publish_feed<S: Sink>(
        &self,
        sink: &mut S,
        mut after: Cursor,
        probe_seq: Option<u64>,
    ) -> Result<FeedError, String> {
        let mut feed = read_ahead(self.client.subscribe(Some(after.clone()), &FeedFilter::default()));
        loop {
            let mut events = Vec::with_capacity(BATCH);
            if feed.recv_many(&mut events, BATCH).await == 0 {
                return Err("the feed ended".to_owned());
            }
            let (mut messages, error) = split_events(events);
            if let Some(last) = messages.last().map(|message| message.cursor.clone()) {
                let count = messages.len() as u64;
                messages.retain(|message| Some(message.cursor.seq) != probe_seq);
                let published = sink.publish(&after, messages);
                let unroutable = if S::RETRIES_BATCHES {
                    published.await?
                } else {
                    within_timeout("publishing to the broker", published).await?
                };
                after = last;
                if self.commit(sink, &after).await {
                    *self.status.last_error.lock() = None;
                }
                holdfast_metrics::add(&self.status.records, count);
                if unroutable > 0 && self.status.unroutable.fetch_add(unroutable, Ordering::Relaxed) == 0 {
                    tracing::warn!(
                        sink = self.status.name,
                        "the broker discards records that match no binding"
                    );
                }
            }
            if let Some(error) = error {
                return Ok(error);
            }
        }
    }

    /// Stores the cursor, and returns whether it is durable. A full disk does not stop publishing.
    async fn commit<S: Sink>(&self, sink: &mut S, cursor: &Cursor) -> bool {
        // A broker that stalls here also fails the next batch.
        let _ = timeout(BROKER_TIMEOUT, sink.checkpoint(cursor)).await;
        let Err(error) = self.status.cursor.advance(self.generation, cursor.clone()).await else {
            return true;
        };
        if self.status.fail(&error) {
            tracing::warn!(sink = self.status.name, error, "cannot store a sink's cursor");
        }
        false
    }

    /// Reads the position from the broker, for a sink that has no stored cursor.
    async fn recover<S: Sink>(&mut self, sink: &mut S) -> Result<Option<Cursor>, String> {
        let error = match within_timeout("the request", sink.recover()).await {
            Ok(cursor) => return Ok(cursor),
            Err(error) => error,
        };
        self.failed_recoveries += 1;
        if self.failed_recoveries < RECOVERY_ATTEMPTS {
            return Err(format!("cannot read the sink's position from the broker: {error}"));
        }
        if self.failed_recoveries == RECOVERY_ATTEMPTS {
            tracing::warn!(
                sink = self.status.name,
                error,
                "cannot read a sink's position from its broker; publishing from the oldest retained record"
            );
        }
        Ok(None)
    }

    /// Keeps a sink from discarding the ledger while no queue is bound, either yet or because the broker lost its bindings. AMQP
    /// cannot list bindings, so this publishes one record at a time until one is routed, and returns its sequence number. Only the
    /// first record of each key is tried, which keeps every key in order even if a binding appears meanwhile. Returns `None` if the
    /// feed cannot resume from `after`.
    async fn probe_bindings<S: Sink>(&self, sink: &mut S, after: &Cursor) -> Result<Option<u64>, String> {
        let latest = self.resolve(Position::Latest).await?;
        let mut feed = self.client.subscribe(Some(after.clone()), &FeedFilter::default());
        let mut tried = HashSet::new();
        while let Some(event) = feed.next().await {
            let (cursor, record) = match event.map(record_of) {
                Ok(Some(record)) => record,
                Ok(None) => continue,
                Err(FeedError::Client(error)) => return Err(error.to_string()),
                Err(FeedError::Compacted { .. } | FeedError::Ahead { .. } | FeedError::OtherEpoch { .. }) => {
                    return Ok(None);
                }
            };
            let (seq, message) = (cursor.seq, Message::new(cursor, &record));
            // Every order has a key of its own, so one order stands for all of them.
            let key = matches!(record, Record::Movement(_)).then(|| message.key.clone());
            if tried.insert(key) {
                let published = sink.publish(after, vec![message]);
                if within_timeout("publishing to the broker", published).await? == 0 {
                    return Ok(Some(seq));
                }
            }
            if seq >= latest.seq {
                break;
            }
        }
        Err("no queue takes the records; bind one to the exchange".to_owned())
    }

    async fn resolve(&self, position: Position) -> Result<Cursor, String> {
        position.resolve(self.client).await.map_err(|error| error.to_string())
    }
}

async fn within_timeout<T>(what: &str, work: impl Future<Output = Result<T, String>>) -> Result<T, String> {
    timeout(BROKER_TIMEOUT, work).await.map_err(|_| format!("{what} timed out"))?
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

/// The record with its cursor, or `None` for a bookmark.
fn record_of(event: FeedEvent) -> Option<(Cursor, Record)> {
    let FeedEvent::Record { cursor, record } = event else { return None };
    Some((cursor, *record))
}

/// Splits feed events into the messages to publish and the error that ended the feed, if any.
fn split_events(events: Vec<Result<FeedEvent, FeedError>>) -> (Vec<Message>, Option<FeedError>) {
    let (mut messages, mut end) = (Vec::with_capacity(events.len()), None);
    for event in events {
        match event.map(record_of) {
            Ok(Some((cursor, record))) => messages.push(Message::new(cursor, &record)),
            Err(error) if error.is_final() => end = Some(error),
            // The feed retries transient errors by itself, and the view's follower already logs them.
            Ok(None) | Err(_) => {}
        }
    }
    (messages, end)
}
