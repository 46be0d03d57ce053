//! The records that leave memory for the archive, and the look-ups that bring them back.
//!
//! The state machine does no I/O, so it cannot read the archive. The leader reads it instead, and ends each log entry with an
//! [`ArchiveLookup`]. The state keeps every evicted record in its *archive tail* until a look-up has covered that position, so a
//! record that is evicted between the look-up and `apply` is still found.
//!
//! These types are a storage format: archive blocks, log entries and snapshots contain them.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use crate::codec::{BorrowDecode, Encode};
use crate::{HoldId, OrderId, Reference, Seq, TransferId};

/// The id by which an archived record is found.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, BorrowDecode, Serialize, Deserialize,
)]
#[non_exhaustive]
pub enum ArchiveId {
    /// An ended hold. The current hold of an order is archived with that order.
    Hold(HoldId),
    /// An ended order.
    Order(OrderId),
    /// An ended transfer.
    Transfer(TransferId),
    /// An idempotency key, as in [`crate::Key::id`].
    Key(u128),
    /// The hash of a store's event id.
    Event(u128),
}

impl ArchiveId {
    /// The id as an index key: a byte from 1 to 5 for its kind, then its 128 bits in big-endian order.
    #[must_use]
    pub fn to_bytes(self) -> [u8; 17] {
        let (kind, bits) = match self {
            Self::Hold(hold) => (1, hold.uuid().as_u128()),
            Self::Order(order) => (2, order.uuid().as_u128()),
            Self::Transfer(transfer) => (3, transfer.uuid().as_u128()),
            Self::Key(id) => (4, id),
            Self::Event(id) => (5, id),
        };
        let mut bytes = [kind; 17];
        bytes[1..].copy_from_slice(&bits.to_be_bytes());
        bytes
    }

    /// The timestamp of a UUIDv7, in milliseconds.
    pub(crate) fn uuid_time_ms(self) -> Option<u64> {
        let uuid = match self {
            Self::Hold(hold) => hold.uuid(),
            Self::Order(order) => order.uuid(),
            Self::Transfer(transfer) => transfer.uuid(),
            Self::Key(_) | Self::Event(_) => return None,
        };
        (uuid.get_version_num() == 7).then(|| uuid.as_u64_pair().0 >> 16)
    }
}

/// The place of an order in the index by reference.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, BorrowDecode, Serialize, Deserialize,
)]
#[non_exhaustive]
pub struct ReferenceKey {
    /// The hash of the reference. Different references can share it.
    pub hash: u64,
    /// The order's creation number, which is its cursor in lists.
    pub cursor: u64,
}

impl ReferenceKey {
    /// The key of the order with this reference and creation number.
    #[must_use]
    pub fn new(reference: &Reference, cursor: u64) -> Self {
        Self { hash: xxh3_64(reference.as_str().as_bytes()), cursor }
    }
}

/// One version of an evicted record. A record that a command brings back is archived again, at a later position.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub struct ArchivedRecord {
    pub(crate) position: Seq,
    pub(crate) id: ArchiveId,
    /// For an order, its hold.
    pub(crate) hold: Option<HoldId>,
    pub(crate) reference: Option<ReferenceKey>,
    /// The encoded record, which is decoded only when it is needed.
    pub(crate) body: Arc<[u8]>,
}

/// An upper bound on the encoded size of an archived record without its body, in bytes.
const HEADER_BYTES: usize = 80;

impl ArchivedRecord {
    /// The record's number in the archive. Positions start at 1, have no gaps, and are the same on every member. They are
    /// unrelated to the ledger's sequence numbers.
    #[must_use]
    pub const fn position(&self) -> Seq {
        self.position
    }

    /// The ids by which the record is found: its own, and for an order also that of its hold.
    pub fn ids(&self) -> impl Iterator<Item = ArchiveId> + use<> {
        std::iter::once(self.id).chain(self.hold.map(ArchiveId::Hold))
    }

    /// For an order with a reference, its entry in the index by reference.
    #[must_use]
    pub fn reference(&self) -> Option<(ReferenceKey, OrderId)> {
        let ArchiveId::Order(order) = self.id else { return None };
        Some((self.reference?, order))
    }

    /// An upper bound on the record's encoded size, in bytes.
    #[must_use]
    pub fn size_bytes(&self) -> usize {
        HEADER_BYTES + self.body.len()
    }
}

/// The result of the leader's archive look-up for the requests of one entry.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ArchiveLookup {
    /// The look-up covered the archive up to this position, so the state may drop those records from its tail.
    pub covered: Seq,
    /// The newest version of each record that was found.
    pub found: Vec<ArchivedRecord>,
}

impl ArchiveLookup {
    /// A look-up that covered the archive up to `covered` and found these records.
    #[must_use]
    pub const fn new(covered: Seq, found: Vec<ArchivedRecord>) -> Self {
        Self { covered, found }
    }
}

/// The extent of the archive, according to the replicated state.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ArchiveBounds {
    /// The oldest retained position.
    pub start: Seq,
    /// The records up to this position are only on disk. Later ones are also in the archive tail.
    pub covered: Seq,
    /// The newest position, or 0 if nothing has been archived.
    pub last: Seq,
}

impl Default for ArchiveBounds {
    fn default() -> Self {
        Self { start: Seq(1), covered: Seq(0), last: Seq(0) }
    }
}
