//! The list of holds, which includes carts and blocks.
//!
//! There are two indexes. `apply` maintains the one of open blocks and order holds. The *lazy* one has the others, such as carts, and is
//! updated only when a list needs it, so that reserving does not pay for it.

use std::fmt;
use std::str::FromStr;
use std::sync::MutexGuard;

use super::{MAX_INDEXED_FACETS, is_owned_by, owned_by, scan_by_lines};
use crate::tables::holds::{HoldListKey, HoldSortKey};
use crate::tables::list_index::{Classes, Facet, ListIndex, Listing, merge};
use crate::tables::{Hold, HoldSlot, RowSlot};
use crate::{ClusterTime, HoldKind, HoldStatus, HoldView, Inventory, ItemId, Owner, Scan, StoreId};

const KINDS: [HoldKind; 3] = [HoldKind::Reservation, HoldKind::Committed, HoldKind::Block];

/// The bit in the list index for holds with this status and kind.
const fn class(status: HoldStatus, kind: HoldKind) -> Classes {
    1 << (status as usize * KINDS.len() + kind as usize)
}

/// Selects holds. An open hold matches by the lines that still reserve stock, and an ended one by all its lines.
#[derive(Debug, Clone, Copy, Default)]
#[non_exhaustive]
pub struct HoldFilter<'a> {
    /// The hold's status. `None` selects open holds, like [`HoldStatus::Held`].
    pub status: Option<HoldStatus>,
    /// The hold's kind. With `None`, [`HoldStatus::Confirmed`] selects sales and not written-off blocks.
    pub kind: Option<HoldKind>,
    /// The hold has a line in one of these stores.
    pub stores: Option<&'a [StoreId]>,
    /// That line is for this item.
    pub item: Option<&'a ItemId>,
    /// The hold has this owner.
    pub owner: Option<&'a Owner>,
    /// Whether `owner` matches in any case.
    pub ignores_case: bool,
}

impl HoldFilter<'_> {
    fn is_open(&self) -> bool {
        self.status.is_none_or(|status| status == HoldStatus::Held)
    }

    /// The index classes that the filter's status and kind select. Written-off blocks are included only if `kind` asks for blocks.
    fn classes(&self) -> Classes {
        let status = self.status.unwrap_or(HoldStatus::Held);
        let is_written_off = |kind| kind == HoldKind::Block && status == HoldStatus::Confirmed;
        let kinds = KINDS
            .into_iter()
            .filter(|&kind| self.kind.map_or(!is_written_off(kind), |wanted| wanted == kind));
        kinds.map(|kind| class(status, kind)).sum()
    }
}

/// A position in a list of holds. Open holds are ordered by deadline, with undated ones last, and ended holds by when they ended.
/// A hold that is extended between two pages can therefore appear again, but none is skipped.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct HoldCursor {
    at: u64,
    made_seq: u64,
}

impl fmt::Display for HoldCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.at, self.made_seq)
    }
}

impl FromStr for HoldCursor {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parse = |(at, made_seq): (&str, &str)| {
            Some(Self { at: at.parse().ok()?, made_seq: made_seq.parse().ok()? })
        };
        text.split_once('-').and_then(parse).ok_or("after must be the value of next from the previous page")
    }
}

impl Inventory {
    /// Up to `limit` matching holds, in the order that [`HoldCursor`] describes.
    #[must_use]
    pub fn scan_holds(
        &self,
        filter: &HoldFilter<'_>,
        after: Option<HoldCursor>,
        limit: usize,
    ) -> Scan<HoldView, HoldCursor> {
        self.scan_holds_as(filter, after, limit, |hold| self.hold_view(hold))
    }

    /// Counts the matching holds in the next part of the list, and returns where to resume.
    #[must_use]
    pub fn count_holds(
        &self,
        filter: &HoldFilter<'_>,
        after: Option<HoldCursor>,
    ) -> (u64, Option<HoldCursor>) {
        if let Some(total) = after.is_none().then(|| self.indexed_total(filter)).flatten() {
            return (total as u64, None);
        }
        let Scan { items, resume, .. } = self.scan_holds_as(filter, after, usize::MAX, |_| ());
        (items.len() as u64, resume)
    }

    /// The open blocks and order holds that reserve units of `row`, in list order. Carts are indexed lazily and not included.
    pub(crate) fn indexed_holds_on(&self, row: RowSlot) -> impl Iterator<Item = HoldSlot> {
        let (open, on_row) = (HoldFilter::default().classes(), vec![self.row_facet(row).only()]);
        let slots =
            merge(self.holds.lists.candidates(open, &[on_row]), (ClusterTime(0), 0)).map(|(_, ix)| ix);
        slots.filter(move |&ix| self.holds.get(ix).reserved_on(row) > 0)
    }

    /// Scans for matching holds and maps each with `view`. Candidates come from the index if it is usable, else from the table.
    fn scan_holds_as<T>(
        &self,
        filter: &HoldFilter<'_>,
        after: Option<HoldCursor>,
        limit: usize,
        view: impl Fn(&Hold) -> T,
    ) -> Scan<T, HoldCursor> {
        let HoldCursor { at, made_seq } = after.unwrap_or_default();
        let at = ClusterTime(at);
        let classes = filter.classes();
        let start = HoldSortKey { at, made_seq, ix: HoldSlot::MAX };
        let lazy = self.lazy_lists_for(filter);
        let split = |key: HoldSortKey| ((key.at, key.made_seq), key.ix);
        let candidates: Box<dyn Iterator<Item = (HoldListKey, HoldSlot)>> = match &lazy {
            Some(lazy) => {
                let conditions = [filter.owner.map(owned_by), self.on_rows(filter.stores, filter.item)];
                let conditions = Vec::from_iter(conditions.into_iter().flatten());
                let lists = [&self.holds.lists, &**lazy].map(|index| index.candidates(classes, &conditions));
                Box::new(merge(lists.concat(), (at, made_seq)))
            }
            None if filter.is_open() => Box::new(self.holds.open_after(start).map(split)),
            None => Box::new(self.holds.ended_after(start).map(split)),
        };
        let has_line = self.line_test(filter.stores, filter.item, filter.is_open());
        let candidates = candidates.map(|((at, made_seq), ix)| (HoldCursor { at: at.0, made_seq }, ix));
        scan_by_lines(candidates, limit, |ix| {
            let hold = self.holds.get(ix);
            // The hold of a transfer request is not listed. It has no deadline, so holds with one need no look-up.
            let is_match = classes & class(hold.status(), hold.kind) != 0
                && filter.owner.is_none_or(|owner| is_owned_by(hold, owner, filter.ignores_case))
                && has_line(hold)
                && (hold.deadline().is_some() || !self.is_request_hold(hold.id));
            (hold.lines.len(), is_match.then(|| view(hold)))
        })
    }

    /// Counts the matching holds from the index alone, or returns `None` if a scan is needed. The filter must map to exactly one facet. An
    /// owner's facet is a hash that can collide, and the holds of transfer requests are indexed like carts.
    fn indexed_total(&self, filter: &HoldFilter<'_>) -> Option<usize> {
        let may_have_carts = filter.is_open() && filter.kind.is_none_or(|kind| kind == HoldKind::Reservation);
        if may_have_carts && self.transfers.has_open_requests() {
            return None;
        }
        let facet = match (filter.owner, self.on_rows(filter.stores, filter.item).as_deref()) {
            (None, None) => Facet::All,
            (None, Some([facets])) if facets.start() == facets.end() => *facets.start(),
            _ => return None,
        };
        let classes = filter.classes();
        Some(self.lazy_lists_for(filter)?.count(classes, facet) + self.holds.lists.count(classes, facet))
    }

    /// Brings the lazily updated index up to date for `filter` and locks it. Returns `None` if the caller should walk the table instead:
    /// every open hold matches, or the backlog of changes is too large for one call. Listing thus progresses under load.
    fn lazy_lists_for(
        &self,
        filter: &HoldFilter<'_>,
    ) -> Option<MutexGuard<'_, ListIndex<HoldListKey, HoldSlot>>> {
        if filter.is_open()
            && matches!(filter, HoldFilter { kind: None, stores: None, item: None, owner: None, .. })
        {
            return None;
        }
        let of_ended = !filter.is_open();
        let is_needed = filter
            .kind
            .is_none_or(|kind| kind == HoldKind::Reservation || (of_ended && kind == HoldKind::Committed));
        let (mut lists, mut work) = (self.holds.lazy_lists(of_ended), 0);
        while is_needed && let Some(ix) = lists.changed.pop() {
            let hold = self
                .holds
                .slot(ix)
                .filter(|hold| hold.is_listed_lazily() && hold.ended_by.is_some() == of_ended);
            work += lists.set(ix, hold.map(|hold| self.hold_listing(hold))).max(1);
            if work >= MAX_INDEXED_FACETS {
                return None;
            }
        }
        Some(lists)
    }

    /// The sort key, classes and facets under which the list index stores a hold.
    pub(crate) fn hold_listing(&self, hold: &Hold) -> Listing<HoldListKey> {
        Listing::new(
            hold.list_key(),
            class(hold.status(), hold.kind),
            self.hold_facets(hold, hold.ended_by.is_none()),
        )
    }
}
