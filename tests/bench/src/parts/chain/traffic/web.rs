//! The web shop. Its pages read the sync service, and its checkouts go through the Rust SDK, with its default retries, to the
//! order service.

use std::sync::Arc;
use std::time::Duration;

use holdfast_sdk::api::ErrorCode;
use holdfast_sdk::{Client, Options};
use serde_json::{Value, json};
use tokio::time::Instant;

use super::{Load, World, arrivals};
use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::chain::data::{item_id, new_order_id, region_id, store_ids};
use crate::parts::chain::wire::{Caller, sdk_cause};
use crate::parts::chain::workload::{
    CATEGORY_ITEMS, CATEGORY_PAGE_INTERVAL, CATEGORY_STORES, CHECKOUT_INTERVAL, ORDER_LINES,
    PRODUCT_PAGE_INTERVAL, Size,
};

#[derive(Clone)]
pub struct Shop {
    world: Arc<World>,
    caller: Caller,
    orders: Client,
}

impl Shop {
    pub fn new(cluster: &Holdfast, world: &Arc<World>) -> Result<Self> {
        let caller = Caller { http: cluster.http_with(cluster.load_key())?, accepts_gzip: false };
        let orders =
            cluster.client_at(vec![world.order_url.clone()], cluster.load_key(), Options::default())?;
        Ok(Self { world: world.clone(), caller, orders })
    }

    pub fn start(self) -> Result<Load> {
        let load = Load::new()?;
        load.spawn(Duration::ZERO, async move {
            let size = &self.world.size;
            tokio::join!(
                arrivals(CHECKOUT_INTERVAL, |due| self.clone().checkout(due)),
                arrivals(PRODUCT_PAGE_INTERVAL, |due| self.clone().show(
                    "product page",
                    product_page(size),
                    due
                )),
                arrivals(CATEGORY_PAGE_INTERVAL, |due| self.clone().show(
                    "category page",
                    category_page(size),
                    due
                )),
            );
        });
        Ok(load)
    }

    async fn show(self, what: &'static str, query: Value, due: Instant) {
        let url = format!("{}/availability", self.world.sync_url);
        self.world.count(what, self.caller.post(&url, &query).await);
        self.world.time(what, due);
    }

    async fn checkout(self, due: Instant) {
        let Size { stores, items, .. } = self.world.size;
        let items: [usize; ORDER_LINES] = std::array::from_fn(|_| fastrand::usize(..items));
        if !self.buy("checkout", &region_id(fastrand::usize(..stores)), &items, due).await {
            self.world.count::<()>("checkout", fail("no order"));
        }
    }

    /// Places an order for one unit of each item, and pays it. Returns false if the group has too few.
    pub async fn buy(&self, what: &'static str, group: &str, items: &[usize], due: Instant) -> bool {
        let (world, id) = (&self.world, new_order_id());
        let _writing = world.writes.read().await;
        let lines = Vec::from_iter(
            items.iter().map(|&item| json!({"groupId": group, "itemId": item_id(item), "qty": 1})),
        );
        let order = json!({"orderId": id, "rerouteGroupId": group, "lines": lines,
                           "owner": format!("customer-{}", fastrand::u32(..))});
        let is_placed = world.write(what, || self.place(order.clone())).await == Some(true);
        if is_placed {
            items.iter().for_each(|&item| world.shelves.reserve(item, 1));
            world.write("payment", || self.pay(&id)).await;
        }
        world.time(what, due);
        is_placed
    }

    async fn place(&self, order: Value) -> Result<bool> {
        let placed = self.orders.check_out(serde_json::from_value(order).during("an order")?).await;
        match placed.map_err(sdk_cause) {
            Err(cause) if cause.0 == ErrorCode::InsufficientStock.as_str() => Ok(false),
            placed => placed.map(|_| true),
        }
    }

    async fn pay(&self, id: &str) -> Result<()> {
        let payment =
            serde_json::from_value(json!({"paymentId": id, "outcome": "SUCCEEDED"})).during("a payment")?;
        self.orders.report_payment(id.parse().during(id)?, &payment).await.map(drop).map_err(sdk_cause)
    }
}

fn product_page(size: &Size) -> Value {
    json!({"itemIds": [item_id(fastrand::usize(..size.items))], "groupId": region_id(fastrand::usize(..size.stores))})
}

/// The availability read of a page with many items.
pub fn category_page(size: &Size) -> Value {
    let items: [String; CATEGORY_ITEMS] = std::array::from_fn(|_| item_id(fastrand::usize(..size.items)));
    json!({"itemIds": items, "storeIds": store_ids(0..size.stores.min(CATEGORY_STORES))})
}
