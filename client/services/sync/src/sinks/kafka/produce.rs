//! One produce request to one leader: how records are encoded, and what the response says about each partition.

use std::time::Duration;

use rskafka::protocol::messages::{
    ProduceRequest, ProduceRequestPartitionData, ProduceRequestTopicData, ProduceResponse,
};
use rskafka::protocol::primitives::{Int16, Int32, NullableString, Records, String_};
use rskafka::protocol::record::{
    ControlBatchOrRecords, Record as WireRecord, RecordBatch, RecordBatchCompression,
    RecordBatchTimestampType, RecordHeader,
};
use rskafka::record::Record;

use super::connection::REQUEST_TIMEOUT;
use super::leaders::Leader;

/// The `acks` setting with which a broker responds only when all in-sync replicas have the records.
const ALL_REPLICAS: i16 = -1;

/// The result of a produce request.
#[derive(Debug, Default)]
pub struct Outcome {
    /// The partitions that have stored their records.
    pub acknowledged: Vec<usize>,
    /// Why another partition has not acknowledged its records. It may have stored them nevertheless.
    pub failure: Option<String>,
    /// How long the client must wait before its next request. It says nothing about whether this one succeeded.
    pub throttle: Duration,
}

/// Sends a leader the records of its partitions. `by_partition` has an entry for every partition of the topic.
pub async fn send(leader: &Leader, topic: &str, by_partition: &[Vec<&Record>]) -> Outcome {
    let sent: Vec<usize> =
        leader.partitions.iter().copied().filter(|&index| !by_partition[index].is_empty()).collect();
    if sent.is_empty() {
        return Outcome::default();
    }
    let partition_data = sent.iter().map(|&index| encode(index, &by_partition[index])).collect();
    let request = ProduceRequest {
        transactional_id: NullableString(None),
        acks: Int16(ALL_REPLICAS),
        // The broker gives up first, so that its response tells which partitions are slow.
        timeout_ms: Int32((REQUEST_TIMEOUT * 5 / 6).as_millis() as i32),
        topic_data: vec![ProduceRequestTopicData { name: String_(topic.to_owned()), partition_data }],
    };
    match leader.connection.request(request).await {
        Ok(response) => decode(&response, topic, &sent),
        Err(failure) => Outcome { failure: Some(failure), ..Outcome::default() },
    }
}

/// Encodes a partition's records, of which there is at least one, as a record batch. The broker stores it atomically.
fn encode(partition: usize, records: &[&Record]) -> ProduceRequestPartitionData {
    let timestamp_ms = |record: &Record| record.timestamp.timestamp_millis();
    let first_timestamp = timestamp_ms(records[0]);
    let header = |(key, value): (String, Vec<u8>)| RecordHeader { key, value };
    let encoded = records.iter().zip(0..).map(|(record, offset_delta)| WireRecord {
        timestamp_delta: timestamp_ms(record) - first_timestamp,
        offset_delta,
        key: record.key.clone(),
        value: record.value.clone(),
        headers: record.headers.clone().into_iter().map(header).collect(),
    });
    let batch = RecordBatch {
        base_offset: 0,
        partition_leader_epoch: 0,
        last_offset_delta: records.len() as i32 - 1,
        first_timestamp,
        max_timestamp: records.iter().map(|record| timestamp_ms(record)).fold(first_timestamp, i64::max),
        producer_id: -1,
        producer_epoch: -1,
        base_sequence: -1,
        records: ControlBatchOrRecords::Records(encoded.collect()),
        compression: RecordBatchCompression::NoCompression,
        is_transactional: false,
        timestamp_type: RecordBatchTimestampType::CreateTime,
    };
    ProduceRequestPartitionData { index: Int32(partition as i32), records: Records(vec![batch]) }
}

fn decode(response: &ProduceResponse, topic: &str, sent: &[usize]) -> Outcome {
    let throttle_ms = response.throttle_time_ms.and_then(|time| u64::try_from(time.0).ok()).unwrap_or(0);
    let mut outcome = Outcome { throttle: Duration::from_millis(throttle_ms), ..Outcome::default() };
    let results = response.responses.iter().find(|found| found.name.0 == topic);
    let results = results.map_or(&[][..], |found| &found.partition_responses);
    for &index in sent {
        let result = results.iter().find(|found| found.index.0 == index as i32);
        match result.map(|found| found.error) {
            Some(None) => outcome.acknowledged.push(index),
            Some(Some(code)) => {
                outcome.failure = Some(format!("partition {index} of the topic {topic} reported {code}"));
            }
            None => outcome.failure = Some(format!("the broker's response omits partition {index}")),
        }
    }
    outcome
}
