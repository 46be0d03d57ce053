//! Waits for a store to recover after its tills have stopped, and reads its final state. It never waits for a balance to be right.

use std::time::Duration;

use holdfast_sdk::api::DeadLetter;
use serde::Deserialize;
use serde_json::Value;
use tokio::time::{Instant, sleep};

use super::process::{AgentClient, RETRY_INTERVAL};
use super::till::Shelf;
use crate::faults::TIME_LIMIT;
use crate::history::{Balances, FinalRow, FinalStore};
use crate::web::ApiClient;

/// The timeout of one request to a node.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);

/// Waits until the backlog is delivered, the store is live, and the agent's rows have caught up with the cluster's.
pub async fn await_settled(
    api: &ApiClient,
    agent: &AgentClient,
    store: &str,
    shelves: &[Shelf],
) -> Result<FinalStore, String> {
    let deadline = Instant::now() + TIME_LIMIT;
    loop {
        match read_if_settled(api, agent, store, shelves).await {
            Ok(settled) => return Ok(settled),
            Err(why) if Instant::now() > deadline => return Err(format!("after {TIME_LIMIT:?}, {why}")),
            Err(_) => sleep(RETRY_INTERVAL).await,
        }
    }
}

async fn read_if_settled(
    api: &ApiClient,
    agent: &AgentClient,
    store: &str,
    shelves: &[Shelf],
) -> Result<FinalStore, String> {
    let status = agent.get("/status").await.map_err(text)?;
    if status["backlog"] != 0 || status["online"] != true {
        return Err(format!("the agent has not delivered its backlog: {status}"));
    }
    let liveness = read(api, &format!("/stores/{store}")).await?;
    if liveness["monitored"] != true || liveness["silent"] != false || liveness["backlog"] != 0 {
        return Err(format!("the store is not live again: {liveness}"));
    }
    let mut rows = Vec::new();
    for shelf in shelves {
        rows.push(read_row(api, agent, shelf).await?);
    }
    let (dead_letters, silences) = (dead_letters(api, store).await?, liveness["silences"].as_array());
    Ok(FinalStore { store: store.to_owned(), rows, dead_letters, silences: silences.map_or(0, Vec::len) })
}

async fn read_row(api: &ApiClient, agent: &AgentClient, shelf: &Shelf) -> Result<FinalRow, String> {
    let Shelf { store, item, units, sold, received } = shelf;
    let central = read(api, &format!("/inventory/{store}/items/{item}")).await?;
    let local = agent.get(&format!("/state/{store}/{item}")).await.map_err(text)?;
    if local["pendingEvents"] != 0 || local["seq"].as_u64() < central["lastSeq"].as_u64() {
        return Err(format!("the agent's row {local} has not caught up with {central}"));
    }
    Ok(FinalRow {
        item: item.clone(),
        shelf: Balances { on_hand: units.cast_signed(), sold: *sold, received: *received },
        cluster: Balances::deserialize(&central).map_err(text)?,
        agent_on_hand: i64::deserialize(&local["onHand"]).map_err(text)?,
    })
}

/// The event ID in each of a store's dead letters, or the whole body if it has none.
async fn dead_letters(api: &ApiClient, store: &str) -> Result<Vec<String>, String> {
    let (mut ids, mut after) = (Vec::new(), String::new());
    loop {
        let page = read(api, &format!("/dead-letters?storeId={store}{after}")).await?;
        for letter in Vec::<DeadLetter>::deserialize(&page["deadLetters"]).map_err(text)? {
            let body = String::from_utf8_lossy(&letter.body()?).into_owned();
            let event: Value = serde_json::from_str(&body).unwrap_or_default();
            ids.push(event["eventId"].as_str().map_or(body, str::to_owned));
        }
        let Some(next) = page["next"].as_str() else { return Ok(ids) };
        after = format!("&after={next}");
    }
}

async fn read(api: &ApiClient, path: &str) -> Result<Value, String> {
    api.get(0, path, REQUEST_TIMEOUT).await.ok_or_else(|| format!("node 1 does not return 200 for {path}"))
}

fn text(error: impl std::fmt::Display) -> String {
    error.to_string()
}
