//! Message brokers for the sink tests. Each runs from its Debian package, with its own directory, address and processes.

use std::process::Stdio;

use amqprs::channel::{
    BasicGetArguments, ExchangeDeclareArguments, QueueBindArguments, QueueDeclareArguments,
    QueueUnbindArguments,
};
use amqprs::connection::{Connection, OpenConnectionArguments};
use amqprs::{FieldTable, FieldValue};
use async_nats::jetstream;
use holdfast_kit::external::{program, text};
use holdfast_kit::{Certificates, Proxy, Requirement, Sync, eventually, own_address, skip};
use serde_json::Value;
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::net::{TcpListener, TcpStream};
use tokio::process::{Child, ChildStderr};

use crate::nats_operator;

/// The name of the stream, exchange or topic.
pub(crate) const NAME: &str = "holdfast";
/// The user name that the NATS and RabbitMQ servers accept.
pub(crate) const USER: &str = "till";
/// The password, in plain and in percent-encoded form.
pub(crate) const PASSWORD: [&str; 2] = ["s3cret@x", "s3cret%40x"];
/// RabbitMQ's own start script. The wrapper on the PATH switches to another user and uses fixed directories.
const RABBITMQ: &str = "/usr/lib/rabbitmq/bin/rabbitmq-server";

/// A message stored by a broker: its key and its JSON payload.
pub type Published = (String, Value);

/// A message broker to which the sync service can publish ledger records.
#[allow(async_fn_in_trait, reason = "tests run in one thread")]
pub trait Broker {
    /// The flags that make a sync service publish to this broker.
    fn flags(&self) -> Vec<String>;

    /// Runs the setup steps that need a running sync service.
    async fn prepare(&mut self, _sync: &Sync) {}

    /// Kills the broker with SIGKILL and restarts it on the same data.
    async fn crash(&mut self);

    /// Returns every stored message. Messages with the same key are in publication order.
    async fn published(&mut self) -> Vec<Published>;
}

/// Returns whether `program` is on the PATH, and reports a skip if it is not.
fn is_installed(program: &'static str) -> bool {
    let paths = std::env::var_os("PATH").unwrap_or_default();
    let is_installed = std::env::split_paths(&paths).any(|path| path.join(program).exists());
    if !is_installed {
        skip(Requirement::Broker(program), "it is not on the PATH");
    }
    is_installed
}

async fn wait_until_listening(address: &str) {
    let connect = || async { TcpStream::connect(address).await.ok().map(drop) };
    eventually(&format!("{address} accepts connections"), connect).await;
}

async fn kill(child: &mut Option<Child>) {
    child.take().expect("the broker is running").kill().await.expect("the child process is killed");
}

/// Returns the broker URL options that make the sync service present the broker's own certificate as its TLS client certificate.
pub(crate) fn client_certificate(certificates: &Certificates) -> String {
    let dir = text(&certificates.server());
    format!("cert={dir}/tls.crt&key={dir}/tls.key")
}

/// A NATS server with JetStream. It requires TLS, a client certificate, and either a password or a user JWT.
pub struct NatsServer {
    address: String,
    certificates: Certificates,
    /// The contents of a user's `.creds` file, if the server runs in operator mode.
    creds: Option<String>,
    dir: TempDir,
    child: Option<Child>,
}

impl NatsServer {
    /// Starts a server that requires a password. Reports a skip and returns `None` if NATS is not installed.
    pub async fn start() -> Option<Self> {
        let mut server = Self::prepare_server()?;
        server.run().await;
        Some(server)
    }

    /// Starts a server in operator mode, which requires a `.creds` file.
    pub async fn start_with_creds() -> Option<Self> {
        let mut server = Self::prepare_server()?;
        let (config, creds) = nats_operator::generate();
        std::fs::write(server.dir.path().join("nats.conf"), config).expect("the configuration is written");
        std::fs::write(server.dir.path().join("user.creds"), &creds).expect("the credentials are written");
        server.creds = Some(creds);
        server.run().await;
        Some(server)
    }

    /// Connects to JetStream.
    pub async fn jetstream(&self) -> jetstream::Context {
        let dir = self.certificates.server();
        let (ca, certificate, key) = (self.certificates.ca(), dir.join("tls.crt"), dir.join("tls.key"));
        let tls = holdfast_tls::external_client_config_with_certificate(Some(&ca), &certificate, &key);
        let options = match &self.creds {
            Some(creds) => async_nats::ConnectOptions::new().credentials(creds).expect("valid credentials"),
            None => async_nats::ConnectOptions::with_user_and_password(USER.into(), PASSWORD[0].into()),
        };
        let options = options.require_tls(true).tls_client_config(tls.expect("valid certificates"));
        jetstream::new(options.connect(&self.address).await.expect("a connection"))
    }

    fn prepare_server() -> Option<Self> {
        is_installed("nats-server").then_some(())?;
        let host = own_address();
        let certificates = Certificates::make(std::slice::from_ref(&host));
        let dir = TempDir::with_prefix("holdfast-nats-").expect("a temporary directory");
        Some(Self { address: format!("{host}:4222"), certificates, creds: None, dir, child: None })
    }

    async fn run(&mut self) {
        let (host, port) = self.address.split_once(':').expect("a host and a port");
        let certificates = self.certificates.server();
        let mut command = program("nats-server");
        command.args(["--addr", host, "--port", port, "--jetstream"]);
        if self.creds.is_some() {
            command.arg("--config").arg(self.dir.path().join("nats.conf"));
        } else {
            command.args(["--user", USER, "--pass", PASSWORD[0]]);
        }
        command.arg("--store_dir").arg(self.dir.path());
        command.arg("--tls").arg("--tlscert").arg(certificates.join("tls.crt"));
        command.arg("--tlskey").arg(certificates.join("tls.key"));
        command.arg("--tlsverify").arg("--tlscacert").arg(self.certificates.ca());
        self.child = Some(command.spawn().expect("nats-server starts"));
        wait_until_listening(&self.address).await;
    }
}

impl Broker for NatsServer {
    fn flags(&self) -> Vec<String> {
        let sink = format!("{}/{NAME}?{}", self.address, client_certificate(&self.certificates));
        let url = if self.creds.is_some() {
            format!("nats+tls://{sink}&creds={}/user.creds", text(self.dir.path()))
        } else {
            format!("nats+tls://{USER}:{}@{sink}", PASSWORD[1])
        };
        vec!["--sink".to_owned(), url, "--sink-ca".to_owned(), text(&self.certificates.ca())]
    }

    async fn crash(&mut self) {
        kill(&mut self.child).await;
        self.run().await;
    }

    async fn published(&mut self) -> Vec<Published> {
        let stream = self.jetstream().await.get_stream(NAME).await.expect("a stream");
        let mut published = Vec::new();
        for number in 1..=stream.cached_info().state.last_sequence {
            let message = stream.get_raw_message(number).await.expect("a message");
            let record = serde_json::from_slice(&message.payload).expect("a record");
            published.push((message.subject.to_string(), record));
        }
        published
    }
}

/// A RabbitMQ server that requires TLS, a client certificate and a password. The sync service reaches it through a proxy with small
/// TCP buffers.
pub struct RabbitMqServer {
    host: String,
    proxy: Proxy,
    /// The port of epmd, Erlang's port mapper. It always listens on 127.0.0.1 too, so each broker needs a different port.
    epmd_port: u16,
    /// RabbitMQ checks that this port is free on every address, so two brokers cannot share it.
    distribution_port: u16,
    certificates: Certificates,
    dir: TempDir,
    child: Option<Child>,
    _epmd: Child,
}

impl RabbitMqServer {
    /// Starts a server. Reports a skip and returns `None` if RabbitMQ is not installed.
    pub async fn start() -> Option<Self> {
        is_installed("rabbitmq-server").then_some(())?;
        let host = own_address();
        let free = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let epmd_port = free.local_addr().expect("an address").port();
        drop(free);
        // The port is chosen below the ephemeral range, so that no outgoing connection can take it while the broker restarts.
        let is_free = |port: &u16| std::net::TcpListener::bind(("127.0.0.1", *port)).is_ok();
        let distribution_port = std::iter::repeat_with(|| fastrand::u16(20_000..30_000)).find(is_free)?;
        let epmd = program("epmd").args(["-port", &epmd_port.to_string(), "-address", &host]).spawn();
        let dir = TempDir::with_prefix("holdfast-rabbitmq-").expect("a temporary directory");
        let proxy_host = own_address();
        let mut server = Self {
            certificates: Certificates::make(&[host.clone(), proxy_host.clone()]),
            proxy: Proxy::with_small_buffers(&format!("{proxy_host}:5671"), format!("{host}:5671"))
                .expect("a free address"),
            host,
            epmd_port,
            distribution_port,
            dir,
            child: None,
            _epmd: epmd.expect("epmd starts"),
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
             ssl_options.certfile = {certificates}/tls.crt\nssl_options.keyfile = {certificates}/tls.key\n\
             ssl_options.verify = verify_peer\nssl_options.fail_if_no_peer_cert = true\n",
            PASSWORD[0]
        );
        std::fs::write(self.dir.path().join("rabbitmq.conf"), settings).expect("settings are written");
    }

    async fn run(&mut self) {
        let dir = self.dir.path();
        let output = std::fs::File::options().create(true).append(true).open(dir.join("output"));
        let interface = self.host.replace('.', ",");
        let mut command = program(RABBITMQ);
        command.stdout(output.expect("the log file opens"));
        command.env("HOME", dir).env("ERL_EPMD_PORT", self.epmd_port.to_string());
        command.env("ERL_EPMD_ADDRESS", &self.host).env("RABBITMQ_CONF_ENV_FILE", "/dev/null");
        command.env("RABBITMQ_CONFIG_FILE", dir.join("rabbitmq.conf")).env("RABBITMQ_LOGS", "-");
        command
            .env("RABBITMQ_NODENAME", "holdfast@localhost")
            .env("RABBITMQ_DIST_PORT", self.distribution_port.to_string());
        command.env("RABBITMQ_MNESIA_BASE", dir.join("data"));
        command.env("RABBITMQ_ENABLED_PLUGINS_FILE", dir.join("plugins"));
        // By default Erlang's schedulers spin while they wait for work, which starves the other tests.
        let options = format!(
            "+sbwt none +sbwtdcpu none +sbwtdio none -kernel inet_dist_use_interface {{{interface}}}"
        );
        command.env("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", options);
        // With this variable the script execs the server, so killing the child process kills the server itself.
        command.env("detached", "1");
        self.child = Some(command.spawn().expect("RabbitMQ starts"));
        wait_until_listening(&format!("{}:5671", self.host)).await;
    }

    /// Creates the exchange and a queue that is bound to it with `pattern`.
    pub async fn bind(&self, pattern: &str) {
        let connection = self.connect().await;
        let channel = connection.open_channel(None).await.expect("a channel");
        let exchange = ExchangeDeclareArguments::new(NAME, "topic").durable(true).finish();
        channel.exchange_declare(exchange).await.expect("an exchange");
        let queue = QueueDeclareArguments::durable_client_named(NAME);
        channel.queue_declare(queue).await.expect("a queue");
        channel.queue_bind(QueueBindArguments::new(NAME, NAME, pattern)).await.expect("a binding");
    }

    /// Removes the binding with `pattern`.
    pub async fn unbind(&self, pattern: &str) {
        let connection = self.connect().await;
        let channel = connection.open_channel(None).await.expect("a channel");
        channel.queue_unbind(QueueUnbindArguments::new(NAME, NAME, pattern)).await.expect("a binding");
    }

    /// Creates the queue in which the sync service stores its publishing position. It is a quorum queue, as on a RabbitMQ 4 server
    /// where that type is the default, and has the given delivery limit.
    pub async fn create_quorum_cursor_queue(&self, delivery_limit: i64) {
        let mut arguments = FieldTable::new();
        for (name, value) in [
            ("x-queue-type", FieldValue::from("quorum")),
            ("x-max-length", FieldValue::l(1)),
            ("x-delivery-limit", FieldValue::l(delivery_limit)),
        ] {
            arguments.insert(name.try_into().expect("a short name"), value);
        }
        let connection = self.connect().await;
        let channel = connection.open_channel(None).await.expect("a channel");
        let queue = QueueDeclareArguments::durable_client_named(&format!("{NAME}.cursor"))
            .arguments(arguments)
            .finish();
        channel.queue_declare(queue).await.expect("a quorum queue");
    }

    async fn connect(&self) -> Connection {
        let options = OpenConnectionArguments::new(&self.host, 5672, USER, PASSWORD[0]);
        Connection::open(&options).await.expect("a connection")
    }
}

impl Drop for RabbitMqServer {
    /// Prints the broker's log if the test failed, because the log file is about to be deleted.
    fn drop(&mut self) {
        if std::thread::panicking() {
            let written = std::fs::read_to_string(self.dir.path().join("output")).unwrap_or_default();
            eprintln!("RabbitMQ wrote:\n{written}");
        }
    }
}

impl Broker for RabbitMqServer {
    fn flags(&self) -> Vec<String> {
        let options = client_certificate(&self.certificates);
        let url = format!("amqp+tls://{USER}:{}@{}/%2F/{NAME}?{options}", PASSWORD[1], self.proxy.address);
        vec!["--sink".to_owned(), url, "--sink-ca".to_owned(), text(&self.certificates.ca())]
    }

    async fn prepare(&mut self, sync: &Sync) {
        eventually("the sync service logs that no queue is bound", || async {
            sync.output().contains("no queue takes").then_some(())
        })
        .await;
        self.bind("#").await;
    }

    async fn crash(&mut self) {
        kill(&mut self.child).await;
        self.run().await;
        // RabbitMQ can lose a binding that was made just before it was killed. A consumer binds again when it reconnects.
        self.bind("#").await;
    }

    async fn published(&mut self) -> Vec<Published> {
        let connection = self.connect().await;
        let channel = connection.open_channel(None).await.expect("a channel");
        let mut published = Vec::new();
        let next = BasicGetArguments::new(NAME).no_ack(true).finish();
        while let Some((delivery, _, body)) = channel.basic_get(next.clone()).await.expect("a response") {
            let record = serde_json::from_slice(&body).expect("a record");
            published.push((delivery.routing_key().clone(), record));
        }
        published
    }
}

/// The mock Kafka broker of librdkafka, run by kcat. It keeps four partitions in memory.
pub struct KafkaMock {
    pub(crate) address: String,
    /// Keeps the stderr pipe open, because kcat would exit on writing to a closed pipe.
    _stderr: Lines<BufReader<ChildStderr>>,
    _child: Child,
}

impl KafkaMock {
    /// Starts the mock. Reports a skip and returns `None` if kcat is not installed.
    pub async fn start() -> Option<Self> {
        is_installed("kcat").then_some(())?;
        let mut command = program("kcat");
        command.args(["-P", "-b", "none", "-X", "test.mock.num.brokers=1", "-t", NAME]);
        let mut child = command.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("kcat starts");
        let mut stderr = BufReader::new(child.stderr.take().expect("stderr is piped")).lines();
        let address = loop {
            let line =
                stderr.next_line().await.expect("stderr is readable").expect("kcat prints its address");
            if let Some((_, address)) = line.split_once("replaced with ") {
                break address.trim().to_owned();
            }
        };
        Some(Self { address, _stderr: stderr, _child: child })
    }

    /// Acts as an unrelated producer: publishes each line of `lines` as one message. `flags` are extra arguments for kcat.
    pub async fn produce(&self, flags: &[&str], lines: &str) {
        let mut command = program("kcat");
        command.args(["-P", "-b", &self.address, "-t", NAME]).args(flags);
        let mut child = command.stdin(Stdio::piped()).spawn().expect("kcat starts");
        let mut stdin = child.stdin.take().expect("a pipe");
        stdin.write_all(lines.as_bytes()).await.expect("kcat reads its input");
        drop(stdin);
        assert!(child.wait().await.expect("kcat ends").success(), "kcat {flags:?}");
    }

    /// Returns the key and the partition of every message.
    pub async fn partitions(&self) -> Vec<(String, u64)> {
        let read =
            |message: &Value| Some((message["key"].as_str()?.to_owned(), message["partition"].as_u64()?));
        self.messages().await.iter().map(|message| read(message).expect("a key and a partition")).collect()
    }

    /// Returns every message in kcat's JSON format.
    async fn messages(&self) -> Vec<Value> {
        let mut command = program("kcat");
        command.args(["-C", "-b", &self.address, "-t", NAME, "-o", "beginning", "-e", "-q", "-J"]);
        let output = command.stdout(Stdio::piped()).output().await.expect("kcat runs");
        let lines = output.stdout.split(|&byte| byte == b'\n').filter(|line| !line.is_empty());
        lines.map(|line| serde_json::from_slice(line).expect("a line of JSON")).collect()
    }
}

impl Broker for KafkaMock {
    fn flags(&self) -> Vec<String> {
        vec!["--sink".to_owned(), format!("kafka://{}/{NAME}", self.address)]
    }

    /// Does nothing: the mock keeps messages in memory, so a restart would lose data that a real broker keeps.
    async fn crash(&mut self) {}

    async fn published(&mut self) -> Vec<Published> {
        let read = |message: &Value| {
            let record = message["payload"].as_str().expect("a string payload");
            let key = message["key"].as_str().expect("a key").to_owned();
            (key, serde_json::from_str(record).expect("a record"))
        };
        self.messages().await.iter().map(read).collect()
    }
}
