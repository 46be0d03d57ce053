//! The binary encoding of a batch's replies, for the node and the SDK.
//!
//! It starts with the replies in the encoding that released clients read. A client that asks for details gets them appended, if
//! there are any. It therefore also reads the responses of older nodes.

use bincode::de::BorrowDecoder;
use bincode::de::read::Reader;
use bincode::error::DecodeError;
use serde::{Deserialize, Serialize};

use crate::codec::{self, AtMost, BorrowDecode, CodecError};
use crate::{
    BlockedGoods, HoldDetail, HoldStatus, OrderDetail, OrderStatus, Outcome, RefundKey, Refusal, Reply,
    RowDetail, TransferDetail,
};

/// The fields of an outcome that its released encoding omits.
#[derive(Serialize, Deserialize)]
pub(crate) enum OutcomeDetail {
    Row(RowDetail),
    Hold(HoldDetail),
    Transfer(TransferDetail),
    Order(HoldDetail, Box<OrderDetail>),
    BlockedTransfer(TransferDetail, Box<BlockedGoods>),
    KeyedOrder(HoldDetail, Box<OrderDetail>, Vec<RefundKey>),
}

impl OutcomeDetail {
    fn of(reply: &Reply) -> Option<Self> {
        match reply.result.as_ref().ok()? {
            Outcome::Row(row) | Outcome::Removed(row) if row.detail != RowDetail::default() => {
                Some(Self::Row(row.detail))
            }
            Outcome::Hold(hold) if hold.detail != HoldDetail::default() => {
                Some(Self::Hold(hold.detail.clone()))
            }
            Outcome::Transfer(transfer) if transfer.detail != TransferDetail::default() => {
                let mut detail = transfer.detail.clone();
                Some(match detail.blocked.take() {
                    None => Self::Transfer(detail),
                    Some(blocked) => Self::BlockedTransfer(detail, blocked),
                })
            }
            Outcome::Order(order) => {
                let (hold, mut detail) = (order.hold.detail.clone(), order.detail.clone()?);
                let keys = std::mem::take(&mut detail.refund_keys);
                Some(if keys.is_empty() {
                    Self::Order(hold, detail)
                } else {
                    Self::KeyedOrder(hold, detail, keys)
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
            (Self::BlockedTransfer(detail, blocked), Outcome::Transfer(transfer)) => {
                transfer.detail = TransferDetail { blocked: Some(blocked), ..detail };
            }
            (Self::KeyedOrder(hold, mut detail, keys), Outcome::Order(order)) => {
                detail.refund_keys = keys;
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
    let details = replies
        .iter()
        .enumerate()
        .filter_map(|(position, reply)| Some((position, OutcomeDetail::of(reply)?)));
    let details: Vec<(usize, OutcomeDetail)> = details.collect();
    if details.is_empty() { codec::encode_fast(replies) } else { codec::encode_fast(&(replies, details)) }
}

/// Encodes replies with the details of model version 6, for a client that knows no later version.
#[must_use]
pub fn encode_version_6_replies(mut replies: Vec<Reply>) -> Vec<u8> {
    replies.iter_mut().for_each(downgrade_to_version_6);
    encode_replies(&replies)
}

/// Replaces what a released command can get from model version 7 with the closest reply of version 6.
fn downgrade_to_version_6(reply: &mut Reply) {
    let refusal = match &mut reply.result {
        Ok(Outcome::Transfer(transfer)) => return transfer.detail.blocked = None,
        Ok(Outcome::Order(order)) => {
            return order.detail.iter_mut().for_each(|detail| detail.refund_keys.clear());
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
        Refusal::OutOfScope { .. } => Refusal::UnknownItem { rows: Vec::new(), omitted: 1 },
        _ => return,
    };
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
        Ok(Self(replies))
    }
}
