//! `GET /cluster/health`: the findings of this node's health checks, and of every member that responds.

use std::time::Duration;

use axum::extract::State;
use axum::http::header::AUTHORIZATION;
use axum::http::{HeaderMap, Uri};
use futures_util::future::join_all;
use holdfast_api::HealthReport;
use holdfast_api::routes::DiagnosisRoute;
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_replica::MemberStatus;

use crate::http::App;
use crate::http::read_path::parse_query;

/// How long a quorum may take to confirm. That allows for an ordinary election, or for a distant learner's round trips.
const QUORUM_TIMEOUT: Duration = Duration::from_millis(1500);

/// The time limit for another member's report, which includes its wait for a quorum.
const MEMBER_TIMEOUT: Duration = Duration::from_secs(2);

/// A report has at most about 150 findings.
const MAX_REPORT_BYTES: usize = 1 << 20;

pub fn routes() -> Routes<App> {
    Routes::of(|DiagnosisRoute::Health| endpoint(health))
}

async fn health(State(app): State<App>, headers: HeaderMap, uri: Uri) -> HandlerResult {
    let is_local = parse_query(&uri, &["local"])?.flag("local")?;
    let mut others = app.replica().status().members;
    others.retain(|other| !is_local && other.member.id != app.replica().me().id);
    let theirs = join_all(others.iter().map(|other| report_of(&app, other, &headers)));
    let (confirmed, theirs) = tokio::join!(app.replica().read_barrier(QUORUM_TIMEOUT), theirs);
    let mut reports = vec![app.health().report(confirmed.is_ok())];
    reports.extend(theirs.into_iter().flatten());
    Ok(json(200, &HealthReport::merge(&reports)))
}

async fn report_of(app: &App, other: &MemberStatus, headers: &HeaderMap) -> Option<HealthReport> {
    let path = format!("{}?local=true", DiagnosisRoute::Health.access().path);
    let response = app.forwarder().get_json(
        &other.member.http,
        &path,
        headers.get(AUTHORIZATION),
        MAX_REPORT_BYTES,
        MEMBER_TIMEOUT,
    );
    serde_json::from_slice(&response.await.ok()?.body).ok()
}
