//! Apache Kafka in KRaft mode, from the jars that `scripts/lib/tool kafka` installs. Kafka's own Java client administers and reads it.

use std::fs;
use std::path::PathBuf;
use std::process::Stdio;
use std::time::{Duration, Instant};

use holdfast_kit::external::text;
use holdfast_kit::{Certificates, WAIT_LIMIT, jvm, own_address};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};

use crate::broker::{NAME, PASSWORD, USER, client_certificate};
use crate::{Broker, Published};

/// The port of the first broker's plaintext listener, which the brokers and the Java client use. Each further broker adds one.
const INTERNAL_PORT: usize = 9100;
/// Likewise for the listener that requires TLS, a client certificate and SCRAM.
const SECURE_PORT: usize = 9200;
/// The port of the controller, which runs in the first broker.
const CONTROLLER_PORT: usize = 9300;
/// Any 16 bytes in base64url.
const CLUSTER_ID: &str = "aG9sZGZhc3QtY2x1c3Rlcg";
/// A prime, so that every bit of a key's hash affects its partition.
const PARTITIONS: usize = 7;

/// Kafka brokers with the topic `holdfast`, which has a replica on each.
pub struct KafkaCluster {
    host: String,
    libs: PathBuf,
    certificates: Certificates,
    brokers: Vec<Option<Child>>,
    /// The Java client's process and its output.
    tool: Option<(Child, Lines<BufReader<ChildStdout>>)>,
    dir: TempDir,
}

impl KafkaCluster {
    /// Starts `count` brokers.
    ///
    /// # Panics
    /// If Kafka cannot be installed or does not start.
    pub async fn start(count: usize) -> Self {
        let host = own_address();
        let mut cluster = Self {
            libs: jvm::install("kafka").await,
            certificates: Certificates::make(std::slice::from_ref(&host)),
            brokers: (0..count).map(|_| None).collect(),
            tool: None,
            dir: TempDir::with_prefix("holdfast-kafka-").expect("a temporary directory"),
            host,
        };
        for index in 0..count {
            cluster.format(index).await;
            cluster.run(index).await;
        }
        cluster.start_tool();
        let started = Instant::now();
        while cluster.command("brokers").await != [count.to_string()] {
            assert!(started.elapsed() < WAIT_LIMIT, "not every broker has joined");
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        cluster.create_topic(NAME, "producer").await;
        cluster
    }

    /// The URL of a sink for `topic` that authenticates with SCRAM-SHA-512. It names only the last broker, and ends in an option.
    #[must_use]
    pub fn url(&self, topic: &str) -> String {
        let (port, certificate) =
            (SECURE_PORT + self.brokers.len() - 1, client_certificate(&self.certificates));
        format!(
            "kafka+tls://{USER}:{}@{}:{port}/{topic}?{certificate}&sasl=scram-sha-512",
            PASSWORD[1], self.host
        )
    }

    /// The file with the brokers' CA certificate.
    #[must_use]
    pub fn ca(&self) -> String {
        text(&self.certificates.ca())
    }

    /// Creates a topic whose messages the brokers compress with `codec`, or leave as they are for `producer`.
    pub async fn create_topic(&mut self, name: &str, codec: &str) {
        self.command(&format!("create {name} {PARTITIONS} {} {codec}", self.brokers.len())).await;
    }

    /// Sets the produce quota of the sinks' user.
    pub async fn limit_produce_rate(&mut self, bytes_per_second: u64) {
        self.command(&format!("quota {USER} {bytes_per_second}")).await;
    }

    /// Sends a message for each key with the Java producer, and returns the partitions that it chose.
    ///
    /// # Panics
    /// If a message is not acknowledged.
    pub async fn produce(&mut self, topic: &str, keys: &[&str]) -> Vec<usize> {
        let lines = self.command(&format!("produce {topic} {}", keys.join(" "))).await;
        lines.iter().map(|line| line.parse().expect("a partition")).collect()
    }

    /// Returns every message of `topic` with its partition.
    ///
    /// # Panics
    /// If a message is not JSON.
    pub async fn consume(&mut self, topic: &str) -> Vec<(usize, Published)> {
        let parse = |line: &String| {
            let (partition, message) = line.split_once(' ')?;
            let (key, record) = message.split_once(' ')?;
            Some((partition.parse().ok()?, (key.to_owned(), serde_json::from_str(record).ok()?)))
        };
        let lines = self.command(&format!("consume {topic}")).await;
        lines.iter().map(|line| parse(line).expect("a partition, a key and a record")).collect()
    }

    /// Kills a broker with SIGKILL.
    ///
    /// # Panics
    /// If it is not running.
    pub async fn kill(&mut self, index: usize) {
        self.brokers[index].take().expect("the broker runs").kill().await.expect("the broker is killed");
    }

    async fn run(&mut self, index: usize) {
        let broker = self.java().arg("kafka.Kafka").arg(self.settings_file(index)).spawn();
        let broker = self.brokers[index].insert(broker.expect("Kafka starts"));
        jvm::wait_until_listening(broker, &format!("{}:{}", self.host, SECURE_PORT + index)).await;
    }

    fn java(&self) -> Command {
        let mut command = jvm::java(self.dir.path(), &self.dir.path().join("output"));
        command.arg("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn").arg("-cp").arg(self.libs.join("*"));
        command
    }

    fn settings_file(&self, index: usize) -> PathBuf {
        self.dir.path().join(format!("broker-{index}.properties"))
    }

    /// Writes a broker's settings and creates its storage.
    async fn format(&self, index: usize) {
        let read = |name| fs::read(self.certificates.server().join(name)).expect("a PEM file");
        let keystore = self.dir.path().join("keystore.pem");
        fs::write(keystore, [read("tls.key"), read("tls.crt")].concat()).expect("the keystore is written");
        fs::write(self.settings_file(index), self.settings(index)).expect("the settings are written");
        let mut command = self.java();
        command.args(["kafka.tools.StorageTool", "format", "--cluster-id", CLUSTER_ID, "--config"]);
        command.arg(self.settings_file(index));
        for mechanism in ["SCRAM-SHA-256", "SCRAM-SHA-512"] {
            command.arg("--add-scram").arg(format!("{mechanism}=[name={USER},password={}]", PASSWORD[0]));
        }
        assert!(command.status().await.expect("Java runs").success(), "the storage is not formatted");
    }

    fn settings(&self, index: usize) -> String {
        let (host, dir, ca) = (&self.host, self.dir.path().display(), self.ca());
        let listeners =
            format!("INTERNAL://{host}:{},SECURE://{host}:{}", INTERNAL_PORT + index, SECURE_PORT + index);
        let (roles, controller) = match index {
            0 => ("broker,controller", format!(",CONTROLLER://{host}:{CONTROLLER_PORT}")),
            _ => ("broker", String::new()),
        };
        let scram = "org.apache.kafka.common.security.scram.ScramLoginModule required;";
        format!(
            "node.id={index}
            process.roles={roles}
            log.dirs={dir}/data-{index}
            listeners={listeners}{controller}
            advertised.listeners={listeners}
            listener.security.protocol.map=INTERNAL:PLAINTEXT,SECURE:SASL_SSL,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=INTERNAL
            controller.listener.names=CONTROLLER
            controller.quorum.voters=0@{host}:{CONTROLLER_PORT}
            sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512
            listener.name.secure.scram-sha-256.sasl.jaas.config={scram}
            listener.name.secure.scram-sha-512.sasl.jaas.config={scram}
            listener.name.secure.ssl.client.auth=required
            ssl.keystore.type=PEM
            ssl.keystore.location={dir}/keystore.pem
            ssl.truststore.type=PEM
            ssl.truststore.location={ca}
            log.cleaner.dedupe.buffer.size=2097152
            quota.window.num=2
            "
        )
    }

    fn start_tool(&mut self) {
        let mut command = self.java();
        command.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/src/KafkaTool.java"));
        command.arg(format!("{}:{INTERNAL_PORT}", self.host)).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().expect("Java starts");
        let output = BufReader::new(child.stdout.take().expect("a pipe")).lines();
        self.tool = Some((child, output));
    }

    /// Runs a command of `KafkaTool.java`, and returns the lines of its response.
    async fn command(&mut self, command: &str) -> Vec<String> {
        let (child, output) = self.tool.as_mut().expect("the Java client runs");
        let input = child.stdin.as_mut().expect("a pipe");
        input.write_all(format!("{command}\n").as_bytes()).await.expect("the Java client reads");
        let mut lines = Vec::new();
        loop {
            let line = tokio::time::timeout(WAIT_LIMIT * 2, output.next_line()).await.expect("a response");
            match line.expect("a readable pipe").expect("the Java client succeeds") {
                line if line.is_empty() => return lines,
                line => lines.push(line),
            }
        }
    }
}

impl Broker for KafkaCluster {
    fn flags(&self) -> Vec<String> {
        vec!["--sink".to_owned(), self.url(NAME), "--sink-ca".to_owned(), self.ca()]
    }

    async fn crash(&mut self) {
        self.kill(0).await;
        self.run(0).await;
        // A broker listens before it has recovered its partitions.
        self.consume(NAME).await;
    }

    async fn published(&mut self) -> Vec<Published> {
        self.consume(NAME).await.into_iter().map(|(_, message)| message).collect()
    }
}

impl Drop for KafkaCluster {
    fn drop(&mut self) {
        jvm::print_log_on_failure(&self.dir.path().join("output"));
    }
}
