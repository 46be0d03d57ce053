//! The binary encoding of a batch's replies, for the node and the SDK.
//!
//! It starts with the replies in the encoding that released clients read. A client that asks for details gets them appended, if
//! there are any. It therefore also reads the responses of older nodes.

use std::borrow::Cow;
use std::mem::swap;

use bincode::de::BorrowDecoder;
use bincode::de::read::Reader;
use bincode::error::DecodeError;
use serde::{Deserialize, Serialize};

use crate::codec::{self, AtMost, BorrowDecode, CodecError};
use crate::types::replies::detail::TransferExtension;
use crate::{
    Backorder, CatalogRefusal, HoldDetail, HoldStatus, LaunchRefusal, MergeRefusal, OrderDetail,
    OrderProgress, OrderStatus, Outcome, RefundKey, Refusal, Reply, RowDetail, RowKey, ShortLine,
    SignalBasis, Source, Strategy, TaggedItem, TaggedOrder, TaggedTransfer, TransferDetail, UtcMillis,
};

/// The fields of an outcome that its released encoding omits.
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
    /// Exchanges these fields with those of `detail`, and returns the latter.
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

    /// Returns `None` if the detail belongs to another kind of outcome.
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

/// Encodes replies with their details, for a client that reads them with [`decode_replies`].
#[must_use]
pub fn encode_replies(replies: &[Reply]) -> Vec<u8> {
    match by_position(replies, TaggedOutcome::of) {
        tagged if tagged.is_empty() => encode_with_details(replies),
        tagged => codec::encode_fast(&(replies, by_position(replies, OutcomeDetail::of), tagged)),
    }
}

/// Encodes replies for a client that knows no later model version than 9.
#[must_use]
pub fn encode_version_9_replies(mut replies: Vec<Reply>) -> Vec<u8> {
    for (position, refusal) in by_position(&replies, without_launch) {
        replies[position].result = Err(refusal);
    }
    encode_replies(&replies)
}

/// The refusal of a launch as the shortage that its line could get before there were launches.
fn without_launch(reply: &Reply) -> Option<Refusal> {
    let Err(Refusal::Unsourced { lines, .. }) = &reply.result else { return None };
    let mut line = lines.first().filter(|line| line.launch.is_some())?.clone();
    line.launch = None;
    let Source::Store(store) = line.source else {
        return Some(Refusal::Unsourced { lines: vec![line], omitted: 0 });
    };
    let row = RowKey { store, item: line.item };
    let lines = vec![ShortLine { row, requested: line.requested, available: line.available }];
    Some(Refusal::InsufficientStock { lines, omitted: 0 })
}

/// Encodes replies for a client that knows no later model version than 8.
#[must_use]
pub fn encode_version_8_replies(mut replies: Vec<Reply>) -> Vec<u8> {
    for reply in &mut replies {
        if let Ok(Outcome::Row(row) | Outcome::Removed(row)) = &mut reply.result {
            row.detail.sale_stopped = false;
        }
    }
    encode_version_9_replies(replies)
}

/// Encodes replies without their tagged fields, for a client that knows no later model version than 7.
#[must_use]
pub fn encode_version_7_replies(replies: &[Reply]) -> Vec<u8> {
    let mut known = Cow::Borrowed(replies);
    for (position, refusal) in by_position(replies, version_7_refusal) {
        known.to_mut()[position].result = Err(refusal);
    }
    encode_with_details(&known)
}

/// The closest refusal of model version 7, if a released command has got a later one.
fn version_7_refusal(reply: &Reply) -> Option<Refusal> {
    let Err(Refusal::Catalog(refusal)) = &reply.result else { return without_launch(reply) };
    match refusal {
        CatalogRefusal::UnitInUse(item) => Some(CatalogRefusal::HasRows(item.clone()).into()),
        CatalogRefusal::WeightRequired(item)
        | CatalogRefusal::IsAlias(item, _)
        | CatalogRefusal::Merge(MergeRefusal::EarlierCount(item)) => {
            Some(CatalogRefusal::UnknownItem(item.clone()).into())
        }
        _ => None,
    }
}

fn encode_with_details(replies: &[Reply]) -> Vec<u8> {
    let details = by_position(replies, OutcomeDetail::of);
    if details.is_empty() { codec::encode_fast(replies) } else { codec::encode_fast(&(replies, details)) }
}

fn by_position<T>(replies: &[Reply], part: impl Fn(&Reply) -> Option<T>) -> Vec<(usize, T)> {
    replies.iter().enumerate().filter_map(|(position, reply)| Some((position, part(reply)?))).collect()
}

/// Encodes replies with the details of model version 6, for a client that knows no later version.
#[must_use]
pub fn encode_version_6_replies(mut replies: Vec<Reply>) -> Vec<u8> {
    replies.iter_mut().for_each(downgrade_to_version_6);
    encode_version_7_replies(&replies)
}

/// Replaces what a released command can get from model version 7 with the closest reply of version 6.
fn downgrade_to_version_6(reply: &mut Reply) {
    if let Some(refusal) = without_launch(reply) {
        reply.result = Err(refusal);
    }
    let refusal = match &mut reply.result {
        Ok(Outcome::Transfer(transfer)) => {
            return (transfer.detail.blocked, transfer.detail.excess) = Default::default();
        }
        Ok(Outcome::Row(row) | Outcome::Removed(row)) => {
            return (row.detail.preordered, row.detail.signal_basis, row.detail.planned_buffer) =
                Default::default();
        }
        Ok(Outcome::Order(order)) => {
            order.detail.iter_mut().for_each(|detail| _ = OrderAdditions::default().swap(detail));
            order.detail.iter_mut().for_each(|detail| detail.tagged = TaggedOrder::default());
            order.detail.take_if(|detail| **detail == OrderDetail::default());
            return as_paid(&mut order.status);
        }
        Err(Refusal::OrderConflict { state, .. } | Refusal::OrderExists { state, .. }) => {
            return as_paid(state);
        }
        Ok(_) => return,
        Err(refusal) => refusal,
    };
    *refusal = match refusal {
        Refusal::StockBlocked { lines, omitted } => {
            Refusal::InsufficientStock { lines: std::mem::take(lines), omitted: *omitted }
        }
        Refusal::WriteOffBelowZero { lines, .. } => {
            let (available, requested) =
                lines.first().map_or((0, 0), |line| (line.available, line.requested));
            Refusal::BelowZero { available, delta: 0_i64.saturating_sub_unsigned(requested) }
        }
        Refusal::RefundsMixed { remaining, .. } => Refusal::RefundExceedsPayment { remaining: *remaining },
        // To this caller, a row of another store does not exist.
        Refusal::OutOfScope { .. } | Refusal::Catalog(_) | Refusal::StoreSilent { .. } => {
            Refusal::UnknownItem { rows: Vec::new(), omitted: 1 }
        }
        _ => return,
    };
}

/// To a released client, the closest status to that of a committed order is that of a paid one: both await fulfillment.
fn as_paid(status: &mut OrderStatus) {
    if *status == OrderStatus::Committed {
        *status = OrderStatus::Paid;
    }
}

/// Encodes replies for a client that did not ask for details. A released command can meet a record that a newer client made, so
/// each variant that the client cannot decode is replaced by the closest one that it can.
#[must_use]
pub fn encode_released_replies(mut replies: Vec<Reply>) -> Vec<u8> {
    for reply in &mut replies {
        downgrade_to_version_6(reply);
        match &mut reply.result {
            Ok(Outcome::Order(crate::OrderView { status: state, .. }))
            | Err(Refusal::OrderConflict { state, .. } | Refusal::OrderExists { state, .. })
                if *state == OrderStatus::Fulfilled =>
            {
                *state = OrderStatus::Paid;
            }
            Err(Refusal::TotalsChanged { order, .. }) => {
                reply.result = Err(Refusal::OrderConflict { order: *order, state: OrderStatus::Paid });
            }
            Err(Refusal::HoldIsBlock { hold }) => {
                reply.result = Err(Refusal::HoldExists { hold: *hold, state: HoldStatus::Held });
            }
            _ => {}
        }
    }
    codec::encode_fast(&replies)
}

/// Decodes at most `MAX` replies, with or without details.
///
/// # Errors
/// If the bytes are not such a list.
pub fn decode_replies<const MAX: usize>(bytes: &[u8]) -> Result<Vec<Reply>, CodecError> {
    codec::decode_fast(bytes).map(|DetailedReplies::<MAX>(replies)| replies)
}

struct DetailedReplies<const MAX: usize>(Vec<Reply>);

impl<'de, const MAX: usize, C> BorrowDecode<'de, C> for DetailedReplies<MAX> {
    fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let AtMost::<MAX, Reply>(mut replies) = AtMost::borrow_decode(decoder)?;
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
