//! Filtered lists of rows, holds, orders, transfers and dead letters, read from the inverted index in `tables::list_index`.
//!
//! The index has a posting list for each *class* (such as a status) and *facet* (such as a store). It only narrows the candidates, and each
//! is then tested against the whole query. A reader blocks `apply`, so one call does bounded work and says where to resume.

mod holds;
mod items;
mod letters;
mod orders;
mod rows;
mod text;
mod transfers;
mod validator;

pub use holds::{HoldCursor, HoldFilter};
pub use letters::{LetterGroupQuery, LetterGroupView};
pub(crate) use orders::OrderIndex;
pub use orders::{OrderQuery, OrderSelection};
pub use rows::RowFilter;
pub use text::{SearchText, fold};
pub use transfers::TransferFilter;
pub use validator::ListValidator;

use std::ops::RangeInclusive;

use crate::collections::slot::Slot;
use crate::tables::list_index::{Condition, Facet, Postings, merge, merge_descending};
use crate::tables::{Hold, RowSlot};
use crate::{Inventory, ItemId, Owner, StoreId, UtcMillis};

/// The number of records that one call examines, which takes about a millisecond.
const MAX_EXAMINED: usize = 4096;

/// The number of index updates after which one call stops catching up with changed records. They take about two milliseconds.
const MAX_INDEXED_FACETS: usize = 8192;

/// The result of examining a part of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Scan<T, C = u64> {
    /// The matching records, each with the cursor that continues after it.
    pub items: Vec<(C, T)>,
    /// The cursor after the last examined record, or `None` if the list has ended.
    pub resume: Option<C>,
    /// The number of records, lines and rows that were examined.
    pub examined: usize,
}

impl<T, C> Scan<T, C> {
    /// A part of a list with these matching records, which continues after `resume`.
    #[must_use]
    pub const fn new(items: Vec<(C, T)>, resume: Option<C>) -> Self {
        Self { items, resume, examined: 0 }
    }
}

/// Where a list is read from, and in which direction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum ListStart {
    /// The records after this cursor, oldest first.
    After(u64),
    /// The records before this cursor, newest first.
    Before(u64),
}

impl ListStart {
    fn read<S: Slot>(self, lists: Vec<&Postings<u64, S>>, limit: usize) -> Vec<(u64, S)> {
        match self {
            Self::After(cursor) => merge(lists, cursor).take(limit).collect(),
            Self::Before(cursor) => merge_descending(lists, cursor).take(limit).collect(),
        }
    }
}

/// Collects the results of `matching` until there are `limit` of them or the work budget of one call is spent.
fn scan<T, C: Copy, S>(
    records: impl Iterator<Item = (C, S)>,
    limit: usize,
    mut matching: impl FnMut(S) -> Option<T>,
) -> Scan<T, C> {
    scan_by_lines(records, limit, |ix| (1, matching(ix)))
}

/// Like [`scan`], but `matching` also returns the cost of each record, in lines, which is charged to the work budget.
fn scan_by_lines<T, C: Copy, S>(
    records: impl Iterator<Item = (C, S)>,
    limit: usize,
    mut matching: impl FnMut(S) -> (usize, Option<T>),
) -> Scan<T, C> {
    let (mut items, mut examined) = (Vec::new(), 0);
    for (cursor, ix) in records {
        let (lines, item) = matching(ix);
        examined += lines.max(1);
        items.extend(item.map(|item| (cursor, item)));
        if items.len() >= limit || examined >= MAX_EXAMINED {
            return Scan { items, resume: Some(cursor), examined };
        }
    }
    Scan { items, resume: None, examined }
}

fn owned_by(owner: &Owner) -> Condition {
    vec![Facet::owner(owner).only()]
}

fn is_owned_by(hold: &Hold, wanted: &Owner, ignores_case: bool) -> bool {
    hold.owner.as_ref().is_some_and(|owner| is_same_id(owner.as_str(), wanted.as_str(), ignores_case))
}

fn is_same_id(one: &str, other: &str, ignores_case: bool) -> bool {
    one == other || (ignores_case && one.to_lowercase() == other.to_lowercase())
}

/// The index condition for records dated before `time`. Periods are coarse, so it also selects some later ones.
fn dated_before(time: UtcMillis) -> Condition {
    vec![Facet::Period(i32::MIN)..=Facet::period(time)]
}

impl Inventory {
    fn row_facet(&self, ix: RowSlot) -> Facet {
        let row = self.rows.get(ix);
        Facet::Row { item: row.item, store: row.store, group: 0 }
    }

    /// The index facets of a hold: its owner, and the store and row of each line. With `only_reserved`, ended lines are left out.
    fn hold_facets(&self, hold: &Hold, only_reserved: bool) -> impl Iterator<Item = Facet> {
        let lines = hold.lines.iter().filter(move |line| !only_reserved || line.reserved > 0);
        let facets =
            lines.flat_map(|line| [Facet::Store(self.rows.get(line.row).store), self.row_facet(line.row)]);
        facets.chain(hold.owner.as_ref().map(Facet::owner))
    }

    /// The index condition for records in any of `stores`. `facets` maps an interned store to the range of facets to read.
    fn in_stores(&self, stores: &[StoreId], facets: impl Fn(u32) -> RangeInclusive<Facet>) -> Condition {
        stores.iter().filter_map(|store| self.stores.find(store.as_str()).map(&facets)).collect()
    }

    /// The index condition for records on a row of `item` in one of `stores`, or `None` if neither filter is set.
    fn on_rows(&self, stores: Option<&[StoreId]>, item: Option<&ItemId>) -> Option<Condition> {
        Some(match (stores, item.map(|item| self.items.find(item.as_str()))) {
            (None, None) => return None,
            // No store has ever had the item, and an empty condition matches nothing.
            (_, Some(None)) => Vec::new(),
            (Some(stores), None) => self.in_stores(stores, |store| Facet::Store(store).only()),
            (Some(stores), Some(Some(item))) => {
                self.in_stores(stores, |store| Facet::rows(item, store, store))
            }
            (None, Some(Some(item))) => vec![Facet::rows(item, 0, u32::MAX)],
        })
    }

    /// Returns a predicate: whether a hold has a line for `item` in one of `stores`. With `only_reserved`, it must reserve stock.
    fn line_test(
        &self,
        stores: Option<&[StoreId]>,
        item: Option<&ItemId>,
        only_reserved: bool,
    ) -> impl Fn(&Hold) -> bool + use<'_> {
        let is_wanted = self.row_test(stores, item);
        // An emptied cart has no open line, so it is listed only if there is no filter on lines.
        let is_unfiltered = stores.is_none() && item.is_none();
        move |hold| {
            is_unfiltered
                || hold.lines.iter().any(|line| (!only_reserved || line.reserved > 0) && is_wanted(line.row))
        }
    }

    /// Returns a predicate: whether a row belongs to one of `stores` and to `item`. A filter that is `None` accepts every row.
    fn row_test(
        &self,
        stores: Option<&[StoreId]>,
        item: Option<&ItemId>,
    ) -> impl Fn(RowSlot) -> bool + use<'_> {
        let stores = stores.map(|stores| {
            let mut numbers: Vec<u32> =
                stores.iter().filter_map(|store| self.stores.find(store.as_str())).collect();
            numbers.sort_unstable();
            numbers
        });
        let item = item.map(|item| self.items.find(item.as_str()));
        move |ix| {
            stores.as_ref().is_none_or(|stores| stores.binary_search(&self.rows.get(ix).store).is_ok())
                && item.is_none_or(|item| item == Some(self.rows.get(ix).item))
        }
    }
}
