//! The options of a request other than its lines. Commands on holds, orders and transfers share them.

use serde::Serialize;

use crate::commands::prelude::*;
use crate::{ExpectedLine, Metadata, Rerouting};

/// Whether a command asks for goods to move, or reports that they have.
#[derive(Clone, Copy)]
pub enum Timing {
    Decision,
    /// A fact is never refused for lack of stock.
    Fact {
        occurred_at: UtcMillis,
    },
}

impl Timing {
    pub const fn is_fact(self) -> bool {
        matches!(self, Self::Fact { .. })
    }
}

/// A caller's preconditions on an order, a block or a transfer. A retry skips them, because its first attempt has changed the record.
#[derive(Clone, Copy, Default)]
pub struct Conditions {
    pub hold: Option<HoldId>,
    pub open_qty: Option<u64>,
    /// `perform` checks this one.
    pub version: Option<u64>,
}

impl Conditions {
    pub fn check_open_qty(self, open: u64) -> Result<(), Refusal> {
        let is_expected = self.open_qty.is_none_or(|expected| expected == open);
        if is_expected { Ok(()) } else { Err(Refusal::OpenQtyChanged { open }) }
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
    /// The rows whose lines are granted even without stock.
    pub forced: &'a [RowKey],
    pub metadata: &'a Metadata,
    pub live_only: bool,
    pub rerouting: Option<&'a Rerouting>,
    /// The order that makes the request, and whether it is immediate. The flag matters only if the order does not exist yet.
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

    /// Combines the hash `content` with these terms. Default terms leave it unchanged, so that hashes stored without terms still match.
    #[inline]
    pub fn mix(&self, content: u64) -> u64 {
        let Self { accept_until, forced, metadata, live_only, rerouting, .. } = *self;
        let is_plain = accept_until.is_none() && forced.is_empty() && metadata.is_empty();
        let is_default = is_plain && !live_only && rerouting.is_none();
        if is_default { content } else { content_hash(&(content, content_hash(self))) }
    }
}

impl Inventory {
    /// Refuses a command if hold `ix` is not the expected one, or if its reserved units on the rows of `lines` are not the expected total.
    pub(crate) fn check_conditions(
        &self,
        conditions: Conditions,
        ix: HoldSlot,
        lines: Option<&[Line]>,
    ) -> Result<(), Refusal> {
        let hold = self.holds.get(ix);
        if conditions.hold.is_some_and(|expected| expected != hold.id) {
            return Err(Refusal::HoldChanged { hold: hold.id });
        }
        if conditions.open_qty.is_none() {
            return Ok(());
        }
        let named: Option<BTreeSet<RowSlot>> = lines
            .map(|lines| lines.iter().filter_map(|line| self.row_slot(&line.store, &line.item)).collect());
        let open =
            hold.reserved_lines().filter(|(row, _)| named.as_ref().is_none_or(|rows| rows.contains(row)));
        conditions.check_open_qty(open.fold(0, |sum: u64, (_, qty)| sum.saturating_add(qty)))
    }
}

/// Refuses a command whose record has a `current` version other than the `expected` one. A record without a version passes.
pub fn check_expected_version(current: Option<u64>, expected: u64) -> Result<(), Refusal> {
    let other = current.filter(|&current| current != expected);
    other.map_or(Ok(()), |current_version| Err(Refusal::VersionConflict { current_version }))
}
