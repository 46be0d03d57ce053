//! Checks that the sync service resumes publishing to a message broker where it stopped, under common broker configurations, and that
//! an operator can read and set the publishing position (the cursor).

use std::time::Duration;

use async_nats::jetstream::consumer::pull;
use async_nats::jetstream::stream::{Config, RetentionPolicy};
use futures_util::StreamExt;
use holdfast_api::Cursor;
use holdfast_broker_tests::{Broker, KafkaMock, NatsServer, RabbitMqServer};
use holdfast_kit::{Cluster, Http, Sync, binary, eventually};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::process::Command;

/// One node with a stock row in each of two stores, and a sync service that publishes to one message broker.
struct Deployment {
    sync: Sync,
    leader: Http,
    _cluster: Cluster,
}

impl Deployment {
    /// Starts a node and creates a row in S2 (ledger record 1) and a row in S1 (record 2). The sync service is configured but not
    /// started.
    async fn prepare(broker: &impl Broker) -> Self {
        let mut cluster = Cluster::start(1).await;
        let leader = cluster.leader_http().await;
        for store in ["S2", "S1"] {
            leader
                .post("/admin/newSKU", json!({"storeId": store, "itemId": "A", "available": 10}))
                .await
                .expect(201);
        }
        let flags = broker.flags();
        let sync = Sync::prepare(&cluster, &flags.iter().map(String::as_str).collect::<Vec<_>>());
        Self { sync, leader, _cluster: cluster }
    }

    async fn start(broker: &impl Broker) -> Self {
        let mut deployment = Self::prepare(broker).await;
        deployment.sync.run();
        deployment.caught_up().await;
        deployment
    }

    async fn write(&self, store: &str, records: u64) {
        let path = format!("/inventory/{store}/items/A/adjust");
        for _ in 0..records {
            self.leader.post(&path, json!({"delta": 1, "reason": "test"})).await.expect(200);
        }
    }

    /// The cursor after the ledger's last record.
    async fn head(&self) -> Cursor {
        let status = self.leader.get("/cluster").await.expect(200).body;
        let epoch = status["epoch"].as_str().expect("an epoch").parse().expect("a valid epoch");
        Cursor::new(epoch, status["appliedSeq"].as_u64().expect("a sequence number"))
    }

    async fn caught_up(&self) {
        let (http, head) = (self.sync.http(), self.head().await.to_string());
        eventually("the sink catches up", || async {
            (http.get("/sinks").await.body["sinks"][0]["cursor"] == head).then_some(())
        })
        .await;
    }

    /// Waits for a sink's counter to reach `expected`, and checks that it is not higher.
    async fn expect_counter(&self, name: &str, expected: u64) {
        let (http, prefix) = (self.sync.http(), format!("holdfast_sync_sink_{name}_total"));
        let value = eventually(&format!("{prefix} reaches {expected}"), || async {
            let text = http.get("/metrics").await.text;
            let line = text.lines().find(|line| line.starts_with(&prefix))?;
            line.rsplit_once(' ')?.1.parse::<u64>().ok().filter(|&value| value >= expected)
        })
        .await;
        assert_eq!(value, expected, "{prefix}");
    }

    /// Writes `records` ledger records while the sync service is stopped. Then starts it, and checks that it publishes only those.
    async fn expect_resume(&mut self, records: u64) {
        self.write("S1", records).await;
        self.sync.run();
        self.caught_up().await;
        self.expect_counter("records", records).await;
    }

    /// Deletes the sync service's data directory, so that the publishing position survives only in the broker. The same happens after
    /// an upgrade from a release that did not store the position locally.
    fn lose_directory(&self) {
        std::fs::remove_dir_all(&self.sync.dir).expect("the directory is removed");
    }

    /// Restarts the sync service twice, first with its data directory and then without it. Checks that publishing resumes correctly
    /// both times.
    async fn expect_resume_both_ways(&mut self, mut disturb_broker: impl AsyncFnMut()) {
        for is_lost in [false, true] {
            self.sync.kill().await;
            disturb_broker().await;
            if is_lost {
                self.lose_directory();
            }
            self.expect_resume(2).await;
        }
    }

    /// Runs `holdfast sink` with `-o json`. Returns its exit code and what it printed.
    async fn cli(&self, args: &[&str]) -> (Option<i32>, Value) {
        let mut command = Command::new(binary("holdfast"));
        command.env_clear().args(["-o", "json", "sink"]).args(args).args(["--sync", &self.sync.address]);
        let output = command.output().await.expect("the CLI runs");
        let printed = if output.status.success() { &output.stdout } else { &output.stderr };
        (output.status.code(), serde_json::from_slice(printed).expect("JSON output"))
    }
}

/// Returns the sequence numbers of the ledger records in the broker, in the order in which the broker stores them.
async fn published_seqs(broker: &mut impl Broker) -> Vec<u64> {
    broker.published().await.iter().filter_map(|(_, record)| record["seq"].as_u64()).collect()
}

fn stream_config() -> Config {
    Config { name: "holdfast".to_owned(), subjects: vec!["holdfast.>".to_owned()], ..Config::default() }
}

#[tokio::test]
async fn kafka_resumes_despite_compressed_batches_and_other_producers() {
    let Some(broker) = KafkaMock::start().await else { return };
    let mut deployment = Deployment::start(&broker).await;
    for codec in ["gzip", "snappy", "lz4", "zstd"] {
        deployment.sync.kill().await;
        // The mock broker cannot compress messages itself. To simulate a compressed topic, kcat publishes a compressed message with
        // the cursor headers that the sync service would have set.
        let after = format!("holdfast-after={}", deployment.head().await);
        deployment.write("S1", 1).await;
        let cursor = format!("holdfast-cursor={}", deployment.head().await);
        let body = format!("{}\n", "compressible ".repeat(100));
        broker.produce(&["-p", "0", "-z", codec, "-H", &after, "-H", &cursor], &body).await;
        broker.produce(&["-p", "0", "-z", codec], &"from another producer\n".repeat(600)).await;
        deployment.lose_directory();
        deployment.expect_resume(2).await;
    }
}

#[tokio::test]
async fn nats_stores_each_record_once_despite_a_concurrent_publisher() {
    let Some(mut broker) = NatsServer::start().await else { return };
    let mut deployment = Deployment::start(&broker).await;
    let jetstream = broker.jetstream().await;
    deployment
        .expect_resume_both_ways(async || {
            for subject in ["holdfast.stock.S1.A", "holdfast.other"] {
                jetstream.publish(subject, "{}".into()).await.expect("sent").await.expect("stored");
            }
        })
        .await;

    // A backlog is published while the other publisher keeps interleaving its messages.
    deployment.sync.kill().await;
    deployment.write("S1", 100).await;
    deployment.sync.run();
    let interleave = async {
        loop {
            jetstream.publish("holdfast.other", "{}".into()).await.expect("sent").await.expect("stored");
        }
    };
    tokio::select! {
        () = deployment.caught_up() => {}
        () = interleave => {}
    }
    let expected: Vec<u64> = (1..=deployment.head().await.seq).collect();
    assert_eq!(published_seqs(&mut broker).await, expected);
}

#[tokio::test]
async fn nats_resumes_after_a_work_queue_is_consumed() {
    let Some(broker) = NatsServer::start_with_creds().await else { return };
    let config = Config { retention: RetentionPolicy::WorkQueue, ..stream_config() };
    let stream = broker.jetstream().await.create_stream(config).await.expect("a stream");
    let config = pull::Config { durable_name: Some("worker".to_owned()), ..pull::Config::default() };
    let consumer = stream.create_consumer(config).await.expect("a consumer");
    let mut messages = Box::pin(consumer.messages().await.expect("a subscription"));
    let mut deployment = Deployment::start(&broker).await;
    deployment
        .expect_resume_both_ways(async || {
            for _ in 0..2 {
                let message = messages.next().await.expect("an open subscription").expect("a record");
                message.double_ack().await.expect("the record is consumed");
            }
            eventually("the stream is empty", || async {
                (stream.get_info().await.ok()?.state.messages == 0).then_some(())
            })
            .await;
        })
        .await;
}

#[tokio::test]
async fn nats_resumes_after_its_messages_expire() {
    let Some(broker) = NatsServer::start().await else { return };
    let config = Config { max_age: Duration::from_millis(500), ..stream_config() };
    let stream = broker.jetstream().await.create_stream(config).await.expect("a stream");
    let mut deployment = Deployment::start(&broker).await;
    deployment
        .expect_resume_both_ways(async || {
            eventually("the messages expire", || async {
                (stream.get_info().await.ok()?.state.messages == 0).then_some(())
            })
            .await;
        })
        .await;
}

#[tokio::test]
async fn rabbitmq_serves_one_bound_store_and_keeps_its_cursor_in_a_quorum_queue() {
    const DELIVERY_LIMIT: i64 = 2;
    let Some(mut broker) = RabbitMqServer::start().await else { return };
    broker.create_quorum_cursor_queue(DELIVERY_LIMIT).await;
    broker.bind("stock.S1.*").await;
    let mut deployment = Deployment::start(&broker).await;
    deployment.write("S2", 2).await;
    deployment.write("S1", 1).await;
    deployment.caught_up().await;
    deployment.expect_counter("unroutable_records", 3).await;
    for _ in 0..DELIVERY_LIMIT + 2 {
        deployment.sync.kill().await;
        deployment.lose_directory();
        deployment.expect_resume(0).await;
    }
    deployment.expect_resume_both_ways(async || {}).await;

    // No record is lost while the broker has no bindings.
    deployment.sync.kill().await;
    broker.unbind("stock.S1.*").await;
    deployment.write("S1", 1).await;
    deployment.sync.run();
    eventually("the sink waits for a binding", || async {
        deployment.sync.output().contains("no queue takes").then_some(())
    })
    .await;
    broker.bind("stock.S1.*").await;
    deployment.caught_up().await;
    assert_eq!(published_seqs(&mut broker).await, [2, 5, 6, 7, 8, 9, 10]);
}

#[tokio::test]
async fn an_operator_can_list_and_set_the_cursor() {
    let Some(mut broker) = KafkaMock::start().await else { return };
    let mut deployment = Deployment::start(&broker).await;
    deployment.write("S1", 4).await;
    deployment.caught_up().await;
    let head = deployment.head().await;
    let (code, listed) = deployment.cli(&["list"]).await;
    assert_eq!((code, &listed["sinks"][0]["cursor"]), (Some(0), &json!(head)));
    let id = listed["sinks"][0]["sinkId"].as_str().expect("an ID");

    let (code, set) = deployment.cli(&["set", id, "4"]).await;
    assert_eq!((code, &set["cursor"]), (Some(0), &json!(Cursor { seq: 4, ..head.clone() })));
    deployment.expect_counter("records", 8).await;
    let mut seqs = published_seqs(&mut broker).await;
    seqs.sort_unstable();
    assert_eq!(seqs, [1, 2, 3, 4, 5, 5, 6, 6]);

    deployment.leader.post("/ledger/trim", json!({"before": 4})).await.expect(200);
    for (sink, cursor, expected) in [
        (id, "7", "cursor_ahead"),
        (id, "2", "cursor_compacted"),
        (id, "other.5", "cursor_other_epoch"),
        ("nothing", "5", "unknown_route"),
    ] {
        let (code, error) = deployment.cli(&["set", sink, cursor]).await;
        assert_eq!((code, error["problem"]["code"].as_str()), (Some(1), Some(expected)), "{error}");
    }
    let (path, body) = (format!("/sinks/{id}/cursor"), json!({"cursor": "soon"}));
    deployment.sync.http().send(Method::PUT, &path, &[], Some(body)).await.expect_problem(400, "malformed");
    assert_eq!(deployment.cli(&["set", id, "latest"]).await.1["cursor"], json!(head));
    assert_eq!(deployment.cli(&["set", id, "oldest"]).await.1["cursor"], json!(Cursor { seq: 3, ..head }));
    deployment.expect_counter("records", 11).await;

    // Rebuilding the sync service's copy of the stock must keep the locally stored publishing position, even if the broker has
    // another.
    deployment.sync.kill().await;
    broker.produce(&["-p", "0", "-H", "holdfast-after=other.1"], "{}\n").await;
    for view in deployment.sync.views() {
        std::fs::remove_dir_all(deployment.sync.dir.join(view)).expect("the view is removed");
    }
    deployment.expect_resume(1).await;
}
