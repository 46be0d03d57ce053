//! The RabbitMQ sink. Each record goes to a durable topic exchange, which routes it to the queues bound to its key.
//!
//! The cursor is kept in a queue of length one, `NAME.cursor`, and is written after the broker has confirmed the records. An
//! unroutable record is stored nowhere, so it counts as a failure.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use amqprs::callbacks::ChannelCallback;
use amqprs::channel::{
    BasicGetArguments, BasicPublishArguments, BasicRejectArguments, Channel, ConfirmSelectArguments,
    ExchangeDeclareArguments, QueueDeclareArguments,
};
use amqprs::connection::{Connection, OpenConnectionArguments};
use amqprs::tls::TlsAdaptor;
use amqprs::{Ack, BasicProperties, Cancel, CloseChannel, FieldTable, FieldValue, Nack, Return};
use async_trait::async_trait;
use holdfast_api::Cursor;
use holdfast_tls::external_client_config;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::{Message, Sink, Target, root_cause};

/// The default user and password, which RabbitMQ accepts only from localhost.
const GUEST: &str = "guest";
/// How long to wait for a publisher confirm before forcing a flush. Over TLS, the AMQP library buffers data that did not fit in
/// the socket and sends it only with the next write, so a confirm might otherwise never arrive.
const FLUSH_AFTER: Duration = Duration::from_millis(50);

/// A channel that publishes to one exchange.
pub struct RabbitMq {
    channel: Channel,
    said: mpsc::UnboundedReceiver<PublishConfirm>,
    /// The delivery tag of the last message sent.
    sent: u64,
    /// The delivery tags that have not been confirmed yet.
    waiting: BTreeSet<u64>,
    exchange: String,
    _connection: Connection,
}

/// The broker's response to published messages.
enum PublishConfirm {
    /// The message with this delivery tag is confirmed, and so are all earlier ones if `is_all` is set.
    Acked { number: u64, is_all: bool },
    /// A message was rejected or unroutable, or the channel was closed, for the given reason.
    Refused(String),
}

impl Sink for RabbitMq {
    async fn open(to: &Target) -> Result<(Self, Option<Cursor>), String> {
        let connection = connect(to).await?;
        let fails = |error: amqprs::error::Error| root_cause(&error);
        let channel = connection.open_channel(None).await.map_err(fails)?;
        let (tell, said) = mpsc::unbounded_channel();
        channel.register_callback(ConfirmListener(tell)).await.map_err(fails)?;
        let exchange = ExchangeDeclareArguments::new(&to.name, "topic").durable(true).finish();
        channel.exchange_declare(exchange).await.map_err(fails)?;
        let mut one = FieldTable::new();
        one.insert("x-max-length".try_into().expect("a short name"), FieldValue::l(1));
        let queue =
            QueueDeclareArguments::durable_client_named(&cursor_queue(&to.name)).arguments(one).finish();
        channel.queue_declare(queue).await.map_err(fails)?;
        let cursor = cursor(&channel, &to.name).await?;
        channel.confirm_select(ConfirmSelectArguments::default()).await.map_err(fails)?;
        let (sent, waiting, exchange) = (0, BTreeSet::new(), to.name.clone());
        Ok((Self { channel, said, sent, waiting, exchange, _connection: connection }, cursor))
    }

    async fn publish(&mut self, _after: &Cursor, messages: Vec<Message>) -> Result<(), String> {
        let last = messages.last().map(|message| message.cursor.clone());
        for Message { cursor, key, body } in messages {
            let to = BasicPublishArguments::new(&self.exchange, &key).mandatory(true).finish();
            self.send(to, &cursor, body).await?;
        }
        while !self.waiting.is_empty() {
            let Ok(said) = timeout(FLUSH_AFTER, self.said.recv()).await else {
                self.flush().await?;
                continue;
            };
            match said {
                Some(PublishConfirm::Acked { number, is_all: true }) => {
                    self.waiting = self.waiting.split_off(&(number + 1));
                }
                Some(PublishConfirm::Acked { number, is_all: false }) => drop(self.waiting.remove(&number)),
                Some(PublishConfirm::Refused(reason)) => return Err(reason),
                None => return Err("the connection was lost".to_owned()),
            }
        }
        // The cursor's confirm is awaited with the next batch. Losing the cursor only causes records to be published again.
        if let Some(last) = last {
            let to = BasicPublishArguments::new("", &cursor_queue(&self.exchange));
            self.send(to, &last, last.to_string().into_bytes()).await?;
        }
        Ok(())
    }
}

impl RabbitMq {
    async fn send(&mut self, to: BasicPublishArguments, id: &Cursor, body: Vec<u8>) -> Result<(), String> {
        let mut properties = BasicProperties::default();
        properties
            .with_persistence(true)
            .with_content_type("application/json")
            .with_message_id(&id.to_string());
        self.channel.basic_publish(properties, body, to).await.map_err(|error| root_cause(&error))?;
        self.sent += 1;
        self.waiting.insert(self.sent);
        Ok(())
    }

    /// Flushes buffered data by sending a redundant `confirm.select` that needs no reply.
    async fn flush(&self) -> Result<(), String> {
        let again = ConfirmSelectArguments::new(true);
        self.channel.confirm_select(again).await.map_err(|error| root_cause(&error))
    }
}

fn cursor_queue(exchange: &str) -> String {
    format!("{exchange}.cursor")
}

/// Connects to the first server that accepts the connection.
async fn connect(to: &Target) -> Result<Connection, String> {
    let (user, password) = to.credentials.clone().unwrap_or((GUEST.to_owned(), GUEST.to_owned()));
    let mut failed = String::new();
    for server in &to.servers {
        let (host, port) = server.rsplit_once(':').ok_or("a server has no port")?;
        let port = port.parse().map_err(|_| "a server's port is not a number")?;
        let mut options = OpenConnectionArguments::new(host, port, &user, &password);
        options.connection_name("holdfast-sync");
        if let Some(virtual_host) = &to.virtual_host {
            options.virtual_host(virtual_host);
        }
        if to.is_secure {
            let trusted = external_client_config(to.ca.as_deref()).map_err(|error| error.to_string())?;
            let name = host.trim_start_matches('[').trim_end_matches(']').to_owned();
            options.tls_adaptor(TlsAdaptor::new(TlsConnector::from(Arc::new(trusted)), name));
        }
        match Connection::open(&options).await {
            Ok(connection) => return Ok(connection),
            Err(error) => failed = root_cause(&error),
        }
    }
    Err(failed)
}

/// Reads the stored feed cursor from the exchange's cursor queue, and requeues the message that holds it so that it stays stored.
async fn cursor(channel: &Channel, exchange: &str) -> Result<Option<Cursor>, String> {
    let found = channel.basic_get(BasicGetArguments::new(&cursor_queue(exchange))).await;
    let Some((taken, _, text)) = found.map_err(|error| root_cause(&error))? else { return Ok(None) };
    let back = BasicRejectArguments::new(taken.delivery_tag(), true);
    channel.basic_reject(back).await.map_err(|error| root_cause(&error))?;
    let cursor = str::from_utf8(&text).ok().and_then(|text| text.parse().ok());
    cursor.map(Some).ok_or_else(|| "the message in the cursor queue is not a valid cursor".to_owned())
}

/// Forwards channel callbacks to the sink. It is dropped when the connection is lost, which closes the sink's receiver.
struct ConfirmListener(mpsc::UnboundedSender<PublishConfirm>);

impl ConfirmListener {
    fn forward(&self, said: PublishConfirm) {
        // The send fails only if the sink has been dropped.
        let _ = self.0.send(said);
    }
}

#[async_trait]
impl ChannelCallback for ConfirmListener {
    async fn close(&mut self, _: &Channel, close: CloseChannel) -> Result<(), amqprs::error::Error> {
        self.forward(PublishConfirm::Refused(close.reply_text().clone()));
        Ok(())
    }

    async fn cancel(&mut self, _: &Channel, _: Cancel) -> Result<(), amqprs::error::Error> {
        Ok(())
    }

    async fn flow(&mut self, _: &Channel, is_wanted: bool) -> Result<bool, amqprs::error::Error> {
        Ok(is_wanted)
    }

    async fn publish_ack(&mut self, _: &Channel, ack: Ack) {
        self.forward(PublishConfirm::Acked { number: ack.delivery_tag(), is_all: ack.mutiple() });
    }

    async fn publish_nack(&mut self, _: &Channel, _: Nack) {
        self.forward(PublishConfirm::Refused("the broker rejected a record (nack)".to_owned()));
    }

    async fn publish_return(&mut self, _: &Channel, back: Return, _: BasicProperties, _: Vec<u8>) {
        self.forward(PublishConfirm::Refused(format!(
            "no queue takes the records; bind one to the exchange: {}",
            back.reply_text()
        )));
    }
}
