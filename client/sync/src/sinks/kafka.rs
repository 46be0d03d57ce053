//! The Kafka sink. Each record goes to the partition that its key hashes to.
//!
//! Each message has a header with the cursor up to which all partitions had acknowledged every record when it was sent. The sink
//! resumes from that header in the newest of the partitions' last messages, so a restart republishes only the batch that was in
//! flight.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::try_join_all;
use holdfast_api::Cursor;
use holdfast_tls::external_client_config;
use rskafka::BackoffConfig;
use rskafka::chrono::{DateTime, Utc};
use rskafka::client::partition::{Compression, OffsetAt, PartitionClient, UnknownTopicHandling};
use rskafka::client::{Client, ClientBuilder, Credentials, SaslConfig};
use rskafka::record::Record;

use super::{Message, Sink, Target, root_cause};
use crate::clock;

/// The name of the header that holds the resume cursor: all records up to it had been acknowledged when the message was sent.
const AFTER: &str = "holdfast-after";
/// The name of the header that holds the feed cursor right after the message's own record.
const CURSOR: &str = "holdfast-cursor";
/// How long the Kafka client retries internally.
const RETRY_DEADLINE: Duration = Duration::from_secs(10);
/// The maximum number of records in one produce request. By default, a broker rejects a batch of more than 1 MB.
const MAX_PRODUCE_RECORDS: usize = super::BATCH / 2;
/// The size limit, in bytes, for fetching a partition's last message, which the broker may return together with earlier ones.
const MAX_FETCH_BYTES: i32 = 1 << 20;
/// The maximum wait of a fetch request, in milliseconds.
const FETCH_MS: i32 = 1000;

/// The Kafka sink, which holds one client for each partition of the topic.
pub struct Kafka(Vec<PartitionClient>);

impl Sink for Kafka {
    async fn open(to: &Target) -> Result<(Self, Option<Cursor>), String> {
        let client = connect(to).await?;
        let topics = client.list_topics().await.map_err(|error| root_cause(&error))?;
        let topic = topics.into_iter().find(|topic| topic.name == to.name);
        let topic = topic.ok_or_else(|| format!("there is no topic {}", to.name))?;
        let partitions = topic.partitions.into_iter().map(|partition| {
            client.partition_client(topic.name.as_str(), partition, UnknownTopicHandling::Error)
        });
        let partitions = try_join_all(partitions).await.map_err(|error| root_cause(&error))?;
        let last = try_join_all(partitions.iter().map(last)).await?;
        let newest = last.into_iter().flatten().max_by_key(|message| message.timestamp);
        let cursor = newest.map(|message| after(&message)).transpose()?;
        Ok((Self(partitions), cursor))
    }

    async fn publish(&mut self, after: &Cursor, messages: Vec<Message>) -> Result<(), String> {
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
            for piece in part.chunks(MAX_PRODUCE_RECORDS) {
                partition.produce(piece.to_vec(), Compression::NoCompression).await?;
            }
            Ok(())
        });
        try_join_all(sent).await.map(drop).map_err(|error: rskafka::client::error::Error| root_cause(&error))
    }
}

async fn connect(to: &Target) -> Result<Client, String> {
    let backoff = BackoffConfig { deadline: Some(RETRY_DEADLINE), ..BackoffConfig::default() };
    let mut builder =
        ClientBuilder::new(to.servers.clone()).client_id("holdfast-sync").backoff_config(backoff);
    if let Some((username, password)) = to.credentials.clone() {
        builder = builder.sasl_config(SaslConfig::Plain(Credentials { username, password }));
    }
    if to.is_secure {
        let trusted = external_client_config(to.ca.as_deref()).map_err(|error| error.to_string())?;
        builder = builder.tls_config(Arc::new(trusted));
    }
    builder.build().await.map_err(|error| root_cause(&error))
}

/// Fetches a partition's last message, or `None` if the partition is empty.
async fn last(partition: &PartitionClient) -> Result<Option<Record>, String> {
    let end = partition.get_offset(OffsetAt::Latest).await.map_err(|error| root_cause(&error))?;
    let start = partition.get_offset(OffsetAt::Earliest).await.map_err(|error| root_cause(&error))?;
    if start >= end {
        return Ok(None);
    }
    let found = partition.fetch_records(end - 1, 1..MAX_FETCH_BYTES, FETCH_MS).await;
    let (mut found, _) = found.map_err(|error| root_cause(&error))?;
    Ok(found.pop().map(|found| found.record))
}

fn after(message: &Record) -> Result<Cursor, String> {
    let text = message.headers.get(AFTER).and_then(|text| str::from_utf8(text).ok());
    let cursor = text.and_then(|text| text.parse().ok());
    cursor.ok_or_else(|| "a partition's last message is not a Holdfast feed record".to_owned())
}

fn now() -> DateTime<Utc> {
    DateTime::from_timestamp_millis(clock::now_ms()).unwrap_or_default()
}
