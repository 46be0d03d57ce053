//! Reads the cluster's state of the rows that a file names, from linearizable snapshots.

use std::collections::BTreeMap;

use futures_util::TryStreamExt;
use holdfast_sdk::api::ErrorCode;
use holdfast_sdk::model::{ItemId, StoreId};
use holdfast_sdk::{Client, Error};

use super::table::{RowState, StockTable};
use crate::output::row_name::RowId;

/// The most stores that get a snapshot each. A node scans all rows for every snapshot, so one of all stores is cheaper beyond this.
const MAX_STORE_SNAPSHOTS: usize = 16;

/// How often a snapshot is started again after its node fails part-way.
const MAX_RESTARTS: u32 = 3;

/// A row that exists in the cluster.
#[derive(Clone, Copy)]
pub struct CurrentRow {
    pub state: RowState,
    /// The sum of all corrections from counts.
    pub counted: i64,
    /// The sequence number of the row's last movement.
    pub last_seq: u64,
    /// Whether the row has any movement besides its creation.
    pub has_moved: bool,
    /// Whether counts have taken back exactly its opening stock, as an undo does.
    pub may_be_vacant: bool,
}

/// The cluster's current state of a file's rows and stores.
pub struct CurrentRows {
    /// The rows, by their position in the file's table. It stays empty if none of them exists.
    rows: Vec<Option<CurrentRow>>,
    /// The file's stores in which the cluster has no row at all, by their ID.
    new_stores: BTreeMap<String, StoreId>,
    /// The other rows of the file's stores, if the caller wants them.
    unlisted: Option<BTreeMap<RowId, CurrentRow>>,
}

impl CurrentRows {
    /// Reads every row of `table` that exists and, if `with_unlisted` is set, the other rows of its stores.
    pub async fn fetch(client: &Client, table: &StockTable, with_unlisted: bool) -> Result<Self, Error> {
        let new_stores = table.stores().map(|store| (store.as_str().to_owned(), store.clone())).collect();
        let mut current = Self { rows: Vec::new(), new_stores, unlisted: with_unlisted.then(BTreeMap::new) };
        if table.stores().len() > MAX_STORE_SNAPSHOTS {
            match current.add_snapshot(client, table, None).await {
                // A key that is limited to some stores must name each of them.
                Err(Error::Refused(problem)) if problem.code == ErrorCode::Forbidden => {}
                result => return result.map(|()| current),
            }
        }
        for store in table.stores() {
            current.add_snapshot(client, table, Some(store)).await?;
        }
        Ok(current)
    }

    /// Wraps rows that are already known, by their positions.
    pub fn of(rows: Vec<CurrentRow>) -> Self {
        Self { rows: rows.into_iter().map(Some).collect(), new_stores: BTreeMap::new(), unlisted: None }
    }

    /// Removes and returns the rows of the file's stores for which it states no quantity.
    pub fn take_unlisted(&mut self) -> BTreeMap<RowId, CurrentRow> {
        self.unlisted.take().unwrap_or_default()
    }

    /// Returns the row at `position` of the table, if it exists.
    pub fn get(&self, position: usize) -> Option<CurrentRow> {
        self.rows.get(position).copied().flatten()
    }

    /// Returns the stores that the import creates, ordered by ID.
    pub fn new_stores(&self) -> Vec<StoreId> {
        self.new_stores.values().cloned().collect()
    }

    async fn add_snapshot(
        &mut self,
        client: &Client,
        table: &StockTable,
        store: Option<&StoreId>,
    ) -> Result<(), Error> {
        let mut restarts = 0;
        let mut rows = client.snapshot(store).await?.into_rows();
        loop {
            let row = match rows.try_next().await {
                Ok(Some(row)) => row,
                Ok(None) => return Ok(()),
                Err(error) if error.may_pass() && restarts < MAX_RESTARTS => {
                    restarts += 1;
                    rows = client.snapshot(store).await?.into_rows();
                    continue;
                }
                Err(error) => return Err(error),
            };
            self.new_stores.remove(row.store_id.as_str());
            let current = CurrentRow {
                state: RowState::from(&row),
                counted: row.counted,
                last_seq: row.last_seq,
                has_moved: row.version > 1,
                may_be_vacant: row.counted.checked_add_unsigned(row.opening) == Some(0),
            };
            if let Some(position) = table.position(&row.store_id, &row.item_id) {
                self.rows.resize(table.rows.len(), None);
                self.rows[position] = Some(current);
            } else if let Some(unlisted) = &mut self.unlisted
                && let Some(store) = table.store(&row.store_id)
            {
                let item = ItemId::new(&row.item_id).map_err(|error| Error::Protocol(error.to_string()))?;
                unlisted.insert((store.clone(), item), current);
            }
        }
    }
}
