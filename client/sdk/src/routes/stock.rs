//! Creating, reading and changing stock rows.

use holdfast_api::routes::{MovementRoute, StockRoute};
use holdfast_api::{
    Adjustment, Count, MovementPage, NewCount, NewReceipt, NewReversal, NewRow, NewSale, NewSku, Receive,
    Retire, Row, RowPolicy, Run, Sale, writes,
};
use holdfast_model::{ItemId, RunId, StoreId};
use serde_json::Value;

use crate::transport::url::{Url, path};
use crate::{Client, Error};

/// Creating, reading and changing stock rows.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Creates a stock row.
    pub async fn create_sku(&self, body: &NewSku) -> Result<Row, Error> {
        self.write(&writes::CREATE_SKU, (), body).await
    }

    /// The same as [`Self::create_sku`].
    pub async fn create_row(&self, body: &NewRow) -> Result<Row, Error> {
        self.write(&writes::CREATE_SKU, (), body).await
    }

    /// Returns a stock row.
    pub async fn row(&self, store: &StoreId, item: &ItemId) -> Result<Row, Error> {
        self.get(&path(StockRoute::Get, &[store, item])).await
    }

    /// Returns a stock row's quantities, version and sequence number as they were right after the ledger record with sequence
    /// number `seq`.
    pub async fn row_at(&self, store: &StoreId, item: &ItemId, seq: u64) -> Result<Value, Error> {
        self.get(&format!("{}?atSeq={seq}", path(StockRoute::Get, &[store, item]))).await
    }

    /// Adjusts a row's available quantity.
    pub async fn adjust_row(&self, store: &StoreId, item: &ItemId, body: &Adjustment) -> Result<Row, Error> {
        self.write(&writes::ADJUST, (store.clone(), item.clone()), body).await
    }

    /// Records a physical stock count.
    pub async fn count(&self, store: &StoreId, item: &ItemId, body: &Count) -> Result<Row, Error> {
        self.write(&writes::COUNT, (store.clone(), item.clone()), body).await
    }

    /// Records a sale that has already happened.
    pub async fn sale(&self, store: &StoreId, item: &ItemId, body: &Sale) -> Result<Row, Error> {
        self.write(&writes::RECORD_SALE, (store.clone(), item.clone()), body).await
    }

    /// Records goods that have arrived.
    pub async fn receive(&self, store: &StoreId, item: &ItemId, body: &Receive) -> Result<Row, Error> {
        self.write(&writes::RECEIVE, (store.clone(), item.clone()), body).await
    }

    /// The same as [`Self::count`].
    pub async fn count_row(&self, store: &StoreId, item: &ItemId, body: &NewCount) -> Result<Row, Error> {
        self.write(&writes::COUNT, (store.clone(), item.clone()), body).await
    }

    /// The same as [`Self::sale`].
    pub async fn sell_row(&self, store: &StoreId, item: &ItemId, body: &NewSale) -> Result<Row, Error> {
        self.write(&writes::RECORD_SALE, (store.clone(), item.clone()), body).await
    }

    /// The same as [`Self::receive`].
    pub async fn receive_row(&self, store: &StoreId, item: &ItemId, body: &NewReceipt) -> Result<Row, Error> {
        self.write(&writes::RECEIVE, (store.clone(), item.clone()), body).await
    }

    /// Sets a row's safety stock, backorder limit and low-stock level. Whatever `body` omits stays unchanged.
    pub async fn set_row_policy(
        &self,
        store: &StoreId,
        item: &ItemId,
        body: &RowPolicy,
    ) -> Result<Row, Error> {
        self.write(&writes::SET_POLICY, (store.clone(), item.clone()), body).await
    }

    /// Retires a stock row, so that it accepts no new holds (reservations).
    pub async fn retire(&self, store: &StoreId, item: &ItemId) -> Result<Row, Error> {
        self.write(&writes::RETIRE, (store.clone(), item.clone()), &Retire {}).await
    }

    /// Reactivates a retired row, so that it accepts holds again.
    pub async fn reactivate(&self, store: &StoreId, item: &ItemId) -> Result<Row, Error> {
        self.write(&writes::REACTIVATE, (store.clone(), item.clone()), &Retire {}).await
    }

    /// Removes an empty stock row, which is the record of one item in one store.
    pub async fn remove_sku(&self, store: &StoreId, item: &ItemId) -> Result<Row, Error> {
        self.write(&writes::REMOVE_ROW, (store.clone(), item.clone()), &Retire {}).await
    }

    /// Says that the ledger record `seq` never happened, and returns its row. The record is a movement, or the order event of a
    /// fulfillment or return, which stands for all of its movements.
    pub async fn reverse_movement(&self, seq: u64, body: &NewReversal) -> Result<Row, Error> {
        self.write(&writes::REVERSE_MOVEMENT, seq, body).await
    }

    /// Returns the part of the ledger that has the movements of an import or a posted stocktake.
    pub async fn run(&self, run: RunId) -> Result<Run, Error> {
        self.get(&path(MovementRoute::Run, &[&run])).await
    }

    /// Returns a page of a run's movements after the sequence number `after`, oldest first. A caller that is restricted to stores
    /// must name one.
    pub async fn run_movements(
        &self,
        run: RunId,
        store: Option<&StoreId>,
        after: u64,
        limit: usize,
    ) -> Result<MovementPage, Error> {
        let url = Url(path(MovementRoute::List, &[])).with("runId", Some(run)).with("storeId", store);
        self.get(&url.with("after", Some(after)).with("limit", Some(limit)).0).await
    }
}
