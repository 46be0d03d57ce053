//! Parses the URL of a `--sink`, for `config`.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use percent_encoding::percent_decode_str;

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
}

/// The URL scheme of each broker. A `+tls` suffix turns on TLS.
const SCHEMES: [(&str, Broker); 3] =
    [("nats", Broker::Nats), ("amqp", Broker::RabbitMq), ("kafka", Broker::Kafka)];

/// The maximum length of a stream, exchange or topic name. RabbitMQ allows 255 bytes, and the cursor queue's name adds a suffix.
const MAX_NAME_BYTES: usize = 200;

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
        let (virtual_host, name) = match path.rsplit_once('/') {
            Some((host, name)) if broker == Broker::RabbitMq => (Some(decoded(host)?), name),
            Some(_) => return Err("it has more than one name after its servers"),
            None => (None, path),
        };
        let is_name = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
        if name.is_empty() || name.len() > MAX_NAME_BYTES || !name.chars().all(is_name) {
            return Err("its name must be 1 to 200 letters, digits or any of - _ .");
        }
        let name = name.to_owned();
        Ok(Self { broker, is_secure, ca: None, credentials, servers, virtual_host, name })
    }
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
        let scheme = SCHEMES.iter().find(|(_, broker)| *broker == self.broker).map_or("", |(name, _)| name);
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
    fn an_address_is_read_and_shown_without_its_credentials() {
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
    fn what_is_no_address_is_refused() {
        for bad in [
            "127.0.0.1:4222/a",
            "http://a:1/a",
            "nats://a:1",
            "nats://a:1/",
            "nats://a/a",
            "nats://a:1/a/b",
            "nats://a:1/a b",
            "nats://me@a:1/a",
        ] {
            assert!(bad.parse::<Target>().is_err(), "{bad:?}");
        }
    }
}
