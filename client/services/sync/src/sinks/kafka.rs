//! The Kafka sink. Each record goes to the partition that its key hashes to.
//!
//! Each message has a header with the cursor up to which all partitions had acknowledged every record when it was sent. A sink
//! without a stored cursor recovers it from the last feed records in the partitions.
//!
//! The sink sends produce requests itself, with rskafka's protocol layer. rskafka's producer resends a request whose response
//! carries a throttle time, although the broker has stored its records, and does not report any resend. Here a record is resent
//! only if its partition has not acknowledged it, and every resend counts as a failure.

mod connection;
mod leaders;
mod produce;
mod recovery;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_api::Cursor;
use rskafka::chrono::{DateTime, Utc};
use rskafka::record::Record;
use tokio::time::{Instant, sleep_until};

use self::leaders::Leader;
use super::sink::{Message, Sink};
use super::status::SinkStatus;
use super::target::Target;
use crate::clock;

/// The name of the header that holds the resume cursor: all records up to it had been acknowledged when the message was sent.
const AFTER: &str = "holdfast-after";
/// The name of the header that holds the feed cursor right after the message's own record.
const CURSOR: &str = "holdfast-cursor";
/// The maximum size of the records that are in flight, in bytes. By default, a broker rejects a batch of more than 1 MB.
const MAX_PRODUCE_BYTES: usize = 512 << 10;
/// After a pause of this length, connections are checked before records are sent. Brokers close idle connections, and a produce
/// request that fails on one cannot be told from a lost acknowledgement.
const PROBE_AFTER: Duration = Duration::from_secs(1);

/// The Kafka sink, which holds a connection to each broker that leads a partition of the topic.
pub struct Kafka {
    to: Target,
    status: Arc<SinkStatus>,
    leaders: Vec<Leader>,
    /// Whether the leaders must be looked up again, because a request has failed.
    is_stale: bool,
    /// When the brokers last responded.
    used_at: Instant,
    /// How long after that the brokers' quotas allow the next request.
    throttle: Duration,
}

impl Sink for Kafka {
    /// A throttle time has no upper limit.
    const RETRIES_BATCHES: bool = true;

    async fn open(to: &Target, status: &Arc<SinkStatus>) -> Result<Self, String> {
        let leaders = leaders::connect(to, &[]).await?;
        let (to, status) = (to.clone(), status.clone());
        Ok(Self { to, status, leaders, is_stale: false, used_at: Instant::now(), throttle: Duration::ZERO })
    }

    async fn recover(&mut self) -> Result<Option<Cursor>, String> {
        recovery::read_cursor(&self.to, self.partition_count()).await
    }

    async fn publish(&mut self, after: &Cursor, messages: Vec<Message>) -> Result<u64, String> {
        let (after, timestamp) = (after.to_string(), now());
        let mut pending = Vec::with_capacity(messages.len());
        for Message { cursor, key, body } in messages {
            let headers = [(AFTER, after.clone()), (CURSOR, cursor.to_string())];
            let headers = headers.map(|(name, text)| (name.to_owned(), text.into_bytes()));
            let (key, value) = (Some(key.into_bytes()), Some(body));
            pending.push(Record { key, value, headers: BTreeMap::from(headers), timestamp });
        }
        let mut backoff = super::backoff();
        while !pending.is_empty() {
            let before = pending.len();
            if let Err(error) = self.send_next(&mut pending).await {
                self.is_stale = true;
                self.status.fail_to_publish(&error);
                backoff.wait(pending.len() < before).await;
            }
        }
        Ok(0)
    }
}

impl Kafka {
    fn partition_count(&self) -> usize {
        self.leaders.iter().map(|leader| leader.partitions.len()).sum()
    }

    /// Sends the first records of `pending`, with one request to each leader, and removes those that are acknowledged.
    async fn send_next(&mut self, pending: &mut Vec<Record>) -> Result<(), String> {
        if !self.throttle.is_zero() {
            sleep_until(self.used_at + self.throttle).await;
        }
        self.reconnect_if_needed().await?;

        let (partitioner, count) = (self.to.options.partitioner.unwrap_or_default(), self.partition_count());
        let mut by_partition = vec![Vec::new(); count];
        let mut partitions = Vec::new();
        for record in within_size_limit(pending) {
            let index = partitioner.partition(record.key.as_deref().unwrap_or_default(), count);
            by_partition[index].push(record);
            partitions.push(index);
        }
        let mut requests = Vec::new();
        for leader in &self.leaders {
            requests.push(produce::send(leader, &self.to.name, &by_partition));
        }
        let outcomes = join_all(requests).await;

        (self.used_at, self.throttle) = (Instant::now(), Duration::ZERO);
        let (mut is_acknowledged, mut failure) = (vec![false; count], None);
        for outcome in outcomes {
            if !outcome.throttle.is_zero() {
                holdfast_metrics::one(&self.status.throttled);
            }
            self.throttle = self.throttle.max(outcome.throttle);
            failure = failure.or(outcome.failure);
            for index in outcome.acknowledged {
                is_acknowledged[index] = true;
            }
        }
        let mut partitions = partitions.into_iter();
        pending.retain(|_| partitions.next().is_none_or(|index| !is_acknowledged[index]));
        failure.map_or(Ok(()), Err)
    }

    async fn reconnect_if_needed(&mut self) -> Result<(), String> {
        if !self.is_stale && self.used_at.elapsed() >= PROBE_AFTER {
            let mut probes = Vec::new();
            for leader in &self.leaders {
                probes.push(leader.connection.is_alive());
            }
            self.is_stale = join_all(probes).await.contains(&false);
        }
        if self.is_stale {
            let known: Vec<String> =
                self.leaders.iter().map(|leader| leader.connection.address.clone()).collect();
            self.leaders = leaders::connect(&self.to, &known).await?;
            self.is_stale = false;
        }
        Ok(())
    }
}

/// The longest prefix of `records` that fits the size limit. A larger record is sent on its own.
fn within_size_limit(records: &[Record]) -> &[Record] {
    let mut bytes = 0;
    let excess = records.iter().position(|record| {
        bytes += record.approximate_size();
        bytes > MAX_PRODUCE_BYTES
    });
    &records[..excess.map_or(records.len(), |index| index.max(1))]
}

fn now() -> DateTime<Utc> {
    DateTime::from_timestamp_millis(clock::now_ms()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn large_records_are_spread_over_several_requests() {
        let record = |kib: usize| Record {
            key: None,
            value: Some(vec![0; kib << 10]),
            headers: BTreeMap::new(),
            timestamp: now(),
        };
        let records = [200, 200, 200, 600, 1, 2].map(record);
        let (mut rest, mut requests) = (&records[..], Vec::<Vec<usize>>::new());
        while !rest.is_empty() {
            let request = within_size_limit(rest);
            requests.push(request.iter().map(|record| record.approximate_size() >> 10).collect());
            rest = &rest[request.len()..];
        }
        assert_eq!(requests, [vec![200, 200], vec![200], vec![600], vec![1, 2]]);
    }
}
