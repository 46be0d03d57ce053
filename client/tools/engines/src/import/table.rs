//! The usable rows of an input file, one per store and item. The file is read to its end before anything is sent, so a truncated
//! file changes nothing.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use holdfast_files::columns::{
    HELD_BACK, REPEATED_LINE, StatedSettings, StockLine, StockOutcome, StockReader, StockRow,
};
use holdfast_files::message::{Message, codes};
use holdfast_sdk::model::{ItemId, MAX_TOTAL, StoreId};

use super::catalog::CatalogTable;
use super::row::FileRow;
use crate::cluster::known_stores::{RefusedStore, StoreCheck};
use crate::output::failure::{CliResult, Failure};
use crate::output::row_name::RowId;

/// The rows of a file, with an index by store and item.
#[derive(Default)]
pub struct StockTable {
    /// The rows, in file order.
    pub rows: Vec<FileRow>,
    /// The number of records that hold no stock, by reason.
    pub skipped: BTreeMap<&'static str, u64>,
    /// The number of lines that were added to an earlier one.
    pub summed: u64,
    /// The rows that skipped records name.
    pub without_stock: Vec<RowId>,
    /// The number of each rejected line, and its row if the IDs can be read.
    pub rejected: Vec<(u64, Option<RowId>)>,
    /// The cells that the later lines of records would have as lines of their own. A stray quote hides rows there.
    pub continuation_cells: HashSet<String>,
    /// The items that have a rejected line, each with that line's store, or `None` if it may be meant for any. The other lines of such
    /// a row may state only a part of its goods, so nothing is written for it.
    pub incomplete: HashMap<ItemId, HashSet<Option<StoreId>>>,
    /// The items of the incomplete rows that had a usable line too.
    pub held_back: BTreeSet<ItemId>,
    /// The lots that the lines have named, each with the position of its row.
    lots: HashSet<(usize, u64)>,
    /// The digests of the usable lines, each plus the position of its row.
    digests: HashSet<u64>,
    /// The ID in the file of each row that it names by an alias.
    aliases: HashMap<RowId, ItemId>,
    /// The rows that the file names by two IDs, whose quantities may or may not be the same goods.
    named_twice: HashSet<RowId>,
    positions: HashMap<StoreId, HashMap<ItemId, usize>>,
}

impl StockTable {
    /// The rows that a rejected line, or one without stock, names.
    pub fn named_without_quantity(&self) -> impl Iterator<Item = &(StoreId, ItemId)> {
        self.rejected.iter().filter_map(|(_, row)| row.as_ref()).chain(&self.without_stock)
    }

    /// Reads the rest of a file, calling `reject` with the line number, reason and text of each unusable record. What the file says
    /// about its items goes to `catalog`. The rows of a store that `stores` refuses are unusable.
    pub fn read(
        reader: &mut StockReader,
        sum_duplicates: bool,
        stores: &mut StoreCheck,
        catalog: &mut CatalogTable,
        mut reject: impl FnMut(u64, &Message, &str) -> CliResult,
    ) -> Result<Self, Failure> {
        let (mut table, mut multiline_records) = (Self::default(), 0);
        while let Some(StockLine { line, outcome, catalog: stated }) = reader.next()? {
            // The line of a store that the chain does not have says nothing about the item in the others.
            if let StockOutcome::Row(row) = &outcome
                && let Some(RefusedStore { reason, look_alike }) = stores.refusal(&row.store)
            {
                // The line is about the store that it misspells, whose row is then neither absent nor complete.
                if let Some(meant) = look_alike.as_ref().filter(|_| row.part.is_some()) {
                    table.incomplete.entry(row.item.clone()).or_default().insert(Some(meant.clone()));
                }
                let store = look_alike.as_ref().unwrap_or(&row.store);
                table.rejected.push((line, Some((store.clone(), row.item.clone()))));
                reject(line, reason, &reader.record_text())?;
                continue;
            }
            if let Some(stated) = stated {
                catalog.add(line, stated);
            }
            let added = match outcome {
                StockOutcome::Row(row) if sum_duplicates => table.add(line, row, true),
                StockOutcome::Row(row) => {
                    table.add_once(line, row, reader.line_digest(), reader.drops_duplicates())
                }
                StockOutcome::Skipped(reason) => {
                    *table.skipped.entry(reason).or_default() += 1;
                    table.without_stock.extend(reader.named_rows());
                    Ok(())
                }
                StockOutcome::Rejected(reason) => Err(reason),
                StockOutcome::CatalogOnly => Ok(()),
            };
            if let Err(reason) = added {
                if let Some(item) = reader.named_item() {
                    table.incomplete.entry(item).or_default().insert(reader.named_store());
                }
                table.rejected.push((line, reader.named_rows().pop()));
                reject(line, &reason, &reader.record_text())?;
            }
            if reader.multiline_records() > multiline_records {
                multiline_records = reader.multiline_records();
                table.note_continuation(&reader.record_text());
            }
        }
        let named_twice = std::mem::take(&mut table.named_twice);
        table.skip("named by both an alias and its target", |row| {
            !named_twice.is_empty() && named_twice.contains(&(row.store.clone(), row.item.clone()))
        });
        (table.lots, table.digests) = Default::default();
        table.skipped.extend(Some(reader.not_selected()).filter(|(_, lines)| *lines > 0));
        if sum_duplicates {
            let incomplete: HashSet<RowId> =
                table.rejected.iter().filter_map(|(_, row)| row.clone()).collect();
            table.skip("part of a sum whose other line was rejected", |row| {
                incomplete.contains(&(row.store.clone(), row.item.clone()))
            });
        }
        catalog.complete_names();
        table.hold_back(catalog);
        Ok(table)
    }

    /// Rejects the rows at `positions`, which are then incomplete. All positions then change.
    pub fn reject(&mut self, positions: &HashSet<usize>, catalog: &mut CatalogTable) {
        for (position, row) in std::mem::take(&mut self.rows).into_iter().enumerate() {
            if positions.contains(&position) {
                self.incomplete.entry(row.item.clone()).or_default().insert(Some(row.store.clone()));
                self.rejected.push((row.line, Some((row.store, row.item))));
            } else {
                self.rows.push(row);
            }
        }
        self.index();
        self.hold_back(catalog);
    }

    /// Counts as 0 those of the `rows` for which the file has no other line.
    pub fn add_empty<'a>(&mut self, rows: impl Iterator<Item = &'a RowId>) {
        let named = HashSet::<&RowId>::from_iter(self.named_without_quantity());
        let is_missing = |row: &&RowId| {
            let (store, item) = (row.0.as_str(), row.1.as_str());
            self.store(store).is_some()
                && self.position(store, item).is_none()
                && !named.contains(row)
                && !self.is_incomplete(&row.0, &row.1)
        };
        let missing = Vec::from_iter(rows.filter(is_missing).cloned());
        if !missing.is_empty() {
            self.rows.extend(missing.into_iter().map(|(store, item)| FileRow::implied_zero(store, item)));
            self.index();
        }
    }

    /// Returns whether a rejected line is, or may be, about this row.
    pub fn is_incomplete(&self, store: &StoreId, item: &ItemId) -> bool {
        self.incomplete
            .get(item)
            .is_some_and(|stores| stores.contains(&None) || stores.contains(&Some(store.clone())))
    }

    /// Leaves out the incomplete rows, and the catalog entries of the items that then have no row.
    fn hold_back(&mut self, catalog: &mut CatalogTable) {
        if self.incomplete.is_empty() {
            return;
        }
        let rows = self.rows.iter().filter(|row| self.is_incomplete(&row.store, &row.item));
        let held: HashSet<RowId> = rows.map(|row| (row.store.clone(), row.item.clone())).collect();
        self.skip(HELD_BACK, |row| held.contains(&(row.store.clone(), row.item.clone())));
        self.held_back.extend(held.iter().map(|(_, item)| item.clone()));
        self.without_stock.extend(held);
        catalog.retain(|entry| !self.incomplete.contains_key(&entry.item) || self.has_item(&entry.item));
    }

    fn note_continuation(&mut self, record: &str) {
        let cells = record.split(['\n', '\r']).skip(1).flat_map(|line| line.split([',', ';', '\t', '|']));
        let cells = cells.map(|cell| cell.trim().trim_matches('"'));
        self.continuation_cells.extend(cells.filter(|cell| ItemId::new(*cell).is_ok()).map(str::to_owned));
    }

    /// Returns the stores that the file names.
    pub fn stores(&self) -> impl ExactSizeIterator<Item = &StoreId> {
        self.positions.keys()
    }

    /// Returns the file's own copy of a store's ID, if it names that store.
    pub fn store(&self, store: &str) -> Option<&StoreId> {
        self.positions.get_key_value(&StoreId::new(store).ok()?).map(|(store, _)| store)
    }

    /// Returns whether the file gives `item` a row in any store.
    pub fn has_item(&self, item: &ItemId) -> bool {
        self.positions.values().any(|items| items.contains_key(item))
    }

    /// Skips the rows of kits, whose stock is that of their components. Returns whether there were any, in which case positions change.
    pub fn skip_kits(&mut self, is_kit: impl Fn(&ItemId) -> bool) -> bool {
        self.skip("kit", |row| is_kit(&row.item))
    }

    fn skip(&mut self, reason: &'static str, selects: impl Fn(&FileRow) -> bool) -> bool {
        let count = self.rows.len();
        self.rows.retain(|row| !selects(row));
        if self.rows.len() == count {
            return false;
        }
        *self.skipped.entry(reason).or_default() += (count - self.rows.len()) as u64;
        self.index();
        true
    }

    fn index(&mut self) {
        self.positions.clear();
        for (position, row) in self.rows.iter().enumerate() {
            self.positions.entry(row.store.clone()).or_default().insert(row.item.clone(), position);
        }
    }

    /// Returns the position of a row in `rows`.
    pub fn position(&self, store: &str, item: &str) -> Option<usize> {
        self.positions.get(&StoreId::new(store).ok()?)?.get(&ItemId::new(item).ok()?).copied()
    }

    /// Adds a line, unless an earlier one of its row has the same `digest`. With `drops`, such a line is skipped and not rejected.
    fn add_once(&mut self, line: u64, row: StockRow, digest: u64, drops: bool) -> Result<(), Message> {
        let position = self.positions.get(&row.store).and_then(|items| items.get(&row.item)).copied();
        let digest = digest.wrapping_add(position.unwrap_or(self.rows.len()) as u64);
        match position.filter(|_| self.digests.contains(&digest)) {
            Some(_) if drops => *self.skipped.entry(REPEATED_LINE).or_default() += 1,
            Some(position) => return Err(Message::identical_row(self.rows[position].line)),
            None => {
                self.add(line, row, false)?;
                self.digests.insert(digest);
            }
        }
        Ok(())
    }

    fn add(&mut self, line: u64, row: StockRow, sum_duplicates: bool) -> Result<(), Message> {
        let StatedSettings { safety_stock, backorder_limit, low_stock_at, .. } = row.settings;
        let quantities = [
            row.on_hand.map(i64::unsigned_abs),
            row.off_sale.map(holdfast_files::columns::OffSale::total),
            safety_stock,
            backorder_limit,
            low_stock_at.flatten(),
        ];
        // The cluster checks this too, but could then refuse only some of the row's commands.
        if quantities.into_iter().any(|units| units > Some(MAX_TOTAL)) {
            return Err(codes::beyond_limit(MAX_TOTAL));
        }
        let items = self.positions.entry(row.store.clone());
        // All rows of a store share one copy of its ID.
        let store = items.key().clone();
        match items.or_default().entry(row.item.clone()) {
            Entry::Vacant(position) => {
                position.insert(self.rows.len());
                self.lots.extend(row.part.map(|lot| (self.rows.len(), lot)));
                self.aliases
                    .extend(row.alias.clone().map(|alias| ((store.clone(), row.item.clone()), alias)));
                self.rows.push(FileRow::new(line, StockRow { store, ..row }));
            }
            Entry::Occupied(position)
                if self.aliases.get(&(store.clone(), row.item.clone())) != row.alias.as_ref() =>
            {
                let id = (store, row.item.clone());
                let [first, second] =
                    [self.aliases.get(&id), row.alias.as_ref()].map(|alias| alias.unwrap_or(&row.item));
                self.named_twice.insert(id);
                return Err(codes::alias_and_target(
                    second,
                    first,
                    self.rows[*position.get()].line,
                    &row.item,
                ));
            }
            Entry::Occupied(position) => {
                let earlier = &mut self.rows[*position.get()];
                // A line without a lot may be the subtotal of those with one.
                let is_other_lot =
                    earlier.has_parts && row.part.is_some_and(|lot| self.lots.insert((*position.get(), lot)));
                if !(sum_duplicates || is_other_lot) || earlier.exported().or(row.exported).is_some() {
                    return Err(codes::duplicate_row(earlier.line));
                }
                earlier.add(line, &row)?;
                self.summed += 1;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::import::row::RowState;
    use crate::runs::changes::Settings;

    fn row(on_hand: i64, safety_stock: Option<u64>) -> StockRow {
        let (store, item) = (StoreId::new("S1").unwrap(), ItemId::new("A").unwrap());
        let settings = StatedSettings { safety_stock, ..StatedSettings::default() };
        StockRow {
            store,
            item,
            alias: None,
            on_hand: Some(on_hand),
            off_sale: None,
            settings,
            part: None,
            lot: None,
            exported: None,
        }
    }

    #[test]
    fn duplicates_are_summed_only_on_request_and_if_they_agree() {
        let mut table = StockTable::default();
        table.add(2, row(5, None), false).unwrap();
        assert!(
            table.add(3, row(1, None), false).unwrap_err().text.contains("duplicate of the row on line 2")
        );
        table.add(4, row(-2, Some(1)), true).unwrap();
        assert!(table.add(5, row(1, Some(2)), true).unwrap_err().text.contains("differs"));
        assert!(table.add(6, row((1 << 53) - 1, None), true).unwrap_err().text.contains("exceeds"));
        assert!(table.add(7, row(i64::MIN, None), true).is_err());
        let state = |on_hand, safety_stock| RowState {
            on_hand,
            settings: Settings { safety_stock, backorder_limit: 9, ..Settings::default() },
        };
        assert_eq!(table.rows[0].over(state(0, 0)), state(3, 1));
        assert_eq!((table.rows.len(), table.summed, table.position("S1", "A")), (1, 1, Some(0)));
    }
}
