//! The usable rows of an input file, one per store and item. The file is read to its end before anything is sent, so a truncated
//! file changes nothing.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use holdfast_files::columns::{StockLine, StockOutcome, StockReader, StockRow};
use holdfast_sdk::api::Row;
use holdfast_sdk::model::{ItemId, MAX_TOTAL, RowView, StoreId};
use serde::Serialize;

use super::catalog::CatalogTable;
use crate::cluster::known_stores::unknown;
use crate::output::failure::{CliResult, Failure};
use crate::output::row_name::RowId;

/// The parts of a stock row that an import can set.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RowState {
    pub on_hand: i64,
    /// Without the planned buffer, which a file neither states nor changes.
    pub safety_stock: u64,
    pub backorder_limit: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub low_stock_at: Option<u64>,
    pub retired: bool,
}

impl From<&RowView> for RowState {
    fn from(view: &RowView) -> Self {
        Self {
            on_hand: view.on_hand(),
            safety_stock: view.policy.safety_stock.saturating_sub(view.detail.planned_buffer),
            backorder_limit: view.policy.backorder_limit,
            low_stock_at: view.detail.low_stock_at,
            retired: view.retired,
        }
    }
}

impl From<&Row> for RowState {
    fn from(row: &Row) -> Self {
        Self {
            on_hand: row.on_hand,
            safety_stock: row.safety_stock.saturating_sub(row.planned_buffer.unwrap_or(0)),
            backorder_limit: row.backorder_limit,
            low_stock_at: row.low_stock_at,
            retired: row.retired,
        }
    }
}

/// A row as the file states it.
pub struct FileRow {
    pub store: StoreId,
    pub item: ItemId,
    /// The first line that names the row.
    pub line: u64,
    pub on_hand: i64,
    /// The decimals of the item's unit.
    pub decimals: u8,
    /// Boxed because most files have none, and every row is held in memory.
    settings: Option<Box<Settings>>,
}

/// The optional columns of a row.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Settings {
    safety_stock: Option<u64>,
    backorder_limit: Option<u64>,
    low_stock_at: Option<u64>,
    retired: Option<bool>,
}

impl Settings {
    fn of(row: &StockRow) -> Self {
        Self {
            safety_stock: row.safety_stock,
            backorder_limit: row.backorder_limit,
            low_stock_at: row.low_stock_at,
            retired: row.retired,
        }
    }

    fn or(self, other: Self) -> Self {
        Self {
            safety_stock: self.safety_stock.or(other.safety_stock),
            backorder_limit: self.backorder_limit.or(other.backorder_limit),
            low_stock_at: self.low_stock_at.or(other.low_stock_at),
            retired: self.retired.or(other.retired),
        }
    }

    fn boxed(self) -> Option<Box<Self>> {
        (self != Self::default()).then(|| Box::new(self))
    }
}

impl FileRow {
    /// A quantity of 0 for a row that no line names.
    pub fn implied_zero(store: StoreId, item: ItemId) -> Self {
        Self { store, item, line: 0, on_hand: 0, decimals: 0, settings: None }
    }

    /// Returns the state that the file states, taking what it does not state from `base`.
    pub fn over(&self, base: RowState) -> RowState {
        let settings = self.settings();
        RowState {
            on_hand: self.on_hand,
            safety_stock: settings.safety_stock.unwrap_or(base.safety_stock),
            backorder_limit: settings.backorder_limit.unwrap_or(base.backorder_limit),
            low_stock_at: settings.low_stock_at.or(base.low_stock_at),
            retired: settings.retired.unwrap_or(base.retired),
        }
    }

    fn settings(&self) -> Settings {
        self.settings.as_deref().copied().unwrap_or_default()
    }

    /// Adds another line for the same store and item.
    fn add(&mut self, other: &StockRow) -> Result<(), String> {
        let (own, others) = (self.settings(), Settings::of(other));
        if own.or(others) != others.or(own) {
            return Err(format!("the policy or the retired flag differs from that on line {}", self.line));
        }
        let sum = self.on_hand + other.on_hand;
        if sum.unsigned_abs() > MAX_TOTAL {
            return Err(format!("the sum with the row on line {} exceeds {MAX_TOTAL}", self.line));
        }
        self.on_hand = sum;
        self.settings = own.or(others).boxed();
        Ok(())
    }
}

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
    /// about its items goes to `catalog`. With `known_stores`, the rows of other stores are unusable.
    pub fn read(
        reader: &mut StockReader,
        sum_duplicates: bool,
        known_stores: Option<&BTreeSet<StoreId>>,
        catalog: &mut CatalogTable,
        mut reject: impl FnMut(u64, &str, &str) -> CliResult,
    ) -> Result<Self, Failure> {
        let (mut table, mut multiline_records) = (Self::default(), 0);
        let mut refusals: HashMap<StoreId, String> = HashMap::new();
        while let Some(StockLine { line, outcome, catalog: stated }) = reader.next()? {
            if let Some(stated) = stated {
                catalog.add(line, stated);
            }
            let added = match outcome {
                StockOutcome::Row(row) => match known_stores.filter(|known| !known.contains(&row.store)) {
                    Some(known) => Err(refusals
                        .entry(row.store)
                        .or_insert_with_key(|store| {
                            format!("requireKnownStores is on, and {}", unknown(store, known))
                        })
                        .clone()),
                    None => table.add(line, row, sum_duplicates),
                },
                StockOutcome::Skipped(reason) => {
                    *table.skipped.entry(reason).or_default() += 1;
                    table.without_stock.extend(reader.named_rows());
                    Ok(())
                }
                StockOutcome::Rejected(reason) => Err(reason),
                StockOutcome::CatalogOnly => Ok(()),
            };
            if let Err(reason) = added {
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
        if sum_duplicates {
            let incomplete: HashSet<RowId> =
                table.rejected.iter().filter_map(|(_, row)| row.clone()).collect();
            table.skip("part of a sum whose other line was rejected", |row| {
                incomplete.contains(&(row.store.clone(), row.item.clone()))
            });
        }
        Ok(table)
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
        self.positions.clear();
        for (position, row) in self.rows.iter().enumerate() {
            self.positions.entry(row.store.clone()).or_default().insert(row.item.clone(), position);
        }
        true
    }

    /// Returns the position of a row in `rows`.
    pub fn position(&self, store: &str, item: &str) -> Option<usize> {
        self.positions.get(&StoreId::new(store).ok()?)?.get(&ItemId::new(item).ok()?).copied()
    }

    fn add(&mut self, line: u64, row: StockRow, sum_duplicates: bool) -> Result<(), String> {
        // The cluster checks this too, but could then refuse only some of the row's commands.
        if row.on_hand.unsigned_abs() > MAX_TOTAL
            || row.safety_stock.max(row.backorder_limit).max(row.low_stock_at) > Some(MAX_TOTAL)
        {
            return Err(format!("a quantity must not exceed {MAX_TOTAL}"));
        }
        let items = self.positions.entry(row.store.clone());
        // All rows of a store share one copy of its ID.
        let store = items.key().clone();
        match items.or_default().entry(row.item.clone()) {
            Entry::Vacant(position) => {
                position.insert(self.rows.len());
                let settings = Settings::of(&row).boxed();
                self.aliases.extend(row.alias.map(|alias| ((store.clone(), row.item.clone()), alias)));
                self.rows.push(FileRow {
                    store,
                    item: row.item,
                    line,
                    on_hand: row.on_hand,
                    decimals: 0,
                    settings,
                });
            }
            Entry::Occupied(position)
                if self.aliases.get(&(store.clone(), row.item.clone())) != row.alias.as_ref() =>
            {
                let id = (store, row.item.clone());
                let [first, second] =
                    [self.aliases.get(&id), row.alias.as_ref()].map(|alias| alias.unwrap_or(&row.item));
                self.named_twice.insert(id);
                return Err(format!(
                    "{second} and {first} on line {} are one item since a merge, so neither was counted; remove the alias, and state all of the stock under {}",
                    self.rows[*position.get()].line,
                    row.item
                ));
            }
            Entry::Occupied(position) if sum_duplicates => {
                self.rows[*position.get()].add(&row)?;
                self.summed += 1;
            }
            Entry::Occupied(position) => {
                let earlier = self.rows[*position.get()].line;
                return Err(format!(
                    "duplicate of the row on line {earlier}; --sum-duplicates adds such lines up"
                ));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(on_hand: i64, safety_stock: Option<u64>) -> StockRow {
        let (store, item) = (StoreId::new("S1").unwrap(), ItemId::new("A").unwrap());
        StockRow {
            store,
            item,
            alias: None,
            on_hand,
            safety_stock,
            backorder_limit: None,
            low_stock_at: None,
            retired: None,
        }
    }

    #[test]
    fn duplicates_are_summed_only_on_request_and_if_they_agree() {
        let mut table = StockTable::default();
        table.add(2, row(5, None), false).unwrap();
        assert!(table.add(3, row(1, None), false).unwrap_err().contains("duplicate of the row on line 2"));
        table.add(4, row(-2, Some(1)), true).unwrap();
        assert!(table.add(5, row(1, Some(2)), true).unwrap_err().contains("differs"));
        assert!(table.add(6, row((1 << 53) - 1, None), true).unwrap_err().contains("exceeds"));
        assert!(table.add(7, row(i64::MIN, None), true).is_err());
        let base = RowState { backorder_limit: 9, ..RowState::default() };
        assert_eq!(table.rows[0].over(base), RowState { on_hand: 3, safety_stock: 1, ..base });
        assert_eq!((table.rows.len(), table.summed, table.position("S1", "A")), (1, 1, Some(0)));
    }
}
