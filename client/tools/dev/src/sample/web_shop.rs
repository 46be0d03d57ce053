//! The checkout of the sample's web shop, for click-and-collect orders of one unit of each item.

use holdfast_engines::output::failure::Failure;
use holdfast_sdk::Client;
use serde_json::{Value, json};

use super::callers::{Callers, apply, send};
use super::chain::{Item, Store};

pub struct WebShop {
    pub client: Client,
}

impl WebShop {
    pub fn new(callers: &Callers) -> Self {
        Self { client: callers.web_shop() }
    }

    /// The commands that place and pay an order.
    pub fn paid_order(order: &str, reference: &str, store: &Store, items: &[&Item]) -> [Value; 2] {
        let lines = Vec::from_iter(
            items.iter().map(|item| json!({"storeId": store.id, "itemId": item.id(), "qty": 1})),
        );
        let total: u64 = items.iter().map(|item| item.price_minor).sum();
        let place = json!({"op": "placeOrder", "orderId": order, "reference": reference, "lines": lines});
        let pay = json!({
            "op": "payOrder", "orderId": order, "paymentId": format!("pay-{reference}"), "outcome": "SUCCEEDED",
            "amountMinor": total, "currency": if store.group == "England" { "GBP" } else { "EUR" },
        });
        [place, pay]
    }

    /// Takes a buyer through checkout and payment. Returns whether they have bought the item.
    pub async fn sell(
        &self,
        order: &str,
        reference: &str,
        store: &Store,
        item: &Item,
    ) -> Result<bool, Failure> {
        let [place, pay] = Self::paid_order(order, reference, store, &[item]);
        let payment = pay["paymentId"].clone();
        // The item is sold out or off sale, and the buyer leaves without paying.
        if send(&self.client, place, &[409]).await?.is_none() {
            return Ok(false);
        }
        if send(&self.client, pay, &[]).await?.is_some_and(|order| order["status"] == "PAID") {
            return Ok(true);
        }
        // The goods went while the buyer paid, so the payment is `REFUND_DUE`. The sample's provider pays it back at once.
        let refund = json!({"op": "refundOrder", "orderId": order, "paymentId": payment});
        apply(&self.client, vec![refund, json!({"op": "cancelOrder", "orderId": order})]).await?;
        Ok(false)
    }
}
