//! Starts the HTTP server and the background tasks, and shuts them down gracefully. `main` calls it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::future::LocalBoxFuture;
use holdfast_api::HealthCheck;
use holdfast_http::{BODIES_BYTES, Limits, MemoryBudget, connections_within_reach, listen, spawn_server};
use holdfast_metrics::Histogram;
use holdfast_process::{Outcome, ShutdownSignal};
use holdfast_sdk::{Client, Options};
use holdfast_service::health::report_health;
use holdfast_service::{certificates, cluster_authentication, watch_api_key};
use holdfast_trace::Tracer;
use tokio::sync::{Semaphore, watch};
use tokio::time::timeout;

use crate::app::{App, Shared};
use crate::config::Config;
use crate::refunds::Refunds;
use crate::routes::router;

/// How long shutdown waits for the remaining spans to be exported.
const TRACE_FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

/// Runs the service until it is asked to stop.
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
    watch_api_key(config.api_key.as_ref());
    let tls = match certificates(config.tls.as_deref()) {
        Ok(tls) => tls,
        Err(error) => return Outcome::CannotStart(error),
    };
    let mut shutdown = match ShutdownSignal::new(config.process.stop_when_stdin_closes) {
        Ok(shutdown) => shutdown,
        Err(error) => return Outcome::CannotStart(format!("signals cannot be received: {error}")),
    };
    let (app, refunds) = match build(&config) {
        Ok(built) => built,
        Err(error) => return Outcome::CannotStart(error),
    };
    let (stop, mut stopped) = watch::channel(false);
    tracing::info!(http = %config.http, refunds = refunds.is_some(), "started");
    let failing = app.refunds_failing.clone();
    let reporting =
        tokio::spawn(report_health(app.client.clone(), "order", config.http, stopped.clone(), move || {
            let count = failing.load(Ordering::Relaxed);
            (count > 0).then(|| {
                (
                    HealthCheck::RefundsFailing,
                    format!("the last attempt failed for {count} of the due refunds"),
                )
            })
        }));
    let limits =
        Limits { connections: connections_within_reach(config.max_connections), ..Limits::default() };
    let until_stopped = Box::pin(async move {
        // The sender is dropped at the end of the process at the latest.
        let _ = stopped.wait_for(|stop| *stop).await;
    });
    let authentication = Box::new(cluster_authentication(app.client.clone()));
    let mut serving = spawn_server(
        listener,
        tls,
        router(&app),
        config.sites.clone(),
        authentication,
        limits,
        until_stopped,
    );
    let refunding = tokio::spawn(run_refunds(refunds));
    tokio::pin!(refunding);
    let mut rerouting = tokio::spawn(crate::rerouting::run(app.clone()));
    let ended = tokio::select! {
        () = shutdown.wait() => None,
        ended = &mut serving => Some(format!("the HTTP server stopped: {ended:?}")),
        ended = &mut refunding => Some(format!("the refund task stopped: {ended:?}")),
        ended = &mut rerouting => Some(format!("the rerouting task stopped: {ended:?}")),
    };
    if let Some(reason) = ended {
        tracing::error!(reason, "stopping after a fatal error");
        return Outcome::Stopped(reason);
    }
    tracing::info!("stopping: draining in-flight work");
    app.is_draining.store(true, Ordering::Release);
    // An interrupted refund stays due, so the next scan by any instance announces it again.
    refunding.abort();
    rerouting.abort();
    stop.send_replace(true);
    if timeout(config.drain_timeout, async { tokio::join!(serving, reporting) }).await.is_err() {
        tracing::warn!("the drain timeout expired with work still in flight");
    }
    app.tracer.flush(TRACE_FLUSH_TIMEOUT).await;
    tracing::info!("stopped");
    Outcome::ShutDown
}

async fn run_refunds(refunds: Option<Refunds>) {
    match refunds {
        Some(refunds) => refunds.run().await,
        None => std::future::pending().await,
    }
}

fn build(config: &Config) -> Result<(App, Option<Refunds>), String> {
    let defaults = Options::default();
    let options = Options {
        call_timeout: config.request_timeout,
        attempt_timeout: defaults.attempt_timeout.min(config.request_timeout),
        ca: config.ca.clone(),
        api_key: config.api_key.clone(),
        ..defaults
    };
    let client = Client::new(&config.endpoints, options).map_err(|error| error.to_string())?;
    // Members may be replaced before the first order arrives.
    client.track_membership();
    let app = App::new(Shared {
        client: client.clone(),
        tracer: Tracer::start(config.otlp_endpoint.as_deref(), "holdfast-order", config.http.to_string())?,
        counters: Arc::default(),
        times: Histogram::of_times(),
        refunds_failing: Arc::default(),
        permits: Semaphore::new(config.max_requests),
        bodies: MemoryBudget::new(BODIES_BYTES),
        is_draining: AtomicBool::new(false),
        config: config.clone(),
    });
    let refunds = config
        .refunds
        .clone()
        .map(|settings| Refunds::new(client, settings, app.counters.clone(), app.refunds_failing.clone()));
    Ok((app, refunds.transpose()?))
}
