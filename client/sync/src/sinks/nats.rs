//! The NATS JetStream sink. Each record is a message in one stream.
//!
//! The cursor is the ID of the last message. Each publish states the stream sequence that it expects to follow, so the stream
//! holds every record once, in order and without gaps, despite retries and concurrent publishers.

use async_nats::jetstream::message::PublishMessage;
use async_nats::jetstream::stream::{Config, LastRawMessageErrorKind};
use async_nats::jetstream::{self, Context};
use async_nats::{ConnectOptions, ServerAddr, header};
use holdfast_api::Cursor;
use holdfast_tls::external_client_config;

use super::{Message, Sink, Target, root_cause};

/// A connection to one JetStream stream.
pub struct Nats {
    context: Context,
    stream: String,
    /// The JetStream sequence number of the stream's last message, which the next publish expects to follow.
    last: u64,
}

impl Sink for Nats {
    async fn open(to: &Target) -> Result<(Self, Option<Cursor>), String> {
        let mut options = ConnectOptions::new().name("holdfast-sync");
        if let Some((user, password)) = &to.credentials {
            options = options.user_and_password(user.clone(), password.clone());
        }
        if to.is_secure {
            let trusted = external_client_config(to.ca.as_deref()).map_err(|error| error.to_string())?;
            options = options.require_tls(true).tls_client_config(trusted);
        }
        let servers = to.servers.iter().map(|server| server.parse::<ServerAddr>());
        let servers = servers.collect::<Result<Vec<_>, _>>().map_err(|error| root_cause(&error))?;
        let context = jetstream::new(options.connect(servers).await.map_err(|error| root_cause(&error))?);
        let subjects = vec![format!("{}.>", to.name)];
        let config = Config { name: to.name.clone(), subjects, ..Config::default() };
        let stream = context.get_or_create_stream(config).await.map_err(|error| root_cause(&error))?;
        let cursor = match stream.get_last_raw_message_by_subject(&format!("{}.>", to.name)).await {
            Ok(message) => {
                let id = message
                    .headers
                    .get(header::NATS_MESSAGE_ID)
                    .ok_or("the stream's last message has no ID")?;
                Some(
                    id.as_str()
                        .parse()
                        .map_err(|_| "the stream's last message is not a Holdfast feed record")?,
                )
            }
            Err(error) if error.kind() == LastRawMessageErrorKind::NoMessageFound => None,
            Err(error) => return Err(root_cause(&error)),
        };
        let last = stream.cached_info().state.last_sequence;
        Ok((Self { context, stream: to.name.clone(), last }, cursor))
    }

    async fn publish(&mut self, _after: &Cursor, messages: Vec<Message>) -> Result<(), String> {
        let mut taken = Vec::with_capacity(messages.len());
        for Message { cursor, key, body } in messages {
            let message = PublishMessage::build()
                .message_id(cursor.to_string())
                .expected_last_sequence(self.last)
                .payload(body.into());
            let sent = self.context.send_publish(format!("{}.{key}", self.stream), message).await;
            taken.push(sent.map_err(|error| root_cause(&error))?);
            self.last += 1;
        }
        for taken in taken {
            taken.await.map_err(|error| root_cause(&error))?;
        }
        Ok(())
    }
}
