//! The fields of operations. [`crate::Command`] and [`crate::CommandOptions`] say what each means.

use serde::Serialize;

use super::Timing;
use crate::commands::booking::lines::{LineVec, MergedLine, merge_lines};
use crate::{
    Amount, Description, EditRequest, ExpectedLine, FulfillmentId, FulfillmentMode, HoldId, ItemId, Line,
    Metadata, OrderId, Origin, Owner, PaymentId, PaymentOutcome, Quantity, Reason, Reference, RefundId,
    Refusal, Rerouting, ReturnRequest, RowKey, Secret, SignalBasis, Signals, SourcedLine, StoreId,
    TransferId, UtcMillis, WebhookUrl,
};

/// If a request's aliases have been replaced, the content hash of the form that was sent.
pub type SentHash = Option<u64>;

/// What a caller expects of an order, a block or a transfer. A retry is exempt, because its first attempt has usually changed that.
#[derive(Clone, Copy, Default)]
pub struct Conditions {
    pub hold: Option<HoldId>,
    pub open_qty: Option<u64>,
    pub version: Option<u64>,
}

impl Conditions {
    pub fn check_open_qty(self, open: u64) -> Result<(), Refusal> {
        if self.open_qty.is_none_or(|expected| expected == open) {
            Ok(())
        } else {
            Err(Refusal::OpenQtyChanged { open })
        }
    }
}

/// How reserved units leave the store. With `force`, a decision may take blocked units too.
#[derive(Clone, Copy)]
pub struct Taking {
    pub timing: Timing,
    pub force: bool,
}

/// What a checkout or a payment requires of its goods.
#[derive(Clone, Copy)]
pub struct GoodsChecks<'a> {
    pub refuses_short: bool,
    /// The basket that was priced, if it is not empty.
    pub expected: &'a [ExpectedLine],
}

/// What a hold or an order asks for besides its lines. The encoding is part of its content hash.
#[derive(Clone, Copy, Serialize)]
pub struct Terms<'a> {
    pub accept_until: Option<UtcMillis>,
    pub forced: &'a [RowKey],
    pub metadata: &'a Metadata,
    pub live_only: bool,
    pub rerouting: Option<&'a Rerouting>,
    /// The order that asks, and for a new one whether it is immediate.
    #[serde(skip)]
    pub order: Option<(OrderId, bool)>,
    /// The reference of a new order, under which its goods may have been sold already.
    #[serde(skip)]
    pub reference: Option<&'a Reference>,
    /// Whether the forced goods have left already, so that no stop-sale can keep them.
    #[serde(skip)]
    pub is_fact: bool,
}

impl<'a> Terms<'a> {
    /// The terms on which Holdfast itself changes the lines of an order.
    pub const fn of_order(order: OrderId, metadata: &'a Metadata) -> Self {
        Self {
            accept_until: None,
            forced: &[],
            metadata,
            live_only: false,
            rerouting: None,
            order: Some((order, false)),
            reference: None,
            is_fact: false,
        }
    }
}

/// Lines with fixed stores, or `None` for all that a hold reserves.
pub struct Part<'a> {
    pub lines: Option<&'a [Line]>,
    /// Invalid lines are refused only once the operation's hold has been found, and expired if it is overdue.
    pub(super) merged: Result<LineVec<MergedLine<'a>>, Box<Refusal>>,
}

impl<'a> Part<'a> {
    #[inline]
    pub fn of(lines: Option<&'a [Line]>) -> Self {
        Self { lines, merged: lines.map_or_else(|| Ok(LineVec::new()), |lines| Ok(merge_lines(lines)?)) }
    }

    #[inline]
    pub fn merged(&self) -> Result<Option<&[MergedLine<'a>]>, Refusal> {
        let merged = self.merged.as_deref().map_err(|refusal| Refusal::clone(refusal))?;
        Ok(self.lines.map(|_| merged))
    }
}

/// The goods that a hold asks for: `fixed` lines, or else `sourced` ones, which may name groups.
pub struct Basket<'a> {
    pub fixed: Part<'a>,
    pub sourced: &'a [SourcedLine],
    pub terms: Terms<'a>,
    pub sent_hash: SentHash,
}

impl Basket<'_> {
    pub fn lines(&self) -> (&[Line], &[SourcedLine]) {
        (self.fixed.lines.unwrap_or_default(), self.sourced)
    }

    pub fn items(&self) -> impl Iterator<Item = (&ItemId, u64)> {
        let fixed = self.fixed.lines.unwrap_or_default().iter().map(|line| (&line.item, line.qty.get()));
        fixed.chain(self.sourced.iter().map(|line| (&line.item, line.qty.get())))
    }
}

/// Who decides the deadline of a new hold. It is no part of the request's content.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Expiry {
    /// The caller does. Before model version 11, every deadline counts as stated.
    Stated,
    /// The cluster's default does, or that of a service if the request has a time to live.
    Default,
    Never,
}

#[derive(Clone, Copy)]
pub struct HoldRequest<'a> {
    pub hold: HoldId,
    pub ttl_ms: Option<u64>,
    pub expiry: Expiry,
    pub allow_partial: bool,
    pub owner: Option<&'a Owner>,
    pub order: Option<OrderId>,
}

impl<'a> HoldRequest<'a> {
    pub const fn for_order(
        order: OrderId,
        hold: HoldId,
        ttl_ms: Option<u64>,
        owner: Option<&'a Owner>,
    ) -> Self {
        Self { hold, ttl_ms, expiry: Expiry::Stated, allow_partial: false, owner, order: Some(order) }
    }
}

#[derive(Clone, Copy)]
pub struct BlockRequest<'a> {
    pub hold: HoldId,
    pub lines: &'a [Line],
    pub reason: &'a Reason,
    pub reference: Option<&'a Reference>,
    pub sent_hash: SentHash,
}

pub struct OrderRequest<'a> {
    pub id: OrderId,
    pub hold: HoldRequest<'a>,
    pub basket: Basket<'a>,
    /// Whether the hold exists already. The basket is then empty.
    pub is_cart: bool,
    /// `None` if the request does not choose, which makes the order immediate.
    pub fulfillment: Option<FulfillmentMode>,
    pub checks: GoodsChecks<'a>,
    pub reference: Option<&'a Reference>,
}

pub struct OrderEdit<'a> {
    pub order: OrderId,
    pub request: &'a EditRequest,
    pub terms: Terms<'a>,
    pub sent_hash: SentHash,
}

#[derive(Clone, Copy)]
pub struct OrderReturn<'a> {
    pub request: &'a ReturnRequest,
    pub sent_hash: SentHash,
}

#[derive(Clone, Copy)]
pub struct PaymentReport<'a> {
    pub payment: &'a PaymentId,
    pub outcome: PaymentOutcome,
    pub amount: Option<Amount>,
    pub is_deposit: bool,
    pub reacquire: bool,
    /// The hold that the buyer saw, if the report names one.
    pub hold: Option<HoldId>,
    pub taking: Taking,
    pub checks: GoodsChecks<'a>,
    pub merge: bool,
}

#[derive(Clone, Copy)]
pub struct RefundRequest<'a> {
    pub id: &'a RefundId,
    pub amount: Amount,
    pub payment: Option<&'a PaymentId>,
    pub is_paid: bool,
}

#[derive(Clone, Copy)]
pub struct PickRequest<'a> {
    pub lines: Option<&'a [Line]>,
    pub cleared: &'a [RowKey],
    pub if_picked: &'a [(RowKey, u64)],
}

#[derive(Clone, Copy)]
pub struct FulfilRequest<'a> {
    pub id: &'a FulfillmentId,
    pub lines: Option<&'a [Line]>,
    pub taking: Taking,
    pub sent_hash: SentHash,
}

#[derive(Clone, Copy, Default)]
pub struct CancelRequest<'a> {
    pub refund: Option<&'a RefundId>,
    pub lines: Option<&'a [Line]>,
    pub amount: Option<Amount>,
    pub no_refund: bool,
    pub hold_refund: bool,
    pub charged_back: &'a [PaymentId],
    /// The id of the request's idempotency key.
    pub key: Option<u128>,
    pub sent_hash: SentHash,
    /// Like `sent_hash`, for a cancellation for which nothing is owed.
    pub sent_unrefunded_hash: SentHash,
}

#[derive(Clone, Copy)]
pub struct Shipment<'a> {
    pub id: TransferId,
    pub item: &'a ItemId,
    /// `None` for a supplier's delivery.
    pub from: Option<&'a StoreId>,
    pub from_block: Option<HoldId>,
    pub to: &'a StoreId,
    pub qty: Quantity,
    pub at_once: bool,
    /// Whether the units are only reserved for now.
    pub is_request: bool,
    /// The sender and the expected arrival, if the request announces them.
    pub notice: Option<(&'a Origin, Option<UtcMillis>)>,
    pub sent_hash: SentHash,
}

/// The fields of a row's policy that a request sets. `None` leaves a field unchanged.
#[derive(Clone, Copy)]
pub struct PolicyChange {
    pub safety_stock: Option<u64>,
    pub planned_safety_stock: Option<u64>,
    pub ranking_buffer: Option<u64>,
    pub backorder_limit: Option<u64>,
    /// `Some(None)` removes the level.
    pub low_stock_at: Option<Option<u64>>,
    pub signal_basis: Option<SignalBasis>,
    pub expected_version: Option<u64>,
}

#[derive(Clone, Copy)]
pub struct SubscriptionRequest<'a> {
    pub store: &'a StoreId,
    pub url: &'a WebhookUrl,
    pub secret: &'a Secret,
    pub description: &'a Option<Description>,
    pub signals: Signals,
    pub order_events: bool,
}
