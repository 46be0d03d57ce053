//! The probes' requests. Each probe has one operation in flight, and retries a write under the same ID until it is acknowledged.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use holdfast_sdk::Client;
use holdfast_sdk::api::{Adjustment, header};
use holdfast_sdk::model::{ItemId, StoreId};
use reqwest::RequestBuilder;
use serde::Deserialize;
use serde_json::Value;
use tokio::time::sleep;

use super::Progress;
use crate::history::{Event, History, Probe, ProbeWrite, SyncRead};
use crate::op::{HOME, ITEMS, Op};
use crate::wire;

/// The pause between two requests of a probe, and so the resolution of a measured outage.
const INTERVAL: Duration = Duration::from_millis(50);

/// The first shelf and operation number that the probes use, far above those of the main workload and `--kills`. It must fit in the 48
/// bits that an ID has for it.
pub const FIRST_NUMBER: u64 = 1 << 41;

/// The TTL of an order, which is stated because the order service would otherwise choose one.
const ORDER_TTL_SECONDS: u64 = 900;

/// Where a probe sends its writes.
pub enum Target {
    /// The node at this address, which acknowledges a write only while it is the leader.
    Node(String),
    /// The cluster, through the SDK.
    Sdk(Box<Client>),
    /// The order service at this address.
    Order(String),
    /// The sync service at this address.
    Sync(String),
}

impl Target {
    /// The probe that writes to this target.
    pub const fn probe(&self) -> Probe {
        match self {
            Self::Node(_) => Probe::Cluster,
            Self::Sdk(_) => Probe::Sdk,
            Self::Order(_) => Probe::Orders,
            Self::Sync(_) => Probe::StoreEvents,
        }
    }

    const fn op(&self, number: u64) -> Op {
        match self {
            Self::Node(_) | Self::Sync(_) => Op::Receive { event: number, item: HOME, qty: 1 },
            Self::Sdk(_) => Op::Adjust { key: number, item: HOME, delta: 1 },
            Self::Order(_) => {
                Op::Place { order: number, lines: [1, 0], ttl_seconds: Some(ORDER_TTL_SECONDS) }
            }
        }
    }
}

/// Returns the number of the shelf (group of stock rows) that only this probe writes to.
pub const fn shelf(probe: Probe) -> u64 {
    FIRST_NUMBER + probe as u64
}

/// The state that all probes share.
pub struct Traffic {
    pub http: reqwest::Client,
    /// The server-side timeout of a write that a probe sends directly to a node.
    pub node_timeout_ms: u64,
    pub history: Arc<History>,
    pub progress: Arc<Progress>,
    pub next_number: AtomicU64,
    pub stop: AtomicBool,
}

impl Traffic {
    fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    /// Writes to a target until the probes are stopped.
    pub async fn write(self: Arc<Self>, target: Target) {
        let probe = target.probe();
        while !self.is_stopped() {
            let op = target.op(self.next_number.fetch_add(1, Ordering::Relaxed));
            let started = self.history.now();
            let (mut acknowledged, mut last_error) = (None, None);
            while acknowledged.is_none() && !self.is_stopped() {
                match self.attempt(&target, &op).await {
                    Ok(()) => {
                        acknowledged = Some(self.history.now());
                        self.progress.note_success(probe, started);
                    }
                    Err(error) => last_error = Some(error),
                }
                sleep(INTERVAL).await;
            }
            let write = ProbeWrite { probe, shelf: shelf(probe), op, started, acknowledged, last_error };
            self.history.write(&Event::ProbeWrite(write));
        }
    }

    async fn attempt(&self, target: &Target, op: &Op) -> Result<(), String> {
        let shelf = shelf(target.probe());
        let store = wire::store(shelf, HOME);
        let wire::Request { path, key, body, .. } = wire::request(shelf, op);
        let mut body = body.unwrap_or_default();
        match target {
            Target::Node(address) => {
                let request = self.http.post(format!("http://{address}{path}")).json(&body);
                let request =
                    request.header(header::REDIRECT, "1").header(header::TIMEOUT_MS, self.node_timeout_ms);
                let row = send(request).await?;
                self.progress.note_cluster_seq(row["lastSeq"].as_u64().unwrap_or_default());
                Ok(())
            }
            Target::Sdk(client) => {
                let (store, item) =
                    (StoreId::new(store).map_err(text)?, ItemId::new(ITEMS[HOME]).map_err(text)?);
                let adjust = Adjustment::deserialize(body).map_err(text)?;
                let client = client.with_key(&key.unwrap_or_default()).map_err(text)?;
                client.adjust_row(&store, &item, &adjust).await.map(drop).map_err(text)
            }
            Target::Order(address) => {
                send(self.http.post(format!("http://{address}{path}")).json(&body)).await.map(drop)
            }
            Target::Sync(address) => {
                body["type"] = "RECEIPT".into();
                body["itemId"] = ITEMS[HOME].into();
                let request = self.http.post(format!("http://{address}/stores/{store}/events")).json(&body);
                let response = send(request).await?;
                match response["results"][0]["status"].as_str() {
                    Some("APPLIED" | "REPEATED") => Ok(()),
                    _ => Err(response.to_string()),
                }
            }
        }
    }

    /// Reads the cluster probe's row from the sync service at `address` until the probes are stopped.
    pub async fn read_view(self: Arc<Self>, address: String) {
        let shelf = shelf(Probe::Cluster);
        let url = format!("http://{address}/state/{}/{}", wire::store(shelf, HOME), ITEMS[HOME]);
        while !self.is_stopped() {
            let requested = self.history.now();
            // A failed read is not recorded: it shows as a gap in this probe's progress.
            let row = send(self.http.get(url.as_str())).await.unwrap_or_default();
            if let (Some(seq), Some(lag_ms), Some(available)) =
                (row["seq"].as_u64(), row["lagMs"].as_u64(), row["available"].as_i64())
            {
                let read =
                    SyncRead { requested, received: self.history.now(), shelf, seq, lag_ms, available };
                self.history.write(&Event::SyncRead(read));
                self.progress.note_view_seq(seq, requested);
            }
            sleep(INTERVAL).await;
        }
    }
}

/// Sends a request and returns the body of a 2xx response.
async fn send(request: RequestBuilder) -> Result<Value, String> {
    let response = request.send().await.map_err(text)?;
    let status = response.status();
    let body = response.text().await.map_err(text)?;
    if status.is_success() {
        serde_json::from_str(&body).map_err(text)
    } else {
        Err(format!("{status} {body}"))
    }
}

fn text(error: impl std::fmt::Display) -> String {
    error.to_string()
}
