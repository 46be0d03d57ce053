//! Sends a till's events to its agent, one at a time, and retries each until it is acknowledged.
//!
//! `sentAt` corrects a clock only up to the latency of the request, which can be seconds here. Every attempt therefore has `sentAt`
//! equal to `occurredAt`. The agent then dates an event by its arrival, which keeps a shelf's events in order at any latency.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::model::UtcMillis;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::process::{AgentClient, RETRY_INTERVAL};
use super::till::{Shelf, Till};
use crate::faults::TIME_LIMIT;
use crate::history::{Act, AgentEvent, Event, History, TillEvent};

/// The longest pause between two events of a till. A cut of a few seconds then leaves enough of them for a background batch.
const MAX_PAUSE_MS: u64 = 150;

/// 2001-01-01, at which a till without a battery starts.
const RESET_TIME_MS: i64 = 978_307_200_000;

const HOUR_MS: i64 = 3_600_000;

/// The error of each till's clock, in milliseconds: none, an hour ahead, and reset to 2001.
pub fn clock_errors_ms() -> [i64; 3] {
    [0, HOUR_MS, RESET_TIME_MS - wall_clock_ms()]
}

fn wall_clock_ms() -> i64 {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since_epoch.as_millis()).expect("the time fits in i64")
}

/// The state that a store's tills share.
pub struct Reporter {
    agent: AgentClient,
    history: Arc<History>,
    /// The number of events whose first attempt has begun.
    pub begun: AtomicU64,
    pub acknowledged: AtomicU64,
    pub is_closing: AtomicBool,
}

impl Reporter {
    pub fn new(agent: AgentClient, history: Arc<History>) -> Self {
        let (begun, acknowledged, is_closing) = Default::default();
        Self { agent, history, begun, acknowledged, is_closing }
    }

    /// Reports a till's events until the store has closed, and returns its shelf.
    pub async fn run(self: Arc<Self>, mut till: Till, clock_error_ms: i64) -> Result<Shelf, String> {
        while !self.is_closing.load(Ordering::SeqCst) {
            self.report(till.trade(), clock_error_ms).await?;
            sleep(Duration::from_millis(fastrand::u64(..=MAX_PAUSE_MS))).await;
        }
        while let Some(event) = till.close() {
            self.report(event, clock_error_ms).await?;
        }
        Ok(till.shelf)
    }

    async fn report(&self, event: TillEvent, clock_error_ms: i64) -> Result<(), String> {
        let body = encode(&event, &rfc3339(UtcMillis(wall_clock_ms() + clock_error_ms)));
        let deadline = Instant::now() + TIME_LIMIT;
        self.begun.fetch_add(1, Ordering::SeqCst);
        while let Err(why) = self.attempt(&event.store, &body).await {
            if Instant::now() > deadline {
                return Err(format!("{event:?} was not acknowledged within {TIME_LIMIT:?}: {why}"));
            }
            sleep(RETRY_INTERVAL).await;
        }
        self.acknowledged.fetch_add(1, Ordering::SeqCst);
        self.history.write(&Event::Agent(AgentEvent::Acknowledged { at: self.history.now(), event }));
        Ok(())
    }

    async fn attempt(&self, store: &str, body: &Value) -> Result<(), String> {
        let request = self.agent.request(Method::POST, &format!("/stores/{store}/events")).json(body);
        let response = request.send().await.map_err(|error| error.to_string())?;
        let response: Value = response.json().await.map_err(|error| error.to_string())?;
        match response["results"][0]["status"].as_str() {
            Some("APPLIED" | "REPEATED" | "DEAD_LETTERED") => Ok(()),
            _ => Err(response.to_string()),
        }
    }
}

fn encode(TillEvent { id, item, act, .. }: &TillEvent, time: &str) -> Value {
    let mut body = match act {
        Act::Sale(qty) => json!({"type": "SALE", "itemId": item, "qty": qty}),
        Act::Receipt(qty) => json!({"type": "RECEIPT", "itemId": item, "qty": qty}),
        Act::Return(qty) => json!({"type": "RETURN", "itemId": item, "qty": qty}),
        Act::Waste(qty) => json!({"type": "WASTE", "itemId": item, "qty": qty}),
        Act::Count(units) => json!({"type": "COUNT", "itemId": item, "counted": units}),
        Act::Void(mistake) => json!({"type": "VOID", "voidsEventId": mistake}),
    };
    for (field, value) in [("eventId", id.as_str()), ("occurredAt", time), ("sentAt", time)] {
        body[field] = value.into();
    }
    body
}
