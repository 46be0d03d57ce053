//! Starts a node, serves requests, and shuts down on a signal or when the replica stops. `main` calls it.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures_util::future::LocalBoxFuture;
use holdfast_http::{Limits, connections_within_reach, for_sites, listen, serve};
use holdfast_process::{Outcome, ShutdownSignal};
use holdfast_replica::Replica;
use holdfast_trace::Tracer;
use tokio::sync::oneshot;

use crate::auth::Auth;
use crate::config::Config;
use crate::http::routes::app;
use crate::http::{App, LoadLimits};
use crate::last_backup::LastBackup;

/// A connection whose client reads nothing is closed after this multiple of the feed's stall timeout. The extra time lets a slow
/// subscriber that resumes reading receive the error that ended its feed.
const CLOSE_AFTER_STALLS: u32 = 3;

/// How long a stopping node waits for its last output: the streams' final errors after a fatal error, or the remaining traces
/// after a clean shutdown.
const FINAL_FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

/// How long after the signal a stopping node waits for the snapshot that shortens its next start. It leaves time for the rest within
/// the 15 s of the shortest of our units, that of Compose.
const STOP_SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(12);

/// Runs a node until it is asked to stop or its replica stops.
///
/// The future is boxed, because an optimised binary would otherwise compile a second copy of everything that it awaits or spawns.
#[inline(never)]
pub fn run(config: Config) -> LocalBoxFuture<'static, Outcome> {
    Box::pin(run_until_stopped(config))
}

async fn run_until_stopped(config: Config) -> Outcome {
    let listener = match listen(config.http) {
        Ok(listener) => listener,
        Err(error) => return Outcome::CannotStart(error),
    };
    let mut shutdown = match ShutdownSignal::new(config.process.stop_when_stdin_closes) {
        Ok(shutdown) => shutdown,
        Err(error) => return Outcome::CannotStart(format!("cannot install signal handlers: {error}")),
    };
    let auth = match Auth::open(config.auth.clone()) {
        Ok(auth) => auth,
        Err(error) => return Outcome::CannotStart(error),
    };
    if let Some(tokens) = auth.tokens() {
        tokens.start();
    }
    let started_replica = Arc::new(OnceLock::new());
    let (tls, peer_tls) = match crate::certificates::open(&config, &started_replica) {
        Ok(opened) => opened,
        Err(error) => return Outcome::CannotStart(error),
    };
    let tracer = match Tracer::start(
        config.otlp_endpoint.as_deref(),
        "holdfast-node",
        config.replica.me.id.to_string(),
    ) {
        Ok(tracer) => tracer,
        Err(error) => return Outcome::CannotStart(error),
    };
    let replica =
        match Replica::start(config.replica.clone(), config.address_overrides.clone(), peer_tls).await {
            Ok(replica) => replica,
            Err(error) => return Outcome::CannotStart(error.to_string()),
        };
    started_replica.get_or_init(|| replica.clone());
    tracing::info!(
        node = config.replica.me.id,
        http = %config.http,
        peer = %config.replica.me.peer,
        tls = config.tls.is_some(),
        peer_tls = config.peer_tls.is_some(),
        "started"
    );
    let timeout = Duration::from_millis(config.request_timeout_ms);
    let connections = connections_within_reach(config.max_connections);
    let summary = Arc::new(crate::report::LedgerSummary::new(&config.replica.dir));
    // Leak the summary: each save is flushed, and sled panics if the fsync with which it closes fails.
    std::mem::forget(summary.clone());
    let followed = summary.clone();
    replica.follow_ledger(&config.replica.dir, move |replica| followed.advance(replica));
    let service =
        App::new(replica.clone(), timeout, config.feed, config.address_overrides, tls.clone(), auth)
            .with_sync(config.sync_address)
            .with_ledger_summary(summary.clone())
            .with_last_backup(LastBackup::open(&config.replica.dir))
            .with_services(crate::health::ServiceRegistry::open(&config.replica.dir))
            .with_load_limits(LoadLimits { connections, queued_commands: config.replica.max_queue })
            .with_tracer(tracer.clone());
    let trimmed = service.clone();
    replica.before_trim(move |before| {
        let app = trimmed.clone();
        async move { crate::http::carry_lots(&app, before).await.is_ok() }
    });
    holdfast_task::spawn(service.feed().clone().watch_quorum(config.replica.timing.lease()));
    holdfast_task::spawn(watch_for_keys(service.clone()));
    holdfast_task::spawn(crate::http::post_stocktakes(service.clone()));
    holdfast_task::spawn(crate::http::close_periods(service.clone()));
    holdfast_task::spawn(crate::http::block_lots(service.clone()));
    holdfast_task::spawn(service.storage().clone().watch(replica.clone(), config.quota));
    let checked = service.clone();
    holdfast_task::spawn(async move {
        checked.health().watch(config.replica.dir, config.replica.timing, config.http).await;
    });
    let (stop, stopped) = oneshot::channel::<()>();
    let limits = Limits {
        connections,
        stall: config.feed.stall * CLOSE_AFTER_STALLS,
        http1_fast_path: config.http1_fast_path,
    };
    let guarded = service.clone();
    let routes = for_sites(app(&service), config.sites, move |_| guarded.auth().is_on().into());
    let serving = holdfast_task::spawn(serve(listener, tls, routes, limits, async {
        // The sender is dropped at the end of the process at the latest.
        let _ = stopped.await;
    }));
    tokio::select! {
        () = shutdown.wait() => {}
        reason = replica.stopped() => {
            tracing::error!(%reason, "this node has stopped");
            service.drain(&format!("this node has stopped: {reason}"));
            drop(stop);
            // A client that has not read the final error by the timeout sees the connection drop.
            let _ = tokio::time::timeout(FINAL_FLUSH_TIMEOUT, serving).await;
            // Leak the replica: the ledger's storage engine would fsync on drop, and a failed disk must not be written again.
            std::mem::forget(replica.clone());
            return Outcome::Stopped(reason);
        }
    }
    tracing::info!("stopping: transferring leadership, then draining in-flight requests");
    service.drain("this node is shutting down: reconnect to another node");
    let drain = Duration::from_millis(config.drain_timeout_ms);
    let snapshot_deadline = std::time::Instant::now() + STOP_SNAPSHOT_TIMEOUT;
    replica.begin_shutdown();
    if replica.leads()
        && let Err(error) = replica.transfer_leadership(None, drain).await
    {
        tracing::warn!(%error, "leadership transfer failed");
    }
    drop(stop);
    if tokio::time::timeout(drain, serving).await.is_err() {
        tracing::warn!("the drain timeout expired with requests still in flight");
    }
    tracer.flush(FINAL_FLUSH_TIMEOUT).await;
    let left = snapshot_deadline.saturating_duration_since(std::time::Instant::now());
    let ledger = replica.clone();
    let save = tokio::time::timeout(left, crate::blocking::blocking(move || summary.save(&ledger)));
    let (snapshot, saved) = tokio::join!(replica.snapshot_for_restart(left), save);
    if let Err(error) = snapshot {
        tracing::warn!(%error, "no snapshot was finished before stopping; the next start replays the log");
    }
    if let Ok(Ok(Err(error))) = saved {
        tracing::warn!(%error, "cannot save the summaries; the next start reads the ledger again");
    }
    replica.shutdown(drain).await;
    tracing::info!("stopped");
    Outcome::ShutDown
}

/// How often a node without authentication checks whether the cluster has API keys.
const API_KEY_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Turns on authentication once the cluster has API keys, even if this node was started without it. Otherwise one misconfigured
/// node would give unauthenticated access to the whole cluster.
async fn watch_for_keys(app: App) {
    while !app.auth().is_on() {
        if app.replica().read(holdfast_model::Inventory::has_api_keys) {
            tracing::error!(
                "the cluster has API keys: authentication is required, although --admin-key-file is not set here"
            );
            app.auth().turn_on();
        }
        tokio::time::sleep(API_KEY_POLL_INTERVAL).await;
    }
}
