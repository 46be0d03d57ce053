//! Handlers that give an operator a view of the whole cluster from one node: every member's status, the counts of refused
//! commands, and each store's webhook delivery progress.

use axum::extract::{Request, State};
use axum::http::header::AUTHORIZATION;
use axum::http::{HeaderMap, HeaderValue, Uri};
use axum::response::Response;
use futures_util::future::join_all;
use holdfast_api::routes::OverviewRoute;
use holdfast_api::{ErrorCode, NodeState, Nodes, Problem, Refusals, RefusedCode, RefusedRow, Status};
use holdfast_http::response::{HandlerResult, json, with_body};
use holdfast_http::{Routes, endpoint};
use holdfast_replica::MemberStatus;

use super::cluster::status_body;
use crate::http::App;
use crate::http::forward::{QUERY_TIMEOUT, QueryResponse};
use crate::http::metrics::refusal_counts;
use crate::http::read_path::parse_query;
use crate::http::write::{Attempt, BufferedRequest, on_leader};

/// The largest response accepted from a member or service, in bytes. It fits a page of ten thousand stores.
const MAX_RESPONSE_BYTES: usize = 8 << 20;

/// The routes that report every member's status, refusal counts and the stores' sync progress.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        OverviewRoute::Nodes => endpoint(nodes),
        OverviewRoute::Refusals => endpoint(refusals),
        OverviewRoute::Stores => endpoint(stores),
    })
}

async fn nodes(State(app): State<App>, headers: HeaderMap) -> Response {
    let members = app.replica().status().members;
    let credentials = headers.get(AUTHORIZATION);
    let nodes = join_all(members.iter().map(|member| member_state(&app, member, credentials))).await;
    json(200, &Nodes { nodes })
}

/// Fetches a member's status, or the reason why it is unavailable.
async fn member_state(app: &App, member: &MemberStatus, credentials: Option<&HeaderValue>) -> NodeState {
    let at = &member.member;
    let said = if at.id == app.replica().me().id {
        Ok(status_body(app))
    } else {
        let looked = app
            .forwarder()
            .get_json(&at.http, "/cluster", credentials, MAX_RESPONSE_BYTES, QUERY_TIMEOUT)
            .await;
        looked.and_then(|looked| {
            serde_json::from_slice::<Status>(&looked.body).map_err(|_| "sent an invalid response".to_owned())
        })
    };
    let (status, error) = match said {
        Ok(status) => (Some(status), None),
        Err(error) => (None, Some(error)),
    };
    NodeState { id: at.id, http: at.http.clone(), voter: member.voter, status, error }
}

/// Only the leader refuses commands, so a follower forwards the request.
async fn refusals(State(app): State<App>, request: Request) -> HandlerResult {
    let limit = parse_query(request.uri(), &["limit"])?.limit()?;
    let request = BufferedRequest::read_with_query(&app, request, &["limit"]).await?;
    let other_leader = || app.replica().leading().filter(|leader| leader.id != app.replica().me().id);
    let attempt = |_| std::future::ready(other_leader().map_or(Attempt::Done(()), Attempt::Elsewhere));
    if let Err(response) = on_leader(&app, &request, true, attempt).await {
        return Ok(response);
    }
    let meters = app.replica().meters();
    let refused = |(code, count)| RefusedCode { code, count };
    let mut codes: Vec<RefusedCode> = refusal_counts(&app).into_iter().map(refused).collect();
    codes.sort_by_key(|refused| (std::cmp::Reverse(refused.count), refused.code));
    let rows = meters.most_refused(limit).into_iter().map(|(row, count)| RefusedRow {
        store_id: row.store.to_string(),
        item_id: row.item.to_string(),
        count,
    });
    Ok(json(200, &Refusals { codes, rows: rows.collect() }))
}

/// Proxies the sync service's report of each store's progress.
async fn stores(State(app): State<App>, headers: HeaderMap, uri: Uri) -> HandlerResult {
    let Some(service) = app.sync() else {
        return Err(Problem::new(ErrorCode::NoSync, "this node was started without --sync-address").into());
    };
    match app
        .forwarder()
        .get_json(service, path(&uri), headers.get(AUTHORIZATION), MAX_RESPONSE_BYTES, QUERY_TIMEOUT)
        .await
    {
        Ok(QueryResponse { status, content_type, body }) => Ok(with_body(status, content_type, body.into())),
        Err(error) => {
            let waited = format!("the sync service at {service} {error} ({} ms)", QUERY_TIMEOUT.as_millis());
            Err(Problem::new(ErrorCode::SyncUnavailable, waited).into())
        }
    }
}

fn path(uri: &Uri) -> &str {
    uri.path_and_query().map_or("/stores", |path| path.as_str())
}
