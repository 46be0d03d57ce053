//! Brokers that keep records, from Debian's packages, with a directory, an address and processes of their own.

use std::process::Stdio;

use amqprs::channel::{
    BasicGetArguments, ExchangeDeclareArguments, QueueBindArguments, QueueDeclareArguments,
};
use amqprs::connection::{Connection, OpenConnectionArguments};
use async_nats::jetstream;
use serde_json::Value;
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, BufReader, Lines};
use tokio::net::{TcpListener, TcpStream};
use tokio::process::{Child, ChildStderr, Command};

use crate::distance::Distance;
use crate::node::own_address;
use crate::{Certificates, Sync, eventually};

/// The stream, exchange or topic.
const NAME: &str = "holdfast";
/// Who may use a broker.
const USER: &str = "till";
/// The password, as it is and as an address has it.
const PASSWORD: [&str; 2] = ["s3cret@x", "s3cret%40x"];
/// RabbitMQ's own script: the one on the path runs as another user, in directories that are given.
const RABBITMQ: &str = "/usr/lib/rabbitmq/bin/rabbitmq-server";

/// A record as a broker has it: its key, and what it says.
pub type Published = (String, Value);

/// A broker that a sync service is given as a sink.
#[allow(async_fn_in_trait, reason = "tests run in one thread")]
pub trait Broker {
    /// The flags of the service.
    fn flags(&self) -> Vec<String>;

    /// Makes ready whatever needs the service to be there first.
    async fn prepare(&mut self, _sync: &Sync) {}

    /// Ends it as `kill -9` does, and starts it again with what it had.
    async fn crash(&mut self);

    /// All that it has, those of one key in order.
    async fn published(&mut self) -> Vec<Published>;
}

/// A program that ends with the test, whatever becomes of that.
fn program(path: &str) -> Command {
    let mut command = Command::new("setpriv");
    command.args(["--pdeathsig", "KILL", "--", path]).kill_on_drop(true);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    command
}

/// Whether a program is there; says so when it is not.
fn is_there(program: &str) -> bool {
    let paths = std::env::var_os("PATH").unwrap_or_default();
    let is_there = std::env::split_paths(&paths).any(|path| path.join(program).exists());
    if !is_there {
        eprintln!("skipped: there is no {program} here, which is in Debian's package of that name");
    }
    is_there
}

async fn answers(address: &str) {
    let connect = || async { TcpStream::connect(address).await.ok().map(drop) };
    eventually(&format!("{address} answers"), connect).await;
}

async fn kill(child: &mut Option<Child>) {
    child.take().expect("it runs").kill().await.expect("a process of one's own can be killed");
}

fn text(path: &std::path::Path) -> String {
    path.to_str().expect("a path of plain characters").to_owned()
}

/// A NATS server with JetStream. It speaks TLS alone, and asks for a password.
pub struct NatsServer {
    address: String,
    certificates: Certificates,
    dir: TempDir,
    child: Option<Child>,
}

impl NatsServer {
    /// Starts one; none, with a line that says so, when it is not installed.
    pub async fn start() -> Option<Self> {
        is_there("nats-server").then_some(())?;
        let host = own_address();
        let certificates = Certificates::make(std::slice::from_ref(&host));
        let dir = TempDir::with_prefix("holdfast-nats-").expect("a temporary directory");
        let mut server = Self { address: format!("{host}:4222"), certificates, dir, child: None };
        server.run().await;
        Some(server)
    }

    async fn run(&mut self) {
        let (host, port) = self.address.split_once(':').expect("a host and a port");
        let certificates = self.certificates.server();
        let mut command = program("nats-server");
        command.args(["--addr", host, "--port", port, "--jetstream", "--user", USER, "--pass", PASSWORD[0]]);
        command.arg("--store_dir").arg(self.dir.path());
        command.arg("--tls").arg("--tlscert").arg(certificates.join("tls.crt"));
        command.arg("--tlskey").arg(certificates.join("tls.key"));
        self.child = Some(command.spawn().expect("it starts"));
        answers(&self.address).await;
    }
}

impl Broker for NatsServer {
    fn flags(&self) -> Vec<String> {
        let url = format!("nats+tls://{USER}:{}@{}/{NAME}", PASSWORD[1], self.address);
        vec!["--sink".to_owned(), url, "--sink-ca".to_owned(), text(&self.certificates.ca())]
    }

    async fn crash(&mut self) {
        kill(&mut self.child).await;
        self.run().await;
    }

    async fn published(&mut self) -> Vec<Published> {
        let trusted =
            holdfast_tls::external_client_config(Some(&self.certificates.ca())).expect("an authority");
        let options = async_nats::ConnectOptions::with_user_and_password(USER.into(), PASSWORD[0].into());
        let options = options.require_tls(true).tls_client_config(trusted);
        let client = options.connect(&self.address).await.expect("a connection");
        let stream = jetstream::new(client).get_stream(NAME).await.expect("a stream");
        let mut published = Vec::new();
        for number in 1..=stream.cached_info().state.last_sequence {
            let message = stream.get_raw_message(number).await.expect("a message");
            let record = serde_json::from_slice(&message.payload).expect("a record");
            published.push((message.subject.to_string(), record));
        }
        published
    }
}

/// A RabbitMQ server. It speaks TLS with the service, over a distance, and asks for a password.
pub struct RabbitMqServer {
    host: String,
    way: Distance,
    /// Erlang's own directory of nodes listens on the common loopback address, whatever else it is told.
    names_port: u16,
    certificates: Certificates,
    dir: TempDir,
    child: Option<Child>,
    _names: Child,
}

impl RabbitMqServer {
    /// Starts one; none, with a line that says so, when it is not installed.
    pub async fn start() -> Option<Self> {
        is_there("rabbitmq-server").then_some(())?;
        let host = own_address();
        let free = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let names_port = free.local_addr().expect("an address").port();
        drop(free);
        let names = program("epmd").args(["-port", &names_port.to_string(), "-address", &host]).spawn();
        let dir = TempDir::with_prefix("holdfast-rabbitmq-").expect("a temporary directory");
        let near = own_address();
        let mut server = Self {
            certificates: Certificates::make(&[host.clone(), near.clone()]),
            way: Distance::new(format!("{near}:5671"), format!("{host}:5671")),
            host,
            names_port,
            dir,
            child: None,
            _names: names.expect("it starts"),
        };
        server.configure();
        server.run().await;
        Some(server)
    }

    fn configure(&self) {
        let Self { host, certificates, .. } = self;
        let certificates = text(&certificates.server());
        let settings = format!(
            "listeners.tcp.1 = {host}:5672\nlisteners.ssl.1 = {host}:5671\ndefault_user = {USER}\n\
             default_pass = {}\nssl_options.cacertfile = {certificates}/ca.crt\n\
             ssl_options.certfile = {certificates}/tls.crt\nssl_options.keyfile = {certificates}/tls.key\n",
            PASSWORD[0]
        );
        std::fs::write(self.dir.path().join("rabbitmq.conf"), settings).expect("settings are written");
    }

    async fn run(&mut self) {
        let dir = self.dir.path();
        let output = std::fs::File::options().create(true).append(true).open(dir.join("output"));
        let interface = self.host.replace('.', ",");
        let mut command = program(RABBITMQ);
        command.stdout(output.expect("a file for what it writes"));
        command.env("HOME", dir).env("ERL_EPMD_PORT", self.names_port.to_string());
        command.env("ERL_EPMD_ADDRESS", &self.host).env("RABBITMQ_CONF_ENV_FILE", "/dev/null");
        command.env("RABBITMQ_CONFIG_FILE", dir.join("rabbitmq.conf")).env("RABBITMQ_LOGS", "-");
        command.env("RABBITMQ_NODENAME", "holdfast@localhost").env("RABBITMQ_DIST_PORT", "25672");
        command.env("RABBITMQ_MNESIA_BASE", dir.join("data"));
        command.env("RABBITMQ_ENABLED_PLUGINS_FILE", dir.join("plugins"));
        let interface = format!("-kernel inet_dist_use_interface {{{interface}}}");
        command.env("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", interface);
        // The script becomes the server then, whose process is the one that is killed.
        command.env("detached", "1");
        self.child = Some(command.spawn().expect("it starts"));
        answers(&format!("{}:5671", self.host)).await;
    }

    async fn connect(&self) -> Connection {
        let options = OpenConnectionArguments::new(&self.host, 5672, USER, PASSWORD[0]);
        Connection::open(&options).await.expect("a connection")
    }
}

impl Drop for RabbitMqServer {
    /// A test that failed shows what the broker wrote, which ends with it.
    fn drop(&mut self) {
        if std::thread::panicking() {
            let written = std::fs::read_to_string(self.dir.path().join("output")).unwrap_or_default();
            eprintln!("RabbitMQ wrote:\n{written}");
        }
    }
}

impl Broker for RabbitMqServer {
    fn flags(&self) -> Vec<String> {
        let url = format!("amqp+tls://{USER}:{}@{}/%2F/{NAME}", PASSWORD[1], self.way.address);
        vec!["--sink".to_owned(), url, "--sink-ca".to_owned(), text(&self.certificates.ca())]
    }

    async fn prepare(&mut self, sync: &Sync) {
        eventually("the service says that nobody takes its records", || async {
            sync.output().contains("no queue takes").then_some(())
        })
        .await;
        let connection = self.connect().await;
        let channel = connection.open_channel(None).await.expect("a channel");
        let exchange = ExchangeDeclareArguments::new(NAME, "topic").durable(true).finish();
        channel.exchange_declare(exchange).await.expect("it is there already");
        let queue = QueueDeclareArguments::durable_client_named(NAME);
        channel.queue_declare(queue).await.expect("a queue");
        channel.queue_bind(QueueBindArguments::new(NAME, NAME, "#")).await.expect("it takes everything");
    }

    async fn crash(&mut self) {
        kill(&mut self.child).await;
        self.run().await;
    }

    async fn published(&mut self) -> Vec<Published> {
        let connection = self.connect().await;
        let channel = connection.open_channel(None).await.expect("a channel");
        let mut published = Vec::new();
        let next = BasicGetArguments::new(NAME).no_ack(true).finish();
        while let Some((about, _, body)) = channel.basic_get(next.clone()).await.expect("an answer") {
            let record = serde_json::from_slice(&body).expect("a record");
            published.push((about.routing_key().clone(), record));
        }
        published
    }
}

/// What librdkafka, the usual client of Kafka, has to test clients with: a broker with four partitions, in memory.
pub struct KafkaMock {
    address: String,
    /// It may say more, and ends when it cannot.
    _said: Lines<BufReader<ChildStderr>>,
    _child: Child,
}

impl KafkaMock {
    /// Starts one; none, with a line that says so, when it is not installed.
    pub async fn start() -> Option<Self> {
        is_there("kcat").then_some(())?;
        let mut command = program("kcat");
        command.args(["-P", "-b", "none", "-X", "test.mock.num.brokers=1", "-t", NAME]);
        let mut child = command.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("it starts");
        let mut said = BufReader::new(child.stderr.take().expect("it was asked for")).lines();
        let address = loop {
            let line = said.next_line().await.expect("it can be read").expect("it says where it listens");
            if let Some((_, address)) = line.split_once("replaced with ") {
                break address.trim().to_owned();
            }
        };
        Some(Self { address, _said: said, _child: child })
    }
}

impl Broker for KafkaMock {
    fn flags(&self) -> Vec<String> {
        vec!["--sink".to_owned(), format!("kafka://{}/{NAME}", self.address)]
    }

    /// It would have lost everything, as no broker does.
    async fn crash(&mut self) {}

    async fn published(&mut self) -> Vec<Published> {
        let mut command = program("kcat");
        command.args(["-C", "-b", &self.address, "-t", NAME, "-o", "beginning", "-e", "-q", "-J"]);
        let output = command.stdout(Stdio::piped()).output().await.expect("it runs");
        let lines = output.stdout.split(|&byte| byte == b'\n').filter(|line| !line.is_empty());
        let read = |line: &[u8]| {
            let message: Value = serde_json::from_slice(line).expect("a line of JSON");
            let record = message["payload"].as_str().expect("a text");
            let key = message["key"].as_str().expect("a key").to_owned();
            (key, serde_json::from_str(record).expect("a record"))
        };
        lines.map(read).collect()
    }
}
