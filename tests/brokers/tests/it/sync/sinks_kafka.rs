//! What the Kafka sink resends and how it partitions, against the mock broker. `sinks_apache_kafka` shares the helpers.

use std::collections::BTreeSet;
use std::time::Duration;

use holdfast_broker_tests::{Broker, KafkaMock, KafkaProxy, ProduceFault, Published};
use holdfast_kit::{Cluster, Http, Sync, eventually};
use serde_json::json;

use super::sinks::metric;

pub const FAILURES: &str = "holdfast_sync_sink_failures_total";
pub const THROTTLED: &str = "holdfast_sync_sink_throttled_requests_total";

/// A node whose ledger has one record, with a key of its own, for each row that was created.
pub struct Ledger {
    pub cluster: Cluster,
    pub records: u64,
    leader: Http,
}

impl Ledger {
    pub async fn with_records(count: u64) -> Self {
        let mut cluster = Cluster::start(1).await;
        let mut ledger = Self { leader: cluster.leader_http().await, cluster, records: 0 };
        ledger.append(count).await;
        ledger
    }

    pub async fn append(&mut self, count: u64) {
        let create = |item: u64| json!({"op": "createSku", "storeId": "S1", "itemId": item.to_string(), "available": 1});
        let commands: Vec<_> = (self.records..self.records + count).map(create).collect();
        self.leader.post("/batch", json!({"commands": commands})).await.expect(200);
        self.records += count;
    }

    /// Waits until every sink of `sync` has published the whole ledger.
    pub async fn wait_for(&self, sync: &Sync) {
        let (http, end) = (sync.http(), format!(".{}", self.records));
        eventually("the sinks catch up", || async {
            let body = http.get("/sinks").await.body;
            let mut cursors = body["sinks"].as_array()?.iter().map(|sink| sink["cursor"].as_str());
            cursors.all(|cursor| cursor.is_some_and(|cursor| cursor.ends_with(&end))).then_some(())
        })
        .await;
    }

    /// Checks that `published` has every record, and returns the number of duplicates.
    pub fn duplicates(&self, published: &[Published]) -> u64 {
        let seqs: BTreeSet<u64> =
            published.iter().map(|(_, record)| record["seq"].as_u64().unwrap()).collect();
        assert!(
            seqs.iter().copied().eq(1..=self.records),
            "{} of {} records arrived",
            seqs.len(),
            self.records
        );
        published.len() as u64 - self.records
    }
}

async fn publish_through(proxy: &KafkaProxy, ledger: &Ledger) -> Sync {
    let sync = Sync::start(&ledger.cluster, &["--sink", &proxy.url()]).await;
    ledger.wait_for(&sync).await;
    sync
}

#[tokio::test]
async fn a_throttled_batch_is_delivered_once_and_delays_the_next() {
    let Some(mut broker) = KafkaMock::start().await else { return };
    let proxy = KafkaProxy::start(&broker, &[ProduceFault::Throttle(Duration::from_millis(500)); 3]).await;
    let ledger = Ledger::with_records(1600).await;
    let sync = publish_through(&proxy, &ledger).await;
    assert_eq!(ledger.duplicates(&broker.published().await), 0);
    assert_eq!(proxy.early_requests(), 0);
    assert_eq!((metric(&sync, FAILURES).await, metric(&sync, THROTTLED).await), (Some(0), Some(3)));
}

#[tokio::test]
async fn the_cursor_is_stored_before_the_throttle_time_has_passed() {
    let Some(mut broker) = KafkaMock::start().await else { return };
    let proxy = KafkaProxy::start(&broker, &[ProduceFault::Throttle(Duration::from_secs(3600))]).await;
    let ledger = Ledger::with_records(1).await;
    publish_through(&proxy, &ledger).await;
    assert_eq!(ledger.duplicates(&broker.published().await), 0);
}

#[tokio::test]
async fn a_resend_after_a_lost_response_counts_as_a_failure() {
    let Some(mut broker) = KafkaMock::start().await else { return };
    let proxy = KafkaProxy::start(&broker, &[ProduceFault::LoseResponse; 2]).await;
    let ledger = Ledger::with_records(1).await;
    let sync = publish_through(&proxy, &ledger).await;
    assert_eq!(ledger.duplicates(&broker.published().await), 2);
    assert_eq!(metric(&sync, FAILURES).await, Some(2));
}

#[tokio::test]
async fn only_the_partition_that_failed_gets_its_records_again() {
    let Some(broker) = KafkaMock::start().await else { return };
    let proxy = KafkaProxy::start(&broker, &[ProduceFault::FailFirstPartition]).await;
    let ledger = Ledger::with_records(100).await;
    let sync = publish_through(&proxy, &ledger).await;
    let mut seen = BTreeSet::new();
    let repeated = broker.partitions().await.into_iter().filter(|(key, _)| !seen.insert(key.clone()));
    assert_eq!(repeated.map(|(_, partition)| partition).collect::<BTreeSet<_>>().len(), 1);
    assert_eq!(seen.len(), 100);
    assert_eq!(metric(&sync, FAILURES).await, Some(1));
    assert!(sync.output().contains("NotLeaderOrFollower"));
}

#[tokio::test]
async fn a_connection_that_was_closed_while_idle_is_no_failure() {
    let Some(mut broker) = KafkaMock::start().await else { return };
    let proxy = KafkaProxy::start(&broker, &[]).await;
    let mut ledger = Ledger::with_records(10).await;
    let sync = publish_through(&proxy, &ledger).await;
    proxy.disconnect();
    // The sink regards a connection as idle after one second.
    tokio::time::sleep(Duration::from_millis(1100)).await;
    ledger.append(10).await;
    ledger.wait_for(&sync).await;
    assert_eq!(ledger.duplicates(&broker.published().await), 0);
    assert_eq!(metric(&sync, FAILURES).await, Some(0));
}

#[tokio::test]
async fn keys_are_partitioned_as_librdkafka_does_with_the_same_partitioner() {
    let ledger = Ledger::with_records(200).await;
    let lines: String = (0..ledger.records).map(|item| format!("stock.S1.{item}:{{}}\n")).collect();
    for (options, theirs) in
        [("", "consistent"), ("?partitioner=crc32", "consistent"), ("?partitioner=murmur2", "murmur2")]
    {
        let Some(broker) = KafkaMock::start().await else { return };
        let url = format!("{}{options}", broker.flags()[1]);
        let sync = Sync::start(&ledger.cluster, &["--sink", &url]).await;
        ledger.wait_for(&sync).await;
        broker.produce(&["-K", ":", "-X", &format!("partitioner={theirs}")], &lines).await;
        let placed = broker.partitions().await;
        assert_eq!((placed.len(), BTreeSet::from_iter(placed).len()), (400, 200), "{url}");
    }
}
