//! The Kafka sink against Apache Kafka, over TLS with a client certificate and SCRAM. `scripts/test --all` runs these tests.

use holdfast_broker_tests::{Broker, KafkaCluster};
use holdfast_kit::{Sync, eventually};

use super::sinks::{every_record_arrives, metric};
use super::sinks_kafka::{FAILURES, Ledger, THROTTLED};

async fn start_sink(ledger: &Ledger, kafka: &KafkaCluster, url: &str) -> Sync {
    Sync::start(&ledger.cluster, &["--sink", url, "--sink-ca", &kafka.ca()]).await
}

#[tokio::test]
#[ignore = "needs Apache Kafka: run scripts/test --all"]
async fn every_record_arrives_although_the_broker_and_the_service_are_killed() {
    every_record_arrives(KafkaCluster::start(1).await).await;
}

#[tokio::test]
#[ignore = "needs Apache Kafka: run scripts/test --all"]
async fn a_produce_quota_causes_no_duplicates() {
    let mut kafka = KafkaCluster::start(1).await;
    kafka.limit_produce_rate(200_000).await;
    let ledger = Ledger::with_records(9000).await;
    let sync = start_sink(&ledger, &kafka, &kafka.url("holdfast")).await;
    ledger.wait_for(&sync).await;
    assert_eq!(ledger.duplicates(&kafka.published().await), 0);
    assert_eq!(metric(&sync, FAILURES).await, Some(0));
    assert!(metric(&sync, THROTTLED).await > Some(0), "the quota was reached");
}

#[tokio::test]
#[ignore = "needs Apache Kafka: run scripts/test --all"]
async fn publishing_follows_the_leaders_when_the_configured_broker_dies() {
    let mut kafka = KafkaCluster::start(2).await;
    let mut ledger = Ledger::with_records(100).await;
    let sync = start_sink(&ledger, &kafka, &kafka.url("holdfast")).await;
    ledger.wait_for(&sync).await;
    kafka.kill(1).await;
    ledger.append(100).await;
    ledger.wait_for(&sync).await;
    let duplicates = ledger.duplicates(&kafka.published().await);
    assert!(duplicates == 0 || metric(&sync, FAILURES).await > Some(0), "{duplicates} uncounted duplicates");
}

#[tokio::test]
#[ignore = "needs Apache Kafka: run scripts/test --all"]
async fn murmur2_agrees_with_the_java_producer() {
    let mut kafka = KafkaCluster::start(1).await;
    // The keys have four different lengths, and so every possible remainder in the hash's four-byte blocks.
    let ledger = Ledger::with_records(1500).await;
    let url = format!("{}&partitioner=murmur2", kafka.url("holdfast"));
    ledger.wait_for(&start_sink(&ledger, &kafka, &url).await).await;
    let messages = kafka.consume("holdfast").await;
    let (ours, keys): (Vec<usize>, Vec<&str>) =
        messages.iter().map(|(partition, (key, _))| (*partition, key.as_str())).unzip();
    assert_eq!(keys.len(), 1500);
    assert_eq!(ours, kafka.produce("holdfast", &keys).await);
}

#[tokio::test]
#[ignore = "needs Apache Kafka: run scripts/test --all"]
async fn a_sink_without_a_cursor_resumes_from_a_compressed_topic() {
    let mut kafka = KafkaCluster::start(1).await;
    let mut ledger = Ledger::with_records(600).await;
    for codec in ["uncompressed", "gzip", "snappy", "lz4", "zstd"] {
        kafka.create_topic(codec, codec).await;
        // Each service has a new directory.
        for _ in 0..2 {
            ledger.append(10).await;
            ledger.wait_for(&start_sink(&ledger, &kafka, &kafka.url(codec)).await).await;
        }
        let published: Vec<_> = kafka.consume(codec).await.into_iter().map(|(_, message)| message).collect();
        assert_eq!(ledger.duplicates(&published), 0, "{codec}");
    }
}

#[tokio::test]
#[ignore = "needs Apache Kafka: run scripts/test --all"]
async fn scram_sha_256_works_and_a_misconfigured_sink_names_the_cause() {
    let kafka = KafkaCluster::start(1).await;
    let (ledger, url) = (Ledger::with_records(1).await, kafka.url("holdfast"));
    ledger.wait_for(&start_sink(&ledger, &kafka, &url.replace("sha-512", "sha-256")).await).await;
    let (without_options, _) = url.split_once('?').unwrap();
    for (url, cause) in [
        (url.replace("s3cret", "wrong"), "refused the user or the password"),
        (url.replace("scram-sha-512", "plain"), "does not offer this SASL mechanism"),
        (url.replace("till:s3cret%40x@", "").replace("&sasl=scram-sha-512", ""), "needs USER:PASSWORD@"),
        (without_options.replace("+tls", ""), "needs kafka+tls://"),
        (kafka.url("missing"), "there is no topic missing"),
    ] {
        let sync = start_sink(&ledger, &kafka, &url).await;
        eventually(cause, || async { sync.output().contains(cause).then_some(()) }).await;
        assert!(!sync.output().contains("s3cret"), "no password is logged");
    }
}
