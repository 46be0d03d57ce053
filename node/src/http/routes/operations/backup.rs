//! `GET /cluster/backup`: streams a backup of this node. Nothing waits for the client, and at most a few mebibytes are
//! buffered.
//!
//! A backup counts as completed in the metrics once it has been streamed to its end. That does not show that the client could
//! store it, so a client may defer this and send `POST /cluster/backup/stored` instead.

use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::http::request::Parts;
use axum::response::Response;
use futures_util::stream;
use holdfast_api::{ErrorCode, OCTET_STREAM, Problem, header};
use holdfast_http::response::{json, problem};
use holdfast_replica::backup::{Backup, BackupError, BackupKind};
use tokio::sync::OwnedSemaphorePermit;

use crate::auth::Audited;
use crate::blocking::blocking;
use crate::errors::{of_archive_error, of_ledger_error};
use crate::feed::SlowConsumerDetector;
use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};

/// Streams a backup. The request is written to the audit log, because a backup contains everything, including webhook secrets.
pub async fn backup(State(app): State<App>, parts: Parts) -> Response {
    let response = begin(&app, &parts).await.unwrap_or_else(|refused| problem(&refused));
    Audited::new(&parts).write(&response);
    response
}

/// Records that the client has stored a backup.
pub async fn backup_stored(State(app): State<App>, parts: Parts) -> Response {
    let recorded = record_completion(&app, app.last_backup().take_confirmation()).await;
    let response = json(200, &serde_json::json!({"recorded": recorded}));
    Audited::new(&parts).write(&response);
    response
}

/// Returns false if this node belongs to no cluster, and so cannot have served a backup.
async fn record_completion(app: &App, is_full: bool) -> bool {
    let Some(cluster) = app.replica().status().cluster_id else { return false };
    let app = app.clone();
    blocking(move || app.last_backup().record(&cluster, is_full)).await.is_ok()
}

async fn begin(app: &App, parts: &Parts) -> Result<Response, Problem> {
    let params = parse_query(&parts.uri, &["since", "kind", "until"])?;
    let kind =
        crate::http::read_path::choice(&params, "kind", BackupKind::NAMED)?.unwrap_or(BackupKind::Plain);
    let since = params.text("since").map(str::to_owned);
    let until = params.text("until").map(str::to_owned);
    let room = app.admit_backup()?;
    await_consistency(app, &params).await?;
    let replica = app.replica().clone();
    let begun = blocking(move || {
        let backup = replica.backup_of_kind(kind, since.as_deref())?;
        match until {
            Some(until) => backup.until(&until),
            None => Ok(backup),
        }
    })
    .await?;
    let backup = begun.map_err(|error| of_backup_error(&error))?;
    tracing::info!(
        seq = backup.head().end.seq.0,
        is_full = backup.head().base.is_none(),
        "streaming a backup"
    );
    let patience = SlowConsumerDetector::new(app.feed().options().stall);
    let awaits_confirmation = parts.headers.contains_key(header::CONFIRM_BACKUP);
    let sent =
        BackupStream { app: app.clone(), backup: Some(backup), awaits_confirmation, patience, _room: room };
    let body = stream::unfold(sent, |mut sent| async move {
        let part = sent.next().await.transpose()?;
        Some((part.inspect_err(|error| tracing::warn!(%error, "a backup was aborted")), sent))
    });
    Ok(crate::http::routes::feed::stream(OCTET_STREAM, Body::from_stream(body)))
}

/// The state of a backup that is being streamed to a client.
struct BackupStream {
    app: App,
    /// The backup being read, or `None` after reading it has failed.
    backup: Option<Backup>,
    /// Whether the client reports completion itself, once it has stored the backup.
    awaits_confirmation: bool,
    patience: SlowConsumerDetector,
    _room: OwnedSemaphorePermit,
}

impl BackupStream {
    /// Reads the next part. An error aborts the connection, so that the client cannot mistake a partial backup for a complete
    /// one.
    async fn next(&mut self) -> std::io::Result<Option<Bytes>> {
        let Some(mut backup) = self.backup.take() else { return Ok(None) };
        let failed = |problem: Problem| std::io::Error::other(problem.detail);
        self.patience.check().map_err(failed)?;
        if let Some(end) = self.app.feed().ended() {
            return Err(failed(end.clone()));
        }
        let part = blocking(move || backup.next_part().map(|part| (part, backup))).await.map_err(failed)?;
        let (part, backup) = part.map_err(std::io::Error::other)?;
        // Nothing can be restored from a history file alone.
        if part.is_none() && backup.head().kind != BackupKind::History {
            let is_full = backup.head().base.is_none() || backup.head().kind == BackupKind::Checkpoint;
            if self.awaits_confirmation {
                self.app.last_backup().await_confirmation(is_full);
            } else {
                record_completion(&self.app, is_full).await;
            }
        }
        self.backup = Some(backup);
        self.patience.mark_yielded();
        Ok(part.map(Bytes::from))
    }
}

fn of_backup_error(error: &BackupError) -> Problem {
    match error {
        BackupError::Ledger(error) => of_ledger_error(error),
        BackupError::Archive(error) => of_archive_error(error),
        BackupError::Base(detail) => Problem::new(ErrorCode::BackupBase, detail.as_str()),
        BackupError::NoCluster => Problem::new(ErrorCode::NoLeader, error.to_string()),
        BackupError::Disk(_) => Problem::new(ErrorCode::BackupFailed, error.to_string()),
    }
}
