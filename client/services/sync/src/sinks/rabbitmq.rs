//! The RabbitMQ sink. Each record goes to a durable topic exchange, which routes it to the queues bound to its key.
//!
//! Published messages cannot be read back, so a copy of the cursor goes to a queue of length one, `NAME.cursor`. The copy has a
//! channel of its own and no confirms, so no policy or permission on that queue can stop the sink.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use amqprs::callbacks::ChannelCallback;
use amqprs::channel::{
    BasicGetArguments, BasicPublishArguments, BasicRejectArguments, Channel, ConfirmSelectArguments,
    ExchangeDeclareArguments, QueueDeclareArguments,
};
use amqprs::connection::{Connection, OpenConnectionArguments};
use amqprs::security::SecurityCredentials;
use amqprs::tls::TlsAdaptor;
use amqprs::{Ack, BasicProperties, Cancel, CloseChannel, FieldTable, FieldValue, Nack, Return};
use async_trait::async_trait;
use holdfast_api::Cursor;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::options::Sasl;
use super::sink::{Message, Sink, parse_cursor, root_cause};
use super::status::SinkStatus;
use super::target::Target;

/// The default user and password, which RabbitMQ accepts only from localhost.
const GUEST: &str = "guest";
/// How long to wait for a publisher confirm before forcing a flush. Over TLS, the AMQP library buffers data that did not fit in
/// the socket and sends it only with the next write, so a confirm might otherwise never arrive.
const FLUSH_AFTER: Duration = Duration::from_millis(50);

/// A channel that publishes to one exchange.
pub struct RabbitMq {
    channel: Channel,
    /// The channel for the cursor queue. The broker may have closed it.
    cursor_channel: Channel,
    confirms: mpsc::UnboundedReceiver<PublishConfirm>,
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
    /// A message matched no binding. Its confirm follows.
    Unroutable,
    /// A message was rejected, or the channel was closed, for the given reason.
    Refused(String),
}

impl Sink for RabbitMq {
    const NEEDS_BINDINGS: bool = true;

    async fn open(to: &Target, _: &Arc<SinkStatus>) -> Result<Self, String> {
        let connection = connect(to).await?;
        let fails = |error: amqprs::error::Error| root_cause(&error);
        let exchange = to.name.clone();
        // A failed declaration closes its channel. An existing exchange or queue is used as it is, whatever its arguments.
        let passive = ExchangeDeclareArguments::new(&exchange, "topic").passive(true).finish();
        let mut channel = connection.open_channel(None).await.map_err(fails)?;
        if channel.exchange_declare(passive).await.is_err() {
            channel = connection.open_channel(None).await.map_err(fails)?;
            let durable = ExchangeDeclareArguments::new(&exchange, "topic").durable(true).finish();
            let declared = channel.exchange_declare(durable).await;
            declared.map_err(|_| {
                format!("cannot create the exchange {exchange}; check the user's permissions")
            })?;
        }
        let (sender, confirms) = mpsc::unbounded_channel();
        channel.register_callback(ConfirmListener(sender)).await.map_err(fails)?;
        channel.confirm_select(ConfirmSelectArguments::default()).await.map_err(fails)?;

        let mut one = FieldTable::new();
        one.insert("x-max-length".try_into().expect("a short name"), FieldValue::l(1));
        let queue =
            QueueDeclareArguments::durable_client_named(&cursor_queue(&exchange)).arguments(one).finish();
        let mut cursor_channel = connection.open_channel(None).await.map_err(fails)?;
        if cursor_channel.queue_declare(queue).await.is_err() {
            cursor_channel = connection.open_channel(None).await.map_err(fails)?;
        }
        let (sent, waiting) = (0, BTreeSet::new());
        Ok(Self { channel, cursor_channel, confirms, sent, waiting, exchange, _connection: connection })
    }

    /// Reads the copy of the cursor and requeues it. A quorum queue drops a message that is requeued too often, but the checkpoint
    /// that follows replaces the message.
    async fn recover(&mut self) -> Result<Option<Cursor>, String> {
        let queue = cursor_queue(&self.exchange);
        let found = self.cursor_channel.basic_get(BasicGetArguments::new(&queue)).await;
        let found =
            found.map_err(|_| format!("cannot read the queue {queue}; check the user's permissions"))?;
        let Some((delivery, _, text)) = found else { return Ok(None) };
        let requeue = BasicRejectArguments::new(delivery.delivery_tag(), true);
        self.cursor_channel.basic_reject(requeue).await.map_err(|error| root_cause(&error))?;
        Ok(parse_cursor(&text))
    }

    async fn publish(&mut self, _after: &Cursor, messages: Vec<Message>) -> Result<u64, String> {
        for Message { cursor, key, body } in messages {
            let to = BasicPublishArguments::new(&self.exchange, &key).mandatory(true).finish();
            self.channel
                .basic_publish(properties(&cursor), body, to)
                .await
                .map_err(|error| root_cause(&error))?;
            self.sent += 1;
            self.waiting.insert(self.sent);
        }
        let mut unroutable = 0;
        while !self.waiting.is_empty() {
            let Ok(confirm) = timeout(FLUSH_AFTER, self.confirms.recv()).await else {
                self.flush().await?;
                continue;
            };
            match confirm {
                Some(PublishConfirm::Acked { number, is_all: true }) => {
                    self.waiting = self.waiting.split_off(&(number + 1));
                }
                Some(PublishConfirm::Acked { number, is_all: false }) => drop(self.waiting.remove(&number)),
                Some(PublishConfirm::Unroutable) => unroutable += 1,
                Some(PublishConfirm::Refused(reason)) => return Err(reason),
                None => return Err("the connection was lost".to_owned()),
            }
        }
        Ok(unroutable)
    }

    async fn checkpoint(&mut self, cursor: &Cursor) {
        if self.cursor_channel.is_open() {
            let to = BasicPublishArguments::new("", &cursor_queue(&self.exchange));
            // Losing the copy can only cause records to be published again.
            let _ = self
                .cursor_channel
                .basic_publish(properties(cursor), cursor.to_string().into_bytes(), to)
                .await;
        }
    }
}

impl RabbitMq {
    /// Flushes buffered data by sending a redundant `confirm.select` that needs no reply.
    async fn flush(&self) -> Result<(), String> {
        let again = ConfirmSelectArguments::new(true);
        self.channel.confirm_select(again).await.map_err(|error| root_cause(&error))
    }
}

fn properties(id: &Cursor) -> BasicProperties {
    let mut properties = BasicProperties::default();
    properties.with_persistence(true).with_content_type("application/json").with_message_id(&id.to_string());
    properties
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
        if to.options.sasl == Sasl::External {
            options.credentials(SecurityCredentials::new_external());
        }
        if let Some(tls) = to.tls()? {
            let name = host.trim_start_matches('[').trim_end_matches(']').to_owned();
            options.tls_adaptor(TlsAdaptor::new(TlsConnector::from(Arc::new(tls)), name));
        }
        match Connection::open(&options).await {
            Ok(connection) => return Ok(connection),
            Err(error) => failed = root_cause(&error),
        }
    }
    Err(failed)
}

/// Forwards channel callbacks to the sink. It is dropped when the connection is lost, which closes the sink's receiver.
struct ConfirmListener(mpsc::UnboundedSender<PublishConfirm>);

impl ConfirmListener {
    fn forward(&self, confirm: PublishConfirm) {
        // The send fails only if the sink has been dropped.
        let _ = self.0.send(confirm);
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

    async fn publish_return(&mut self, _: &Channel, _: Return, _: BasicProperties, _: Vec<u8>) {
        self.forward(PublishConfirm::Unroutable);
    }
}
