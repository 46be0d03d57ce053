//! Handlers for `/holds`. A hold is a stock reservation with any number of lines, each for one item in one store.

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::routes::HoldRoute;
use holdfast_api::{ErrorCode, Hold, HoldList, Problem, hold_kind_name, status_name};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    ClusterTime, HoldCursor, HoldFilter, HoldId, HoldKind, HoldStatus, HoldView, ItemId, Owner, StoreId,
};

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::{count_holds, page_response, read_page_by_lines};
use crate::http::read_path::{await_consistency, choice, parse_query, read_history};

/// The values of `status` in `GET /holds`, each with the model's status and whether it selects written-off blocks. The model counts
/// such a block as confirmed.
const STATUSES: [(&str, (HoldStatus, bool)); 5] = [
    (status_name(HoldStatus::Held), (HoldStatus::Held, false)),
    (status_name(HoldStatus::Confirmed), (HoldStatus::Confirmed, false)),
    (status_name(HoldStatus::Released), (HoldStatus::Released, false)),
    (status_name(HoldStatus::Expired), (HoldStatus::Expired, false)),
    ("WRITTEN_OFF", (HoldStatus::Confirmed, true)),
];

const KINDS: [HoldKind; 3] = [HoldKind::Reservation, HoldKind::Committed, HoldKind::Block];

/// The routes that list and read holds.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        HoldRoute::List => endpoint(list),
        HoldRoute::Get => endpoint(hold),
    })
}

async fn list(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params =
        parse_query(&uri, &["storeId", "itemId", "status", "kind", "owner", "ignoreCase", "after", "limit"])?;
    let (after, limit) = (params.id::<HoldCursor>("after")?, params.limit()?);
    let (store, item) = (params.id::<StoreId>("storeId")?, params.id::<ItemId>("itemId")?);
    let (status, is_written_off) = choice(&params, "status", STATUSES)?.unwrap_or((HoldStatus::Held, false));
    let kind = choice(&params, "kind", KINDS.map(|kind| (hold_kind_name(kind), kind)))?;
    let owner = params.id::<Owner>("owner")?;
    let mut filter = HoldFilter::default();
    (filter.owner, filter.ignores_case) = (owner.as_ref(), params.flag("ignoreCase")?);
    (filter.status, filter.kind) = (Some(status), kind.or(is_written_off.then_some(HoldKind::Block)));
    (filter.stores, filter.item) = (principal.listed_stores(store.as_ref())?, item.as_ref());
    await_consistency(&app, &params).await?;
    // Only a block is written off, and a block is never sold.
    if status == HoldStatus::Confirmed && is_written_off != (filter.kind == Some(HoldKind::Block)) {
        return Ok(json(200, &HoldList { holds: Vec::new(), total: 0, next: None }));
    }
    let lines = |hold: &HoldView| hold.lines.len();
    let page = read_page_by_lines(&app, after, limit, lines, |inventory, after, limit| {
        inventory.scan_holds(&filter, after, limit)
    })
    .await;
    let is_whole = after.is_none() && page.next.is_none();
    let total = if is_whole { page.items.len() as u64 } else { total(&app, &filter).await };
    let now = app.replica().cluster_time();
    page_response(&app, page.items.iter().map(lines).sum(), move || {
        let holds = page.items.into_iter().map(|hold| body_for(&principal, hold, now)).collect();
        HoldList { holds, total, next: page.next.map(|next| next.to_string()) }
    })
    .await
}

/// The number of matching holds. The state keeps a count of all open holds, which the dashboard polls.
async fn total(app: &App, filter: &HoldFilter<'_>) -> u64 {
    match filter {
        HoldFilter {
            status: Some(HoldStatus::Held),
            kind: None,
            stores: None,
            item: None,
            owner: None,
            ..
        } => app.replica().read(|inventory| inventory.stats().holds_open),
        _ => count_holds(app, filter).await,
    }
}

/// The response body for a hold, with only the caller's lines and its remaining time as of `now`.
pub(super) fn body_for(principal: &Principal, mut hold: HoldView, now: ClusterTime) -> Hold {
    if let Some(stores) = principal.stores() {
        hold.restrict_to(stores);
    }
    refresh_expiry(&mut hold, now);
    Hold::from(&hold)
}

/// Recomputes the time until the hold expires as of `now`. The state machine computed it as of the last log entry.
pub fn refresh_expiry(hold: &mut HoldView, now: ClusterTime) {
    if let Some(left) = hold.expires_in_ms.as_mut().filter(|left| **left > 0) {
        *left = hold.expires_at.map_or(0, |deadline| deadline.since(now));
    }
}

async fn hold(
    State(app): State<App>,
    principal: Principal,
    Path(hold): Path<String>,
    uri: Uri,
) -> HandlerResult {
    let hold: HoldId = id(&hold)?;
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let now = app.replica().cluster_time();
    let found = read_history(&app, |history| history.hold(hold)).await?;
    let found =
        found.ok_or_else(|| Problem::new(ErrorCode::UnknownHold, format!("there is no hold {hold}")))?;
    principal.may_see_hold(&found)?;
    Ok(json(200, &body_for(&principal, found, now)))
}
