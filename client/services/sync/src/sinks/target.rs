//! Parses the URL of a `--sink`, for `config`.

use std::fmt;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use holdfast_tls::{ClientConfig, external_client_config, external_client_config_with_certificate};
use percent_encoding::percent_decode_str;

use super::options::{Options, Sasl};

/// The kind of message broker that a sink publishes to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Broker {
    /// NATS with JetStream.
    Nats,
    /// RabbitMQ, over AMQP 0.9.1.
    RabbitMq,
    /// Apache Kafka, where records go to the partitions of one topic.
    Kafka,
}

/// The address and credentials of a sink. Neither `Debug` nor `Display` prints the credentials.
#[derive(Clone, PartialEq, Eq)]
pub struct Target {
    /// The kind of broker, as selected by the URL's scheme.
    pub broker: Broker,
    /// Whether to connect over TLS.
    pub is_secure: bool,
    /// The file with the broker's CA certificates, or `None` to use the system trust store.
    pub ca: Option<PathBuf>,
    /// The user name and password from the sink's URL, if it has any.
    pub credentials: Option<(String, String)>,
    /// One or more servers, each `host:port`.
    pub servers: Vec<String>,
    /// The virtual host, for RabbitMQ only.
    pub virtual_host: Option<String>,
    /// The name of the NATS stream, RabbitMQ exchange or Kafka topic to publish to.
    pub name: String,
    /// The options in the URL's query.
    pub options: Options,
}

/// The URL scheme of each broker. A `+tls` suffix turns on TLS.
const SCHEMES: [(&str, Broker); 3] =
    [("nats", Broker::Nats), ("amqp", Broker::RabbitMq), ("kafka", Broker::Kafka)];

/// The maximum length of a stream, exchange or topic name. RabbitMQ allows 255 bytes, and the cursor queue's name adds a suffix.
const MAX_NAME_BYTES: usize = 200;

/// Parses the `sink` setting, and checks the files that its URLs name. `ca` is the `sink_ca` setting.
///
/// # Errors
/// Fails if a URL is invalid, a file cannot be used, or two sinks would share a cursor. The error never contains credentials.
pub fn parse_all(urls: &[String], ca: Option<&Path>) -> Result<Vec<Target>, String> {
    let mut targets: Vec<Target> = Vec::new();
    for url in urls {
        let mut target: Target = url
            .parse()
            .map_err(|why| format!("sink must be like nats://127.0.0.1:4222/holdfast, but {why}"))?;
        target.ca = ca.map(Path::to_owned);
        target.check_files().map_err(|error| format!("sink {target}: {error}"))?;
        if targets.contains(&target) {
            continue;
        }
        if targets.iter().any(|other| other.id() == target.id()) {
            return Err(format!(
                "sink {target} would share its cursor with another sink; give each its own ?id=NAME"
            ));
        }
        targets.push(target);
    }
    if !cfg!(feature = "brokers") && !urls.is_empty() {
        return Err("a sink needs the Cargo feature `brokers`, which this build lacks; install Holdfast with its default features".to_owned());
    }
    Ok(targets)
}

impl Target {
    /// The ID under which the sink's cursor is stored. It depends on the destination alone: not on credentials, TLS or the order
    /// of the servers. The derivation is storage format.
    #[must_use]
    pub fn id(&self) -> String {
        if let Some(id) = &self.options.id {
            return id.clone();
        }
        let mut servers = self.servers.clone();
        servers.sort_unstable();
        let address = format!("{}/{}", servers.join(","), self.virtual_host.as_deref().unwrap_or("/"));
        format!("{}-{}-{:08x}", self.scheme(), self.name, crc32fast::hash(address.as_bytes()))
    }

    /// Loads the TLS configuration, or returns `None` for a plaintext sink.
    pub(super) fn tls(&self) -> Result<Option<ClientConfig>, String> {
        if !self.is_secure {
            return Ok(None);
        }
        let (ca, key) = (self.ca.as_deref(), self.options.key.as_deref());
        let config = match self.options.cert.as_deref() {
            Some(cert) => external_client_config_with_certificate(ca, cert, key.unwrap_or(cert)),
            None => external_client_config(ca),
        };
        config.map(Some).map_err(|error| error.to_string())
    }

    fn scheme(&self) -> &'static str {
        SCHEMES.iter().find(|(_, broker)| *broker == self.broker).map_or("", |(name, _)| name)
    }

    fn check_files(&self) -> Result<(), String> {
        #[cfg(feature = "brokers")]
        if let Some(path) = &self.options.creds {
            super::nats::with_creds(async_nats::ConnectOptions::new(), path)?;
        }
        if self.options.cert.is_some() {
            self.tls()?;
        }
        Ok(())
    }

    /// Checks that the options fit the broker and each other.
    fn check_options(&self) -> Result<(), &'static str> {
        let Options { id, sasl, creds, cert, key, partitioner } = &self.options;
        let is_scram = matches!(sasl, Sasl::ScramSha256 | Sasl::ScramSha512);
        let (is_external, has_password) = (*sasl == Sasl::External, self.credentials.is_some());
        let has_bad_id = id.as_deref().is_some_and(|id| !is_name(id) || id.starts_with('.'));
        let faults = [
            (has_bad_id, "its id must be 1 to 200 letters, digits or any of - _ ., without a leading dot"),
            (is_scram && self.broker != Broker::Kafka, "SCRAM is only for kafka://"),
            (partitioner.is_some() && self.broker != Broker::Kafka, "partitioner is only for kafka://"),
            (is_scram && !has_password, "SCRAM needs USER:PASSWORD@ before the host"),
            (is_external && self.broker != Broker::RabbitMq, "sasl=external is only for amqp+tls://"),
            (
                is_external && (cert.is_none() || has_password),
                "sasl=external needs cert=FILE and no password",
            ),
            (creds.is_some() && self.broker != Broker::Nats, "creds is only for nats://"),
            (creds.is_some() && has_password, "it has both creds and a password"),
            (cert.is_some() && !self.is_secure, "a client certificate needs +tls in the scheme"),
            (key.is_some() && cert.is_none(), "it has a key without a cert"),
        ];
        faults.into_iter().find(|(is_fault, _)| *is_fault).map_or(Ok(()), |(_, why)| Err(why))
    }
}

impl FromStr for Target {
    type Err = &'static str;

    /// Errors omit the URL, which may contain a password.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (scheme, rest) = text.split_once("://").ok_or("it has no scheme")?;
        let (plain, is_secure) = scheme.strip_suffix("+tls").map_or((scheme, false), |plain| (plain, true));
        let broker = SCHEMES.iter().find(|(name, _)| *name == plain);
        let (_, broker) = *broker.ok_or("its scheme is not nats, amqp or kafka, with an optional +tls")?;
        let (authority, path) = rest.split_once('/').ok_or("it names no stream, exchange or topic")?;
        let (credentials, servers) = match authority.rsplit_once('@') {
            Some((user, servers)) => {
                let (user, password) = user.split_once(':').ok_or("it has a user without a password")?;
                (Some((decoded(user)?, decoded(password)?)), servers)
            }
            None => (None, authority),
        };
        let servers = servers.split(',').map(server).collect::<Result<_, _>>()?;
        let (path, query) = path.split_once('?').unwrap_or((path, ""));
        let (virtual_host, name) = match path.rsplit_once('/') {
            Some((host, name)) if broker == Broker::RabbitMq => (Some(decoded(host)?), name),
            Some(_) => return Err("it has more than one name after its servers"),
            None => (None, path),
        };
        if !is_name(name) {
            return Err("its name must be 1 to 200 letters, digits or any of - _ .");
        }
        let (name, options) = (name.to_owned(), Options::parse(query)?);
        let target = Self { broker, is_secure, ca: None, credentials, servers, virtual_host, name, options };
        target.check_options()?;
        Ok(target)
    }
}

fn is_name(text: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    (1..=MAX_NAME_BYTES).contains(&text.len()) && text.chars().all(is_allowed)
}

fn server(text: &str) -> Result<String, &'static str> {
    let is_server = text.rsplit_once(':').is_some_and(|(host, port)| {
        let is_host = !host.is_empty() && !host.contains(|c: char| c.is_whitespace() || "@?#".contains(c));
        is_host && port.parse::<u16>().is_ok_and(|port| port > 0)
    });
    if is_server { Ok(text.to_owned()) } else { Err("each of its servers must be a host and a port") }
}

fn decoded(text: &str) -> Result<String, &'static str> {
    let decoded = percent_decode_str(text).decode_utf8();
    decoded.map(Into::into).map_err(|_| "its credentials or virtual host are not valid UTF-8")
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scheme = self.scheme();
        let tls = if self.is_secure { "+tls" } else { "" };
        write!(f, "{scheme}{tls}://{}/{}", self.servers.join(","), self.name)
    }
}

impl fmt::Debug for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sink_url_is_parsed_and_displayed_without_its_credentials() {
        for (text, shown) in [
            ("nats://127.0.0.1:4222/holdfast", "nats://127.0.0.1:4222/holdfast"),
            (
                "kafka+tls://me:a%40b:c@a:9092,b:9092/stock.movements",
                "kafka+tls://a:9092,b:9092/stock.movements",
            ),
            ("amqp://me:secret@[::1]:5672/%2F/stock", "amqp://[::1]:5672/stock"),
        ] {
            let target: Target = text.parse().unwrap();
            assert_eq!((target.to_string().as_str(), format!("{target:?}").as_str()), (shown, shown));
        }
        let kafka: Target = "kafka+tls://me:a%40b:c@a:9092,b:9092/t".parse().unwrap();
        assert_eq!(kafka.credentials, Some(("me".to_owned(), "a@b:c".to_owned())));
        assert_eq!((kafka.is_secure, kafka.servers.len()), (true, 2));
        let rabbit: Target = "amqp://a:1/%2F/t".parse().unwrap();
        assert_eq!((rabbit.virtual_host.as_deref(), rabbit.name.as_str()), (Some("/"), "t"));
    }

    #[test]
    fn the_id_depends_on_the_destination_alone() {
        let id = |text: &str| text.parse::<Target>().unwrap().id();
        assert_eq!(
            id("kafka://a:1,b:1/t"),
            id("kafka+tls://me:pw@b:1,a:1/t?sasl=SCRAM-SHA-512&cert=/etc/c.pem&partitioner=murmur2")
        );
        assert_eq!(id("amqp://a:1/t"), id("amqp://a:1/%2F/t"));
        assert_eq!(id("amqp://a:1/t?id=stock"), "stock");
        for other in ["amqp://a:1/v/t", "amqp://a:2/t", "amqp://a:1/u", "nats://a:1/t"] {
            assert_ne!(id("amqp://a:1/t"), id(other));
        }
    }

    #[test]
    #[cfg(not(feature = "brokers"))]
    fn a_build_without_brokers_refuses_a_sink() {
        assert_eq!(parse_all(&[], None), Ok(Vec::new()));
        assert!(parse_all(&["nats://a:1/t".to_owned()], None).unwrap_err().contains("`brokers`"));
    }

    #[test]
    #[cfg(feature = "brokers")]
    fn unusable_files_and_shared_cursors_are_refused_without_printing_the_password() {
        for (urls, part) in [
            ("nats://a:1/t?creds=/missing/user.creds", "/missing/user.creds"),
            ("kafka+tls://me:s3cret@a:1/t?cert=/missing/tls.crt", "/missing/tls.crt"),
            ("nats://me:s3cret@a:1/t nats://you:s3cret@a:1/t", "?id="),
        ] {
            let urls: Vec<String> = urls.split(' ').map(str::to_owned).collect();
            let error = parse_all(&urls, None).unwrap_err();
            assert!(error.contains(part) && !error.contains("s3cret"), "{error}");
        }
    }

    #[test]
    fn invalid_sink_urls_are_rejected() {
        for bad in [
            "127.0.0.1:4222/a",
            "http://a:1/a",
            "nats://a:1",
            "nats://a:1/",
            "nats://a/a",
            "nats://a:1/a/b",
            "nats://a:1/a b",
            "nats://me@a:1/a",
            "nats://a:1/a?password=x",
            "nats://a:1/a?creds",
            "nats://a:1/a?id=../x",
            "nats://a:1/a?id=x&id=y",
            "nats://a:1/a?cert=c",
            "nats+tls://a:1/a?key=k",
            "nats://me:pw@a:1/a?creds=f",
            "nats://me:pw@a:1/a?sasl=scram-sha-256",
            "kafka://a:1/a?sasl=scram-sha-256",
            "kafka://me:pw@a:1/a?sasl=gssapi",
            "kafka://a:1/a?creds=f",
            "kafka://a:1/a?partitioner=random",
            "nats://a:1/a?partitioner=crc32",
            "amqp+tls://a:1/a?sasl=external",
        ] {
            assert!(bad.parse::<Target>().is_err(), "{bad:?}");
        }
    }
}
