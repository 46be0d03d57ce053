//! The interface between the publishing loop and each kind of broker.

use std::sync::Arc;

use holdfast_api::{Cursor, Record};

use super::key;
use super::status::SinkStatus;
use super::target::Target;

/// The maximum number of records published in one batch. At most one more batch is read ahead, so this bounds a sink's memory use.
/// A record is under 2 KiB, unless it is an order event with many lines.
pub const BATCH: usize = 500;

/// How many messages of other publishers are skipped, per stream or partition, in search of the last feed record.
pub const MAX_SCANNED_MESSAGES: u32 = 10_000;

/// A connection to a broker that stores records durably.
pub trait Sink: Sized + Send {
    /// Whether the broker discards a message that no consumer has a binding for.
    const NEEDS_BINDINGS: bool = false;

    /// Whether [`Self::publish`] has its own time limits, and counts and retries its failures. Otherwise the whole batch is
    /// published again after a failure, including the records that the broker has acknowledged.
    const RETRIES_BATCHES: bool = false;

    /// Connects to the broker.
    fn open(to: &Target, status: &Arc<SinkStatus>) -> impl Future<Output = Result<Self, String>> + Send;

    /// Returns a cursor up to which the broker has received every record, or `None` if the broker cannot tell.
    fn recover(&mut self) -> impl Future<Output = Result<Option<Cursor>, String>> + Send;

    /// Publishes feed records that follow the cursor `after`, and waits until the broker has acknowledged them all. Returns how
    /// many of them were unroutable.
    fn publish(
        &mut self,
        after: &Cursor,
        messages: Vec<Message>,
    ) -> impl Future<Output = Result<u64, String>> + Send;

    /// Leaves a copy of the cursor for [`Self::recover`], in a broker whose messages cannot be read back. Failures are ignored.
    fn checkpoint(&mut self, _cursor: &Cursor) -> impl Future<Output = ()> + Send {
        std::future::ready(())
    }
}

/// A feed record, ready to publish.
pub struct Message {
    /// The feed cursor right after this record.
    pub cursor: Cursor,
    /// The routing key. Messages with the same key stay in order.
    pub key: String,
    /// The record in the feed's JSON format.
    pub body: Vec<u8>,
}

impl Message {
    /// Serializes a record and derives its key.
    pub fn new(cursor: Cursor, record: &Record) -> Self {
        Self { cursor, key: key::of(record), body: serde_json::to_vec(record).expect("a record is JSON") }
    }
}

/// Parses a cursor found in a broker. Sinks always write the epoch, so a bare number comes from another publisher.
pub fn parse_cursor(bytes: &[u8]) -> Option<Cursor> {
    let cursor: Cursor = str::from_utf8(bytes).ok()?.parse().ok()?;
    cursor.epoch.is_some().then_some(cursor)
}

/// The message of the innermost error, which is the most specific.
pub fn root_cause(error: &(dyn std::error::Error + 'static)) -> String {
    std::iter::successors(Some(error), |error| error.source()).last().unwrap_or(error).to_string()
}
