//! Caches the store groups that availability reads name. Groups are not in the feed, so each is read from the cluster on demand,
//! with the service's own credentials.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_api::{ErrorCode, Group, path_segment};
use holdfast_sdk::model::{GroupId, MAX_GROUPS, StoreId};
use holdfast_sdk::{Client, Error, Relay};
use holdfast_service::successful_body;
use parking_lot::Mutex;

/// How long a definition is used before the cluster is asked again.
const CACHE_TTL: Duration = Duration::from_secs(1);
/// The time limit for reading a group that is not cached. It outlasts an election.
const FIRST_READ_TIMEOUT: Duration = Duration::from_secs(3);
/// The time limit for refreshing a definition. It is short, because requests wait for it and the last definition can serve them.
const REFRESH_TIMEOUT: Duration = Duration::from_millis(500);

/// The last known definition of each group that has been read.
pub struct Groups {
    client: Client,
    /// A request holds a group's lock while it refreshes the group, so that concurrent requests share one read.
    cached: Mutex<HashMap<GroupId, Arc<tokio::sync::Mutex<CachedGroup>>>>,
}

struct CachedGroup {
    /// `None` once the cluster has reported that the group was deleted.
    stores: Option<Vec<StoreId>>,
    checked_at: Instant,
    has_refresh_failed: bool,
}

impl Groups {
    /// Creates an empty cache.
    pub fn new(client: Client) -> Self {
        Self { client, cached: Mutex::default() }
    }

    /// Returns the stores of a group, or `None` if there is no such group. `lag` is the view's lag.
    ///
    /// # Errors
    /// Fails if the group is not cached and the cluster cannot be read.
    pub async fn stores(&self, group: &GroupId, lag: Duration) -> Result<Option<Vec<StoreId>>, Error> {
        let cached = self.cached.lock().get(group).cloned();
        let Some(cached) = cached else { return self.read_first(group).await };
        let mut cached = cached.lock().await;
        // After a failure, a lagging view shows that the outage goes on. Waiting for another refresh would only delay the request.
        let is_outage = cached.has_refresh_failed && lag > CACHE_TTL;
        if cached.checked_at.elapsed() >= CACHE_TTL && !is_outage {
            let checked_at = Instant::now();
            match self.read(group, REFRESH_TIMEOUT).await {
                Ok(stores) => *cached = CachedGroup { stores, checked_at, has_refresh_failed: false },
                Err(error) => {
                    if !cached.has_refresh_failed {
                        tracing::warn!(%group, %error, "cannot refresh a group; using its last known definition");
                    }
                    (cached.checked_at, cached.has_refresh_failed) = (Instant::now(), true);
                }
            }
        }
        Ok(cached.stores.clone())
    }

    /// Reads a group and caches it if it exists. Unknown IDs are not cached, because callers can make up any number of them.
    async fn read_first(&self, group: &GroupId) -> Result<Option<Vec<StoreId>>, Error> {
        let checked_at = Instant::now();
        let stores = self.read(group, FIRST_READ_TIMEOUT).await?;
        if stores.is_some() {
            let mut cached = self.cached.lock();
            // The cluster has at most this many groups, so a full cache holds deleted ones.
            if cached.len() as u64 >= MAX_GROUPS && !cached.contains_key(group) {
                evict_oldest(&mut cached);
            }
            let entry = CachedGroup { stores: stores.clone(), checked_at, has_refresh_failed: false };
            cached.entry(group.clone()).or_insert_with(|| Arc::new(entry.into()));
        }
        Ok(stores)
    }

    async fn read(&self, group: &GroupId, timeout: Duration) -> Result<Option<Vec<StoreId>>, Error> {
        let request = Relay::get(format!("/groups/{}", path_segment(group.as_str())), timeout);
        match successful_body(self.client.relay(&request).await?) {
            Ok(body) => serde_json::from_slice::<Group>(&body)
                .map(|group| Some(group.store_ids))
                .map_err(|error| Error::Protocol(error.to_string())),
            Err(Error::Refused(problem)) if problem.code == ErrorCode::UnknownGroup => Ok(None),
            Err(error) => Err(error),
        }
    }
}

fn evict_oldest(cached: &mut HashMap<GroupId, Arc<tokio::sync::Mutex<CachedGroup>>>) {
    let idle = cached.iter().filter_map(|(group, entry)| Some((entry.try_lock().ok()?.checked_at, group)));
    if let Some(group) = idle.min().map(|(_, group)| group.clone()) {
        cached.remove(&group);
    }
}
