//! Adapts the SDK's feed and snapshot streams to the view's types, for the follower.

use std::future::ready;
use std::time::Duration;

use futures_util::stream::{Stream, StreamExt};
use holdfast_api::{Cursor, Epoch, Record, Row as ClusterRow, time};
use holdfast_sdk::model::{ItemId, StoreId};
use holdfast_sdk::{Client, Error, FeedError, FeedEvent, FeedFilter, Relay};

use crate::view::{FeedRecord, Row};

/// The time limit for reading the cluster's sequence number. A late response would prove little.
const CHECKPOINT_TIMEOUT: Duration = Duration::from_secs(3);

/// Why reading the feed or a snapshot failed.
#[derive(Debug)]
pub enum SourceError {
    /// The feed cannot resume from the view's cursor, so a new snapshot is needed.
    Rebuild(String),
    /// The failure is transient, so the read can be retried. The text describes the failure.
    Retry(String),
}

impl From<FeedError> for SourceError {
    fn from(error: FeedError) -> Self {
        match error {
            FeedError::Compacted { .. } | FeedError::Ahead { .. } | FeedError::OtherEpoch { .. } => {
                Self::Rebuild(error.to_string())
            }
            FeedError::Client(error) => Self::Retry(error.to_string()),
        }
    }
}

impl From<Error> for SourceError {
    fn from(error: Error) -> Self {
        Self::Retry(error.to_string())
    }
}

/// A stock row from a snapshot, with the store and item that identify it.
pub type SnapshotRow = (StoreId, ItemId, Row);

/// A consistent snapshot of all stock rows.
pub struct Snapshot<S> {
    /// The feed epoch, which identifies the history of the ledger that the snapshot's sequence number belongs to.
    pub epoch: Epoch,
    /// The sequence number of the last record that the snapshot includes.
    pub seq: u64,
    /// When the snapshot was taken, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// The stream of rows. It ends with an error if the snapshot is truncated.
    pub rows: S,
}

/// Streams the unfiltered feed after the sequence number `after`.
pub fn follow(
    client: &Client,
    epoch: &Epoch,
    after: u64,
) -> impl Stream<Item = Result<FeedRecord, SourceError>> + Unpin + use<> {
    let after = Cursor::new(epoch.clone(), after);
    client.subscribe(Some(after), &FeedFilter::default()).filter_map(|event| {
        ready(match event {
            Ok(FeedEvent::Record { record, .. }) => Some(feed_record(*record)),
            Ok(FeedEvent::Bookmark { .. }) => None,
            Err(error) => Some(Err(error.into())),
        })
    })
}

/// Returns a sequence number that covers every write acknowledged before the call, or `None` if no quorum confirms one. A node's
/// readiness check is a linearizable read, and does not count against this service's rate limit.
pub async fn committed_seq(client: &Client) -> Option<u64> {
    let response = client.on_behalf(None).relay(&Relay::get("/readyz", CHECKPOINT_TIMEOUT)).await.ok()?;
    response.applied_seq.filter(|_| response.status == 200)
}

/// Opens a snapshot of all stores.
///
/// # Errors
/// Fails if no node serves a snapshot, or its timestamp is invalid.
pub async fn snapshot(
    client: &Client,
) -> Result<Snapshot<impl Stream<Item = Result<SnapshotRow, SourceError>> + Unpin + use<>>, SourceError> {
    let snapshot = client.snapshot(None).await?;
    let head = &snapshot.head;
    let (epoch, seq, at_ms) = (head.epoch.clone(), head.seq, parse_time_ms(&head.at)?);
    Ok(Snapshot { epoch, seq, at_ms, rows: snapshot.into_rows().map(|row| snapshot_row(&row?)) })
}

fn feed_record(record: Record) -> Result<FeedRecord, SourceError> {
    match record {
        Record::Movement(movement) => Ok(FeedRecord {
            seq: movement.seq,
            at_ms: parse_time_ms(&movement.at)?,
            movement: Some(Box::new(movement)),
        }),
        // Stores learn of an order through its movements, so an order event only advances the sequence number.
        Record::Order(event) => {
            Ok(FeedRecord { seq: event.seq, at_ms: parse_time_ms(&event.at)?, movement: None })
        }
    }
}

fn parse_time_ms(text: &str) -> Result<i64, SourceError> {
    let at = time::parse(text)
        .ok_or_else(|| SourceError::Retry(format!("the cluster sent an invalid timestamp: {text:?}")))?;
    Ok(at.0)
}

fn snapshot_row(row: &ClusterRow) -> Result<SnapshotRow, SourceError> {
    let invalid_id = |error: holdfast_sdk::model::IdError| SourceError::Retry(error.to_string());
    let store = StoreId::new(&row.store_id).map_err(invalid_id)?;
    let item = ItemId::new(&row.item_id).map_err(invalid_id)?;
    let row = Row {
        available: row.available,
        reserved: row.reserved,
        version: row.version,
        last_seq: row.last_seq,
        safety_stock: row.safety_stock,
        backorder_limit: row.backorder_limit,
        retired: row.retired,
    };
    Ok((store, item, row))
}
