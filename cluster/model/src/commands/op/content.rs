//! The content hashes by which a retry is told from a reuse of its id. Records store them, so each is a storage format.
//!
//! They cover what the caller sent, except for ids that a node may have generated. A retry is therefore recognised whatever the stock,
//! the catalog and the settings are by then.

use std::borrow::Cow;
use std::cmp::Ordering;

use serde::Serialize;
use uuid::Uuid;
use xxhash_rust::xxh3::{Xxh3, xxh3_64};

use super::requests::{
    Basket, BlockRequest, CancelRequest, FulfilRequest, HoldRequest, OrderEdit, OrderRequest, OrderReturn,
    SentHash, Shipment, Terms,
};
use super::{Op, OrderOp};
use crate::commands::booking::lines::MergedLine;
use crate::tables::{DigestKind, digest};
use crate::version::Rules;
use crate::{
    Amount, HoldId, Inventory, Line, OrderId, PaymentId, Reference, SourcedLine, StocktakeScope, StoreId,
    codec,
};

pub trait Content {
    fn hash(&self, order: LineOrder) -> u64;

    fn sent_hash(&self) -> SentHash {
        None
    }
}

#[derive(Clone, Copy)]
pub enum LineOrder {
    AsSent,
    Sorted,
}

impl LineOrder {
    #[inline]
    fn of<L: Sortable>(self, lines: &[L]) -> Cow<'_, [L]> {
        let mut lines = Cow::Borrowed(lines);
        if matches!(self, Self::Sorted) && !lines.is_sorted_by(|one, next| one.compare(next).is_le()) {
            lines.to_mut().sort_unstable_by(L::compare);
        }
        lines
    }
}

impl Inventory {
    /// The hash to store for a request.
    #[inline]
    pub(crate) fn content(&self, request: &impl Content) -> u64 {
        let order = if self.rules().line_order_ignored { LineOrder::Sorted } else { LineOrder::AsSent };
        request.sent_hash().unwrap_or_else(|| request.hash(order))
    }

    /// Gives an operation whose aliases have been replaced the hashes of its `sent` form, as far as they cover item ids.
    pub(crate) fn keep_sent_content(&self, renamed: &mut Op<'_>, sent: &Op<'_>) {
        match (renamed, sent) {
            (Op::Reserve(_, basket), Op::Reserve(request, sent)) => {
                basket.sent_hash = Some(self.content(&(request, sent)));
            }
            (Op::Block(request), Op::Block(sent)) => request.sent_hash = Some(self.content(sent)),
            (Op::Place(request), Op::Place(sent)) => request.basket.sent_hash = Some(self.content(sent)),
            (Op::Ship(request), Op::Ship(sent)) => request.sent_hash = Some(self.content(sent)),
            (Op::Order(id, renamed, _), Op::Order(_, sent, _)) => match (renamed, sent) {
                (OrderOp::ReplaceLines(_, basket), OrderOp::ReplaceLines(_, sent)) => {
                    basket.sent_hash = Some(self.content(&NewLines(*id, sent)));
                }
                (OrderOp::Edit(request), OrderOp::Edit(sent)) => {
                    request.sent_hash = Some(self.content(sent));
                }
                (OrderOp::Fulfil(request), OrderOp::Fulfil(sent)) => {
                    request.sent_hash = Some(self.content(sent));
                }
                (OrderOp::Return(request), OrderOp::Return(sent)) => {
                    request.sent_hash = Some(self.content(sent));
                }
                (OrderOp::Cancel(request), OrderOp::Cancel(sent)) => {
                    request.sent_hash = Some(self.content(sent));
                    request.sent_unrefunded_hash = Some(sent.unrefunded_hash());
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Whether a request repeats the one that stored the hash `known`, perhaps under older rules.
    pub(crate) fn has_content(&self, known: u64, request: &impl Content) -> bool {
        known == self.content(request) || known == request.hash(LineOrder::AsSent)
    }
}

impl Content for u64 {
    fn hash(&self, _: LineOrder) -> u64 {
        *self
    }
}

impl Terms<'_> {
    /// Adds the terms to a hash. A request without any keeps the hash that earlier releases stored.
    #[inline]
    fn mix(&self, content: u64) -> u64 {
        let Self { accept_until, forced, metadata, live_only, rerouting, .. } = *self;
        let is_plain = accept_until.is_none() && forced.is_empty() && metadata.is_empty();
        if is_plain && !live_only && rerouting.is_none() {
            content
        } else {
            content_hash(&(content, content_hash(self)))
        }
    }
}

impl Basket<'_> {
    /// The hash of a hold request with fixed lines. Invalid lines count as none, which no hold has.
    #[inline]
    fn fixed_hash(&self, request: &HoldRequest<'_>, order: LineOrder) -> Option<u64> {
        self.fixed
            .lines
            .map(|_| hold_hash(request, &order.of(self.fixed.merged.as_deref().unwrap_or_default())))
    }
}

impl Content for (&HoldRequest<'_>, &Basket<'_>) {
    fn sent_hash(&self) -> SentHash {
        self.1.sent_hash
    }

    #[inline]
    fn hash(&self, order: LineOrder) -> u64 {
        let (request @ HoldRequest { ttl_ms, allow_partial, owner, .. }, basket) = self;
        let sourced = || content_hash(&(order.of(basket.sourced), ttl_ms, allow_partial, owner));
        basket.terms.mix(basket.fixed_hash(request, order).unwrap_or_else(sourced))
    }
}

impl Content for BlockRequest<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        content_hash(&(order.of(self.lines), self.reason, self.reference))
    }
}

impl Content for OrderRequest<'_> {
    fn sent_hash(&self) -> SentHash {
        self.basket.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        let Self { hold, basket, reference, .. } = self;
        let content = basket.terms.mix(if let Some(goods) = basket.fixed_hash(hold, order) {
            let mut hash = Xxh3::new();
            hash.update(&goods.to_le_bytes());
            hash.update(reference.map_or("", Reference::as_str).as_bytes());
            hash.digest()
        } else {
            let goods = if self.is_cart { Err(hold.hold) } else { Ok(order.of(basket.sourced)) };
            content_hash(&(goods, self.fulfillment.unwrap_or_default(), hold.ttl_ms, hold.owner, reference))
        });
        // A checkout that was priced for another basket is no retry.
        if self.checks.expected.is_empty() { content } else { content_hash(&(content, self.checks.expected)) }
    }
}

/// The lines of a new order's hold. Without the owner and the time to live, they can be compared with [`NewLines`].
pub struct OrderedLines<'a, 'b>(pub OrderId, pub &'a Basket<'b>);

impl Content for OrderedLines<'_, '_> {
    fn hash(&self, order: LineOrder) -> u64 {
        let request = HoldRequest::for_order(self.0, HoldId::from_uuid(Uuid::nil()), None, None);
        self.1
            .fixed_hash(&request, order)
            .unwrap_or_else(|| content_hash(&(self.0, order.of(self.1.sourced))))
    }
}

/// The lines that replace those of an order.
pub struct NewLines<'a, 'b>(pub OrderId, pub &'a Basket<'b>);

impl Content for NewLines<'_, '_> {
    fn sent_hash(&self) -> SentHash {
        self.1.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        self.1.terms.mix(OrderedLines(self.0, self.1).hash(order))
    }
}

impl Content for OrderEdit<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, _: LineOrder) -> u64 {
        let Self { order: id, request, terms, .. } = self;
        terms.mix(content_hash(&(id, &request.id, LineOrder::Sorted.of(&request.lines), request.refund)))
    }
}

impl Content for FulfilRequest<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        content_hash(&self.lines.map(|lines| order.of(lines)))
    }
}

impl Content for OrderReturn<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        content_hash(&(order.of(&self.request.lines), &self.request.to, self.request.block.is_some()))
    }
}

impl Content for CancelRequest<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        content_hash(&(self.lines.map(|lines| order.of(lines)), self.amount))
    }
}

/// A cancellation of committed units for which nothing is owed.
pub struct Unrefunded<'a>(pub CancelRequest<'a>);

impl Content for Unrefunded<'_> {
    #[expect(clippy::misnamed_getters, reason = "this form of the request has a hash of its own")]
    fn sent_hash(&self) -> SentHash {
        self.0.sent_unrefunded_hash
    }

    fn hash(&self, _: LineOrder) -> u64 {
        self.0.unrefunded_hash()
    }
}

impl CancelRequest<'_> {
    /// The hash for a cancellation of committed units for which nothing is owed.
    pub fn unrefunded_hash(&self) -> u64 {
        content_hash(&(self.hash(LineOrder::Sorted), self.no_refund))
    }

    /// The hash for the cancellation of an unpaid order, if the request names a refund.
    pub fn unpaid_hash(&self, rules: Rules) -> Option<u64> {
        let names_refund = self.refund.is_some() || self.amount.is_some();
        (rules.named_refunds_checked && names_refund).then(|| content_hash(&(self.refund, self.amount)))
    }

    /// The hash with the `merged` lines, which does not depend on how the request spells them.
    pub fn merged_hash(&self, merged: &[Line]) -> u64 {
        CancelRequest { lines: self.lines.map(|_| merged), ..*self }.hash(LineOrder::Sorted)
    }
}

impl Content for Shipment<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, _: LineOrder) -> u64 {
        let content = if let Some((origin, expected_at)) = self.notice {
            content_hash(&(self.item, origin, self.to, self.qty, expected_at))
        } else {
            let mut hash = Xxh3::new();
            for text in [self.item.as_str(), self.from.map_or("", StoreId::as_str), self.to.as_str()] {
                hash.update(&(text.len() as u64).to_le_bytes());
                hash.update(text.as_bytes());
            }
            hash.update(&self.qty.get().to_le_bytes());
            hash.update(&[u8::from(self.at_once)]);
            hash.digest()
        };
        let content = if self.is_request { content_hash(&(content, "request")) } else { content };
        self.from_block.map_or(content, |block| content_hash(&(content, block)))
    }
}

pub fn refund_hash(amount: Amount, payment: Option<&PaymentId>, is_paid: bool) -> u64 {
    content_hash(&(if is_paid { "paid refund" } else { "refund" }, amount, payment))
}

pub fn stocktake_hash(
    store: &StoreId,
    scope: &StocktakeScope,
    reference: Option<&Reference>,
    is_blind: bool,
) -> u128 {
    digest::hash(DigestKind::Stocktake, &codec::encode(&(store, scope, reference))) ^ u128::from(is_blind)
}

/// The hash of a value's encoding.
pub fn content_hash(request: &impl Serialize) -> u64 {
    xxh3_64(&codec::encode(request))
}

fn hold_hash(ask: &HoldRequest<'_>, merged: &[MergedLine<'_>]) -> u64 {
    /// The encoded size in bytes of a hold line whose store and item ids have a typical length.
    const USUAL_LINE_BYTES: usize = 48;
    let mut bytes = Vec::with_capacity(USUAL_LINE_BYTES * (merged.len() + 1));
    let mut put = |part: &[u8]| {
        bytes.extend_from_slice(&(part.len() as u64).to_le_bytes());
        bytes.extend_from_slice(part);
    };
    for merged in merged {
        put(merged.line.store.as_str().as_bytes());
        put(merged.line.item.as_str().as_bytes());
        put(&merged.qty.to_le_bytes());
    }
    put(&[u8::from(ask.allow_partial)]);
    put(ask.ttl_ms.map(u64::to_le_bytes).as_ref().map_or(&[], |bytes| &bytes[..]));
    put(ask.owner.map_or(&[], |owner| owner.as_str().as_bytes()));
    if let Some(order) = ask.order {
        put(order.uuid().as_bytes());
    }
    xxh3_64(&bytes)
}

/// A line with a canonical order.
trait Sortable: Clone {
    fn compare(&self, other: &Self) -> Ordering;
}

impl Sortable for Line {
    fn compare(&self, other: &Self) -> Ordering {
        (&self.store, &self.item, self.qty).cmp(&(&other.store, &other.item, other.qty))
    }
}

impl Sortable for MergedLine<'_> {
    fn compare(&self, other: &Self) -> Ordering {
        self.line.compare(other.line)
    }
}

impl Sortable for SourcedLine {
    fn compare(&self, other: &Self) -> Ordering {
        (&self.source, &self.item, self.qty).cmp(&(&other.source, &other.item, other.qty))
    }
}
