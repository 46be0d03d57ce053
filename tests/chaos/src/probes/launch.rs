//! Bots that try to get past a launch's limit: they reserve concurrently for the same few owners, in two stores and through any node.
//! Each attempt has a new hold id, which tells its owner, so the ledger alone shows what an owner has.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::traffic::Traffic;
use crate::history::{Event, LAUNCH_ITEM, LAUNCH_LIMIT, LaunchAttempt, LaunchResult, launch_owner};
use crate::web::{ApiClient, HttpResponse};
use crate::wire::{self, Request};

pub const BOTS: u64 = 4;
const STORES: [&str; 2] = ["launch-1", "launch-2"];
const INTERVAL: Duration = Duration::from_millis(100);

/// Long enough for a hold to outlast an election.
const TTL_SECONDS: u64 = 3;

async fn send(
    api: &ApiClient,
    node: usize,
    method: Method,
    path: String,
    body: Value,
) -> Option<HttpResponse> {
    let request = Request { method, path, key: None, body: Some(body) };
    api.send_request(node, request, Duration::from_millis(2 * api.node_timeout_ms)).await.ok()
}

/// Creates the rows and the launch. Returns false if the nodes are from a release without launches.
pub async fn prepare(api: &ApiClient, time_limit: Duration) -> Result<bool, String> {
    let rows = STORES.map(|store| {
        (
            Method::POST,
            "/admin/newSKU".to_owned(),
            json!({"storeId": store, "itemId": LAUNCH_ITEM, "available": super::OPENING}),
        )
    });
    let launch =
        (Method::PUT, format!("/catalog/{LAUNCH_ITEM}/launch"), json!({"limitPerOwner": LAUNCH_LIMIT}));
    let deadline = Instant::now() + time_limit;
    for (method, path, body) in rows.into_iter().chain([launch]) {
        loop {
            match send(api, 0, method.clone(), path.clone(), body.clone()).await {
                Some(response) if response.status < 300 || response.body["code"] == "sku_exists" => break,
                Some(response) if response.body["code"] == "unknown_route" => return Ok(false),
                last if Instant::now() > deadline => {
                    return Err(format!("{method} {path} failed: {:?}", last.map(|response| response.body)));
                }
                _ => sleep(INTERVAL).await,
            }
        }
    }
    Ok(true)
}

/// Runs one bot until the probes are stopped. It releases most of its holds, buys a few and lets the rest expire.
pub async fn run(traffic: Arc<Traffic>, api: Arc<ApiClient>, bot: u64) {
    let mut rng = fastrand::Rng::with_seed(bot);
    while !traffic.stop.load(Ordering::Relaxed) {
        let (hold, qty) = (traffic.next_number.fetch_add(1, Ordering::Relaxed), rng.u64(1..=2));
        let (id, node) = (wire::hold_id(hold), rng.usize(..api.count()));
        let line = json!({"storeId": STORES[rng.usize(..STORES.len())], "itemId": LAUNCH_ITEM, "qty": qty});
        let owner = format!("owner-{}", launch_owner(hold));
        let body = json!({"holdId": id, "owner": owner, "ttlSeconds": TTL_SECONDS, "lines": [line]});
        let result = match send(&api, node, Method::POST, "/holds".to_owned(), body).await {
            Some(response) if response.status < 300 => LaunchResult::Granted,
            Some(response) if response.body["cause"] == "OWNER_LIMIT" => LaunchResult::OverLimit,
            Some(response) if response.status < 500 && response.status != 408 => {
                LaunchResult::Invalid(response.body.to_string())
            }
            _ => LaunchResult::Unknown,
        };
        let is_granted = result == LaunchResult::Granted;
        traffic.history.write(&Event::Launch(LaunchAttempt { bot, hold, qty, result }));
        sleep(INTERVAL).await;
        let action = match rng.u8(..16) {
            0 => "confirm",
            1..4 => continue,
            _ => "release",
        };
        if is_granted {
            send(&api, node, Method::POST, format!("/holds/{id}/{action}"), json!({})).await;
        }
    }
}
