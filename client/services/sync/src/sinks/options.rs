//! The options in the query of a sink's URL, and the files that they name.

use std::path::{Path, PathBuf};

use holdfast_process::expand_home;
use percent_encoding::percent_decode_str;

use super::partitioner::Partitioner;

/// A SASL mechanism.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Sasl {
    /// The user name and password, as they are.
    #[default]
    Plain,
    /// SCRAM-SHA-256, for Kafka.
    ScramSha256,
    /// SCRAM-SHA-512, for Kafka.
    ScramSha512,
    /// The identity in the client certificate, for RabbitMQ.
    External,
}

/// A sink's options. Files are read for each new connection, so they can be rotated without a restart.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Options {
    /// Overrides the ID that is derived from the sink's address.
    pub id: Option<String>,
    /// The SASL mechanism.
    pub sasl: Sasl,
    /// The NATS credentials file, with a user JWT and an NKey seed.
    pub creds: Option<PathBuf>,
    /// The file with the client certificate and any intermediates.
    pub cert: Option<PathBuf>,
    /// The file with the client certificate's private key, if it is not in `cert`.
    pub key: Option<PathBuf>,
    /// Overrides how keys are assigned to Kafka partitions.
    pub partitioner: Option<Partitioner>,
}

impl Options {
    /// Parses `name=value&name=value`. Errors omit the text, which may contain a misplaced password.
    pub fn parse(query: &str) -> Result<Self, &'static str> {
        let mut options = Self::default();
        let mut names = Vec::new();
        for pair in query.split('&').filter(|pair| !pair.is_empty()) {
            let pair = pair.split_once('=').filter(|(_, value)| !value.is_empty());
            let (name, value) = pair.ok_or("one of its options has no value")?;
            let value =
                percent_decode_str(value).decode_utf8().map_err(|_| "an option is not valid UTF-8")?;
            let value = value.into_owned();
            if names.contains(&name) {
                return Err("it has an option twice");
            }
            names.push(name);
            match name {
                "id" => options.id = Some(value),
                "sasl" => options.sasl = sasl(&value)?,
                "creds" => options.creds = Some(expand_home(Path::new(&value))?),
                "cert" => options.cert = Some(expand_home(Path::new(&value))?),
                "key" => options.key = Some(expand_home(Path::new(&value))?),
                "partitioner" => options.partitioner = Some(partitioner(&value)?),
                _ => return Err("it has an option other than sasl, creds, cert, key, id and partitioner"),
            }
        }
        Ok(options)
    }
}

fn sasl(name: &str) -> Result<Sasl, &'static str> {
    match name.to_ascii_lowercase().as_str() {
        "plain" => Ok(Sasl::Plain),
        "scram-sha-256" => Ok(Sasl::ScramSha256),
        "scram-sha-512" => Ok(Sasl::ScramSha512),
        "external" => Ok(Sasl::External),
        _ => Err("its sasl option is not plain, scram-sha-256, scram-sha-512 or external"),
    }
}

fn partitioner(name: &str) -> Result<Partitioner, &'static str> {
    match name.to_ascii_lowercase().as_str() {
        "crc32" => Ok(Partitioner::Crc32),
        "murmur2" => Ok(Partitioner::Murmur2),
        _ => Err("its partitioner option is not crc32 or murmur2"),
    }
}
