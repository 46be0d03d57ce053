//! Blocked stock, incoming stock and low-stock levels.

use holdfast_api::{EndBlock, Hold, NewBlock, NewShipment, Row, RowPolicy, Transfer};
use holdfast_model::{HoldId, ItemId, StoreId};
use reqwest::Method;

use crate::routes::calls::{Idempotency, new_hold_id, new_transfer_id, row_path};
use crate::{Client, Error};

/// Blocked stock, incoming stock and low-stock levels.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Takes units off sale until they are released or written off. Generates the block's hold ID if the body has none.
    pub async fn block(&self, mut body: NewBlock) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        self.change(Method::POST, "/blocks", Idempotency::Inherent, &body).await
    }

    /// Puts all units of a block back on sale, or only the lines given in `body`.
    pub async fn release_block(&self, block: HoldId, body: &EndBlock) -> Result<Hold, Error> {
        let repeat = Idempotency::keyed_unless(body.lines.is_none());
        self.change(Method::POST, &format!("/blocks/{block}/release"), repeat, body).await
    }

    /// Removes all units of a block from the on-hand quantity, or only the lines given in `body`.
    pub async fn write_off(&self, block: HoldId, body: &EndBlock) -> Result<Hold, Error> {
        let repeat = Idempotency::keyed_unless(body.lines.is_none());
        self.change(Method::POST, &format!("/blocks/{block}/write-off"), repeat, body).await
    }

    /// Starts a transfer that may state its expected arrival, or announces a supplier's delivery. Both are received, closed or
    /// cancelled like any transfer. Generates a transfer ID if the body has none.
    pub async fn ship(&self, mut body: NewShipment) -> Result<Transfer, Error> {
        body.transfer_id.get_or_insert_with(new_transfer_id);
        self.change(Method::POST, "/transfers", Idempotency::Inherent, &body).await
    }

    /// Sets a row's safety stock, backorder limit and low-stock level. Whatever `body` omits stays unchanged.
    pub async fn set_row_policy(
        &self,
        store: &StoreId,
        item: &ItemId,
        body: &RowPolicy,
    ) -> Result<Row, Error> {
        self.change(Method::PUT, &row_path(store, item, "/policy"), Idempotency::Keyed, body).await
    }
}
