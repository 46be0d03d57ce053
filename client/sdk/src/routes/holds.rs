//! Holds, carts and blocks.

use holdfast_api::routes::{BlockRoute, HoldRoute, RowHoldRoute};
use holdfast_api::{
    EndBlock, Extend, Hold, HoldConfirmation, LineConfirmation, LineReservation, NewBlock, NewHoldLines,
    NewSourcedHold, Release, ReleaseHold, Reserve,
};
use holdfast_model::{HoldId, ItemId, StoreId};

use crate::routes::ids::new_hold_id;
use crate::routes::write::at;
use crate::transport::url::path;
use crate::{Client, Error};

/// Holds, carts and blocks.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Reserves units of one item in one store by creating a hold. Generates a hold ID if the body has none.
    pub async fn reserve(&self, store: &StoreId, item: &ItemId, mut body: Reserve) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        let command = body.clone().into_command(store.clone(), item.clone());
        self.execute_on_hold(at(RowHoldRoute::Reserve, &[store, item]), &body, command).await
    }

    /// Like [`Client::reserve`], with a body that can also accept incoming units or force the reservation.
    pub async fn reserve_line(
        &self,
        store: &StoreId,
        item: &ItemId,
        mut body: LineReservation,
    ) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        let command = body.clone().into_command(store.clone(), item.clone()).ok();
        self.execute_on_hold(at(RowHoldRoute::Reserve, &[store, item]), &body, command).await
    }

    /// Confirms all or part of a hold on one item in one store. The confirmed units are sold.
    pub async fn confirm_hold_line(
        &self,
        store: &StoreId,
        item: &ItemId,
        body: &LineConfirmation,
    ) -> Result<Hold, Error> {
        let command = body.clone().into_command(store.clone(), item.clone());
        self.execute(at(RowHoldRoute::Confirm, &[store, item]), body, command).await
    }

    /// Releases all or part of a hold (a reservation) on one item in one store, without selling the units.
    pub async fn release_line(&self, store: &StoreId, item: &ItemId, body: &Release) -> Result<Hold, Error> {
        let command = body.clone().into_command(store.clone(), item.clone());
        self.execute(at(RowHoldRoute::Release, &[store, item]), body, command).await
    }

    /// Creates a hold, each of whose lines names a store or a group of stores. The response names the stores that the cluster chose,
    /// and a retry returns the same choice. Generates a hold ID if the body has none.
    pub async fn hold_sourced(&self, mut body: NewSourcedHold) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        let command = body.clone().into_command().ok();
        self.execute_on_hold(at(HoldRoute::Create, &[]), &body, command).await
    }

    /// Fetches the hold (stock reservation) with this ID.
    pub async fn get_hold(&self, hold: HoldId) -> Result<Hold, Error> {
        self.get(&path(HoldRoute::Get, &[&hold])).await
    }

    /// Replaces what an open hold reserves, all or nothing. The hold keeps its ID and its deadline, even with no lines.
    pub async fn replace_hold_lines(&self, hold: HoldId, body: &NewHoldLines) -> Result<Hold, Error> {
        let command = body.clone().into_command(hold).ok();
        self.execute(at(HoldRoute::ReplaceLines, &[&hold]), body, command).await
    }

    /// Confirms a whole hold, or only the lines given in `body`. The confirmed units are sold. By default, it is refused if they are gone.
    pub async fn confirm_hold(&self, hold: HoldId, body: &HoldConfirmation) -> Result<Hold, Error> {
        let command = body.clone().into_command(hold);
        self.execute_on_hold(at(HoldRoute::Confirm, &[&hold]), body, command).await
    }

    /// Releases a whole hold (a reservation), or only the lines given in `body`, without selling the units.
    pub async fn release(&self, hold: HoldId, body: &ReleaseHold) -> Result<Hold, Error> {
        let command = body.clone().into_command(hold);
        self.execute_on_hold(at(HoldRoute::Release, &[&hold]), body, command).await
    }

    /// Sets a hold to expire `ttl_seconds` from now.
    pub async fn extend(&self, hold: HoldId, ttl_seconds: u64) -> Result<Hold, Error> {
        let body = Extend { ttl_seconds };
        let command = body.clone().into_command(hold);
        self.execute(at(HoldRoute::Extend, &[&hold]), &body, command).await
    }

    /// Takes units off sale until they are released or written off. Generates the block's hold ID if the body has none.
    pub async fn block(&self, mut body: NewBlock) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        let command = body.clone().into_command();
        self.execute(at(BlockRoute::Create, &[]), &body, command).await
    }

    /// Puts all units of a block back on sale, or only the lines given in `body`.
    pub async fn release_block(&self, block: HoldId, body: &EndBlock) -> Result<Hold, Error> {
        let command = body.clone().into_release(block);
        self.execute(at(BlockRoute::Release, &[&block]), body, command).await
    }

    /// Removes all units of a block from the on-hand quantity, or only the lines given in `body`.
    pub async fn write_off(&self, block: HoldId, body: &EndBlock) -> Result<Hold, Error> {
        let command = body.clone().into_write_off(block);
        self.execute(at(BlockRoute::WriteOff, &[&block]), body, command).await
    }
}
