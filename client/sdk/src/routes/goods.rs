//! Movements of goods that can state when they occurred or carry a condition, and the reversal of a mistake.

use holdfast_api::{
    Adjustment, Hold, HoldConfirmation, LineConfirmation, NewReversal, Row, Transfer, TransferCancellation,
    TransferClosure, TransferReceipt,
};
use holdfast_model::{HoldId, ItemId, StoreId, TransferId};
use reqwest::Method;

use crate::routes::calls::{Idempotency, row_path};
use crate::{Client, Error};

/// Late reports and reversals. The bodies of fulfillments, returns, write-offs and shipments have their own `occurred_at`.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Says that the ledger record `seq` never happened, and returns its row. The record is a movement, or the order event of a
    /// fulfillment or return, which stands for all of its movements.
    pub async fn reverse_movement(&self, seq: u64, body: &NewReversal) -> Result<Row, Error> {
        self.change(Method::POST, &format!("/movements/{seq}/reverse"), Idempotency::Inherent, body).await
    }

    /// Like [`Client::adjust`], with the time at which the goods were lost or found.
    pub async fn report_adjustment(
        &self,
        store: &StoreId,
        item: &ItemId,
        body: &Adjustment,
    ) -> Result<Row, Error> {
        self.change(Method::POST, &row_path(store, item, "/adjust"), Idempotency::Keyed, body).await
    }

    /// Like [`Client::confirm`], with the time of the sale or permission to take blocked units.
    pub async fn report_confirmation(&self, hold: HoldId, body: &HoldConfirmation) -> Result<Hold, Error> {
        let repeat = Idempotency::keyed_unless(body.lines.is_none());
        self.change(Method::POST, &format!("/holds/{hold}/confirm"), repeat, body).await
    }

    /// Like [`Client::confirm_line`], with the time of the sale or permission to take blocked units.
    pub async fn report_line_confirmation(
        &self,
        store: &StoreId,
        item: &ItemId,
        body: &LineConfirmation,
    ) -> Result<Hold, Error> {
        let repeat = Idempotency::keyed_unless(body.qty.is_none());
        self.change(Method::POST, &row_path(store, item, "/confirm"), repeat, body).await
    }

    /// Like [`Client::receive_transfer`], with the time of arrival or a condition.
    pub async fn report_transfer_receipt(
        &self,
        transfer: TransferId,
        body: &TransferReceipt,
    ) -> Result<Transfer, Error> {
        let repeat = Idempotency::keyed_unless(body.qty.is_none());
        self.change(Method::POST, &format!("/transfers/{transfer}/receive"), repeat, body).await
    }

    /// Like [`Client::close_transfer`], with a condition.
    pub async fn report_transfer_closure(
        &self,
        transfer: TransferId,
        body: &TransferClosure,
    ) -> Result<Transfer, Error> {
        self.change(Method::POST, &format!("/transfers/{transfer}/close"), Idempotency::Inherent, body).await
    }

    /// Like [`Client::cancel_transfer`], with the time at which the goods were back.
    pub async fn report_transfer_cancellation(
        &self,
        transfer: TransferId,
        body: &TransferCancellation,
    ) -> Result<Transfer, Error> {
        self.change(Method::POST, &format!("/transfers/{transfer}/cancel"), Idempotency::Inherent, body).await
    }
}
