//! Picks a budget with which the cluster archives ended records (such as released holds) almost at once, counts archive hits, and
//! checks at the end of the round that every node's archive is complete.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::round::Plan;
use crate::web::ApiClient;

/// The values of `recentHistoryBytes`, the memory budget for ended records. A round's seed picks one. The largest is enough for about
/// a second of the default load.
const RECENT_HISTORY_BYTES: [u64; 3] = [0, 16 << 10, 128 << 10];

/// The start of the line in `/metrics` that counts archive hits.
const HITS: &str = "holdfast_archive_lookups_total{result=\"hit\"} ";

/// The interval between scrapes of a node's metrics. Archive hits between the last scrape and a kill are not counted.
const SCRAPE_INTERVAL: Duration = Duration::from_millis(500);

/// The timeout of one request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);

/// The pause between two attempts.
const RETRY_INTERVAL: Duration = Duration::from_millis(100);

/// The budget for a round. Slow disks let too few records end to exceed any but the smallest.
pub fn recent_history_bytes(plan: &Plan) -> u64 {
    if plan.conditions.is_some() { 0 } else { RECENT_HISTORY_BYTES[(plan.seed % 3) as usize] }
}

/// Waits until every node has fetched and indexed its whole archive.
///
/// # Errors
/// Fails if one has not within `time_limit`.
pub async fn await_complete(api: &ApiClient, time_limit: Duration) -> Result<(), String> {
    let deadline = Instant::now() + time_limit;
    for node in 0..api.count() {
        loop {
            let status = api.get(node, "/archive", REQUEST_TIMEOUT).await.unwrap_or_default();
            if status["last"].is_u64() && status["indexed"] == status["last"] && status["gap"].is_null() {
                break;
            }
            if Instant::now() > deadline {
                return Err(format!(
                    "the archive of node {} is incomplete after {time_limit:?}: {status}",
                    node + 1
                ));
            }
            sleep(RETRY_INTERVAL).await;
        }
    }
    Ok(())
}

/// Scrapes the nodes' hit counters until it is dropped.
pub struct HitCounter {
    /// The last counter value of each incarnation of each node, because a restart resets the counter.
    hits: Arc<Mutex<BTreeMap<(usize, u64), u64>>>,
    _scrapers: JoinSet<()>,
}

impl HitCounter {
    #[must_use]
    pub fn start(api: &Arc<ApiClient>) -> Self {
        let (hits, mut scrapers) = (Arc::new(Mutex::new(BTreeMap::new())), JoinSet::new());
        for node in 0..api.count() {
            let (api, hits) = (api.clone(), hits.clone());
            scrapers.spawn(async move {
                loop {
                    let incarnation = api.incarnation(node);
                    if let Ok(Some(value)) = timeout(REQUEST_TIMEOUT, scrape(&api, node)).await
                        && api.incarnation(node) == incarnation
                    {
                        hits.lock().expect("no scraper panics").insert((node, incarnation), value);
                    }
                    sleep(SCRAPE_INTERVAL).await;
                }
            });
        }
        Self { hits, _scrapers: scrapers }
    }

    /// Returns a lower bound on the archive hits of all nodes so far.
    #[must_use]
    pub fn total(&self) -> u64 {
        self.hits.lock().expect("no scraper panics").values().sum()
    }
}

async fn scrape(api: &ApiClient, node: usize) -> Option<u64> {
    let text = api.open(node, "/metrics", &[]).await.ok()?.text().await.ok()?;
    text.lines().find_map(|line| line.strip_prefix(HITS)?.parse().ok())
}
