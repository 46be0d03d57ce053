//! The list of stores, their heartbeats, and whether stores are silent.

use holdfast_api::routes::{StockRoute, StoreListRoute, StoreRecordRoute, StoreRoute, WriteBackRoute};
use holdfast_api::{
    Heartbeat, Retire, StockedStore, StockedStorePage, StoreChange, StoreDirectory, StoreEntry, StoreOrder,
    StoreOrderPage, StoreStatus, StoreStatusPage, WriteBackChange,
};
use holdfast_model::{Action, Command, StoreId};

use crate::routes::write::at;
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
        let command = body.clone().into_command(store.clone()).ok();
        self.execute(at(StoreRoute::Heartbeat, &[store]), &body, command).await
    }

    /// Stops expecting heartbeats from a store, until it sends another one.
    pub async fn stop_monitoring(&self, store: &StoreId) -> Result<StoreStatus, Error> {
        let command = Command::StopMonitoring { store: store.clone() };
        self.execute(at(StoreRoute::StopMonitoring, &[store]), &Retire {}, command).await
    }

    /// Pauses or resumes the write-back of a store's agent, which complies at its next heartbeat.
    pub async fn change_write_back(
        &self,
        store: &StoreId,
        body: WriteBackChange,
    ) -> Result<StoreStatus, Error> {
        let command = Command::from(Action::PauseWriteBack { store: store.clone(), paused: body.paused });
        self.execute(at(WriteBackRoute::Change, &[store]), &body, command).await
    }

    /// Creates or changes a store's record, which names, pauses, closes or opens it.
    pub async fn put_store(&self, store: &StoreId, body: &StoreChange) -> Result<StoreStatus, Error> {
        let command = body.clone().into_command(store.clone()).ok();
        self.execute(at(StoreRecordRoute::Put, &[store]), body, command).await
    }

    /// Deletes a store's record. Its rows stay, and it is open.
    pub async fn delete_store(&self, store: &StoreId) -> Result<StoreStatus, Error> {
        let command = Command::from(Action::DeleteStore { store: store.clone() });
        self.execute(at(StoreRecordRoute::Delete, &[store]), &Retire {}, command).await
    }

    /// Returns a store's open orders. If it is closed, each says why it is still there.
    pub async fn store_orders(&self, store: &StoreId) -> Result<Vec<StoreOrder>, Error> {
        let (mut orders, mut after) = (Vec::new(), None);
        loop {
            let url = Url(path(StoreRecordRoute::OpenOrders, &[store])).with("after", after);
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
            let url = Url(path(StoreRecordRoute::Directory, &[])).with("limit", Some(PAGE_SIZE));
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
