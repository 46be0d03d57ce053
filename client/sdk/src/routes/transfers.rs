//! Transfers between stores, and suppliers' deliveries.

use holdfast_api::routes::TransferRoute;
use holdfast_api::{
    NewShipment, Transfer, TransferCancellation, TransferChange, TransferClosure, TransferReceipt, writes,
};
use holdfast_model::TransferId;

use crate::routes::ids::new_transfer_id;
use crate::transport::url::path;
use crate::{Client, Error};

/// Transfers between stores, and suppliers' deliveries.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Starts a transfer to another store, or announces a supplier's delivery. Generates a transfer ID if the body has none.
    pub async fn ship(&self, mut body: NewShipment) -> Result<Transfer, Error> {
        body.transfer_id.get_or_insert_with(new_transfer_id);
        self.write(&writes::CREATE_TRANSFER, (), &body).await
    }

    /// Ships the goods of a transfer that was created with `requested`, and frees the units that stay.
    pub async fn ship_request(
        &self,
        transfer: TransferId,
        body: &holdfast_api::RequestShipment,
    ) -> Result<Transfer, Error> {
        self.write(&writes::SHIP_TRANSFER, transfer, body).await
    }

    /// Fetches the stock transfer between stores that has this ID.
    pub async fn get_transfer(&self, transfer: TransferId) -> Result<Transfer, Error> {
        self.get(&path(TransferRoute::Get, &[&transfer])).await
    }

    /// The same as [`Self::get_transfer`].
    pub async fn transfer_details(&self, transfer: TransferId) -> Result<Transfer, Error> {
        self.get_transfer(transfer).await
    }

    /// Records the arrival of all or part of the units in transit, or of more with `allow_excess`.
    pub async fn receive_shipment(
        &self,
        transfer: TransferId,
        body: &TransferReceipt,
    ) -> Result<Transfer, Error> {
        self.write(&writes::RECEIVE_TRANSFER, transfer, body).await
    }

    /// Changes when an open transfer or delivery is expected, or a delivery's quantity or cost.
    pub async fn change_transfer(
        &self,
        transfer: TransferId,
        body: &TransferChange,
    ) -> Result<Transfer, Error> {
        self.write(&writes::CHANGE_TRANSFER, transfer, body).await
    }

    /// Closes a transfer or delivery whose remaining units will not arrive.
    pub async fn close_shipment(
        &self,
        transfer: TransferId,
        body: &TransferClosure,
    ) -> Result<Transfer, Error> {
        self.write(&writes::CLOSE_TRANSFER, transfer, body).await
    }

    /// Cancels a transfer or delivery. The units in transit return to the source store, if there is one.
    pub async fn cancel_shipment(
        &self,
        transfer: TransferId,
        body: &TransferCancellation,
    ) -> Result<Transfer, Error> {
        self.write(&writes::CANCEL_TRANSFER, transfer, body).await
    }
}
