//! Handlers for cluster status, membership, leadership, the model version, snapshots and the audit of the invariants.

use axum::extract::{Path, Request, State};
use axum::http::request::Parts;
use axum::response::Response;
use holdfast_api::routes::ClusterRoute;
use holdfast_api::{
    AddMember, Audit, Digest, ErrorCode, MemberState, Problem, RaiseModelVersion, Status, TransferLeadership,
    Violation,
};
use holdfast_http::response::{HandlerResult, json, malformed, problem};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{self as model, Replay, Seq};
use holdfast_replica::{self as replica, LedgerError, Member, Role};

use super::backup::{backup, backup_stored};
use super::member_address::check_client_address;
use crate::auth::Audited;
use crate::blocking::blocking;
use crate::errors::{of_admin_error, of_ledger_error};
use crate::http::App;
use crate::http::write_path::{BufferedRequest, MAX_BODY_BYTES, administer};

/// How many ledger records the audit replays in one blocking task.
const REPLAY_STEP: usize = 10_000;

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

async fn add(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let body: AddMember = buffered.json()?;
    let AddMember { id, peer, http, voter } = body;
    check_client_address(&http)?;
    let add =
        |left| app.replica().add_member(Member { id, peer: peer.clone(), http: http.clone() }, voter, left);
    Ok(administer(&app, &buffered, add, |()| json(200, &status_body(&app))).await)
}

async fn promote(State(app): State<App>, Path(id): Path<String>, request: Request) -> HandlerResult {
    on_member(&app, &id, request, |id, left| {
        let replica = app.replica().clone();
        async move { replica.promote(id, left).await }
    })
    .await
}

async fn remove(State(app): State<App>, Path(id): Path<String>, request: Request) -> HandlerResult {
    on_member(&app, &id, request, |id, left| {
        let replica = app.replica().clone();
        async move { replica.remove_member(id, left).await }
    })
    .await
}

async fn on_member<F>(
    app: &App,
    id: &str,
    request: Request,
    change: impl Fn(u64, std::time::Duration) -> F,
) -> HandlerResult
where
    F: Future<Output = Result<(), replica::AdminError>>,
{
    let buffered = BufferedRequest::read(app, request, MAX_BODY_BYTES).await?;
    let id: u64 =
        id.parse().map_err(|_| malformed(format!("a member ID must be a whole number, got {id:?}")))?;
    let is_known = app.replica().status().members.iter().any(|status| status.member.id == id);
    if !is_known {
        return Err(Problem::new(ErrorCode::UnknownMember, format!("there is no member {id}")).into());
    }
    Ok(administer(app, &buffered, |left| change(id, left), |()| json(200, &status_body(app))).await)
}

async fn transfer(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let body: TransferLeadership = buffered.json()?;
    let transfer = |left| app.replica().transfer_leadership(body.to, left);
    Ok(administer(&app, &buffered, transfer, |()| json(200, &status_body(&app))).await)
}

async fn raise_model_version(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let body: RaiseModelVersion = buffered.json()?;
    let raise = |left| app.replica().raise_model_version(body.to, left);
    Ok(administer(&app, &buffered, raise, |()| json(200, &status_body(&app))).await)
}

/// Takes a snapshot on this node, whether or not it is the leader.
async fn snapshot(State(app): State<App>, parts: Parts) -> Response {
    let response = match app.replica().snapshot(app.request_timeout()).await {
        Ok(index) => json(200, &serde_json::json!({"snapshotIndex": index})),
        Err(error) => problem(&of_admin_error(&error)),
    };
    Audited::new(&parts).write(&response);
    response
}

/// Checks that this node's state satisfies the invariants and agrees with a replay of this node's ledger.
async fn audit(State(app): State<App>) -> HandlerResult {
    let frozen = app.replica().read(model::Inventory::freeze);
    let start = app.replica().ledger_start().max(frozen.ledger_start());
    let replayed = replay(&app, start, frozen.last_seq()).await?;
    let checked = tokio::task::spawn_blocking(move || {
        let found = match replayed {
            Ok(replay) => frozen.audit_from(start, &replay),
            Err(violation) => {
                let mut found = frozen.audit();
                found.violations.push(violation);
                found
            }
        };
        (found, frozen.digest(), frozen.last_seq())
    });
    let (found, digest, seq) =
        checked.await.map_err(|error| malformed(format!("the audit ended early: {error}")))?;
    Ok(json(200, &audit_body(&found, &digest, seq)))
}

fn audit_body(found: &model::Audit, digest: &model::Digest, seq: Seq) -> Audit {
    let violations = found
        .violations
        .iter()
        .map(|violation| Violation { invariant: violation.invariant, detail: violation.detail.clone() });
    Audit {
        seq: seq.0,
        rows: found.rows,
        holds: found.holds,
        orders: found.orders,
        movements: found.movements,
        digest: Digest::from(digest),
        violations: violations.collect(),
    }
}

/// Replays the ledger from `start` to `last`, or returns the first violation. It runs in steps on blocking threads, so that it
/// does not delay requests.
async fn replay(app: &App, start: Seq, last: Seq) -> Result<Result<Replay, model::Violation>, Problem> {
    let mut replay = Replay::starting_at(start);
    while replay.last_seq() < last {
        let replica = app.replica().clone();
        let step = blocking(move || {
            let block = replica.movements(replay.last_seq(), REPLAY_STEP)?;
            let is_empty = block.is_empty();
            let mut upto = block.iter().take_while(|record| record.seq() <= last);
            let result = upto.try_for_each(|record| replay.apply(record));
            Ok::<_, LedgerError>((replay, result, is_empty))
        });
        let (next, result, is_empty) = step.await?.map_err(|error| of_ledger_error(&error))?;
        if let Err(violation) = result {
            return Ok(Err(violation));
        }
        replay = next;
        // The ledger ends early. The audit reports how far the replay got.
        if is_empty {
            break;
        }
    }
    Ok(Ok(replay))
}
