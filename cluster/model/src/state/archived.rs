//! The encoding of the body of an archived record. It is a storage format.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::dedup::DedupRecord;
use crate::tables::orders::{OrderExtension, OrderTags};
use crate::tables::{Hold, HoldLine, Order, RowSlot, Transfer};
use crate::types::replies::detail::TransferExtension;
use crate::version::Rules;
use crate::{
    ArchiveId, ArchivedRecord, HoldId, HoldKind, MAX_TOTAL, OrderDetail, OrderId, OrderStatus, Reason,
    ReferenceKey, Seq, TaggedTransfer, TransferDetail, codec,
};

/// A hold with the fields that its own encoding omits.
#[derive(Serialize, Deserialize)]
#[serde(from = "(Hold, HoldKind, Option<Reason>)")]
pub struct StoredHold {
    pub hold: Hold,
    kind: HoldKind,
    pub block_reason: Option<Reason>,
}

impl StoredHold {
    pub fn new(hold: Hold, block_reason: Option<Reason>) -> Self {
        Self { kind: hold.kind, hold, block_reason }
    }
}

impl From<(Hold, HoldKind, Option<Reason>)> for StoredHold {
    fn from((hold, kind, block_reason): (Hold, HoldKind, Option<Reason>)) -> Self {
        Self::new(Hold { kind, ..hold }, block_reason)
    }
}

/// A decoded archived record.
pub enum Body {
    Hold(StoredHold),
    Order(Order, StoredHold),
    Transfer(Transfer),
    Key(DedupRecord),
    Event(DedupRecord),
}

/// [`Body`] as it is written, with the details that the encodings of orders and transfers omit.
#[derive(Serialize, Deserialize)]
enum Encoded {
    Hold(StoredHold),
    Order(Order, Option<Box<OrderDetail>>, StoredHold),
    Transfer(Transfer, Option<Box<TransferDetail>>),
    Key(DedupRecord),
    Event(DedupRecord),
    ExtendedOrder(Order, Option<Box<OrderDetail>>, StoredHold, Box<OrderExtension>),
    ExtendedTransfer(Transfer, TransferDetail, TransferExtension),
    TaggedOrder(Order, Option<Box<OrderDetail>>, StoredHold, Option<Box<OrderExtension>>, OrderTags),
    TaggedTransfer(Transfer, Option<Box<TransferDetail>>, Option<TransferExtension>, TaggedTransfer),
    /// Like `TaggedOrder`, after [`toggle_relative`].
    RelativeOrder(Order, Option<Box<OrderDetail>>, StoredHold, Option<Box<OrderExtension>>, OrderTags),
}

/// Delta-encodes the hold's ids, sequence numbers and end time, and the order's queue position, against the order's own values. The deltas
/// are the same in most orders, so they compress well. The function is its own inverse, so it also decodes.
fn toggle_relative(order: &Order, hold: &mut Hold, extension: Option<&mut OrderExtension>) {
    let xor = |one: Uuid, other: Uuid| Uuid::from_u128(one.as_u128() ^ other.as_u128());
    hold.id = HoldId::from_uuid(xor(order.hold.uuid(), hold.id.uuid()));
    hold.order = hold.order.map(|id| OrderId::from_uuid(xor(order.id.uuid(), id.uuid())));
    hold.made_seq = order.made_seq.wrapping_sub(hold.made_seq);
    hold.last_seq = order.status_seq.wrapping_sub(hold.last_seq);
    hold.ended_at.0 = order.ended_at.unwrap_or_default().0.wrapping_sub(hold.ended_at.0);
    if let Some(place) = extension.and_then(|extension| extension.place.as_mut()) {
        *place = order.made_seq.wrapping_sub(*place);
    }
}

impl Body {
    /// The record's own id, and for an order also its hold.
    fn ids(&self) -> (ArchiveId, Option<HoldId>) {
        match self {
            Self::Hold(stored) => (ArchiveId::Hold(stored.hold.id), None),
            Self::Order(order, _) => (ArchiveId::Order(order.id), Some(order.hold)),
            Self::Transfer(transfer) => (ArchiveId::Transfer(transfer.id), None),
            Self::Key(record) => (ArchiveId::Key(record.id), None),
            Self::Event(record) => (ArchiveId::Event(record.id), None),
        }
    }

    /// Encodes the record for `position` in the archive. The variant of [`Encoded`] depends on which optional fields it has.
    pub fn archive(self, position: Seq, rules: Rules) -> ArchivedRecord {
        let (id, hold) = self.ids();
        let mut reference = None;
        let encoded = match self {
            Self::Hold(stored) => Encoded::Hold(stored),
            Self::Order(mut order, mut stored) => {
                reference = order.reference.as_ref().map(|text| ReferenceKey::new(text, order.made_seq));
                let detail = order.detail.take();
                let tagged = std::mem::take(&mut order.tagged);
                match order.extension.take() {
                    mut extension if rules.orders_condensed => {
                        toggle_relative(&order, &mut stored.hold, extension.as_deref_mut());
                        Encoded::RelativeOrder(order, detail, stored, extension, tagged)
                    }
                    extension if tagged.if_any().is_some() => {
                        Encoded::TaggedOrder(order, detail, stored, extension, tagged)
                    }
                    None => Encoded::Order(order, detail, stored),
                    Some(extension) => Encoded::ExtendedOrder(order, detail, stored, extension),
                }
            }
            Self::Transfer(mut transfer) => match (transfer.extension(), transfer.detail.take()) {
                (extension, detail) if transfer.tagged.if_any().is_some() => {
                    let tagged = std::mem::take(&mut transfer.tagged);
                    Encoded::TaggedTransfer(transfer, detail, extension, tagged)
                }
                (Some(extension), Some(detail)) => Encoded::ExtendedTransfer(transfer, *detail, extension),
                (_, detail) => Encoded::Transfer(transfer, detail),
            },
            Self::Key(record) => Encoded::Key(record),
            Self::Event(record) => Encoded::Event(record),
        };
        ArchivedRecord { position, id, hold, reference, body: Arc::from(codec::encode(&encoded)) }
    }

    /// Decodes and validates an archived record. Returns `None` if it is corrupt: the body does not decode, is still open, refers to a row
    /// slot at or above `row_slots`, or has other ids than the header.
    pub fn of(record: &ArchivedRecord, row_slots: u64) -> Option<Self> {
        let is_row = |row: RowSlot| u64::from(row) < row_slots;
        let is_ended = |StoredHold { hold, .. }: &StoredHold| {
            let is_valid = |line: HoldLine| {
                line.is_consistent() && line.granted <= MAX_TOTAL && line.reserved == 0 && is_row(line.row)
            };
            hold.ended_by.is_some() && hold.lines.iter().all(is_valid)
        };
        let ended_order = |order: Order, stored: StoredHold| {
            let is_its_hold = (stored.hold.id, stored.hold.order) == (order.hold, Some(order.id))
                && stored.hold.is_retained_by_order();
            let is_open = order.status == OrderStatus::Placed || order.awaits_fulfillment();
            (is_ended(&stored) && is_its_hold && order.ended_at.is_some() && !is_open)
                .then_some(Self::Order(order, stored))
        };
        let ended_transfer = |transfer: Transfer| {
            let is_valid = transfer.is_consistent() && is_row(transfer.from) && is_row(transfer.to);
            (is_valid && transfer.ended_at.is_some()).then_some(Self::Transfer(transfer))
        };
        let body = match codec::decode(&record.body).ok()? {
            Encoded::Hold(stored) => {
                (is_ended(&stored) && !stored.hold.is_retained_by_order()).then_some(Self::Hold(stored))
            }
            Encoded::Order(order, detail, stored) => ended_order(Order { detail, ..order }, stored),
            Encoded::ExtendedOrder(order, detail, stored, extension) => {
                ended_order(Order { detail, extension: Some(extension), ..order }, stored)
            }
            Encoded::Transfer(transfer, detail) => ended_transfer(Transfer { detail, ..transfer }),
            Encoded::ExtendedTransfer(transfer, detail, extension) => ended_transfer(Transfer {
                detail: Some(Box::new(detail.with_extension(extension))),
                ..transfer
            }),
            Encoded::TaggedOrder(order, detail, stored, extension, tagged) => {
                ended_order(Order { detail, extension, tagged, ..order }, stored)
            }
            Encoded::RelativeOrder(order, detail, mut stored, mut extension, tagged) => {
                toggle_relative(&order, &mut stored.hold, extension.as_deref_mut());
                ended_order(Order { detail, extension, tagged, ..order }, stored)
            }
            Encoded::TaggedTransfer(transfer, detail, extension, tagged) => {
                let detail =
                    detail.map(|detail| Box::new(detail.with_extension(extension.unwrap_or_default())));
                ended_transfer(Transfer { detail, tagged, ..transfer })
            }
            Encoded::Key(record) => Some(Self::Key(record)),
            Encoded::Event(record) => Some(Self::Event(record)),
        };
        body.filter(|body| body.ids() == (record.id, record.hold))
    }
}

impl ArchivedRecord {
    /// Whether the body decodes to the ended record that the header names.
    #[must_use]
    pub fn is_intact(&self) -> bool {
        Body::of(self, u64::MAX).is_some()
    }

    /// The hold, order or transfer that an archived idempotency key or marker points to. A look-up must fetch that record too.
    #[must_use]
    pub fn refers_to(&self) -> Option<ArchiveId> {
        let (ArchiveId::Key(_) | ArchiveId::Event(_)) = self.id else { return None };
        let (Body::Key(key) | Body::Event(key)) = Body::of(self, 0)? else { return None };
        key.outcome.refers_to()
    }
}
