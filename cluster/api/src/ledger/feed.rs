//! The NDJSON lines of the two streaming responses: the change feed and the stock snapshot.

use serde::{Deserialize, Serialize};

use crate::{Cursor, Epoch, Hold, Problem, Record, Row};

/// One NDJSON line of the change feed: a record with its cursor, a bookmark (a cursor alone), or the error that ends the stream.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct FeedLine {
    /// The cursor to resume from after this line. Absent on an error line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<Cursor>,
    /// The ledger record. Absent on a bookmark.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<Record>,
    /// The error that ends the stream.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<Problem>,
}

/// One line of a snapshot. The header comes first, then the rows or holds, then the end marker. A snapshot without the end marker
/// is truncated.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum SnapshotLine {
    /// The header, which is the first line.
    Snapshot(SnapshotHead),
    /// A stock row at the time of the snapshot.
    Row(Box<Row>),
    /// An open hold at the time of the snapshot, with the lines that still reserved stock.
    Hold(Box<Hold>),
    /// The end marker, which is the last line of a complete snapshot.
    End(SnapshotEnd),
    /// The error that aborted the snapshot. No line follows it.
    Error(Box<Problem>),
}

/// The header of a snapshot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SnapshotHead {
    /// The cursor from which to follow the feed after this snapshot.
    pub cursor: Cursor,
    /// The epoch that the snapshot belongs to.
    pub epoch: Epoch,
    /// The sequence number of the last record that the snapshot reflects.
    pub seq: u64,
    /// The time of the snapshot in RFC 3339.
    pub at: String,
    /// The store that the snapshot is limited to. Absent if it covers all stores.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub store_id: Option<String>,
}

/// The end marker of a complete snapshot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SnapshotEnd {
    /// The number of stock rows that the snapshot contained, so that a client can check that it read them all.
    pub rows: u64,
    /// The number of holds that the snapshot contained, if it is a snapshot of open holds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub holds: Option<u64>,
}
