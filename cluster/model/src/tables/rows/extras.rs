//! The fields that only some stock rows have: committed, blocked and pre-ordered quantities, a low-stock level, a signal basis,
//! planned and ranking buffers, and a stop-sale.
//!
//! They are kept apart from the rows, so that a row that has none takes at most four more bytes and keeps its digest.

use serde::{Deserialize, Serialize};

use super::RowNames;
use crate::collections::paged::Paged;
use crate::tables::digest::DigestInput;
use crate::tables::{DigestKind, Row, RowSlot};
use crate::types::values::signal::StockLevel;
use crate::{HoldKind, SignalBasis};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowExtra {
    pub committed: u64,
    pub blocked: u64,
    pub low_stock_at: Option<u64>,
    /// A snapshot stores this and the following fields apart from the others, whose encoding predates them.
    #[serde(skip)]
    pub preordered: u64,
    #[serde(skip)]
    pub signal_basis: SignalBasis,
    #[serde(skip)]
    pub planned_buffer: u64,
    #[serde(skip)]
    pub ranking_buffer: u64,
    #[serde(skip)]
    pub sale_stopped: bool,
}

impl RowExtra {
    /// Accounts for `qty` units that a hold of `kind` no longer reserves.
    pub fn unreserve(&mut self, kind: HoldKind, qty: u64) {
        match kind {
            HoldKind::Reservation => {}
            HoldKind::Committed => self.committed -= qty,
            HoldKind::Block => self.blocked -= qty,
        }
    }

    /// The contribution to the digest. Each group of fields is hashed only if it is set, so a row that uses none contributes 0.
    pub fn digest(&self, names: RowNames) -> u128 {
        let hash = |kind, numbers: &[u64]| {
            DigestInput::new().wide(names.store).wide(names.item).numbers(numbers).hash(kind)
        };
        let (committed, blocked, level) = (self.committed, self.blocked, self.low_stock_at);
        let base = [committed, blocked, u64::from(level.is_some()), level.unwrap_or_default()];
        let promises = [self.preordered, self.signal_basis as u64, self.planned_buffer];
        let base = if base == [0; 4] { 0 } else { hash(DigestKind::RowExtra, &base) };
        let promises = if promises == [0; 3] { 0 } else { hash(DigestKind::RowPromises, &promises) };
        let buffer = self.ranking_buffer;
        let ranking = if buffer == 0 { 0 } else { hash(DigestKind::RankingBuffer, &[buffer]) };
        let stopped = if self.sale_stopped { hash(DigestKind::StoppedRow, &[]) } else { 0 };
        base.wrapping_add(promises).wrapping_add(ranking).wrapping_add(stopped)
    }

    /// The pre-ordered units and the signal basis, unless they have their defaults.
    #[inline]
    pub fn promises(&self) -> Option<(u64, SignalBasis)> {
        Some((self.preordered, self.signal_basis)).filter(|promises| *promises != Default::default())
    }

    /// The quantity that stock signals and the low-stock list watch: the sellable one or, for the `Shelf` basis, that without backorders.
    #[inline]
    pub fn signalled(&self, row: &Row) -> i64 {
        if self.signal_basis == SignalBasis::Shelf && !row.retired { row.sendable() } else { row.offered() }
    }

    /// Whether `row` is out of stock, and whether it is low. A stopped item is out of stock but never low, so that nobody orders more.
    #[inline]
    pub fn level(&self, row: &Row) -> StockLevel {
        if self.sale_stopped {
            StockLevel::of(0, None)
        } else {
            StockLevel::of(self.signalled(row), self.low_stock_at)
        }
    }
}

/// The additional fields of all rows. A clone shares its pages.
#[derive(Clone, Default)]
pub struct RowExtras {
    /// For each row slot, its position in `extras` plus one, or 0. It ends with the last row that has ever had a position.
    positions: Paged<u32, 508, RowSlot>,
    extras: Paged<RowExtra>,
    /// The number of rows that have a ranking buffer.
    ranked_rows: u32,
}

impl RowExtras {
    #[inline]
    fn position(&self, row: RowSlot) -> Option<u32> {
        if row.index() < self.positions.len() { self.positions.get(row).checked_sub(1) } else { None }
    }

    #[inline]
    pub fn get(&self, row: RowSlot) -> RowExtra {
        self.position(row).map_or_default(|position| *self.extras.get(position))
    }

    pub const fn has_ranking_buffers(&self) -> bool {
        self.ranked_rows > 0
    }

    /// Stores a row's additional fields. A row gets storage the first time that any of them differs from its default.
    pub fn set(&mut self, row: RowSlot, extra: RowExtra) {
        self.ranked_rows += u32::from(extra.ranking_buffer > 0);
        if let Some(position) = self.position(row) {
            let old = std::mem::replace(self.extras.get_mut(position), extra);
            self.ranked_rows -= u32::from(old.ranking_buffer > 0);
        } else if extra != RowExtra::default() {
            self.positions.grow_to(row.index() + 1);
            *self.positions.get_mut(row) = self.extras.push(extra) + 1;
        }
    }

    /// The slot and the fields of each row that has any.
    pub fn iter(&self) -> impl Iterator<Item = (RowSlot, RowExtra)> + Send {
        let rows = RowSlot::all().take(self.positions.len());
        rows.map(|row| (row, self.get(row))).filter(|(_, extra)| *extra != RowExtra::default())
    }
}
