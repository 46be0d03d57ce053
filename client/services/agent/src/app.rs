//! The state that the routes and the background tasks share. `run` builds it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use holdfast_api::ClusterPosition;
use holdfast_http::MemoryBudget;
use holdfast_sdk::Client;
use parking_lot::Mutex;
use serde::Serialize;
use tokio::sync::{Notify, watch};
use tokio::time::{Duration, Instant};

use crate::clock::Clock;
use crate::config::Config;
use crate::metrics::Counters;
use crate::storage::{Outbox, View};
use crate::tills::survey::ColumnSurvey;
use crate::tills::write_back::WriteBackStatus;

/// How late a heartbeat may be before the link counts as down.
const LINK_TOLERANCE: Duration = Duration::from_secs(2);

/// A cheaply cloneable handle to the shared state.
#[derive(Clone)]
pub struct App(Arc<Shared>);

pub struct Shared {
    pub config: Config,
    pub client: Client,
    pub clock: Clock,
    /// Lock it before `view`. Both are locked only on blocking threads.
    pub outbox: Mutex<Outbox>,
    pub view: Mutex<View>,
    /// Orders the calls of [`App::with_view`].
    pub view_turn: Arc<tokio::sync::Mutex<()>>,
    pub link: Mutex<LinkStatus>,
    pub sources: Mutex<BTreeMap<String, SourceStatus>>,
    /// The survey of each source's unused columns, since the agent started with these settings.
    pub surveys: Mutex<BTreeMap<String, ColumnSurvey>>,
    pub write_back: Mutex<Option<WriteBackStatus>>,
    /// How often write-back has asked the sources to compare their recent rows at once.
    pub sweep_requests: AtomicU64,
    /// The cluster's position at the last contact.
    pub position: watch::Sender<Option<ClusterPosition>>,
    /// Whether a backlog is being delivered.
    pub is_draining: watch::Sender<bool>,
    /// Wakes the delivery task.
    pub has_news: Notify,
    /// Set to the reason when the agent cannot go on.
    pub fatal: watch::Sender<Option<String>>,
    pub counters: Counters,
    pub bodies: MemoryBudget,
}

/// How the last exchanges with the cluster went, and what the next heartbeat has to tell.
#[derive(Debug, Clone, Default)]
pub struct LinkStatus {
    pub contact_at: Option<Instant>,
    /// Why the last exchange failed.
    pub error: Option<String>,
    /// Why the cluster refused the last heartbeat.
    pub heartbeat_error: Option<String>,
    /// Why the cluster last told the agent to retry an event later.
    pub deferral: Option<String>,
    pub has_duplicate: bool,
    /// Whether an operator had paused write-back at the last contact.
    pub is_write_back_paused: bool,
    /// Whether the feed has shown that the cluster may have lost events.
    pub must_check_epoch: bool,
    /// The texts of [`App::set_warning`], by key.
    pub warnings: BTreeMap<String, String>,
    /// The number of batches that have added dead letters.
    pub letter_batches: u64,
}

/// How the last poll of a source went.
#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SourceStatus {
    /// Everything that the source had by this time is in the outbox. Until its first poll, it is the start of the agent.
    #[serde(skip)]
    pub read_through_ms: i64,
    /// Whether the last poll read everything.
    pub current: bool,
    /// The number of events that this process has taken from it.
    pub events: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}

impl std::ops::Deref for App {
    type Target = Shared;

    fn deref(&self) -> &Shared {
        &self.0
    }
}

impl App {
    pub fn new(shared: Shared) -> Self {
        Self(Arc::new(shared))
    }

    /// Runs disk work on a blocking thread. It finishes even if the caller is cancelled.
    pub async fn blocking<T: Send + 'static>(&self, work: impl FnOnce(&Self) -> T + Send + 'static) -> T {
        let app = self.clone();
        match holdfast_task::spawn_blocking(move || work(&app)).await {
            Ok(result) => result,
            Err(error) => {
                self.fatal.send_replace(Some(format!("a task failed: {error}")));
                std::future::pending().await
            }
        }
    }

    /// Runs `work` on the view, after that of earlier callers, even cancelled ones. A corrupt view stops the agent, whose next
    /// start rebuilds it.
    pub async fn with_view<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut View) -> rusqlite::Result<T> + Send + 'static,
    ) -> rusqlite::Result<T> {
        let turn = self.view_turn.clone().lock_owned().await;
        let in_turn = move |app: &Self| {
            let _turn = turn;
            work(&mut app.view.lock())
        };
        self.blocking(in_turn).await.inspect_err(|error| self.report_view_error(error))
    }

    pub fn report_view_error(&self, error: &rusqlite::Error) {
        if crate::storage::is_corrupt(error) {
            self.fatal
                .send_replace(Some(format!("the view is corrupt ({error}); the next start rebuilds it")));
        }
    }

    /// Sets or clears a condition that needs an operator, but does not make the store silent.
    pub fn set_warning(&self, key: &str, text: Option<String>) {
        let warnings = &mut self.link.lock().warnings;
        let is_new = warnings.remove(key).is_none();
        if let Some(text) = text {
            if is_new {
                tracing::warn!("{text}");
            }
            warnings.insert(key.to_owned(), text);
        }
    }

    /// What both `GET /status` and heartbeats report, with the signs of missing events first.
    pub fn warnings(&self, view: &View) -> Vec<String> {
        let mut warnings = Vec::from_iter(view.state().lost_outbox.as_ref().map(|lost| lost.warning.clone()));
        for (name, source) in self.sources.lock().iter() {
            warnings.extend(source.error.as_ref().map(|error| format!("source {name}: {error}")));
        }
        warnings.extend(self.link.lock().warnings.values().cloned());
        let waiting = view.state().delivery.waiting;
        warnings.extend((waiting > 0).then(|| {
            format!("{waiting} dead letters wait for a retry, because the cluster cannot store any more")
        }));
        warnings
    }

    pub fn is_online(&self) -> bool {
        let (link, limit) = (self.link.lock(), 2 * self.config.heartbeat + LINK_TOLERANCE);
        link.error.is_none() && link.contact_at.is_some_and(|at| at.elapsed() < limit)
    }
}
