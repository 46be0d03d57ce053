//! Turns movements into postings. Each falls on the time at which it occurred, as in the report of losses.

use std::cmp::Ordering;

use holdfast_model::{
    Cause, Cost, ItemId, Movement, MovementKind, ReasonCode, ReceiptKind, Seq, StoreId, UtcMillis,
};
use serde::{Deserialize, Serialize};

use super::opening::{OPENING_TIME, opens_row};
use crate::day::occurred;
use crate::losses::loss_of;
use crate::row_counts::{RowCounts, concerns_count, follows_creation};
use crate::{Count, Lookup};

/// The cause of a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Column {
    Received,
    Returned,
    TransferredIn,
    TransferCancelled,
    TransferredOut,
    Sold,
    Lost,
    Found,
    ToSupplier,
    Corrected,
    OpeningStock,
    /// The units with which a row was created, or a restatement of them at [`OPENING_TIME`].
    Created,
    /// The creation of a row that continues another's history. It has no units.
    Renamed,
    /// Goods that were shipped to the store, or have ended their journey at either end.
    InTransit,
    LostInTransit,
}

/// The positions of the two accounts in an array.
pub const ON_HAND: usize = 0;
pub const IN_TRANSIT: usize = 1;

impl Column {
    pub const fn account(self) -> usize {
        if matches!(self, Self::InTransit | Self::LostInTransit) { IN_TRANSIT } else { ON_HAND }
    }

    pub const fn is_of_transfer(self) -> bool {
        matches!(self, Self::TransferredIn | Self::TransferCancelled | Self::TransferredOut | Self::InTransit)
    }
}

/// A change of one item's units in a store, or on their way to it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Posting {
    /// When it occurred.
    pub at: UtcMillis,
    /// The movement that has brought it.
    pub seq: Seq,
    pub(super) item: ItemId,
    pub(super) column: Column,
    pub(super) change: i64,
    pub(super) detail: Option<Box<Detail>>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum Detail {
    /// A receipt's invoice cost.
    Invoice(Cost),
    /// The item from which a merge has brought the units or the row.
    MergedFrom(ItemId),
}

impl Posting {
    /// Its time and its change, if it concerns the stock on hand.
    #[must_use]
    pub fn change_on_hand(&self) -> Option<(UtcMillis, i64)> {
        (self.column.account() == ON_HAND).then_some((self.at, self.change))
    }
}

/// Takes the ledger's movements in order, from any record on.
#[derive(Default)]
pub struct Poster {
    counts: RowCounts,
}

impl Poster {
    /// Like [`Self::add`], and returns only the changes of the stock on hand.
    pub fn changes(&mut self, movement: &Movement, lookup: &impl Lookup) -> Vec<(UtcMillis, i64)> {
        let mut changes = Vec::new();
        self.add(movement, lookup, |_, posting| changes.extend(posting.change_on_hand()));
        changes
    }

    /// Calls `post` with each posting of a movement, and its store. Those of the stock on hand add up to the change of that.
    pub fn add(
        &mut self,
        movement: &Movement,
        lookup: &impl Lookup,
        mut post: impl FnMut(&StoreId, Posting),
    ) {
        if matches!(movement.cause, Cause::Transfer { .. }) || movement.kind == MovementKind::Released {
            post_transit(movement, lookup, &mut post);
        }
        let mut post = |at, column, change, detail: Option<Detail>| {
            post(
                &movement.store,
                Posting { at, detail: detail.map(Box::new), ..posting(movement, column, change) },
            );
        };
        if concerns_count(movement) {
            let (changed_at, rest) = self.counts.add(movement, lookup, |count, sign| {
                // A count without a difference still shows that its row existed.
                if count.difference != 0 || (count.seq == movement.seq.0 && count.at < movement.at_utc) {
                    post(count.at, column_of_count(count, movement, lookup), sign * count.difference, None);
                }
            });
            if rest != 0 {
                post(changed_at.unwrap_or_else(|| occurred(movement)), Column::Corrected, rest, None);
            }
        } else if movement.kind == MovementKind::Created {
            self.counts.forget(movement);
            match merged_from(movement.tagged().and_then(|tagged| tagged.continues), lookup) {
                None => post(occurred(movement), Column::Created, movement.qty, None),
                old => post(occurred(movement), Column::Renamed, 0, old),
            }
        } else if movement.goods_moved() != 0 {
            let original = movement.reversal().and_then(|reversal| lookup.movement(reversal.of));
            let original = original.as_ref().unwrap_or(movement);
            let column = column_of(original, lookup);
            let detail = original.tagged().and_then(|tagged| match column {
                Column::Received => tagged.cost.map(Detail::Invoice),
                _ if original.reason_code() == Some(ReasonCode::Merged) => {
                    merged_from(tagged.corrects, lookup)
                }
                _ => None,
            });
            post(occurred(movement), column, movement.goods_moved(), detail);
        } else if occurred(movement) < movement.at_utc {
            // It moves no goods here, but shows that its row existed.
            post(occurred(movement), Column::Corrected, 0, None);
        }
    }
}

fn posting(movement: &Movement, column: Column, change: i64) -> Posting {
    Posting {
        at: occurred(movement),
        seq: movement.seq,
        item: movement.item.clone(),
        column,
        change,
        detail: None,
    }
}

fn merged_from(old: Option<Seq>, lookup: &impl Lookup) -> Option<Detail> {
    Some(Detail::MergedFrom(lookup.movement(old?)?.item))
}

/// Posts what a transfer's movement does to the goods on their way to its destination. One that arrives at once is never in transit.
fn post_transit(movement: &Movement, lookup: &impl Lookup, post: &mut impl FnMut(&StoreId, Posting)) {
    if movement.kind == MovementKind::Shortfall {
        return post(&movement.store, posting(movement, Column::LostInTransit, -movement.qty));
    }
    let Some(to) = destination(movement) else { return };
    // A command names the destination only on its last movement, which need not be the one that has moved the goods.
    let unnamed =
        |earlier: Option<Movement>| earlier.filter(|it| it.at == movement.at && destination(it).is_none());
    let moved = match movement.reversal().map_or(movement.kind, |reversal| reversal.kind) {
        MovementKind::TransferOut | MovementKind::TransferIn => Some(movement.clone()),
        // Blocked goods leave their block after their departure.
        MovementKind::Released => unnamed(lookup.movement(movement.prev_seq)),
        MovementKind::Received if movement.reversal().is_none() => unnamed(arrival_before(movement, lookup)),
        // Midway through a merge, the two ends of a transfer have different items.
        MovementKind::Expected if movement.qty == 0 => {
            let previous = lookup.movement(Seq(movement.seq.0 - 1)).filter(|it| it.cause == movement.cause);
            let merged = movement.tagged().map_or(0, |tagged| tagged.merged_in_transit).cast_signed();
            if let Some(old) = previous.as_ref().filter(|_| merged > 0) {
                post(to, Posting { seq: movement.seq, ..posting(old, Column::InTransit, -merged) });
                let detail = Some(Box::new(Detail::MergedFrom(old.item.clone())));
                post(to, Posting { detail, ..posting(movement, Column::InTransit, merged) });
            }
            unnamed(previous.filter(|it| it.store != movement.store))
        }
        _ => None,
    };
    if let Some(moved) = moved.filter(|moved| moved.goods_moved() != 0) {
        post(
            to,
            Posting { at: occurred(&moved), ..posting(movement, Column::InTransit, -moved.goods_moved()) },
        );
    }
}

/// The arrival from another store that the same command has booked before a receipt, which is then its excess.
fn arrival_before(receipt: &Movement, lookup: &impl Lookup) -> Option<Movement> {
    // Only the first movement of a command has no link, unless it is older than model version 8.
    if receipt.tagged().is_some_and(|tagged| tagged.first_seq.is_none()) {
        return None;
    }
    let earlier = (1..=2).map_while(|back| lookup.movement(Seq(receipt.seq.0.checked_sub(back)?)));
    let previous =
        earlier.take_while(|it| it.at == receipt.at).find(|it| it.kind != MovementKind::Blocked)?;
    (previous.kind == MovementKind::TransferIn && previous.cause == receipt.cause).then_some(previous)
}

fn destination(movement: &Movement) -> Option<&StoreId> {
    let incoming = movement.detail.as_ref()?.incoming.as_ref();
    incoming.map(|incoming| &incoming.to).or_else(|| movement.tagged()?.blocked_to.as_ref())
}

fn column_of_count(count: &Count, current: &Movement, lookup: &impl Lookup) -> Column {
    let is_opening = || match Seq(count.seq) {
        seq if seq == current.seq => opens_row(current, lookup),
        seq => lookup.movement(seq).is_some_and(|entry| opens_row(&entry, lookup)),
    };
    match count.difference.cmp(&0) {
        _ if count.at == OPENING_TIME => Column::Created,
        Ordering::Equal => Column::Corrected,
        _ if !count.is_observation() && is_opening() => Column::OpeningStock,
        _ if !count.is_observation() => Column::Corrected,
        Ordering::Less => Column::Lost,
        Ordering::Greater => Column::Found,
    }
}

/// Whether a receipt is a customer's return.
pub fn is_return(receipt: &Movement) -> bool {
    receipt.fact().is_some_and(|fact| fact.receipt_kind == Some(ReceiptKind::Return))
        || receipt.detail.as_ref().is_some_and(|detail| detail.returned_from.is_some())
}

fn column_of(movement: &Movement, lookup: &impl Lookup) -> Column {
    let is_excess = || {
        movement.tagged().is_some_and(|tagged| tagged.is_excess)
            || (matches!(movement.cause, Cause::Transfer { .. })
                && arrival_before(movement, lookup).is_some())
    };
    let imports_first_units = || {
        let is_import =
            movement.tagged().is_some_and(|it| it.run.is_some()) && movement.reason_code().is_none();
        is_import
            && movement.qty > 0
            && movement.available == movement.qty
            && follows_creation(movement, lookup)
    };
    // This is the reversal itself if its original has been trimmed.
    match movement.reversal().map_or(movement.kind, |reversal| reversal.kind) {
        _ if movement.is_of_negative_balance() => Column::Corrected,
        MovementKind::Adjusted if imports_first_units() => Column::OpeningStock,
        MovementKind::Sold | MovementKind::Confirmed => Column::Sold,
        MovementKind::Received if is_return(movement) => Column::Returned,
        // Nobody has bought a transfer's excess, and no store has booked it out.
        MovementKind::Received if is_excess() => Column::Corrected,
        MovementKind::Received => Column::Received,
        MovementKind::TransferIn if movement.cancels_transfer() => Column::TransferCancelled,
        MovementKind::TransferIn => Column::TransferredIn,
        MovementKind::TransferOut => Column::TransferredOut,
        _ if movement.is_supplier_return() => Column::ToSupplier,
        _ if loss_of(movement).is_some() => Column::Lost,
        _ => Column::Corrected,
    }
}
