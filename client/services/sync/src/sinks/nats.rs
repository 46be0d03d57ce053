//! The NATS JetStream sink. Each record is a message in one stream.
//!
//! A message's ID is its cursor, so the server drops a repeated record within the stream's duplicate window. A pipelined message
//! names the ID that it must follow, so a record is never stored unless all earlier ones were.

use std::path::Path;
use std::sync::Arc;

use async_nats::jetstream::context::PublishErrorKind;
use async_nats::jetstream::message::{PublishMessage, StreamMessage};
use async_nats::jetstream::stream::{
    Config, LastRawMessageError, LastRawMessageErrorKind, RetentionPolicy, Stream,
};
use async_nats::jetstream::{self, Context};
use async_nats::{ConnectOptions, ServerAddr, header};
use holdfast_api::{Cursor, Record};
use holdfast_process::read_text;

use super::sink::{BATCH, MAX_SCANNED_MESSAGES, Message, Sink, parse_cursor, root_cause};
use super::status::SinkStatus;
use super::target::Target;

/// The subjects of feed records, after the stream's name.
const RECORD_SUBJECTS: [&str; 2] = ["stock.*.*", "order.*"];
/// An ID that no message has, so that the server rejects a message that expects to follow it.
const IMPOSSIBLE_ID: &str = "holdfast position probe";

/// A connection to one JetStream stream.
pub struct Nats {
    context: Context,
    stream: Stream,
    name: String,
    /// How many messages are pipelined. It shrinks while other publishers interleave their messages with ours.
    window: usize,
}

impl Sink for Nats {
    async fn open(to: &Target, _: &Arc<SinkStatus>) -> Result<Self, String> {
        let mut options = ConnectOptions::new().name("holdfast-sync");
        if let Some((user, password)) = &to.credentials {
            options = options.user_and_password(user.clone(), password.clone());
        }
        if let Some(path) = &to.options.creds {
            options = with_creds(options, path)?;
        }
        if let Some(tls) = to.tls()? {
            options = options.require_tls(true).tls_client_config(tls);
        }
        let servers = to.servers.iter().map(|server| server.parse::<ServerAddr>());
        let servers = servers.collect::<Result<Vec<_>, _>>().map_err(|error| root_cause(&error))?;
        let context = jetstream::new(options.connect(servers).await.map_err(|error| root_cause(&error))?);
        let subjects = vec![format!("{}.>", to.name)];
        let config = Config { name: to.name.clone(), subjects, ..Config::default() };
        let stream = context.get_or_create_stream(config).await.map_err(|error| root_cause(&error))?;
        Ok(Self { context, stream, name: to.name.clone(), window: BATCH })
    }

    async fn recover(&mut self) -> Result<Option<Cursor>, String> {
        let last = self.stream.cached_info().state.last_sequence;
        if last == 0 {
            return Ok(None);
        }
        let retained = self.last_retained_record().await?;
        if found(self.stream.get_raw_message(last).await)?.is_some() {
            return Ok(retained);
        }
        // The last message was consumed or has expired. Its ID may be another publisher's, so it must agree with a retained record.
        Ok(match (retained, self.last_message_id().await) {
            (Some(retained), Some(id)) if id.epoch == retained.epoch && id.seq > retained.seq => Some(id),
            (retained, id) => retained.or(id),
        })
    }

    async fn publish(&mut self, _after: &Cursor, messages: Vec<Message>) -> Result<u64, String> {
        let mut rest = messages.as_slice();
        while !rest.is_empty() {
            // A replicated stream reserves the ID of a message that it then rejects, and would take the resend for a duplicate.
            // So there no message is conditional, and each waits for the previous one.
            let is_replicated = self.stream.cached_info().config.num_replicas > 1;
            let count = if is_replicated { 1 } else { self.window.min(rest.len()) };
            let stored = self.pipeline(&rest[..count]).await?;
            self.window = if stored == count { (self.window * 2).min(BATCH) } else { stored.max(1) };
            rest = &rest[stored..];
        }
        Ok(0)
    }
}

impl Nats {
    /// Publishes messages without waiting in between, and returns how many of them were stored before another publisher's message
    /// broke the chain. The first message is unconditional, so the sink makes progress however busy the stream is.
    async fn pipeline(&self, messages: &[Message]) -> Result<usize, String> {
        let mut acks = Vec::with_capacity(messages.len());
        let mut previous: Option<String> = None;
        for Message { cursor, key, body } in messages {
            let id = cursor.to_string();
            let mut message = PublishMessage::build().message_id(&id).payload(body.clone().into());
            if let Some(previous) = previous.replace(id) {
                message = message.expected_last_message_id(previous);
            }
            let sent = self.context.send_publish(format!("{}.{key}", self.name), message).await;
            acks.push(sent.map_err(|error| root_cause(&error))?);
        }
        // An interest stream without consumers remembers IDs but no sequence numbers.
        let has_sequences = self.stream.cached_info().config.retention != RetentionPolicy::Interest;
        let mut stored = messages.len();
        for (index, ack) in acks.into_iter().enumerate() {
            match ack.await {
                // A replicated stream reserves an ID before it stores the message, so this does not prove that it did.
                Ok(ack) if ack.duplicate && ack.sequence == 0 && has_sequences => {
                    return Err(
                        "the stream reports a duplicate of a record that it has not stored".to_owned()
                    );
                }
                Ok(_) => {}
                Err(error) if index > 0 && error.kind() == PublishErrorKind::WrongLastMessageId => {
                    stored = stored.min(index);
                }
                Err(error) => return Err(root_cause(&error)),
            }
        }
        Ok(stored)
    }

    /// Finds the cursor of the last feed record that the stream still has.
    async fn last_retained_record(&self) -> Result<Option<Cursor>, String> {
        let mut last = 0_u64;
        for pattern in RECORD_SUBJECTS {
            let subject = format!("{}.{pattern}", self.name);
            let message = found(self.stream.get_last_raw_message_by_subject(&subject).await)?;
            last = last.max(message.map_or(0, |message| message.sequence));
        }
        let limit = last.saturating_sub(u64::from(MAX_SCANNED_MESSAGES));
        let first = self.stream.cached_info().state.first_sequence.max(limit).max(1);
        for sequence in (first..=last).rev() {
            let message = found(self.stream.get_raw_message(sequence).await)?;
            if let Some(cursor) = message.as_ref().and_then(cursor_of) {
                return Ok(Some(cursor));
            }
        }
        Ok(None)
    }

    /// Asks for the ID of the stream's last message, which the server remembers after the message is gone. It reveals the ID only
    /// when it rejects a publish, with `wrong last msg ID: ID`.
    async fn last_message_id(&self) -> Option<Cursor> {
        let probe = PublishMessage::build().expected_last_message_id(IMPOSSIBLE_ID);
        let ack = self.context.send_publish(format!("{}.probe", self.name), probe).await.ok()?;
        let error = ack.await.err().filter(|error| error.kind() == PublishErrorKind::WrongLastMessageId)?;
        let description = root_cause(&error);
        let id = description.split_once(": ")?.1.split(' ').next()?;
        parse_cursor(id.as_bytes())
    }
}

fn found(result: Result<StreamMessage, LastRawMessageError>) -> Result<Option<StreamMessage>, String> {
    match result {
        Ok(message) => Ok(Some(message)),
        Err(error) if error.kind() == LastRawMessageErrorKind::NoMessageFound => Ok(None),
        Err(error) => Err(root_cause(&error)),
    }
}

/// Returns the cursor of a feed record, or `None` for another publisher's message.
fn cursor_of(message: &StreamMessage) -> Option<Cursor> {
    let cursor = parse_cursor(message.headers.get(header::NATS_MESSAGE_ID)?.as_str().as_bytes())?;
    let record: Record = serde_json::from_slice(&message.payload).ok()?;
    (record.seq() == cursor.seq).then_some(cursor)
}

/// Adds the credentials in a `.creds` file to the options of a NATS connection.
///
/// # Errors
/// Fails if the file cannot be read, or lacks the JWT or the seed.
pub fn with_creds(options: ConnectOptions, path: &Path) -> Result<ConnectOptions, String> {
    let loaded = read_text(path).and_then(|text| options.credentials(&text));
    loaded.map_err(|error| format!("cannot use the NATS credentials in {}: {error}", path.display()))
}
