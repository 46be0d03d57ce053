//! Handlers for `/holds`. A hold is a stock reservation with any number of lines, each for one item in one store.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::routes::HoldRoute;
use holdfast_api::{ConfirmHold, ErrorCode, Extend, Hold, HoldList, NewHold, Problem, ReleaseHold};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    ClusterTime, Command, HoldId, HoldStatus, HoldView, Inventory, ItemId, RowKey, StoreId,
};
use serde::de::DeserializeOwned;

use crate::auth::{Principal, may_see};
use crate::blocking::blocking;
use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::write_path::{BufferedRequest, MAX_BODY_BYTES, execute, keyed};

/// The routes that create, read, confirm, release and extend holds.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        HoldRoute::Create => endpoint(new_hold),
        HoldRoute::List => endpoint(open_holds),
        HoldRoute::Get => endpoint(hold),
        HoldRoute::Confirm => endpoint(confirm),
        HoldRoute::Release => endpoint(release),
        HoldRoute::Extend => endpoint(extend),
    })
}

async fn new_hold(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let body: NewHold = buffered.json()?;
    let request = keyed(body.into_command(), "holds", &buffered.parts)?;
    Ok(execute(&app, &buffered, request, true).await)
}

async fn open_holds(State(app): State<App>, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "itemId", "limit"])?;
    let limit = params.limit()?;
    let row = match (params.id::<StoreId>("storeId")?, params.id::<ItemId>("itemId")?) {
        (Some(store), Some(item)) => Some(RowKey { store, item }),
        (None, None) => None,
        _ => return Err(malformed("storeId and itemId must be given together").into()),
    };
    await_consistency(&app, &params).await?;
    let (mut holds, total) = match row {
        None => {
            app.replica().read(|inventory| (inventory.holds_by_deadline(limit), inventory.stats().holds_open))
        }
        Some(row) => holds_on(&app, row, limit).await?,
    };
    let now = app.replica().cluster_time();
    holds.iter_mut().for_each(|hold| refresh_expiry(hold, now));
    Ok(json(200, &HoldList { holds: holds.iter().map(Hold::from).collect(), total }))
}

/// Lists the open holds on a row. Holds are not indexed by row, so this scans all of them on a blocking thread.
async fn holds_on(app: &App, row: RowKey, limit: usize) -> Result<(Vec<HoldView>, u64), Problem> {
    let room = app.feed().admit_snapshot()?;
    let frozen = app.replica().read(Inventory::freeze);
    let ((ids, total), _room) = blocking(move || (frozen.holds_on(&row, limit), room)).await?;
    // Some may have ended meanwhile.
    let open =
        |inventory: &Inventory| ids.iter().filter_map(|id| inventory.hold(*id)).filter(is_open).collect();
    Ok((app.replica().read(open), total))
}

fn is_open(hold: &HoldView) -> bool {
    hold.status == HoldStatus::Held
}

/// Recomputes the time until the hold expires as of `now`. The state machine computed it as of the last log entry.
fn refresh_expiry(hold: &mut HoldView, now: ClusterTime) {
    if let Some(left) = hold.expires_in_ms.as_mut().filter(|left| **left > 0) {
        *left = hold.expires_at.map_or(0, |deadline| deadline.since(now));
    }
}

async fn hold(State(app): State<App>, asker: Principal, Path(hold): Path<String>, uri: Uri) -> HandlerResult {
    let hold: HoldId = id(&hold)?;
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let now = app.replica().cluster_time();
    let found = app.replica().read(|inventory| inventory.hold(hold));
    let mut found =
        found.ok_or_else(|| Problem::new(ErrorCode::UnknownHold, format!("there is no hold {hold}")))?;
    may_see(asker.0.as_ref(), found.lines.iter().map(|line| &line.row.store))?;
    refresh_expiry(&mut found, now);
    Ok(json(200, &Hold::from(&found)))
}

async fn on_hold<B: DeserializeOwned>(
    app: &App,
    hold: &str,
    request: Request,
    route: &str,
    command: impl FnOnce(B, HoldId) -> Command,
) -> HandlerResult {
    let buffered = BufferedRequest::read(app, request, MAX_BODY_BYTES).await?;
    let hold = id(hold)?;
    let command = command(buffered.json()?, hold);
    let request = keyed(command, route, &buffered.parts)?;
    Ok(execute(app, &buffered, request, false).await)
}

async fn confirm(State(app): State<App>, Path(hold): Path<String>, request: Request) -> HandlerResult {
    on_hold(&app, &hold, request, "holds/confirm", ConfirmHold::into_command).await
}

async fn release(State(app): State<App>, Path(hold): Path<String>, request: Request) -> HandlerResult {
    on_hold(&app, &hold, request, "holds/release", ReleaseHold::into_command).await
}

async fn extend(State(app): State<App>, Path(hold): Path<String>, request: Request) -> HandlerResult {
    on_hold(&app, &hold, request, "holds/extend", Extend::into_command).await
}
