//! Recovers the cursor of a sink that has none stored, from the headers of the last feed records in each partition.
//!
//! Reads are idempotent, so they go through rskafka's retrying client.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::{join_all, try_join_all};
use holdfast_api::Cursor;
use rskafka::BackoffConfig;
use rskafka::client::error::Error;
use rskafka::client::partition::{OffsetAt, PartitionClient, UnknownTopicHandling};
use rskafka::client::{Client, ClientBuilder};
use rskafka::record::Record;
use tokio::time::timeout;

use super::connection::{CLIENT_ID, Security};
use super::{AFTER, CURSOR};
use crate::sinks::sink::{BATCH, MAX_SCANNED_MESSAGES, parse_cursor, root_cause};
use crate::sinks::target::Target;

/// How long the Kafka client retries internally.
const RETRY_DEADLINE: Duration = Duration::from_secs(10);
/// The size limit, in bytes, of a fetch request.
const MAX_FETCH_BYTES: i32 = 1 << 20;
/// The maximum wait of a fetch request, in milliseconds.
const FETCH_MS: i32 = 1000;
/// The time limit for scanning one partition. It is below the limit for the whole recovery, so the other partitions still count.
const SCAN_TIMEOUT: Duration = Duration::from_secs(20);

/// Returns a cursor up to which the topic, which has `count` partitions, has received every record.
pub async fn read_cursor(to: &Target, count: usize) -> Result<Option<Cursor>, String> {
    let client = connect(to).await?;
    let partitions = (0..count as i32)
        .map(|index| client.partition_client(to.name.as_str(), index, UnknownTopicHandling::Error));
    let partitions = try_join_all(partitions).await.map_err(|error| root_cause(&error))?;
    let mut scans = Vec::new();
    for partition in &partitions {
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

async fn connect(to: &Target) -> Result<Client, String> {
    let Security { tls, sasl } = Security::load(to)?;
    let backoff = BackoffConfig { deadline: Some(RETRY_DEADLINE), ..BackoffConfig::default() };
    let mut builder = ClientBuilder::new(to.servers.clone()).client_id(CLIENT_ID).backoff_config(backoff);
    if let Some(sasl) = sasl {
        builder = builder.sasl_config(sasl);
    }
    if let Some(tls) = tls {
        builder = builder.tls_config(tls);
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

#[cfg(test)]
mod tests {
    use super::*;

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
