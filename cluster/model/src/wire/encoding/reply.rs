//! The binary encoding of a batch's replies, for the node and the SDK.
//!
//! The *frozen* encoding of a reply is the one that all released clients decode, so it cannot gain fields. A batch is therefore up to three
//! lists: the frozen replies, their details, and their tagged fields. Empty lists at the end are omitted.

use std::borrow::Cow;
use std::mem::swap;

use bincode::de::BorrowDecoder;
use bincode::de::read::Reader;
use bincode::error::DecodeError;
use serde::{Deserialize, Serialize};

use crate::codec::{AtMost, BorrowDecode, CodecError};
use crate::types::replies::detail::TransferExtension;
use crate::{
    Backorder, CatalogRefusal, HoldDetail, LaunchRefusal, OrderDetail, OrderProgress, Outcome, PeriodRefusal,
    RefundKey, Refusal, Reply, RowDetail, RowKey, SignalBasis, Strategy, TaggedItem, TaggedOrder,
    TaggedTransfer, TransferDetail, TransferStatus, UtcMillis, codec,
};

/// The fields of an outcome that its frozen encoding omits.
#[derive(Serialize, Deserialize)]
pub(crate) enum OutcomeDetail {
    Row(RowDetail),
    Hold(HoldDetail),
    Transfer(TransferDetail),
    Order(HoldDetail, Box<OrderDetail>),
    ExtendedTransfer(TransferDetail, TransferExtension),
    ExtendedOrder(HoldDetail, Box<OrderDetail>, OrderAdditions),
    ExtendedRow(RowDetail, u64, SignalBasis, u64),
}

/// The tagged fields of an outcome. They follow the details.
#[derive(Serialize, Deserialize)]
pub(crate) enum TaggedOutcome {
    Order(TaggedOrder),
    Transfer(TaggedTransfer),
    CatalogItem(TaggedItem),
    RankingBuffer(u64),
    Strategy(Strategy),
    /// A row under a stop-sale, with its ranking buffer.
    StoppedRow(u64),
    Launch(Box<LaunchRefusal>),
}

impl TaggedOutcome {
    /// Extracts the fields of `reply` that belong in the third list, or `None` if they all have their defaults.
    fn of(reply: &Reply) -> Option<Self> {
        let outcome = match &reply.result {
            Ok(outcome) => outcome,
            Err(refusal) => return refusal.launch().cloned().map(Box::new).map(Self::Launch),
        };
        match outcome {
            Outcome::Order(order) => order.detail.as_ref()?.tagged.if_any().cloned().map(Self::Order),
            Outcome::Transfer(transfer) => transfer.detail.tagged.if_any().cloned().map(Self::Transfer),
            Outcome::CatalogItem(item) => item.tagged.if_any().cloned().map(Self::CatalogItem),
            Outcome::Row(row) | Outcome::Removed(row) if row.detail.sale_stopped => {
                Some(Self::StoppedRow(row.detail.ranking_buffer))
            }
            Outcome::Row(row) | Outcome::Removed(row) if row.detail.ranking_buffer > 0 => {
                Some(Self::RankingBuffer(row.detail.ranking_buffer))
            }
            Outcome::Group(group) => group.strategy.unless_default().map(Self::Strategy),
            _ => None,
        }
    }

    /// Puts the decoded fields back into `reply`. Returns `None` if they belong to another kind of reply.
    fn attach_to(self, reply: &mut Reply) -> Option<()> {
        if let (Self::Launch(launch), Err(Refusal::Unsourced { lines, .. })) = (&self, &mut reply.result) {
            lines.first_mut()?.launch = Some(launch.clone());
            return Some(());
        }
        match (self, reply.result.as_mut().ok()?) {
            (Self::Order(tagged), Outcome::Order(order)) => order.detail.as_mut()?.tagged = tagged,
            (Self::Transfer(tagged), Outcome::Transfer(transfer)) => transfer.detail.tagged = tagged,
            (Self::CatalogItem(tagged), Outcome::CatalogItem(item)) => item.tagged = tagged,
            (Self::RankingBuffer(units), Outcome::Row(row) | Outcome::Removed(row)) => {
                row.detail.ranking_buffer = units;
            }
            (Self::StoppedRow(units), Outcome::Row(row) | Outcome::Removed(row)) => {
                (row.detail.sale_stopped, row.detail.ranking_buffer) = (true, units);
            }
            (Self::Strategy(strategy), Outcome::Group(group)) => group.strategy = strategy,
            _ => return None,
        }
        Some(())
    }
}

/// The fields that the view of an order gains in model version 7.
#[derive(Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct OrderAdditions {
    refund_keys: Vec<RefundKey>,
    created_at: Option<UtcMillis>,
    paid_at: Option<UtcMillis>,
    progress: Option<Box<OrderProgress>>,
    backorders: Vec<Backorder>,
}

impl OrderAdditions {
    /// Swaps the version 7 fields with `detail`'s, and returns their previous values.
    fn swap(mut self, detail: &mut OrderDetail) -> Self {
        swap(&mut self.refund_keys, &mut detail.refund_keys);
        swap(&mut self.created_at, &mut detail.created_at);
        swap(&mut self.paid_at, &mut detail.paid_at);
        swap(&mut self.progress, &mut detail.progress);
        swap(&mut self.backorders, &mut detail.backorders);
        self
    }
}

impl OutcomeDetail {
    /// Extracts the fields of `reply` that belong in the second list, or `None` if it has none.
    fn of(reply: &Reply) -> Option<Self> {
        match reply.result.as_ref().ok()? {
            Outcome::Row(row) | Outcome::Removed(row) if row.detail != RowDetail::default() => {
                let RowDetail { preordered, signal_basis, planned_buffer, .. } = row.detail;
                let is_extended = (preordered, signal_basis, planned_buffer) != Default::default();
                Some(if is_extended {
                    Self::ExtendedRow(row.detail, preordered, signal_basis, planned_buffer)
                } else {
                    Self::Row(row.detail)
                })
            }
            Outcome::Hold(hold) if hold.detail != HoldDetail::default() => {
                Some(Self::Hold(hold.detail.clone()))
            }
            Outcome::Transfer(transfer) if transfer.detail != TransferDetail::default() => {
                let detail = transfer.detail.clone();
                Some(match detail.extension() {
                    None => Self::Transfer(detail),
                    Some(extension) => Self::ExtendedTransfer(detail, extension),
                })
            }
            Outcome::Order(order) => {
                let (hold, mut detail) = (order.hold.detail.clone(), order.detail.clone()?);
                let additions = OrderAdditions::default().swap(&mut detail);
                Some(if additions == OrderAdditions::default() {
                    Self::Order(hold, detail)
                } else {
                    Self::ExtendedOrder(hold, detail, additions)
                })
            }
            _ => None,
        }
    }

    /// Puts the decoded detail back into `reply`. Returns `None` if it belongs to another kind of outcome.
    fn attach_to(self, reply: &mut Reply) -> Option<()> {
        match (self, reply.result.as_mut().ok()?) {
            (Self::Row(detail), Outcome::Row(row) | Outcome::Removed(row)) => row.detail = detail,
            (Self::Hold(detail), Outcome::Hold(hold)) => hold.detail = detail,
            (Self::Transfer(detail), Outcome::Transfer(transfer)) => transfer.detail = detail,
            (Self::Order(hold, detail), Outcome::Order(order)) => {
                (order.hold.detail, order.detail) = (hold, Some(detail));
            }
            (
                Self::ExtendedRow(detail, preordered, signal_basis, planned_buffer),
                Outcome::Row(row) | Outcome::Removed(row),
            ) => {
                row.detail = RowDetail { preordered, signal_basis, planned_buffer, ..detail };
            }
            (Self::ExtendedTransfer(detail, extension), Outcome::Transfer(transfer)) => {
                transfer.detail = detail.with_extension(extension);
            }
            (Self::ExtendedOrder(hold, mut detail, additions), Outcome::Order(order)) => {
                additions.swap(&mut detail);
                (order.hold.detail, order.detail) = (hold, Some(detail));
            }
            _ => return None,
        }
        Some(())
    }
}

/// Released clients decode no new refusal, so [`Refusal::LookAlikeStore`] travels as an unknown row with this number of omitted ones,
/// and with the existing store in place of the item.
const LOOK_ALIKE_STORE: u32 = u32::MAX;
/// [`Refusal::BeforeShipment`] travels as a transfer's conflict, with this bit and the time in place of the received units.
const BEFORE_SHIPMENT: u64 = 1 << 63;
/// A cost in a closed period travels as a conflict of versions, with this bit and the period's last day in place of the version.
const CLOSED_PERIOD: u64 = 1 << 63;

/// Rewrites the refusals that released clients cannot decode as older ones with a marker value. Copies `replies` only if needed.
fn in_frozen_form(replies: &[Reply]) -> Cow<'_, [Reply]> {
    let mut frozen = Cow::Borrowed(replies);
    for (position, reply) in replies.iter().enumerate() {
        if let Err(Refusal::LookAlikeStore { store, existing }) = &reply.result
            && let Ok(item) = existing.as_str().parse()
        {
            let rows = vec![RowKey { store: store.clone(), item }];
            frozen.to_mut()[position].result = Err(Refusal::UnknownItem { rows, omitted: LOOK_ALIKE_STORE });
        } else if let Err(Refusal::BeforeShipment { transfer, shipped_at }) = reply.result {
            let (state, received) = (TransferStatus::Shipped, BEFORE_SHIPMENT | shipped_at.0.cast_unsigned());
            frozen.to_mut()[position].result = Err(Refusal::TransferConflict { transfer, state, received });
        } else if let Err(Refusal::Catalog(CatalogRefusal::Period(PeriodRefusal::CostInClosedPeriod(
            day @ 0..,
        )))) = reply.result
        {
            let current_version = CLOSED_PERIOD | day.cast_unsigned();
            frozen.to_mut()[position].result = Err(Refusal::VersionConflict { current_version });
        }
    }
    frozen
}

/// The inverse of [`in_frozen_form`]: restores a refusal that was sent as an older one with a marker value.
fn leave_frozen_form(reply: &mut Reply) {
    if let Err(Refusal::UnknownItem { rows, omitted: LOOK_ALIKE_STORE }) = &reply.result
        && let [RowKey { store, item }] = &rows[..]
        && let Ok(existing) = item.as_str().parse()
    {
        reply.result = Err(Refusal::LookAlikeStore { store: store.clone(), existing });
    } else if let Err(Refusal::TransferConflict { transfer, received: marked @ BEFORE_SHIPMENT.., .. }) =
        reply.result
    {
        // The shifts drop the marker and restore the sign.
        let shipped_at = UtcMillis((marked << 1).cast_signed() >> 1);
        reply.result = Err(Refusal::BeforeShipment { transfer, shipped_at });
    } else if let Err(Refusal::VersionConflict { current_version: marked @ CLOSED_PERIOD.. }) = reply.result {
        reply.result = Err(PeriodRefusal::CostInClosedPeriod((marked - CLOSED_PERIOD).cast_signed()).into());
    }
}

/// Encodes replies with their details, for a client that reads them with [`decode_replies`].
#[must_use]
pub fn encode_replies(replies: &[Reply]) -> Vec<u8> {
    let details = by_position(replies, OutcomeDetail::of);
    let tagged = by_position(replies, TaggedOutcome::of);
    let replies = &*in_frozen_form(replies);
    if !tagged.is_empty() {
        codec::encode_fast(&(replies, details, tagged))
    } else if !details.is_empty() {
        codec::encode_fast(&(replies, details))
    } else {
        codec::encode_fast(replies)
    }
}

/// The `part` of each reply that has one, with the reply's position in the batch.
fn by_position<T>(replies: &[Reply], part: impl Fn(&Reply) -> Option<T>) -> Vec<(usize, T)> {
    replies.iter().enumerate().filter_map(|(position, reply)| Some((position, part(reply)?))).collect()
}

/// Decodes at most `MAX` replies, with or without details.
pub fn decode_replies<const MAX: usize>(bytes: &[u8]) -> Result<Vec<Reply>, CodecError> {
    codec::decode_fast(bytes).map(|DetailedReplies::<MAX>(replies)| replies)
}

struct DetailedReplies<const MAX: usize>(Vec<Reply>);

impl<'de, const MAX: usize, C> BorrowDecode<'de, C> for DetailedReplies<MAX> {
    fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let AtMost::<MAX, Reply>(mut replies) = AtMost::borrow_decode(decoder)?;
        replies.iter_mut().for_each(leave_frozen_form);
        if decoder.borrow_reader().peek_read(1).is_some() {
            let AtMost::<MAX, (usize, OutcomeDetail)>(details) = AtMost::borrow_decode(decoder)?;
            for (position, detail) in details {
                let attached = replies.get_mut(position).and_then(|reply| detail.attach_to(reply));
                attached.ok_or(DecodeError::Other("a detail does not match its reply"))?;
            }
        }
        if decoder.borrow_reader().peek_read(1).is_some() {
            let AtMost::<MAX, (usize, TaggedOutcome)>(tagged) = AtMost::borrow_decode(decoder)?;
            for (position, tagged) in tagged {
                let attached = replies.get_mut(position).and_then(|reply| tagged.attach_to(reply));
                attached.ok_or(DecodeError::Other("tagged fields do not match their reply"))?;
            }
        }
        Ok(Self(replies))
    }
}
