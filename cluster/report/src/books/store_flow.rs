//! Takes a store's rows from their current balances back to a past period. The reports on stock value, on items and on a period
//! in money all come from here, and so do a closed period's totals.

use std::collections::HashMap;
use std::ops::RangeInclusive;

use holdfast_api::{ItemMovements, MoneyTotals, PeriodValue, StorePeriod, entry_or_blank};
use holdfast_model::{CatalogItem, Inventory, ItemId, Seq, StoreId, TaggedItem, UtcMillis};

use super::opening::OPENING_TIME;
use super::postings::{Column, Detail, ON_HAND, Posting};
use super::row_books::{Price, RowBooks};
use super::{Averages, Block, Condensed, PostingSource, RowPeriod};
use crate::valuation::{money, split};

/// The period of a [`StoreFlow`].
#[derive(Debug, Clone)]
pub struct PeriodQuery {
    /// For the balances at one time, the period starts right after its end.
    pub times: RangeInclusive<UtcMillis>,
    /// If set, the ledger's later records are left out.
    pub as_of: Option<Seq>,
    /// If the period follows a closed one, the last record that that includes.
    pub closed_as_of: Option<Seq>,
}

impl From<RangeInclusive<UtcMillis>> for PeriodQuery {
    fn from(times: RangeInclusive<UtcMillis>) -> Self {
        Self { times, as_of: None, closed_as_of: None }
    }
}

struct RowFlow {
    books: RowBooks,
    /// The last record that its current balances include.
    through: Seq,
    /// The earliest time and the earliest record among its other postings.
    first: Option<(UtcMillis, Seq)>,
    /// Its [`Column::Created`] postings, which wait until `first` is known.
    creations: Vec<Posting>,
    /// When a rename created it, with which record, and from the row at which position.
    renamed: Option<(UtcMillis, Seq, usize)>,
}

/// The flows of a store's rows. Load them first, and then read the postings.
pub struct StoreFlow {
    store: StoreId,
    query: PeriodQuery,
    rows: Vec<RowFlow>,
    positions: HashMap<ItemId, usize>,
    /// Whether a row that began in or after the period may have postings from before it.
    needs_earlier: bool,
}

impl StoreFlow {
    /// Starts without rows.
    #[must_use]
    pub fn new(store: StoreId, query: PeriodQuery) -> Self {
        Self { store, query, rows: Vec::new(), positions: HashMap::new(), needs_earlier: false }
    }

    /// Loads up to `limit` further rows, including removed ones. Returns whether there may be more.
    pub fn load(&mut self, inventory: &Inventory, limit: usize, averages: &Averages) -> bool {
        let (first, end) = (self.rows.len(), *self.query.times.end());
        for (item, on_hand, shipped) in inventory.rows_with_shipments(&self.store, first).take(limit) {
            let mut listed_as = item;
            while let TaggedItem { merged_into: Some(into), merged_at, .. } = inventory.own_tags(listed_as)
                && *merged_at <= Some(end)
            {
                listed_as = into;
            }
            let cost_owner = inventory.cost_owner(item);
            let row = RowPeriod {
                item: item.clone(),
                listed_as: listed_as.clone(),
                cost_owner: cost_owner.clone(),
                tags: valued_tags(inventory, item),
                figures: holdfast_api::ItemFigures::default(),
                in_transit: [0; 2],
                values: Vec::new(),
                lacks_cost: false,
                invoiced: [0; 2],
                first_change_at: None,
            };
            let now = [on_hand, shipped];
            let books = RowBooks::new(self.query.times.clone(), row, averages.cost(cost_owner), now);
            self.positions.insert(item.clone(), self.rows.len());
            let through = inventory.last_seq();
            self.rows.push(RowFlow { books, through, first: None, creations: Vec::new(), renamed: None });
        }
        self.rows.len() == first + limit
    }

    /// The last record that any row needs.
    #[must_use]
    pub fn through(&self) -> Seq {
        self.rows.last().map_or(Seq(0), |row| row.through)
    }

    /// Reads the postings, which must reach [`Self::through`], and returns the rows, oldest first.
    ///
    /// # Errors
    /// If `source` fails.
    pub fn read<S: PostingSource>(
        mut self,
        source: &S,
        averages: &mut Averages,
    ) -> Result<Vec<RowPeriod>, S::Error> {
        let (first, last) = (Block::of(*self.query.times.start()), Block::of(*self.query.times.end()));
        let Some(loaded) = self.rows.first().map(|row| row.through) else { return Ok(Vec::new()) };
        // The postings up to this record need no look at their record.
        let settled = self.query.as_of.map_or(loaded, |as_of| as_of.min(loaded));
        let settled_earlier = self.query.closed_as_of.map_or(settled, |closed| closed.min(settled));
        let conversions =
            Vec::from_iter(self.rows.iter().filter_map(|row| Some(row.books.row.tags.conversion?.after)));

        // Newest first, so that a rename is known before the postings that are dated before it.
        for block in source.blocks().into_iter().rev() {
            let is_usable = |Condensed { seqs, .. }: &Condensed| {
                let has_two_units =
                    conversions.iter().any(|after| (seqs.start()..seqs.end()).contains(&after));
                *seqs.end() <= if block < first { settled_earlier } else { settled } && !has_two_units
            };
            let mut after = Seq(0);
            if block < first && !self.needs_earlier && block != Block::of(OPENING_TIME) {
                after = settled_earlier;
            } else if (block < first || block > last)
                && let Some(condensed) = source.condensed(block)?.filter(is_usable)
            {
                after = *condensed.seqs.end();
                condensed.postings.into_iter().for_each(|posting| self.add(posting));
            }
            source.postings(block, after, |posting| self.add(posting))?;
        }
        let close = |mut row: RowFlow| {
            row.add_opening_stock();
            let average = averages.get_mut(&row.books.row.cost_owner);
            row.books.close(average)
        };
        Ok(self.rows.into_iter().map(close).collect())
    }

    fn add(&mut self, mut posting: Posting) {
        let Some(&position) = self.positions.get(&posting.item) else { return };
        let row = &mut self.rows[position];
        if let Some(conversion) = row.books.row.tags.conversion.filter(|it| posting.seq <= it.after) {
            posting.change = posting.change.saturating_mul(conversion.factor.cast_signed());
        }
        if posting.seq > row.through {
            return;
        }
        if self.query.as_of.is_some_and(|as_of| posting.seq > as_of) {
            return row.books.exclude(posting.change, posting.column);
        }
        self.add_to(position, posting);
    }

    fn add_to(&mut self, position: usize, mut posting: Posting) {
        let Posting { at, seq, column, change, .. } = posting;
        // Before its rename the row had the old id, so the units stay with that until then.
        if let Some((renamed_at, _, old)) =
            self.rows[position].renamed.filter(|&(time, by, _)| at < time && seq > by)
        {
            let moved = if column.account() == ON_HAND { Column::Corrected } else { Column::InTransit };
            let price = Price::Merged(self.rows[old].books.cost_at(renamed_at));
            self.rows[old].books.add(renamed_at, -change, moved, price);
            self.rows[position].books.add(renamed_at, change, moved, price);
            // Both ends of a transfer must value it alike, and the other one may have had the new id all along.
            if column.is_of_transfer() && self.rows[position].books.cost_at(at).is_some() {
                posting.detail.get_or_insert_with(|| Box::new(Detail::MergedFrom(posting.item.clone())));
            }
            return self.add_to(old, posting);
        }
        let (source, price) = match posting.detail.as_deref() {
            None => (None, Price::Own),
            Some(Detail::Invoice(cost)) => (None, Price::Invoice(*cost)),
            Some(Detail::MergedFrom(item)) => {
                let source = self.positions.get(item).copied();
                (source, source.map_or(Price::Own, |old| Price::Merged(self.rows[old].books.cost_at(at))))
            }
        };
        let (row, is_earlier) = (&mut self.rows[position], at < *self.query.times.start());
        match (column, price) {
            (Column::Renamed, _) => {
                row.renamed = source.map(|old| (at, seq, old));
                self.needs_earlier |= !is_earlier;
                return;
            }
            (Column::Created, _) => {
                self.needs_earlier |= !is_earlier && change != 0;
                return row.creations.push(posting);
            }
            (_, Price::Invoice(cost))
                if is_earlier && self.query.closed_as_of.is_some_and(|closed| seq > closed) =>
            {
                row.books.add_late_invoice(at, change, cost);
            }
            _ => row.books.add(at, change, column, price),
        }
        if column.account() == ON_HAND {
            row.first = Some(row.first.map_or((at, seq), |first| (first.0.min(at), first.1.min(seq))));
        }
    }
}

impl RowFlow {
    /// A row has its opening stock from the first thing that occurred on it, even if it was created later. One that is created again
    /// after its removal has it from then.
    fn add_opening_stock(&mut self) {
        self.creations.sort_by_key(|creation| creation.seq);
        let mut began = None;
        for creation in &self.creations {
            if creation.at != OPENING_TIME {
                let first = self.first.filter(|(_, seq)| began.is_none() && *seq > creation.seq);
                began = Some(first.map_or(creation.at, |(at, _)| at.min(creation.at)));
            }
            self.books.add(began.unwrap_or(OPENING_TIME), creation.change, Column::Created, Price::Own);
        }
    }
}

/// The fields by which the movements of `item` are valued. A merged item keeps its own costs and category, and has its target's unit.
fn valued_tags(inventory: &Inventory, item: &ItemId) -> TaggedItem {
    let (own, mut tags) = (inventory.own_tags(item), inventory.item_tags(item).clone());
    if own.merged_into.is_some() {
        tags.set_costs(inventory.own_tags(inventory.cost_owner(item)).costs());
        tags.category = own.category.clone().or(tags.category);
        if own.unit.is_some() {
            tags.conversion = own.conversion;
        }
    }
    tags
}

/// The entry of an item, or of the one that it was merged into, with the costs by which its own movements are valued.
#[must_use]
pub fn valued_entry(inventory: &Inventory, item: &ItemId) -> CatalogItem {
    let mut entry = entry_or_blank(inventory, item);
    entry.tagged = valued_tags(inventory, item);
    entry
}

/// Adds up a store's `rows` in money.
#[must_use]
pub fn store_period(store: StoreId, rows: &[RowPeriod]) -> StorePeriod {
    let mut sums = StorePeriod::new(store);
    rows.iter().for_each(|row| sums.add(&row.values, row.lacks_cost.into()));
    sums
}

/// Adds up the `rows` of each listed item, for a period that ends at `end`. Each line follows the position after its oldest row, and
/// lacks its name.
#[must_use]
pub fn item_lines(store: &StoreId, rows: Vec<RowPeriod>, end: UtcMillis) -> Vec<(u64, ItemMovements)> {
    let (mut items, mut positions) = (Vec::<(u64, RowPeriod, StorePeriod)>::new(), HashMap::new());
    for (cursor, mut row) in (1..).zip(rows) {
        let position = *positions.entry(row.listed_as.clone()).or_insert(items.len());
        let values = std::mem::take(&mut row.values);
        if let Some((_, sum, _)) = items.get_mut(position) {
            sum.figures.add(row.figures);
            if row.item == row.listed_as {
                sum.tags = row.tags;
            }
        } else {
            items.push((cursor, row, StorePeriod::new(store.clone())));
        }
        items[position].2.add(&values, 0);
    }
    let line = |(cursor, row, sums): (u64, RowPeriod, StorePeriod)| {
        let total = |amount: fn(&PeriodValue) -> i64| {
            let mut totals = MoneyTotals::default();
            sums.values.iter().for_each(|it| totals.add(&money(amount(it), it.currency)));
            split(totals.to_vec(), row.tags.cost_at(end).map(holdfast_model::Cost::currency))
        };
        let lost = total(|it| it.figures.lost.saturating_add(it.figures.lost_in_transit));
        let (closing, _) = total(|it| it.figures.closing);
        let mut entry = CatalogItem::new(row.listed_as);
        entry.tagged = row.tags;
        let mut line = ItemMovements::new(entry, row.figures);
        (line.closing_value, (line.lost_value, line.other_lost_values)) = (closing, lost);
        (cursor, line)
    };
    items.into_iter().map(line).collect()
}
