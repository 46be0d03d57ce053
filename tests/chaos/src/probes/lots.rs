//! Brings expired and recalled lots into a store, so that the leader has blocks to create whenever a fault strikes.
//!
//! Each arrival waits for its block, so the leader never covers two with one. The row has far more good units than bad ones, so the
//! stock would not stop a second block.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::traffic::Traffic;
use crate::history::{Event, GOOD_LOT, History, LOT_DEPOT, LOT_STORE, LotEvent};
use crate::site::RECOVERY_TIMEOUT;
use crate::web::ApiClient;
use crate::wire::{self, Request};

pub const RECEIVERS: u64 = 2;
const INTERVAL: Duration = Duration::from_millis(50);
const GOOD_UNITS: u64 = 1000;

/// The arrivals of one item, which takes each of the five ways twice. New items keep the rows' histories short.
const ARRIVALS_PER_ITEM: u64 = 10;

/// How long a step may still take once the probes are stopped.
const GRACE: Duration = Duration::from_secs(30);

const PAST: &str = "2020-01-01";
const FUTURE: &str = "2999-01-01";

struct Receiver {
    traffic: Arc<Traffic>,
    api: Arc<ApiClient>,
    rng: fastrand::Rng,
}

/// Runs one receiver until the probes are stopped and its last arrival is blocked.
pub async fn run(traffic: Arc<Traffic>, api: Arc<ApiClient>, seed: u64) {
    let mut receiver = Receiver { traffic, api, rng: fastrand::Rng::with_seed(seed) };
    while !receiver.is_stopped() {
        if let Err(why) = receiver.stock_item().await {
            receiver.traffic.history.write(&Event::Lots(LotEvent::Stalled(why)));
        }
    }
}

/// Records the lots that each node lists. A node refuses while it rebuilds its books.
pub async fn record_lists(api: &ApiClient, history: &History) -> Result<(), String> {
    let (path, deadline) = (format!("/stores/{LOT_STORE}/lots"), Instant::now() + RECOVERY_TIMEOUT);
    for node in 0..api.count() {
        let lots = loop {
            match api.get(node, &path, GRACE).await {
                Some(mut page) => break page["lots"].take(),
                None if Instant::now() > deadline => return Err(format!("node {} lists no lots", node + 1)),
                None => sleep(INTERVAL).await,
            }
        };
        history.write(&Event::Lots(LotEvent::Listed { node, lots }));
    }
    Ok(())
}

impl Receiver {
    fn is_stopped(&self) -> bool {
        self.traffic.stop.load(Ordering::Relaxed)
    }

    fn number(&self) -> u64 {
        self.traffic.next_number.fetch_add(1, Ordering::Relaxed)
    }

    async fn stock_item(&mut self) -> Result<(), String> {
        let item = format!("LOTS-{}", self.number());
        for store in [LOT_STORE, LOT_DEPOT] {
            self.post("/admin/newSKU", json!({"storeId": store, "itemId": item, "available": 0})).await?;
        }
        self.receive((LOT_STORE, &item), (GOOD_LOT, FUTURE), GOOD_UNITS).await?;
        let mut bad_units = 0;
        for turn in 0..ARRIVALS_PER_ITEM {
            let qty = self.rng.u64(1..10);
            self.bring(&item, turn, qty).await?;
            bad_units += qty;
            let path = format!("/inventory/{LOT_STORE}/items/{item}");
            let read = Request { method: Method::GET, path, key: None, body: None };
            self.until(read, |row| row["blocked"].as_u64() >= Some(bad_units)).await?;
            if self.is_stopped() {
                break;
            }
            sleep(INTERVAL).await;
        }
        Ok(())
    }

    /// Brings `qty` units into the store that the leader must block.
    async fn bring(&mut self, item: &str, turn: u64, qty: u64) -> Result<(), String> {
        let (row, lot, transfer) = ((LOT_STORE, item), format!("L{turn}"), wire::transfer_id(self.number()));
        let mut shipment =
            json!({"transferId": transfer, "itemId": item, "toStoreId": LOT_STORE, "qty": qty});
        match turn % 5 {
            0 => return self.receive(row, ("OLD", PAST), qty).await,
            1 => {
                self.receive(row, (&lot, FUTURE), qty).await?;
                return self.recall(item, &lot).await;
            }
            // More of the lot that has just been recalled.
            2 => return self.receive(row, (&format!("L{}", turn - 1), FUTURE), qty).await,
            // The lot is recalled in transit, and neither the transfer nor its receipt names it.
            3 => {
                self.receive((LOT_DEPOT, item), (&lot, FUTURE), qty).await?;
                shipment["fromStoreId"] = json!(LOT_DEPOT);
                self.post("/transfers", shipment).await?;
                self.recall(item, &lot).await?;
            }
            _ => {
                (shipment["supplier"], shipment["lot"], shipment["expiresOn"]) =
                    (json!("Acme"), json!(lot), json!(PAST));
                self.post("/transfers", shipment).await?;
            }
        }
        self.post(&format!("/transfers/{transfer}/receive"), json!({})).await
    }

    async fn receive(
        &mut self,
        (store, item): (&str, &str),
        (lot, date): (&str, &str),
        qty: u64,
    ) -> Result<(), String> {
        let body = json!({"qty": qty, "lot": lot, "expiresOn": date});
        self.post(&format!("/inventory/{store}/items/{item}/receive"), body).await
    }

    async fn recall(&mut self, item: &str, lot: &str) -> Result<(), String> {
        let (path, body) =
            (format!("/catalog/{item}/lots/{lot}/stop-sale"), Some(json!({"reason": "glass"})));
        self.until(Request { method: Method::PUT, path, key: None, body }, |_| true).await
    }

    async fn post(&mut self, path: &str, body: Value) -> Result<(), String> {
        let key = Some(format!("lots-{}", self.number()));
        self.until(Request { method: Method::POST, path: path.to_owned(), key, body: Some(body) }, |_| true)
            .await
    }

    /// Sends `request` to any node until it succeeds with a body that `is_final`.
    async fn until(&mut self, request: Request, is_final: impl Fn(&Value) -> bool) -> Result<(), String> {
        let (time_limit, mut stopped_at) = (Duration::from_millis(2 * self.api.node_timeout_ms), None);
        loop {
            let node = self.rng.usize(..self.api.count());
            let response = self.api.send_request(node, request.clone(), time_limit).await.ok();
            if response.as_ref().is_some_and(|it| it.status < 300 && is_final(&it.body)) {
                return Ok(());
            }
            if self.is_stopped() && stopped_at.get_or_insert_with(Instant::now).elapsed() > GRACE {
                return Err(format!(
                    "{} {}: {}",
                    request.method,
                    request.path,
                    response.map_or_default(|it| it.body)
                ));
            }
            sleep(INTERVAL).await;
        }
    }
}
