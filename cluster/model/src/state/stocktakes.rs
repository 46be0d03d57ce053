//! Reads stocktakes and their lines. A *tally* is one counter's quantity of an item, and *posting* books the sums as counts.
//!
//! A line's variance depends on what has moved since its count, which only the ledger knows. As for any late count, the state yields a
//! query, and the caller runs it without holding the lock.
//!
//! A later count of a row supersedes its tallies. The exception is a *repetition*: an imported count that only restates the balance,
//! without anyone having looked at the shelf. If only repetitions follow a tally, the leader withdraws them before it books the count.

use std::iter::successors;
use std::ops::Bound;

use crate::tables::stocktakes::{LateStage, Stocktake};
use crate::tables::{Row, signed};
use crate::version::Rules;
use crate::{
    CountLookup, CountQuery, CountResult, Counter, Inventory, ItemId, LineCursor, Moment, Record, Repetition,
    RowHistory, RunId, Scan, Seq, StocktakeId, StocktakeLine, StocktakeStatus, StocktakeView, StoreId, Tally,
    UtcMillis,
};

/// The number of items, tallies or stocktakes that one call examines, which takes about a millisecond.
const MAX_EXAMINED: usize = 1024;

/// When the counting began, if that was before the stocktake was opened. It follows the tallies until posting fixes it.
pub fn early_count_time(stocktake: &Stocktake, rules: Rules) -> Option<UtcMillis> {
    if stocktake.header.status == StocktakeStatus::Open && rules.zeroing_follows_tallies {
        stocktake.first_early_tally()
    } else {
        stocktake.counted_at
    }
}

/// The count that posting books for an item.
#[derive(Clone, Copy)]
pub struct PlannedCount {
    /// The sum of its tallies, or `None` for an uncounted row.
    pub tallied: Option<u64>,
    pub occurred: Moment,
}

impl PlannedCount {
    /// Sums an item's tallies and dates the count: at the last tally on the sales floor, because sales happen there, otherwise at the last
    /// tally. An uncounted row is dated at the start of the counting, so that goods which have arrived since then are kept.
    pub fn of(stocktake: &Stocktake, item: &ItemId, rules: Rules) -> Self {
        Self::of_tallies(stocktake, item, &Vec::from_iter(stocktake.tallies_of(item)), rules)
    }

    /// Like [`Self::of`], for a caller that has already collected the item's `tallies`.
    fn of_tallies(stocktake: &Stocktake, item: &ItemId, tallies: &[Tally], rules: Rules) -> Self {
        let is_on_floor = |tally: &Tally| {
            tally.place.as_ref().is_some_and(|place| {
                place.is_sales_floor()
                    || (rules.sales_floor_is_translated && place.is_translated_sales_floor())
            })
        };
        let decisive = tallies.iter().max_by_key(|tally| (is_on_floor(tally), tally.occurred));
        let began =
            early_count_time(stocktake, rules).map_or(stocktake.header.opened, |at| Moment { at, seq: None });
        let occurred = decisive.map_or(began, |tally| tally.occurred);
        // Late tallies correct an earlier count, which would supersede a count dated before it.
        let earliest = stocktake.late().get(item).and_then(|late| late.earlier_count);
        Self {
            tallied: decisive.map(|_| tallies.iter().map(|tally| tally.qty).sum()),
            occurred: earliest.map_or(occurred, |earliest| earliest.max(occurred)),
        }
    }

    /// The quantity to book, given the row's net change after the count. A row without tallies counts as 0, unless goods have left since:
    /// if the change is -3, it must have had 3.
    pub fn counted(self, changed_after: i64) -> u64 {
        self.tallied.unwrap_or_else(|| changed_after.min(0).unsigned_abs())
    }
}

/// A line of a stocktake that has yet to be compared with the ledger.
pub struct LineQuery {
    line: StocktakeLine,
    planned: PlannedCount,
    count: CountQuery,
    /// The run whose agreement has the row's latest count, if one does.
    agreed_with: Option<RunId>,
    /// Like `count`, but ignoring the row's agreements. `None` if repetitions supersede this line like any other count.
    booked: Option<CountQuery>,
    /// The look-ups at the first tally and at the last, if their times differ.
    span: Option<Box<[CountQuery; 2]>>,
    /// The look-up of the store's oldest row, if this row is uncounted and the counting preceded the opening.
    oldest_row: Option<Box<CountQuery>>,
}

/// A part of a stocktake's lines.
#[non_exhaustive]
pub struct LineScan {
    /// The lines, each with the cursor that continues after it.
    pub lines: Vec<(LineCursor, LineQuery)>,
    /// The cursor that continues after this part, or `None` at the end.
    pub resume: Option<LineCursor>,
}

impl LineQuery {
    /// The line's item.
    #[must_use]
    pub const fn item(&self) -> &ItemId {
        &self.line.item
    }

    /// Whether posting has processed the item: it has a result, or waits for a supervisor.
    #[must_use]
    pub const fn is_posted(&self) -> bool {
        self.line.result.is_some() || self.line.held
    }

    /// Runs the look-up that booking the item's count needs. Only `read` fails.
    pub fn lookup<E>(&self, mut read: impl FnMut(Seq) -> Result<Record, E>) -> Result<CountLookup, E> {
        let mut lookup = self.count.run(&mut read)?;
        if let CountLookup::Past(past) = &mut lookup
            && self.is_new_stock(&mut read)?
        {
            past.history = RowHistory::CreatedLater;
        }
        Ok(lookup)
    }

    /// Whether this is an uncounted row that began with stock after the counting, which zeroing leaves alone. In a store whose rows are
    /// all newer than the count, opening stock is the old system's balance, and the count corrects it.
    fn is_new_stock<E>(&self, read: &mut impl FnMut(Seq) -> Result<Record, E>) -> Result<bool, E> {
        let Some(oldest_row) = &self.oldest_row else { return Ok(false) };
        Ok(self.count.later_opening(read)?.is_some_and(|units| units > 0)
            && oldest_row.later_opening(read)?.is_none())
    }

    /// If this line is superseded only by repetitions, returns the latest of them, which the leader must withdraw first.
    pub fn repetition<E>(
        &self,
        mut read: impl FnMut(Seq) -> Result<Record, E>,
    ) -> Result<Option<Repetition>, E> {
        let agreed = self.agreed_with.map(Repetition::Agreed);
        let Some(booked) = &self.booked else { return Ok(None) };
        if self.is_new_stock(&mut read)? {
            return Ok(None);
        }
        // If no count with a movement is later, only an agreement (an import that matched the balance) can be, and that is a repetition.
        if !booked.is_superseded() {
            return Ok(agreed.filter(|_| self.count.is_superseded()));
        }
        Ok(booked.latest_repetition(&mut read)?.map(|seq| agreed.unwrap_or(Repetition::Booked(seq))))
    }

    /// The line to show if the ledger records that it needs have been trimmed. Without a result, it is marked as failed.
    #[must_use]
    pub fn out_of_reach(&self) -> StocktakeLine {
        StocktakeLine { result: self.line.result.or(Some(CountResult::Failed)), ..self.line.clone() }
    }

    /// Completes the line with its expected quantity and variance, or marks it as superseded or failed. `read` reads the ledger.
    pub fn run<E>(&self, mut read: impl FnMut(Seq) -> Result<Record, E>) -> Result<StocktakeLine, E> {
        let mut line = self.line.clone();
        if let Some([first, last]) = self.span.as_deref() {
            let changes = first.changed_after(&mut read)?.zip(last.changed_after(&mut read)?);
            line.moved = changes.map_or(0, |(first, last)| first.saturating_sub(last));
        }
        if line.result.is_some() {
            return Ok(line);
        }
        if self.is_new_stock(&mut read)?
            || (self.count.is_superseded() && self.repetition(&mut read)?.is_none())
        {
            line.result = Some(CountResult::Superseded);
        } else if let Some(changed_after) = self.count.changed_after(&mut read)? {
            let expected = line.on_hand.saturating_sub(changed_after);
            let counted = signed(self.planned.counted(changed_after));
            (line.expected, line.variance) = (Some(expected), Some(counted.saturating_sub(expected)));
        } else {
            line.result = Some(CountResult::Failed);
        }
        Ok(line)
    }
}

impl Inventory {
    /// A stocktake, without its lines.
    #[must_use]
    pub fn stocktake(&self, id: StocktakeId) -> Option<StocktakeView> {
        self.stocktakes.get(id).map(|stocktake| stocktake.header.clone())
    }

    /// The version for a conditional posting, from model version 9 on. It changes with the stocktake's tallies and progress.
    #[must_use]
    pub fn stocktake_version(&self, id: StocktakeId) -> Option<u64> {
        let stocktake = self.stocktakes.get(id)?;
        self.rules().transfer_and_stocktake_versions.then(|| stocktake.version())
    }

    /// The category that a stocktake covers, if that is its scope.
    #[must_use]
    pub fn stocktake_category(&self, id: StocktakeId) -> Option<&crate::Reference> {
        self.stocktakes.get(id)?.category.as_ref()
    }

    /// Whether the stocktake is blind: the counters are not shown the expected quantities.
    #[must_use]
    pub fn is_stocktake_blind(&self, id: StocktakeId) -> bool {
        self.stocktakes.get(id).is_some_and(|stocktake| stocktake.is_blind)
    }

    /// A stocktake's counters, in the order of their ids.
    pub fn stocktake_counters(&self, id: StocktakeId) -> impl Iterator<Item = &Counter> {
        self.stocktakes.get(id).into_iter().flat_map(|stocktake| stocktake.counters().values())
    }

    /// The number of a stocktake's items whose late tallies wait for a supervisor.
    #[must_use]
    pub fn held_stocktake_items(&self, id: StocktakeId) -> u64 {
        self.stocktakes.get(id).map_or(0, Stocktake::held_items)
    }

    /// The stocktakes whose ids follow `after`, in the order of their ids.
    pub fn stocktakes(&self, after: Option<StocktakeId>) -> impl Iterator<Item = &StocktakeView> {
        let later = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        self.stocktakes.all().range(later).map(|(_, stocktake)| &stocktake.header)
    }

    /// A store's stocktakes, in the order of their ids.
    pub fn stocktakes_of(&self, store: &StoreId) -> impl Iterator<Item = &StocktakeView> {
        self.stocktakes.of_store(store, None).filter_map(|id| Some(&self.stocktakes.get(id)?.header))
    }

    /// A hash of a store's stocktakes and their lines, which is the same on all members. It is 0 if there are none.
    #[must_use]
    pub fn stocktakes_digest(&self, store: &StoreId) -> u128 {
        let stocktakes = self.stocktakes.of_store(store, None).filter_map(|id| self.stocktakes.get(id));
        stocktakes.map(Stocktake::digest).fold(0, u128::wrapping_add)
    }

    /// Examines a bounded part of the stocktakes of `stores`, or of all, and returns up to `limit` results of `select`.
    pub fn scan_stocktakes<T>(
        &self,
        stores: Option<&[StoreId]>,
        after: Option<StocktakeId>,
        limit: usize,
        select: impl Fn(&StocktakeView) -> Option<T>,
    ) -> Scan<T, StocktakeId> {
        let mut ids: Vec<StocktakeId> = match stores {
            Some(stores) => stores
                .iter()
                .flat_map(|store| self.stocktakes.of_store(store, after).take(MAX_EXAMINED))
                .collect(),
            None => self.stocktakes(after).take(MAX_EXAMINED).map(|view| view.id).collect(),
        };
        ids.sort_unstable();
        ids.dedup();
        let mut items = Vec::new();
        for (examined, id) in (1..).zip(ids) {
            let selected = self.stocktakes.get(id).and_then(|stocktake| select(&stocktake.header));
            items.extend(selected.map(|item| (id, item)));
            if items.len() >= limit || examined == MAX_EXAMINED {
                return Scan::new(items, Some(id));
            }
        }
        Scan::new(items, None)
    }

    /// The stocktakes whose counts the leader has to book.
    #[must_use]
    pub fn posting_stocktakes(&self) -> Vec<StocktakeId> {
        self.stocktakes.posting().iter().copied().collect()
    }

    /// The line of one item, if it is tallied or is an uncounted row.
    #[must_use]
    pub fn stocktake_line(&self, id: StocktakeId, item: &ItemId) -> Option<LineQuery> {
        let stocktake = self.stocktakes.get(id).filter(|stocktake| self.has_line(stocktake, item))?;
        Some(self.line_query(stocktake, item))
    }

    /// Up to `limit` lines after the cursor. Tallied items come first, then uncounted rows, and one call returns only one kind. The result
    /// can be empty before the end, so continue until `resume` is `None`.
    #[must_use]
    pub fn scan_stocktake(&self, id: StocktakeId, after: &LineCursor, limit: usize) -> LineScan {
        let mut scan = LineScan { lines: Vec::new(), resume: None };
        let Some(stocktake) = self.stocktakes.get(id) else { return scan };
        let candidates: Box<dyn Iterator<Item = (LineCursor, Option<ItemId>)>> = match after {
            LineCursor::Counted(after) => {
                scan.resume = Some(LineCursor::Uncounted(None));
                let items =
                    successors(stocktake.next_item(after.as_ref()), |item| stocktake.next_item(Some(item)));
                Box::new(items.map(|item| {
                    (LineCursor::Counted(Some(item.clone())), stocktake.is_counted(&item).then_some(item))
                }))
            }
            LineCursor::Uncounted(after) => Box::new(self.rows_after(stocktake, *after).map(|row| {
                let item = self.is_uncounted(stocktake, row).then(|| self.items.text(row.item).clone());
                (LineCursor::Uncounted(Some(row.number.get())), item)
            })),
        };
        let mut examined = 0;
        for (cursor, item) in candidates {
            let query = item.map(|item| self.line_query(stocktake, &item));
            examined += query.as_ref().map_or(1, |query| query.line.tallies.len().max(1));
            scan.lines.extend(query.map(|query| (cursor.clone(), query)));
            if scan.lines.len() >= limit || examined >= MAX_EXAMINED {
                scan.resume = Some(cursor);
                break;
            }
        }
        scan
    }

    /// Whether the item is tallied or is an uncounted row.
    pub(crate) fn has_line(&self, stocktake: &Stocktake, item: &ItemId) -> bool {
        let row = || self.find_row(&stocktake.header.store, item).map(|ix| self.rows.get(ix));
        stocktake.is_counted(item) || row().is_some_and(|row| self.is_uncounted(stocktake, row))
    }

    /// Whether every row that the stocktake covers and nobody has tallied has its result.
    pub(crate) fn are_uncounted_rows_posted(&self, stocktake: &Stocktake) -> bool {
        // One pass over the results takes a fraction of the time of a look-up for each row.
        let mut is_posted = vec![false; self.items.len()];
        for item in stocktake.posted_items().filter_map(|item| self.items.find(item)) {
            is_posted[item as usize] = true;
        }
        self.rows_after(stocktake, None)
            .all(|row| is_posted[row.item as usize] || !self.is_uncounted(stocktake, row))
    }

    /// Whether the stocktake should have counted `row` but has no tally for it. Rows that were created after it opened, and rows that are
    /// retired and empty, are exempt.
    fn is_uncounted(&self, stocktake: &Stocktake, row: &Row) -> bool {
        let (header, item) = (&stocktake.header, self.items.text(row.item));
        !header.lines_removed
            && row.number.get() < header.first_new_row
            && stocktake.covers(item)
            && !stocktake.is_counted(item)
            // Withdrawing its tallies after the review must not get a row zeroed.
            && !stocktake.late().contains_key(item)
            && (!row.retired || row.on_hand() != 0 || stocktake.result(item).is_some())
    }

    fn rows_after(&self, stocktake: &Stocktake, after: Option<u64>) -> impl Iterator<Item = &Row> + use<'_> {
        self.store_rows_after(&stocktake.header.store, after).map(|(_, ix)| self.rows.get(ix))
    }

    /// Builds an item's line from the state, with the ledger look-ups that [`LineQuery::run`] needs to complete it.
    fn line_query(&self, stocktake: &Stocktake, item: &ItemId) -> LineQuery {
        let mut tallies: Vec<Tally> = stocktake.tallies_of(item).collect();
        let store = &stocktake.header.store;
        let row = self.find_row(store, item);
        let planned = PlannedCount::of_tallies(stocktake, item, &tallies, self.rules());
        let query = |moment: Moment| self.row_query(store, item, Some(moment.at), moment.seq);
        tallies.sort_by_key(|tally| tally.occurred);
        let ends = tallies.first().zip(tallies.last()).map(|(first, last)| [first.occurred, last.occurred]);
        let result = stocktake.current_result(item);
        let (expected, variance) = match result {
            Some(CountResult::Booked { expected, variance, .. }) => (Some(expected), Some(variance)),
            Some(CountResult::Superseded | CountResult::Failed) | None => (None, None),
        };
        let is_early = planned.occurred.at < stocktake.header.opened.at;
        let line = StocktakeLine {
            item: item.clone(),
            name: self.catalog.get(item).and_then(|entry| entry.name),
            tallies,
            counted: planned.tallied,
            counted_at: (planned.tallied.is_some() || is_early).then_some(planned.occurred.at),
            on_hand: row.map_or(0, |ix| self.rows.get(ix).on_hand()),
            expected,
            variance,
            moved: 0,
            result,
            held: stocktake.late_stage(item) == LateStage::Held,
        };
        let span = ends.filter(|[first, last]| first != last).map(|ends| Box::new(ends.map(query)));
        let agreed_with = row.and_then(|ix| self.latest_agreement(ix)).map(|it| self.agreements.get(it).run);
        let booked = (planned.tallied.is_some() || stocktake.ignores_repetitions)
            .then(|| self.slot_query(row, Some(planned.occurred.at), planned.occurred.seq));
        let oldest_row = (is_early && planned.tallied.is_none()).then(|| {
            let oldest = self.store_rows_after(store, None).next().map(|(_, ix)| ix);
            Box::new(self.slot_query(oldest, Some(planned.occurred.at), None))
        });
        LineQuery { line, planned, count: query(planned.occurred), agreed_with, booked, span, oldest_row }
    }
}
