//! The store's rows: loaded and kept current from its stream, and read together with the pending events.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};

use holdfast_api::{CatalogItem, Cursor, Movement, StopSale, StoreRow, Transfer, time};
use holdfast_sdk::model::{MAX_TOTAL, SignalBasis, UtcMillis};
use rusqlite::{OptionalExtension, params};
use serde::{Deserialize, Serialize};

use super::{View, from_json, to_json};

/// The balances and the policy of a row. The members have the names and the meaning that they have at the sync service.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StockRow {
    pub available: i64,
    pub reserved: u64,
    pub version: u64,
    pub last_seq: u64,
    pub safety_stock: u64,
    pub backorder_limit: u64,
    pub retired: bool,
    pub committed: u64,
    pub blocked: u64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub low_stock_at: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preordered: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signal_basis: Option<String>,
}

impl StockRow {
    pub const fn on_hand(&self) -> i64 {
        self.available.saturating_add_unsigned(self.reserved)
    }

    pub const fn sellable(&self) -> i64 {
        if self.retired {
            0
        } else {
            self.beyond_safety_stock().saturating_add_unsigned(self.backorder_limit)
        }
    }

    const fn beyond_safety_stock(&self) -> i64 {
        self.available.saturating_sub_unsigned(self.safety_stock)
    }

    pub fn is_oversold(&self) -> bool {
        self.available.saturating_add_unsigned(self.backorder_limit + self.preordered.unwrap_or(0)) < 0
    }

    pub fn is_low(&self) -> bool {
        let is_shelf = self.signal_basis.as_deref() == Some(SignalBasis::Shelf.name());
        let signalled = if is_shelf { self.beyond_safety_stock() } else { self.sellable() };
        !self.retired && self.low_stock_at.is_some_and(|level| i128::from(signalled) <= i128::from(level))
    }

    /// The row after a movement, or `None` if it removes the row, which is what retiring a retired row does.
    fn after(row: Option<Self>, movement: Movement) -> Option<Self> {
        let (row, retires) = (row.unwrap_or_default(), movement.kind == "RETIRED");
        (!(retires && row.retired)).then(|| Self {
            available: movement.available,
            reserved: movement.reserved,
            version: movement.version,
            last_seq: movement.seq,
            safety_stock: movement.safety_stock.unwrap_or(row.safety_stock),
            backorder_limit: movement.backorder_limit.unwrap_or(row.backorder_limit),
            retired: (row.retired || retires) && movement.kind != "REACTIVATED",
            committed: movement.committed.unwrap_or(0),
            blocked: movement.blocked.unwrap_or(0),
            low_stock_at: movement.low_stock_at,
            preordered: movement.preordered,
            signal_basis: movement.signal_basis,
        })
    }
}

impl From<&StoreRow> for StockRow {
    fn from(row: &StoreRow) -> Self {
        Self {
            available: row.available,
            reserved: row.reserved,
            version: row.version,
            last_seq: row.last_seq,
            safety_stock: row.safety_stock,
            backorder_limit: row.backorder_limit,
            retired: row.retired,
            committed: row.committed,
            blocked: row.blocked,
            low_stock_at: row.low_stock_at,
            preordered: row.preordered,
            signal_basis: row.signal_basis.clone(),
        }
    }
}

/// A row as it will be once the pending events have been applied.
pub struct LocalRow {
    pub item: String,
    pub row: StockRow,
    pub entry: Option<CatalogItem>,
    pub stop_sale: Option<StopSale>,
    /// The number of pending events that it includes.
    pub pending_events: usize,
    /// The quantities in transit to the store, with their dates.
    pub transfers: Vec<(Option<UtcMillis>, u64)>,
}

impl LocalRow {
    pub fn incoming(&self) -> u64 {
        self.transfers.iter().fold(0, |sum, (_, qty)| MAX_TOTAL.min(sum + qty))
    }
}

impl View {
    /// Adds rows to the copy that is being loaded. A row that has not moved keeps the time of its last change.
    pub(super) fn load_rows(&mut self, rows: &[StoreRow], now_ms: i64) -> rusqlite::Result<()> {
        let sql = "REPLACE INTO new_stock
                   VALUES (?1, ?2, coalesce((SELECT changed_ms FROM stock WHERE item = ?1 AND json = ?2), ?3))";
        self.write(|view| {
            let mut insert = view.connection.prepare(sql)?;
            let add = |row: &StoreRow| {
                insert.execute(params![row.item_id, to_json(&StockRow::from(row)), now_ms]).map(drop)
            };
            rows.iter().try_for_each(add)
        })
    }

    pub(super) fn put_transfers(&self, table: &str, transfers: &[Transfer]) -> rusqlite::Result<()> {
        let mut insert =
            self.connection.prepare_cached(&format!("REPLACE INTO {table} VALUES (?, ?, ?, ?)"))?;
        // Blocked goods are not incoming.
        transfers.iter().filter(|it| it.from_block_id.is_none()).try_for_each(|it| {
            let expected_ms = it.expected_at.as_deref().and_then(time::parse).map(|at| at.0);
            insert.execute(params![it.item_id, it.transfer_id, it.in_transit, expected_ms]).map(drop)
        })
    }

    /// Applies the feed up to `cursor`. An event stops being pending in the same transaction in which its movement arrives.
    pub fn apply_feed(
        &mut self,
        movements: Vec<Movement>,
        cursor: Cursor,
        now_ms: i64,
        current_at_ms: Option<i64>,
    ) -> rusqlite::Result<()> {
        self.write(|view| {
            let mut changed: HashMap<String, Option<StockRow>> = HashMap::new();
            let (mut bookings, mut change_times) = (HashSet::new(), HashMap::new());
            for mut movement in movements {
                let item = std::mem::take(&mut movement.item_id);
                if let Some(event) = &movement.event_id
                    && bookings.insert((
                        item.clone(),
                        event.clone(),
                        movement.first_seq.unwrap_or(movement.seq),
                    ))
                {
                    view.remove_pending(&item, event)?;
                }
                if movement.kind == "COUNTED" && movement.book_entry && !movement.has_agreed() {
                    view.state.imported_at_ms = time::parse(&movement.at).map(|at| at.0);
                }
                if movement.kind == "COUNTED" || movement.withdraws_count() {
                    let changed_at = change_times.get(&movement.corrects.unwrap_or(movement.prev_seq));
                    view.note_count(&item, &movement, changed_at.copied())?;
                } else if let Some(at) = movement.occurred_at.as_deref().and_then(time::parse) {
                    change_times.insert(movement.seq, at);
                }
                let row = match changed.entry(item) {
                    Entry::Occupied(known) => known.into_mut(),
                    Entry::Vacant(unknown) => {
                        let stored = view.feed_row(unknown.key())?.map(|(row, _)| row);
                        unknown.insert(stored)
                    }
                };
                // A row can have been loaded after the cursor was taken.
                if row.as_ref().is_none_or(|row| row.last_seq < movement.seq) {
                    *row = StockRow::after(row.take(), movement);
                }
            }
            for (item, row) in changed {
                match row {
                    Some(row) => view
                        .connection
                        .prepare_cached("REPLACE INTO stock VALUES (?, ?, ?)")?
                        .execute(params![item, to_json(&row), now_ms])?,
                    None => view.connection.execute("DELETE FROM stock WHERE item = ?", [item])?,
                };
            }
            view.state.cursor = Some(cursor);
            view.state.current_at_ms = current_at_ms.unwrap_or(view.state.current_at_ms);
            Ok(())
        })
    }

    /// Whether the rows have been loaded, and there are none.
    pub fn has_no_rows(&self) -> bool {
        let has_rows = || self.connection.prepare_cached("SELECT 1 FROM stock")?.exists([]);
        self.state.cursor.is_some() && has_rows() == Ok(false)
    }

    /// A row without the pending events, and the time at which the agent received its last movement.
    pub(super) fn feed_row(&self, item: &str) -> rusqlite::Result<Option<(StockRow, i64)>> {
        let mut select =
            self.connection.prepare_cached("SELECT json, changed_ms FROM stock WHERE item = ?")?;
        select.query_row([item], |row| Ok((from_json(row, 0)?, row.get(1)?))).optional()
    }

    pub(super) fn has_row(&self, item: &str) -> rusqlite::Result<bool> {
        self.connection.prepare_cached("SELECT 1 FROM stock WHERE item = ?")?.exists([item])
    }

    /// The row onto which an event is booked. The first one about a catalog item creates an empty row.
    pub(super) fn row_or_opening(&self, item: &str) -> rusqlite::Result<Option<StockRow>> {
        if let Some((row, _)) = self.feed_row(item)? {
            return Ok(Some(row));
        }
        let has_stock = self.catalog_item(item)?.is_some_and(|entry| entry.components.is_empty());
        Ok(has_stock.then(StockRow::default))
    }

    pub fn row(&self, item: &str) -> rusqlite::Result<Option<LocalRow>> {
        let Some(row) = self.row_or_opening(item)? else { return Ok(None) };
        let local = self.local_row(item.to_owned(), row)?;
        Ok((local.pending_events > 0 || self.has_row(item)?).then_some(local))
    }

    /// Up to `limit` rows that pass `filter`, ordered by item. Their ids start with `prefix` and sort after `after`.
    pub fn rows(
        &self,
        prefix: &str,
        after: &str,
        limit: usize,
        filter: impl Fn(&LocalRow) -> bool,
    ) -> rusqlite::Result<Vec<LocalRow>> {
        let sql = "SELECT item, json FROM stock WHERE item > ? AND item >= ? ORDER BY item";
        let mut select = self.connection.prepare_cached(sql)?;
        let (mut stored, mut found) = (select.query([after, prefix])?, Vec::new());
        while found.len() < limit
            && let Some(row) = stored.next()?
            && let Some(item) = Some(row.get::<_, String>(0)?).filter(|item| item.starts_with(prefix))
        {
            found.extend(Some(self.local_row(item, from_json(row, 1)?)?).filter(&filter));
        }
        Ok(found)
    }

    fn local_row(&self, item: String, row: StockRow) -> rusqlite::Result<LocalRow> {
        let (shelf, sql) =
            (self.shelf(&item, row)?, "SELECT expected_ms, qty FROM incoming WHERE item = ? AND qty > 0");
        let mut select = self.connection.prepare_cached(sql)?;
        let transfers = select
            .query_map([&item], |row| Ok((row.get::<_, Option<i64>>(0)?.map(UtcMillis), row.get(1)?)))?;
        let transfers = transfers.collect::<Result<_, _>>()?;
        let entry = self.catalog_item(&item)?;
        // An alias keeps its row until the merge reaches this store.
        let stop_sale = match &entry {
            Some(CatalogItem { merged_into: Some(into), .. }) => self.stop_sale(into.as_str())?,
            other => other.as_ref().and_then(|entry| entry.stop_sale.clone()),
        };
        Ok(LocalRow { entry, stop_sale, item, row: shelf.row, pending_events: shelf.events, transfers })
    }
}
