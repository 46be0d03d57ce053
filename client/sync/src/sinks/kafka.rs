//! The Kafka sink. Each record goes to the partition that its key hashes to.
//!
//! Each message has a header with the cursor up to which all partitions had acknowledged every record when it was sent. A sink
//! without a stored cursor recovers it from the last feed records in the partitions.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{join_all, try_join_all};
use holdfast_api::Cursor;
use rskafka::BackoffConfig;
use rskafka::chrono::{DateTime, Utc};
use rskafka::client::error::Error;
use rskafka::client::partition::{Compression, OffsetAt, PartitionClient, UnknownTopicHandling};
use rskafka::client::{Client, ClientBuilder, Credentials, SaslConfig};
use rskafka::record::Record;
use tokio::time::timeout;

use super::options::Sasl;
use super::sink::{BATCH, MAX_SCANNED_MESSAGES, Message, Sink, parse_cursor, root_cause};
use super::target::Target;
use crate::clock;

/// The name of the header that holds the resume cursor: all records up to it had been acknowledged when the message was sent.
const AFTER: &str = "holdfast-after";
/// The name of the header that holds the feed cursor right after the message's own record.
const CURSOR: &str = "holdfast-cursor";
/// How long the Kafka client retries internally.
const RETRY_DEADLINE: Duration = Duration::from_secs(10);
/// The maximum size of the records in one produce request, in bytes. By default, a broker rejects a batch of more than 1 MB.
const MAX_PRODUCE_BYTES: usize = 512 << 10;
/// The size limit, in bytes, of a fetch request.
const MAX_FETCH_BYTES: i32 = 1 << 20;
/// The maximum wait of a fetch request, in milliseconds.
const FETCH_MS: i32 = 1000;
/// The time limit for scanning one partition. It is below the limit for the whole recovery, so the other partitions still count.
const SCAN_TIMEOUT: Duration = Duration::from_secs(20);

/// The Kafka sink, which holds one client for each partition of the topic.
pub struct Kafka(Vec<PartitionClient>);

impl Sink for Kafka {
    async fn open(to: &Target) -> Result<Self, String> {
        let client = connect(to).await?;
        let topics = client.list_topics().await.map_err(|error| root_cause(&error))?;
        let topic = topics.into_iter().find(|topic| topic.name == to.name);
        let topic = topic.ok_or_else(|| format!("there is no topic {}", to.name))?;
        let partitions = topic.partitions.into_iter().map(|partition| {
            client.partition_client(topic.name.as_str(), partition, UnknownTopicHandling::Error)
        });
        let partitions = try_join_all(partitions).await.map_err(|error| root_cause(&error))?;
        if partitions.is_empty() {
            return Err(format!("the topic {} has no partitions", to.name));
        }
        Ok(Self(partitions))
    }

    async fn recover(&mut self) -> Result<Option<Cursor>, String> {
        let mut scans = Vec::new();
        for partition in &self.0 {
            scans.push(timeout(SCAN_TIMEOUT, last_records(partition)));
        }
        let (mut marks, mut failure) = (Vec::new(), None);
        for scan in join_all(scans).await {
            match scan {
                Ok(Ok(found)) => marks.extend(found),
                Ok(Err(error)) => failure = Some(root_cause(&error)),
                Err(_) => failure = Some("reading a partition timed out".to_owned()),
            }
        }
        // Any partition yields a safe cursor, so an unreadable one matters only if the others have no feed records.
        match (resume_cursor(&marks), failure) {
            (None, Some(failure)) => Err(failure),
            (cursor, _) => Ok(cursor),
        }
    }

    async fn publish(&mut self, after: &Cursor, messages: Vec<Message>) -> Result<u64, String> {
        let (after, timestamp) = (after.to_string(), now());
        let mut parts = vec![Vec::new(); self.0.len()];
        for Message { cursor, key, body } in messages {
            let headers = [(AFTER, after.clone()), (CURSOR, cursor.to_string())];
            let headers = headers.map(|(name, text)| (name.to_owned(), text.into_bytes()));
            // This is the partitioner that librdkafka uses.
            let part = crc32fast::hash(key.as_bytes()) as usize % parts.len();
            let (key, value) = (Some(key.into_bytes()), Some(body));
            parts[part].push(Record { key, value, headers: BTreeMap::from(headers), timestamp });
        }
        let sent = self.0.iter().zip(parts).map(async |(partition, part)| {
            for piece in produce_requests(part) {
                partition.produce(piece, Compression::NoCompression).await?;
            }
            Ok(())
        });
        try_join_all(sent).await.map_err(|error: Error| root_cause(&error))?;
        Ok(0)
    }
}

/// Splits a partition's records, in order, into requests within the size limit. A larger record gets a request of its own.
fn produce_requests(records: Vec<Record>) -> Vec<Vec<Record>> {
    let (mut requests, mut bytes) = (Vec::<Vec<Record>>::new(), 0);
    for record in records {
        let size = record.approximate_size();
        match requests.last_mut() {
            Some(request) if bytes + size <= MAX_PRODUCE_BYTES => {
                request.push(record);
                bytes += size;
            }
            _ => {
                requests.push(vec![record]);
                bytes = size;
            }
        }
    }
    requests
}

async fn connect(to: &Target) -> Result<Client, String> {
    let backoff = BackoffConfig { deadline: Some(RETRY_DEADLINE), ..BackoffConfig::default() };
    let mut builder =
        ClientBuilder::new(to.servers.clone()).client_id("holdfast-sync").backoff_config(backoff);
    if let Some((username, password)) = to.credentials.clone() {
        let credentials = Credentials { username, password };
        builder = builder.sasl_config(match to.options.sasl {
            // EXTERNAL is refused for Kafka when the URL is parsed.
            Sasl::Plain | Sasl::External => SaslConfig::Plain(credentials),
            Sasl::ScramSha256 => SaslConfig::ScramSha256(credentials),
            Sasl::ScramSha512 => SaslConfig::ScramSha512(credentials),
        });
    }
    if let Some(tls) = to.tls()? {
        builder = builder.tls_config(Arc::new(tls));
    }
    builder.build().await.map_err(|error| root_cause(&error))
}

/// The sink's checkpoint, as read from a feed record in the topic.
struct Mark {
    timestamp_ms: i64,
    /// The cursor before the record's batch.
    after: Cursor,
    /// The record's sequence number.
    seq: u64,
}

impl Mark {
    /// Returns `None` for another publisher's message.
    fn of(record: &Record) -> Option<Self> {
        let after = parse_cursor(record.headers.get(AFTER)?)?;
        let own = record.headers.get(CURSOR).and_then(|text| parse_cursor(text));
        let seq = own.map_or(after.seq, |own| own.seq);
        Some(Self { timestamp_ms: record.timestamp.timestamp_millis(), after, seq })
    }
}

/// Scans a partition backwards, one batch's worth of offsets at a time, until it finds feed records.
async fn last_records(partition: &PartitionClient) -> Result<Vec<Mark>, Error> {
    let mut end = partition.get_offset(OffsetAt::Latest).await?;
    let earliest = partition.get_offset(OffsetAt::Earliest).await?;
    let limit = earliest.max(end - i64::from(MAX_SCANNED_MESSAGES));
    let mut marks = Vec::new();
    while marks.is_empty() && end > limit {
        let start = limit.max(end - BATCH as i64);
        let mut offset = start;
        while offset < end {
            let (fetched, _) = partition.fetch_records(offset, 1..MAX_FETCH_BYTES, FETCH_MS).await?;
            marks.extend(fetched.iter().filter_map(|fetched| Mark::of(&fetched.record)));
            // Nothing is returned if only transaction markers or compacted offsets remain.
            offset = fetched.last().map_or(end, |last| last.offset + 1);
        }
        end = start;
    }
    Ok(marks)
}

/// Returns the cursor before the newest batch, advanced over that batch's records up to the first one that did not arrive.
fn resume_cursor(marks: &[Mark]) -> Option<Cursor> {
    let newest = marks.iter().max_by_key(|mark| (mark.timestamp_ms, mark.after.seq))?;
    let arrived: BTreeSet<u64> =
        marks.iter().filter(|mark| mark.after == newest.after).map(|mark| mark.seq).collect();
    let mut cursor = newest.after.clone();
    while let Some(next) = cursor.seq.checked_add(1).filter(|next| arrived.contains(next)) {
        cursor.seq = next;
    }
    Some(cursor)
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
        let requests = produce_requests([200, 200, 200, 600, 1, 2].map(record).into());
        let kib =
            |request: &Vec<Record>| request.iter().map(|record| record.approximate_size() >> 10).collect();
        assert_eq!(
            requests.iter().map(kib).collect::<Vec<Vec<_>>>(),
            [vec![200, 200], vec![200], vec![600], vec![1, 2]]
        );
    }

    #[test]
    fn recovery_stops_at_the_first_record_that_did_not_arrive() {
        let mark = |timestamp_ms, after: &str, seq| Mark { timestamp_ms, after: after.parse().unwrap(), seq };
        let marks = [
            mark(1, "old.90", 91),
            mark(2, "e.0", 5),
            mark(3, "e.5", 9),
            mark(3, "e.5", 7),
            mark(3, "e.5", 6),
        ];
        assert_eq!(resume_cursor(&marks), "e.7".parse().ok());
        assert_eq!(resume_cursor(&[]), None);
    }
}
