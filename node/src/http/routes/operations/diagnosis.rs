//! `GET /cluster/health`: the findings of this node's health checks, and of every member that responds.

use std::time::Duration;

use axum::extract::State;
use axum::http::header::AUTHORIZATION;
use axum::http::{HeaderMap, Uri};
use futures_util::future::join_all;
use holdfast_api::routes::{DiagnosisRoute, ServiceRoute};
use holdfast_api::{HealthReport, ServiceList};
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_replica::MemberStatus;
use serde::de::DeserializeOwned;

use super::services;
use crate::health::is_of_service;
use crate::http::App;
use crate::http::read_path::parse_query;

/// How long a quorum may take to confirm. That allows for an ordinary election, or for a distant learner's round trips.
const QUORUM_TIMEOUT: Duration = Duration::from_millis(1500);

/// The time limit for another member's report, which includes its wait for a quorum.
const MEMBER_TIMEOUT: Duration = Duration::from_secs(2);

/// A report has a few hundred findings at most, and a list 128 services.
const MAX_REPORT_BYTES: usize = 1 << 20;

pub fn routes() -> Routes<App> {
    Routes::of(|DiagnosisRoute::Health| endpoint(health))
}

async fn health(State(app): State<App>, headers: HeaderMap, uri: Uri) -> HandlerResult {
    let is_local = parse_query(&uri, &["local"])?.flag("local")?;
    let mut others = app.replica().status().members;
    others.retain(|other| !is_local && other.member.id != app.replica().me().id);
    let path = format!("{}?local=true", DiagnosisRoute::Health.access().path);
    let theirs = join_all(others.iter().map(|other| fetch::<HealthReport>(&app, other, &path, &headers)));
    let services_path = ServiceRoute::List.access().path;
    let lists =
        join_all(others.iter().map(|other| fetch::<ServiceList>(&app, other, services_path, &headers)));
    let (confirmed, theirs, lists) = tokio::join!(app.replica().read_barrier(QUORUM_TIMEOUT), theirs, lists);
    for list in lists.into_iter().flatten() {
        app.health().services.merge(list.services, services::now_ms(&app));
    }
    let has_quorum = confirmed.is_ok();
    let own =
        if is_local { app.health().report(has_quorum) } else { app.health().report_after_merge(has_quorum) };
    let mut reports = vec![own];
    for mut report in theirs.into_iter().flatten() {
        // This node now has the newest record of each service, which that member may lack.
        report.findings.retain(|finding| !is_of_service(finding));
        reports.push(report);
    }
    // A stalled disk must not hold up the report that names it.
    holdfast_task::spawn(async move { services::save(&app).await });
    Ok(json(200, &HealthReport::merge(&reports)))
}

async fn fetch<T: DeserializeOwned>(
    app: &App,
    other: &MemberStatus,
    path: &str,
    headers: &HeaderMap,
) -> Option<T> {
    let authorization = headers.get(AUTHORIZATION);
    let response =
        app.forwarder().get_json(&other.member.http, path, authorization, MAX_REPORT_BYTES, MEMBER_TIMEOUT);
    serde_json::from_slice(&response.await.ok()?.body).ok()
}
