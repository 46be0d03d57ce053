//! The list of stores, their heartbeats, and whether stores are silent.

use holdfast_api::routes::{StockRoute, StoreListRoute, StoreRoute};
use holdfast_api::{
    Heartbeat, Retire, StockedStore, StockedStorePage, StoreChange, StoreDirectory, StoreEntry, StoreOrder,
    StoreOrderPage, StoreStatus, StoreStatusPage, WriteBackChange, writes,
};
use holdfast_model::StoreId;

use crate::transport::url::{Url, path};
use crate::{Client, Error};

/// The number of stores in one request.
const PAGE_SIZE: usize = 1000;

/// Heartbeats and the status of stores.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Reports how far a store's events have been delivered. From then on the store becomes silent unless it reports again.
    pub async fn heartbeat(&self, store: &StoreId, body: Heartbeat) -> Result<StoreStatus, Error> {
        self.write(&writes::HEARTBEAT, store.clone(), &body).await
    }

    /// Stops expecting heartbeats from a store, until it sends another one.
    pub async fn stop_monitoring(&self, store: &StoreId) -> Result<StoreStatus, Error> {
        self.write(&writes::STOP_MONITORING, store.clone(), &Retire {}).await
    }

    /// Pauses or resumes the write-back of a store's agent, which complies at its next heartbeat.
    pub async fn change_write_back(
        &self,
        store: &StoreId,
        body: WriteBackChange,
    ) -> Result<StoreStatus, Error> {
        self.write(&writes::CHANGE_WRITE_BACK, store.clone(), &body).await
    }

    /// Creates or changes a store's record, which names, pauses, closes or opens it.
    pub async fn put_store(&self, store: &StoreId, body: &StoreChange) -> Result<StoreStatus, Error> {
        self.write(&writes::PUT_STORE, store.clone(), body).await
    }

    /// Deletes a store's record. Its rows stay, and it is open.
    pub async fn delete_store(&self, store: &StoreId) -> Result<StoreStatus, Error> {
        self.write(&writes::DELETE_STORE, store.clone(), &Retire {}).await
    }

    /// Returns a store's open orders. If it is closed, each says why it is still there.
    pub async fn store_orders(&self, store: &StoreId) -> Result<Vec<StoreOrder>, Error> {
        let (mut orders, mut after) = (Vec::new(), None);
        loop {
            let url = Url(path(StoreListRoute::OpenOrders, &[store])).with("after", after);
            let page: StoreOrderPage = self.get(&url.0).await?;
            orders.extend(page.orders);
            after = page.next;
            if after.is_none() {
                return Ok(orders);
            }
        }
    }

    /// Returns all stores of the chain, even to a caller that is restricted to some, ordered by ID.
    pub async fn store_directory(&self) -> Result<Vec<StoreEntry>, Error> {
        let (mut stores, mut after) = (Vec::new(), None::<StoreId>);
        loop {
            let url = Url(path(StoreListRoute::Directory, &[])).with("limit", Some(PAGE_SIZE));
            let page: StoreDirectory = self.get(&url.with("after", after.as_ref()).0).await?;
            stores.extend(page.stores);
            after = page.next;
            if after.is_none() {
                return Ok(stores);
            }
        }
    }

    /// Returns a store's record, and what the cluster knows from its heartbeats.
    pub async fn store_status(&self, store: &StoreId) -> Result<StoreStatus, Error> {
        self.get(&path(StoreRoute::Get, &[store])).await
    }

    /// Returns the caller's stores that have rows or a record, ordered by ID.
    pub async fn stocked_stores(&self) -> Result<Vec<StockedStore>, Error> {
        let (mut stores, mut after) = (Vec::new(), None::<StoreId>);
        loop {
            let url = Url(path(StockRoute::ListStores, &[])).with("limit", Some(PAGE_SIZE));
            let page: StockedStorePage = self.get(&url.with("after", after.as_ref()).0).await?;
            stores.extend(page.stores);
            after = page.next;
            if after.is_none() {
                return Ok(stores);
            }
        }
    }

    /// Returns the caller's stores that send heartbeats, or only the silent ones, ordered by ID.
    pub async fn store_statuses(&self, only_silent: bool) -> Result<Vec<StoreStatus>, Error> {
        let (mut stores, mut after) = (Vec::new(), None::<StoreId>);
        loop {
            let url = Url(path(StoreListRoute::List, &[]))
                .with("silent", only_silent.then_some(true))
                .with("limit", Some(PAGE_SIZE))
                .with("after", after.as_ref());
            let page: StoreStatusPage = self.get(&url.0).await?;
            stores.extend(page.stores);
            after = page.next;
            if after.is_none() {
                return Ok(stores);
            }
        }
    }
}
