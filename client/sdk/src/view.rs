//! A client for the sync service, which serves a read-only view of the stock that may lag behind the cluster.

use holdfast_model::{ItemId, StoreId};
use serde::Deserialize;

use crate::pages::parameter;
use crate::{Client, Error};

/// A stock row in the sync service's view.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ViewRow {
    /// The ID of the item whose stock this row tracks.
    pub item_id: String,
    /// The units on hand minus the units reserved.
    pub available: i64,
    /// Units reserved by holds.
    pub reserved: u64,
    /// The row's version, which increases with every change.
    pub version: u64,
    /// The sequence number of the row's last movement.
    pub last_seq: u64,
    /// Units that holds may not reserve.
    pub safety_stock: u64,
    /// Units that may be sold beyond the stock on hand.
    pub backorder_limit: u64,
    /// Whether the row is retired and accepts no new holds.
    pub retired: bool,
}

/// A consistent page of one store's rows.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ViewPage {
    /// The sequence number of the last feed record applied to the view.
    pub seq: u64,
    /// How far the view is behind the cluster, in milliseconds.
    pub lag_ms: u64,
    /// The rows, ordered by item ID.
    pub rows: Vec<ViewRow>,
    /// Pass this as `after` to get the next page. It is `None` on the last page.
    pub next: Option<ItemId>,
}

/// A client for the sync service.
#[derive(Debug, Clone)]
pub struct SyncService(Client);

impl SyncService {
    /// Creates a client for the service at `address` (`host:port`), with the options and credentials of `client`. It does not
    /// connect until the first request.
    ///
    /// # Errors
    /// Fails if `address` is not a valid address.
    pub fn new(address: &str, client: &Client) -> Result<Self, Error> {
        client.of([address]).map(Self)
    }

    /// Returns the page of a store's rows that follows the item `after`. An unknown store has no rows.
    ///
    /// # Errors
    /// See [`Error`].
    pub async fn rows(&self, store: &StoreId, after: Option<&ItemId>) -> Result<ViewPage, Error> {
        let after = after.map(|after| parameter("after", after.as_str())).unwrap_or_default();
        self.0.get(&format!("/state/{store}?limit=1000{after}")).await
    }
}
