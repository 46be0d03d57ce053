//! `GET /audit`: checks this node's state against the invariants and its ledger. With `progress=true` the response is a stream
//! that is never idle for long, so that no timeout of a client or a proxy ends an audit that takes minutes.

use std::convert::Infallible;
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::http::Uri;
use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use holdfast_api::{Audit, AuditLine, AuditProgress, ErrorCode, NDJSON, Problem};
use holdfast_http::response::{HandlerResult, json};
use tokio::sync::watch;

use crate::blocking::blocking;
use crate::http::App;
use crate::http::read_path::parse_query;
use crate::http::routes::feed;

/// The time between two progress lines.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);

pub async fn audit(State(app): State<App>, uri: Uri) -> HandlerResult {
    let wants_progress = parse_query(&uri, &["progress"])?.boolean("progress")?;
    let mut running = RunningAudit::start(app);
    if wants_progress {
        return Ok(feed::stream(NDJSON, running.into_body()));
    }
    loop {
        if let Some(result) = running.wait().await {
            return Ok(json(200, &result?));
        }
    }
}

/// An audit that is queued or running. Dropping it stops the audit at its next step.
struct RunningAudit {
    app: App,
    progress: watch::Receiver<AuditProgress>,
    result: BoxFuture<'static, Result<Audit, Problem>>,
}

impl RunningAudit {
    fn start(app: App) -> Self {
        let (sender, progress) = watch::channel(crate::audit::queued());
        let (replica, turn) = (app.replica().clone(), app.audit_turn().clone());
        // A task, so that a client that stops reading cannot hold up the queue.
        let task = tokio::spawn(async move {
            let turn = tokio::select! {
                turn = turn.lock_owned() => turn,
                () = sender.closed() => return Err(stopped()),
            };
            blocking(move || {
                let _turn = turn;
                crate::audit::run(&replica, &sender)
            })
            .await?
        });
        Self { app, progress, result: task.map(|ended| ended.unwrap_or_else(|_| Err(stopped()))).boxed() }
    }

    /// Waits for the result, for at most `PROGRESS_INTERVAL`.
    async fn wait(&mut self) -> Option<Result<Audit, Problem>> {
        let result = tokio::time::timeout(PROGRESS_INTERVAL, &mut self.result).await.ok();
        result.or_else(|| self.app.is_draining().then(|| Err(stopped())))
    }

    fn progress_line(&self) -> AuditLine {
        AuditLine::Progress(self.progress.borrow().clone())
    }

    fn into_body(self) -> Body {
        let first = self.progress_line();
        let rest = stream::unfold(Some(self), |running| async move {
            let mut running = running?;
            Some(match running.wait().await {
                None => (running.progress_line(), Some(running)),
                Some(Ok(audit)) => (AuditLine::Audit(Box::new(audit)), None),
                Some(Err(problem)) => (AuditLine::Error(Box::new(problem)), None),
            })
        });
        Body::from_stream(stream::iter([first]).chain(rest).map(|line| Ok::<_, Infallible>(encode(&line))))
    }
}

fn encode(line: &AuditLine) -> Bytes {
    let mut bytes = serde_json::to_vec(line).expect("an audit line always serializes");
    bytes.push(b'\n');
    bytes.into()
}

fn stopped() -> Problem {
    Problem::new(ErrorCode::Stopped, "this node stopped before the audit was complete")
}
