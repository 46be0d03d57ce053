//! Keeps a copy of the catalog's kits for availability reads. Catalog changes are not in the feed, so a task that `run` spawns polls
//! the digest of the kits, and reads them again when it changes. A file keeps the copy across a restart during an outage.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use holdfast_api::{CatalogItem, ErrorCode};
use holdfast_sdk::model::{ItemId, Quantity};
use holdfast_sdk::{Client, Error, Relay};
use holdfast_service::successful_body;
use serde::{Deserialize, Serialize};
use tokio::sync::{Notify, watch};
use tokio::time::{Instant, sleep, sleep_until, timeout};

/// The name of the copy in the service's directory.
const FILE_NAME: &str = "kits.json";
/// How often the digest is polled while no request asks for it.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// How long a poll satisfies requests. It limits the cluster's load to ten polls a second.
const CACHE_TTL: Duration = Duration::from_millis(100);
/// How long a request waits for a poll. It is short, because the last known kits can serve the request.
const REFRESH_TIMEOUT: Duration = Duration::from_millis(500);
/// The time limit for reading one page. A node may scan its whole catalog for it.
const READ_TIMEOUT: Duration = Duration::from_secs(10);
/// The number of kits in one page. With the most and longest codes and components, that is about 20 MB.
const PAGE_KITS: usize = 1000;
/// A position after every catalog entry. The page that follows it has the digest, and costs the node no scan.
const END_OF_CATALOG: u64 = u32::MAX as u64;

/// The components of every kit.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Kits(BTreeMap<ItemId, Vec<(ItemId, Quantity)>>);

impl Kits {
    /// The components of `item` with their quantities, or `None` if it is no kit.
    pub fn components(&self, item: &ItemId) -> Option<&[(ItemId, Quantity)]> {
        self.0.get(item).map(Vec::as_slice)
    }

    /// The number of rows that a read of `items` looks up in each store.
    pub fn rows_per_store(&self, items: &[ItemId]) -> usize {
        items.iter().map(|item| self.components(item).map_or(1, <[_]>::len)).sum()
    }
}

/// The last known kits.
pub struct KitCache {
    client: Client,
    path: PathBuf,
    state: watch::Sender<CacheState>,
    /// Requests a poll ahead of its interval.
    wanted: Notify,
}

struct CacheState {
    kits: Arc<Kits>,
    /// When the last finished poll began.
    polled_at: Option<Instant>,
    has_poll_failed: bool,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct KitPage {
    items: Vec<CatalogItem>,
    next: Option<u64>,
    kits_digest: String,
}

impl KitCache {
    /// Starts with the kits that are stored in `dir`, if any.
    pub fn open(client: Client, dir: &Path) -> Self {
        let path = dir.join(FILE_NAME);
        let kits = load(&path).unwrap_or_else(|error| {
            if error.kind() != ErrorKind::NotFound {
                tracing::warn!(path = %path.display(), %error, "cannot read the stored kits; waiting for the cluster's");
            }
            Kits::default()
        });
        let state = CacheState { kits: Arc::new(kits), polled_at: None, has_poll_failed: false };
        Self { client, path, state: watch::Sender::new(state), wanted: Notify::new() }
    }

    /// The kits as of the last successful poll.
    pub fn last_known(&self) -> Arc<Kits> {
        self.state.borrow().kits.clone()
    }

    /// The kits as of a recent poll, which concurrent requests share. During an outage, returns the last known ones without waiting.
    pub async fn refreshed(&self) -> Arc<Kits> {
        let now = Instant::now();
        let is_settled = |state: &CacheState| {
            state.has_poll_failed || state.polled_at.is_some_and(|at| at + CACHE_TTL >= now)
        };
        let mut state = self.state.subscribe();
        if !is_settled(&state.borrow()) {
            self.wanted.notify_one();
            if timeout(REFRESH_TIMEOUT, state.wait_for(is_settled)).await.is_err() {
                // The requests that follow need not wait for the same slow poll.
                self.state.send_modify(|state| state.has_poll_failed = true);
            }
        }
        self.last_known()
    }

    /// Polls the cluster until the process ends.
    pub async fn run(&self) {
        let (mut digest, mut is_failing) = (None, false);
        loop {
            let began = Instant::now();
            let polled = self.poll(&mut digest).await;
            if let (Err(error), false) = (&polled, is_failing) {
                tracing::warn!(%error, "cannot refresh the kits; using their last known definitions");
            }
            is_failing = polled.is_err();
            self.state
                .send_modify(|state| (state.polled_at, state.has_poll_failed) = (Some(began), is_failing));
            tokio::select! {
                () = sleep(POLL_INTERVAL) => {}
                () = self.wanted.notified() => sleep_until(began + CACHE_TTL).await,
            }
        }
    }

    /// Reads the kits again unless they still have `digest`. If they change between two pages, the next poll reads them again.
    async fn poll(&self, digest: &mut Option<String>) -> Result<(), Error> {
        let current = Some(self.page(Some(END_OF_CATALOG)).await?.kits_digest);
        if *digest == current {
            return Ok(());
        }
        let (mut kits, mut after, mut is_consistent) = (Kits::default(), None, true);
        loop {
            let page = self.page(after).await?;
            is_consistent &= current.as_ref() == Some(&page.kits_digest);
            kits.0.extend(page.items.into_iter().map(|kit| {
                (kit.item_id, kit.components.into_iter().map(|part| (part.item_id, part.qty)).collect())
            }));
            after = page.next;
            if after.is_none() {
                break;
            }
        }
        *digest = current.filter(|_| is_consistent);
        if kits != *self.last_known() {
            self.replace(Arc::new(kits)).await;
        }
        Ok(())
    }

    async fn replace(&self, kits: Arc<Kits>) {
        let (path, stored) = (self.path.clone(), kits.clone());
        let saved = holdfast_task::spawn_blocking(move || save(&path, &stored)).await;
        if let Err(error) = saved.unwrap_or_else(|error| Err(error.into())) {
            tracing::warn!(path = %self.path.display(), %error, "cannot store the kits");
        }
        self.state.send_modify(|state| state.kits = kits);
    }

    async fn page(&self, after: Option<u64>) -> Result<KitPage, Error> {
        let after = after.map(|after| format!("&after={after}")).unwrap_or_default();
        let request = Relay::get(format!("/catalog?kits=true&limit={PAGE_KITS}{after}"), READ_TIMEOUT);
        match successful_body(self.client.relay(&request).await?) {
            Ok(body) => serde_json::from_slice(&body).map_err(|error| Error::Protocol(error.to_string())),
            // A node without the route belongs to a cluster that cannot have kits.
            Err(Error::Refused(problem)) if problem.code == ErrorCode::UnknownRoute => Ok(KitPage::default()),
            Err(error) => Err(error),
        }
    }
}

fn load(path: &Path) -> io::Result<Kits> {
    Ok(serde_json::from_slice(&std::fs::read(path)?)?)
}

/// Replaces the file atomically. It needs no fsync, because a lost or torn copy is read from the cluster again.
fn save(path: &Path, kits: &Kits) -> io::Result<()> {
    let temporary = path.with_extension("tmp");
    std::fs::write(&temporary, serde_json::to_vec(kits)?)?;
    std::fs::rename(temporary, path)
}
