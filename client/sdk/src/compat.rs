//! Released methods that a newer one has superseded. They stay so that existing programs compile, and are hidden from the docs.

use holdfast_api::routes::{
    HoldRoute, KeyRoute, OrderRoute, RegistryRoute, RowHoldRoute, StockRoute, TransferRoute,
};
use holdfast_api::{
    Adjust, ApiKeyList, Cancel, Close, Confirm, ConfirmHold, Hold, MadeApiKey, NewApiKey, NewHold,
    NewSubscription, NewTransfer, Order, PayOrder, PlaceOrder, Policy, ReceiveTransfer, RefundOrder,
    ReplaceOrderLines, Row, Transfer, WhoAmI,
};
use holdfast_model::{
    Command, HoldId, ItemId, Line, OrderAction, OrderId, StoreId, SubscriptionId, TransferId,
};
use serde_json::Value;

use crate::routes::ids::{new_hold_id, new_order_id, new_subscription_id, new_transfer_id};
use crate::routes::write::{Idempotency, at};
use crate::{Client, Error};

impl Client {
    /// Use [`Client::create_key`].
    #[doc(hidden)]
    pub async fn create_api_key(&self, key: &NewApiKey) -> Result<MadeApiKey, Error> {
        let idempotency = if key.secret_hash.is_some() { Idempotency::Inherent } else { Idempotency::Never };
        self.change(at(KeyRoute::Create, &[]), idempotency, key).await
    }

    /// Use [`Client::keys`].
    #[doc(hidden)]
    pub async fn api_keys(&self) -> Result<ApiKeyList, Error> {
        self.get(KeyRoute::List.access().path).await
    }

    /// Use [`Client::identity`].
    #[doc(hidden)]
    pub async fn who_am_i(&self) -> Result<WhoAmI, Error> {
        self.get(KeyRoute::WhoAmI.access().path).await
    }

    /// Use [`Client::hold_sourced`].
    #[doc(hidden)]
    pub async fn hold(&self, mut body: NewHold) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        let command = body.clone().into_command();
        self.execute_on_hold(at(HoldRoute::Create, &[]), &body, command).await
    }

    /// Use [`Client::confirm_hold`].
    #[doc(hidden)]
    pub async fn confirm(&self, hold: HoldId, body: &ConfirmHold) -> Result<Hold, Error> {
        let command = body.clone().into_command(hold);
        self.execute_on_hold(at(HoldRoute::Confirm, &[&hold]), body, command).await
    }

    /// Use [`Client::confirm_hold_line`].
    #[doc(hidden)]
    pub async fn confirm_line(&self, store: &StoreId, item: &ItemId, body: &Confirm) -> Result<Hold, Error> {
        let lines = body.qty.map(|qty| vec![Line { store: store.clone(), item: item.clone(), qty }]);
        let command = Command::Confirm { hold: body.hold_id, lines, reacquire: body.reacquire };
        self.execute(at(RowHoldRoute::Confirm, &[store, item]), body, command).await
    }

    /// Use [`Client::adjust_row`].
    #[doc(hidden)]
    pub async fn adjust(&self, store: &StoreId, item: &ItemId, body: &Adjust) -> Result<Row, Error> {
        let command = body.clone().into_command(store.clone(), item.clone());
        self.execute(at(StockRoute::Adjust, &[store, item]), body, command).await
    }

    /// Use [`Client::set_row_policy`].
    #[doc(hidden)]
    pub async fn set_policy(&self, store: &StoreId, item: &ItemId, body: &Policy) -> Result<Row, Error> {
        let command = body.clone().into_command(store.clone(), item.clone());
        self.execute(at(StockRoute::SetPolicy, &[store, item]), body, command).await
    }

    /// Use [`Client::ship`].
    #[doc(hidden)]
    pub async fn transfer(&self, mut body: NewTransfer) -> Result<Transfer, Error> {
        body.transfer_id.get_or_insert_with(new_transfer_id);
        let command = body.clone().into_command();
        self.execute(at(TransferRoute::Create, &[]), &body, command).await
    }

    /// Use [`Client::receive_shipment`].
    #[doc(hidden)]
    pub async fn receive_transfer(
        &self,
        transfer: TransferId,
        body: &ReceiveTransfer,
    ) -> Result<Transfer, Error> {
        let command = Command::ReceiveTransfer { transfer, qty: body.qty };
        self.execute(at(TransferRoute::Receive, &[&transfer]), body, command).await
    }

    /// Use [`Client::close_shipment`].
    #[doc(hidden)]
    pub async fn close_transfer(&self, transfer: TransferId, body: &Close) -> Result<Transfer, Error> {
        let command = Command::CloseTransfer { transfer, reason: body.reason.clone() };
        self.execute(at(TransferRoute::Close, &[&transfer]), body, command).await
    }

    /// Use [`Client::cancel_shipment`].
    #[doc(hidden)]
    pub async fn cancel_transfer(&self, transfer: TransferId, body: &Cancel) -> Result<Transfer, Error> {
        let command = Command::CancelTransfer { transfer, reason: body.reason.clone() };
        self.execute(at(TransferRoute::Cancel, &[&transfer]), body, command).await
    }

    /// Use [`Client::check_out`].
    #[doc(hidden)]
    pub async fn place_order(&self, mut body: PlaceOrder) -> Result<Order, Error> {
        body.order_id.get_or_insert_with(new_order_id);
        body.hold_id.get_or_insert_with(new_hold_id);
        let command = body.clone().into_command();
        self.execute(at(OrderRoute::Place, &[]), &body, command).await
    }

    /// Use [`Client::move_order_lines`].
    #[doc(hidden)]
    pub async fn replace_order_lines(
        &self,
        order: OrderId,
        mut body: ReplaceOrderLines,
    ) -> Result<Order, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        let command = body.clone().into_command(order);
        self.execute(at(OrderRoute::ReplaceLines, &[&order]), &body, command).await
    }

    /// Use [`Client::report_payment`].
    #[doc(hidden)]
    pub async fn pay_order(&self, order: OrderId, body: &PayOrder) -> Result<Order, Error> {
        let command = body.clone().into_command(order).ok();
        self.execute(at(OrderRoute::Pay, &[&order]), body, command).await
    }

    /// Use [`Client::cancel_order_lines`].
    #[doc(hidden)]
    pub async fn cancel_order(&self, order: OrderId, body: &Cancel) -> Result<Order, Error> {
        let command = Command::Order { order, action: OrderAction::Cancel { reason: body.reason.clone() } };
        self.execute(at(OrderRoute::Cancel, &[&order]), body, command).await
    }

    /// Use [`Client::report_refund`].
    #[doc(hidden)]
    pub async fn refund_order(&self, order: OrderId, body: &RefundOrder) -> Result<Order, Error> {
        let command = body.clone().into_command(order);
        self.execute(at(OrderRoute::Refund, &[&order]), body, command).await
    }

    /// Use [`Client::add_filtered_subscription`].
    #[doc(hidden)]
    pub async fn add_subscription(&self, mut body: NewSubscription) -> Result<SubscriptionId, Error> {
        let id = *body.subscription_id.get_or_insert_with(new_subscription_id);
        let command = body.clone().into_command();
        let _: Value = self.execute(at(RegistryRoute::Subscribe, &[]), &body, command).await?;
        Ok(id)
    }

    /// Use [`Client::with_coalescing`].
    #[must_use]
    #[doc(hidden)]
    pub fn gathered(&self) -> Self {
        self.with_coalescing()
    }
}
