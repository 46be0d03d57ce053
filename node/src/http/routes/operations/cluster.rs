//! Handlers for cluster status, membership, leadership, the model version and snapshots.

use std::time::Duration;

use axum::extract::{Path, State};
use axum::http::request::Parts;
use axum::response::Response;
use holdfast_api::routes::ClusterRoute;
use holdfast_api::{
    AddMember, Digest, ErrorCode, MemberState, Problem, RaiseModelVersion, Status, TransferLeadership,
};
use holdfast_http::response::{HandlerResult, json, malformed, problem};
use holdfast_http::{Routes, endpoint};
use holdfast_replica::{self as replica, Member, Role};

use super::audit::audit;
use super::backup::{backup, backup_stored};
use super::member_address::check_client_address;
use crate::auth::Audited;
use crate::errors::of_admin_error;
use crate::http::App;
use crate::http::write::{BufferedRequest, administer};

/// How long a request waits for its snapshot. That of a large state outlasts any sensible request timeout.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(3600);

/// The routes for cluster status, administration, backups and the invariant audit.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        ClusterRoute::Status => endpoint(status),
        ClusterRoute::AddMember => endpoint(add),
        ClusterRoute::RemoveMember => endpoint(remove),
        ClusterRoute::PromoteMember => endpoint(promote),
        ClusterRoute::TransferLeadership => endpoint(transfer),
        ClusterRoute::RaiseModelVersion => endpoint(raise_model_version),
        ClusterRoute::TakeSnapshot => endpoint(snapshot),
        ClusterRoute::Backup => endpoint(backup),
        ClusterRoute::BackupStored => endpoint(backup_stored),
        ClusterRoute::Audit => endpoint(audit),
    })
}

async fn status(State(app): State<App>) -> Response {
    json(200, &status_body(&app))
}

/// The status of this node and its view of the cluster.
pub fn status_body(app: &App) -> Status {
    let status = app.replica().status();
    let (stats, model_version) =
        app.replica().read(|inventory| (inventory.stats(), inventory.model_version()));
    let leader_id = status.leader.as_ref().map(|leader| leader.id);
    let members: Vec<MemberState> = status.members.iter().map(member_body).collect();
    Status {
        cluster_id: status.cluster_id,
        epoch: status.epoch,
        node_id: status.me.id,
        role: role_name(status.role).to_owned(),
        term: status.term,
        leader: members.iter().find(|member| Some(member.id) == leader_id).cloned(),
        members,
        purged_index: status.purged_index,
        last_log_index: status.last_log_index,
        applied_index: status.applied_index,
        applied_seq: status.applied_seq.0,
        snapshot_index: status.snapshot_index,
        log_size_bytes: status.log_size_bytes,
        snapshot_size_bytes: status.snapshot_size_bytes,
        ledger_size_bytes: status.ledger_size_bytes,
        digest: Digest::from(&status.digest),
        model_version,
        rows: stats.rows,
        holds_open: stats.holds_open,
        holds_due: stats.holds_due,
        orders_placed: stats.orders_placed,
        refunds_due: stats.refunds_due,
        subscriptions: stats.subscriptions,
        dead_letters: stats.dead_letters,
        keys: stats.keys,
        queued: status.queued as u64,
        stopped: status.stopped,
    }
}

fn member_body(status: &replica::MemberStatus) -> MemberState {
    let Member { id, peer, http } = status.member.clone();
    MemberState { id, peer, http, voter: status.voter, matched_index: status.matched_index }
}

fn role_name(role: Role) -> &'static str {
    match role {
        Role::Leader => "LEADER",
        Role::Follower => "FOLLOWER",
        Role::Learner => "LEARNER",
        Role::Candidate => "CANDIDATE",
        Role::Waiting => "WAITING",
        Role::Stopped => "STOPPED",
    }
}

async fn add(State(app): State<App>, buffered: BufferedRequest) -> HandlerResult {
    let body: AddMember = buffered.json()?;
    let AddMember { id, peer, http, voter } = body;
    check_client_address(&http)?;
    let add =
        |left| app.replica().add_member(Member { id, peer: peer.clone(), http: http.clone() }, voter, left);
    Ok(administer(&app, &buffered, add, |()| json(200, &status_body(&app))).await)
}

async fn promote(State(app): State<App>, Path(id): Path<String>, buffered: BufferedRequest) -> HandlerResult {
    on_member(&app, &id, &buffered, |id, left| app.replica().promote(id, left)).await
}

async fn remove(State(app): State<App>, Path(id): Path<String>, buffered: BufferedRequest) -> HandlerResult {
    on_member(&app, &id, &buffered, |id, left| app.replica().remove_member(id, left)).await
}

async fn on_member<F>(
    app: &App,
    id: &str,
    buffered: &BufferedRequest,
    change: impl Fn(u64, Duration) -> F,
) -> HandlerResult
where
    F: Future<Output = Result<(), replica::AdminError>>,
{
    let id: u64 =
        id.parse().map_err(|_| malformed(format!("a member ID must be a whole number, got {id:?}")))?;
    let is_known = app.replica().status().members.iter().any(|status| status.member.id == id);
    if !is_known {
        return Err(Problem::new(ErrorCode::UnknownMember, format!("there is no member {id}")).into());
    }
    Ok(administer(app, buffered, |left| change(id, left), |()| json(200, &status_body(app))).await)
}

async fn transfer(State(app): State<App>, buffered: BufferedRequest) -> HandlerResult {
    let body: TransferLeadership = buffered.json()?;
    let transfer = |left| app.replica().transfer_leadership(body.to, left);
    Ok(administer(&app, &buffered, transfer, |()| json(200, &status_body(&app))).await)
}

async fn raise_model_version(State(app): State<App>, buffered: BufferedRequest) -> HandlerResult {
    let body: RaiseModelVersion = buffered.json()?;
    let raise = |left| app.replica().raise_model_version(body.to, left);
    Ok(administer(&app, &buffered, raise, |()| json(200, &status_body(&app))).await)
}

/// Takes a snapshot on this node, whether or not it is the leader.
async fn snapshot(State(app): State<App>, parts: Parts) -> Response {
    // In a task of its own, the snapshot is taken and audited even if the client stops waiting.
    let task = tokio::spawn(async move {
        let response = match app.replica().snapshot(SNAPSHOT_TIMEOUT).await {
            Ok(index) => json(200, &serde_json::json!({"snapshotIndex": index})),
            Err(error) => problem(&of_admin_error(&error)),
        };
        Audited::new(&parts).write(&response);
        response
    });
    task.await.unwrap_or_else(|error| problem(&Problem::new(ErrorCode::Stopped, error.to_string())))
}
