//! Streams a snapshot of the stock rows or the open holds, for the `/snapshot` handler. It takes one immutable copy of the state
//! and encodes it in batches, so a slow client does not block the state machine.

use std::convert::Infallible;
use std::sync::Arc;

use axum::body::{Body, Bytes};
use futures_util::stream;
use holdfast_api::time::rfc3339;
use holdfast_api::{
    Cursor, Epoch, Hold, IncomingTransfer, Problem, Row, SnapshotEnd, SnapshotHead, SnapshotLine,
};
use holdfast_model::{Frozen, Inventory, Seq, StoreId, UtcMillis};
use tokio::sync::OwnedSemaphorePermit;

use super::hub::Feed;
use super::slow_consumer::SlowConsumerDetector;
use crate::blocking::blocking;

/// The number of slots of the row or hold table that are scanned between checks of the batch size. It equals one page of the
/// table.
const STEP_SLOTS: u32 = 256;
/// A batch of snapshot output ends once it reaches this many bytes.
pub const BATCH_BYTES: usize = 64 << 10;
/// A batch of snapshot output ends once this many slots of the row or hold table have been scanned, even if few of them produced
/// output.
const BATCH_SLOTS: u32 = 64 * STEP_SLOTS;

/// Selects whether a snapshot stream contains stock rows or open holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SnapshotKind {
    /// The snapshot lists the stock rows: the quantities of each item in each store.
    Rows,
    /// The snapshot lists the holds that are still open.
    Holds,
}

impl SnapshotKind {
    /// The end marker after `count` records.
    pub(super) const fn end(self, count: u64) -> SnapshotLine {
        SnapshotLine::End(match self {
            Self::Rows => SnapshotEnd { rows: count, holds: None },
            Self::Holds => SnapshotEnd { rows: 0, holds: Some(count) },
        })
    }
}

/// Streams one snapshot to one client.
pub struct SnapshotStream {
    feed: Feed,
    frozen: Arc<Frozen>,
    what: SnapshotKind,
    store: Option<StoreId>,
    epoch: Epoch,
    next: Stage,
    count: u64,
    patience: SlowConsumerDetector,
    _room: OwnedSemaphorePermit,
}

enum Stage {
    Head,
    /// The stream is sending rows or holds. The value is the next slot of their table to scan.
    Slots(u32),
    End,
    Finished,
}

impl SnapshotStream {
    /// Creates a stream of the stock rows or open holds in `frozen`, an immutable copy of the state. It covers `store`, or all
    /// stores if that is `None`.
    pub fn new(
        feed: Feed,
        frozen: Frozen,
        (what, store): (SnapshotKind, Option<StoreId>),
        epoch: Epoch,
        room: OwnedSemaphorePermit,
    ) -> Self {
        let patience = SlowConsumerDetector::new(feed.options().stall);
        Self {
            feed,
            frozen: Arc::new(frozen),
            what,
            store,
            epoch,
            next: Stage::Head,
            count: 0,
            patience,
            _room: room,
        }
    }

    /// Converts the stream into a response body.
    pub fn into_body(self) -> Body {
        Body::from_stream(stream::unfold(self, |mut stock| async move {
            let chunk = stock.next().await?;
            Some((Ok::<_, Infallible>(chunk), stock))
        }))
    }

    async fn next(&mut self) -> Option<Bytes> {
        if matches!(self.next, Stage::Finished) {
            return None;
        }
        let chunk = self.write().await.unwrap_or_else(|problem| {
            self.next = Stage::Finished;
            line(&SnapshotLine::Error(Box::new(problem))).into()
        });
        self.patience.mark_yielded();
        Some(chunk)
    }

    async fn write(&mut self) -> Result<Bytes, Problem> {
        self.patience.check()?;
        if let Some(end) = self.feed.ended() {
            return Err(end.clone());
        }
        match self.next {
            Stage::Head => {
                self.next = Stage::Slots(0);
                Ok(line(&head(
                    &self.epoch,
                    self.frozen.last_seq(),
                    self.frozen.at_utc(),
                    self.store.as_ref(),
                ))
                .into())
            }
            Stage::Slots(from) => {
                let (frozen, what, store) = (self.frozen.clone(), self.what, self.store.clone());
                let permit = self.feed.chain_read_permit().await;
                let written = blocking(move || write_slots(&frozen, what, store.as_ref(), from)).await?;
                drop(permit);
                self.count += written.count;
                self.next = written.next.map_or(Stage::End, Stage::Slots);
                if self.next_is_end() {
                    return Ok(self.with_end(written.bytes));
                }
                Ok(written.bytes.into())
            }
            Stage::End | Stage::Finished => Ok(self.with_end(Vec::new())),
        }
    }

    fn next_is_end(&self) -> bool {
        matches!(self.next, Stage::End)
    }

    fn with_end(&mut self, mut bytes: Vec<u8>) -> Bytes {
        self.next = Stage::Finished;
        write_line(&self.what.end(self.count), &mut bytes);
        bytes.into()
    }
}

impl Drop for SnapshotStream {
    /// After an import, the copy is the last owner of many pages, and freeing them would delay Raft.
    fn drop(&mut self) {
        let frozen = std::mem::replace(&mut self.frozen, Arc::new(Inventory::new().freeze()));
        if let Ok(runtime) = tokio::runtime::Handle::try_current() {
            runtime.spawn_blocking(move || drop(frozen));
        }
    }
}

pub fn head(epoch: &Epoch, Seq(seq): Seq, at: UtcMillis, store: Option<&StoreId>) -> SnapshotLine {
    SnapshotLine::Snapshot(SnapshotHead {
        cursor: Cursor::new(epoch.clone(), seq),
        epoch: epoch.clone(),
        seq,
        at: rfc3339(at),
        store_id: store.map(ToString::to_string),
    })
}

struct Batch {
    bytes: Vec<u8>,
    count: u64,
    next: Option<u32>,
}

fn write_slots(frozen: &Frozen, what: SnapshotKind, store: Option<&StoreId>, from: u32) -> Batch {
    let (mut bytes, mut count, mut next) = (Vec::new(), 0, Some(from));
    while let Some(slot) = next
        && bytes.len() < BATCH_BYTES
        && slot - from < BATCH_SLOTS
    {
        let (found, after) = lines(frozen, what, store, slot);
        count += found.len() as u64;
        found.iter().for_each(|found| write_line(found, &mut bytes));
        next = after;
    }
    Batch { bytes, count, next }
}

/// Scans `STEP_SLOTS` table slots from `slot`. Returns their snapshot lines and the next slot to scan, or `None` at the end.
fn lines(
    frozen: &Frozen,
    what: SnapshotKind,
    store: Option<&StoreId>,
    slot: u32,
) -> (Vec<SnapshotLine>, Option<u32>) {
    match what {
        SnapshotKind::Rows => {
            let (rows, next) = frozen.rows_with_incoming(store, slot, STEP_SLOTS);
            let lines = rows.iter().map(|(view, transfers)| {
                let mut row = Row::from(view);
                row.incoming_transfers = transfers.iter().map(IncomingTransfer::from).collect();
                SnapshotLine::Row(Box::new(row))
            });
            (lines.collect(), next)
        }
        SnapshotKind::Holds => {
            let (holds, next) = frozen.open_holds(store, slot, STEP_SLOTS);
            (holds.iter().map(|hold| SnapshotLine::Hold(Box::new(Hold::from(hold)))).collect(), next)
        }
    }
}

pub fn line(line: &SnapshotLine) -> Vec<u8> {
    let mut bytes = Vec::new();
    write_line(line, &mut bytes);
    bytes
}

pub fn write_line(line: &SnapshotLine, out: &mut Vec<u8>) {
    serde_json::to_writer(&mut *out, line).expect("a line has plain keys");
    out.push(b'\n');
}
