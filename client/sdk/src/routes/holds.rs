//! Holds, carts and blocks.

use holdfast_api::routes::HoldRoute;
use holdfast_api::{
    EndBlock, Extend, Hold, HoldConfirmation, LineConfirmation, LineReservation, NewBlock, NewHoldLines,
    NewSourcedHold, Release, ReleaseHold, Reserve, writes,
};
use holdfast_model::{HoldId, ItemId, StoreId};

use crate::routes::ids::new_hold_id;
use crate::transport::url::path;
use crate::{Client, Error};

/// Holds, carts and blocks.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Reserves units of one item in one store by creating a hold. Generates a hold ID if the body has none.
    pub async fn reserve(&self, store: &StoreId, item: &ItemId, body: Reserve) -> Result<Hold, Error> {
        self.reserve_line(store, item, body).await
    }

    /// The same as [`Client::reserve`].
    pub async fn reserve_line(
        &self,
        store: &StoreId,
        item: &ItemId,
        mut body: LineReservation,
    ) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        self.write_quickly(&writes::RESERVE, (store.clone(), item.clone()), &body).await
    }

    /// Confirms all or part of a hold on one item in one store. The confirmed units are sold.
    pub async fn confirm_hold_line(
        &self,
        store: &StoreId,
        item: &ItemId,
        body: &LineConfirmation,
    ) -> Result<Hold, Error> {
        self.write(&writes::CONFIRM, (store.clone(), item.clone()), body).await
    }

    /// Releases all or part of a hold (a reservation) on one item in one store, without selling the units.
    pub async fn release_line(&self, store: &StoreId, item: &ItemId, body: &Release) -> Result<Hold, Error> {
        self.write(&writes::RELEASE, (store.clone(), item.clone()), body).await
    }

    /// Creates a hold, each of whose lines names a store or a group of stores. The response names the stores that the cluster chose,
    /// and a retry returns the same choice. Generates a hold ID if the body has none.
    pub async fn hold_sourced(&self, mut body: NewSourcedHold) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        self.write_quickly(&writes::CREATE_HOLD, (), &body).await
    }

    /// Fetches the hold (stock reservation) with this ID.
    pub async fn get_hold(&self, hold: HoldId) -> Result<Hold, Error> {
        self.get(&path(HoldRoute::Get, &[&hold])).await
    }

    /// Replaces what an open hold reserves, all or nothing. The hold keeps its ID and its deadline, even with no lines.
    pub async fn replace_hold_lines(&self, hold: HoldId, body: &NewHoldLines) -> Result<Hold, Error> {
        self.write(&writes::REPLACE_HOLD_LINES, hold, body).await
    }

    /// Confirms a whole hold, or only the lines given in `body`. The confirmed units are sold. By default, it is refused if they are gone.
    pub async fn confirm_hold(&self, hold: HoldId, body: &HoldConfirmation) -> Result<Hold, Error> {
        self.write_quickly(&writes::CONFIRM_HOLD, hold, body).await
    }

    /// Releases a whole hold (a reservation), or only the lines given in `body`, without selling the units.
    pub async fn release(&self, hold: HoldId, body: &ReleaseHold) -> Result<Hold, Error> {
        self.write_quickly(&writes::RELEASE_HOLD, hold, body).await
    }

    /// Sets a hold to expire `ttl_seconds` from now.
    pub async fn extend(&self, hold: HoldId, ttl_seconds: u64) -> Result<Hold, Error> {
        let body = Extend { ttl_seconds };
        self.write(&writes::EXTEND_HOLD, hold, &body).await
    }

    /// Takes units off sale until they are released or written off. Generates the block's hold ID if the body has none.
    pub async fn block(&self, mut body: NewBlock) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        self.write(&writes::CREATE_BLOCK, (), &body).await
    }

    /// Puts all units of a block back on sale, or only the lines given in `body`.
    pub async fn release_block(&self, block: HoldId, body: &EndBlock) -> Result<Hold, Error> {
        self.write(&writes::RELEASE_BLOCK, block, body).await
    }

    /// Removes all units of a block from the on-hand quantity, or only the lines given in `body`.
    pub async fn write_off(&self, block: HoldId, body: &EndBlock) -> Result<Hold, Error> {
        self.write(&writes::WRITE_OFF, block, body).await
    }
}
