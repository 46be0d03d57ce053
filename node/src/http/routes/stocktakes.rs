//! Handlers for `/stocktakes`. The counts of a posted stocktake are booked by `write::stocktake_posting`.

use std::time::Duration;

use axum::body::Body;
use axum::extract::{Path, RawPathParams, State};
use axum::http::header::CONTENT_LENGTH;
use axum::http::{StatusCode, Uri};
use axum::response::Response;
use holdfast_api::routes::StocktakeRoute;
use holdfast_api::{
    LineFilter, NewStocktake, Problem, Stocktake, StocktakeLine, StocktakePage, StocktakeReport,
    StocktakeStatus, writes,
};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    self as model, CounterStatus, Inventory, ItemId, LineCursor, LineQuery, Refusal, RunId, StocktakeId,
    StocktakeRefusal, StocktakeView, StoreId,
};
use tokio::time::{Instant, sleep};

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::{await_scan_turn, page_response, read_page};
use crate::http::read_path::{await_consistency, choice, parse_query};
use crate::http::reply::outcome;
use crate::http::write::{BufferedRequest, execute, path_ids, read_in_turns};

/// The lines that are compared with the ledger at a time.
const LINES_PER_READ: usize = 256;
/// A page ends once it has this many tallies, because one line can have a thousand.
const MAX_PAGE_TALLIES: usize = 20_000;
/// How long a page looks for matching lines before it ends short, and how long a request to post waits for the posting to end.
const PATIENCE: Duration = Duration::from_secs(2);
/// How often a request to post checks whether the posting has ended.
const POSTING_POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The routes that open, list, read and post stocktakes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        StocktakeRoute::List => endpoint(list),
        StocktakeRoute::Get => endpoint(report),
    })
    .with(writes::OPEN_STOCKTAKE.access(), endpoint(open))
    .with(writes::POST_STOCKTAKE.access(), endpoint(post))
}

async fn open(State(app): State<App>, request: BufferedRequest) -> HandlerResult {
    let body = request.json()?;
    check_category(&app, &body).await?;
    let submission = request.submission(&writes::OPEN_STOCKTAKE, (), body)?;
    Ok(execute(&app, &request, submission, |submitted| outcome(&app, &submitted, true)).await)
}

/// Refuses a category that the store does not stock, which is more likely mistyped than empty. A retry is left to the state machine.
async fn check_category(app: &App, body: &NewStocktake) -> Result<(), Problem> {
    let (Some(category), store) = (&body.category, &body.store_id) else { return Ok(()) };
    await_consistency(app, &parse_query(&Uri::default(), &[])?).await?;
    let is_mistyped = app.replica().read(|inventory| {
        inventory.store_row_count(store) > 0
            && body.stocktake_id.is_none_or(|id| inventory.stocktake(id).is_none())
            && inventory.stocked_in_category(store, category, 1).is_empty()
    });
    if is_mistyped {
        let detail =
            format!("store {store} has no item of the category {:?}; check its spelling", category.as_str());
        return Err(Problem::new(holdfast_api::ErrorCode::UnknownItem, detail));
    }
    Ok(())
}

async fn list(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "status", "submitted", "after", "limit"])?;
    let (after, limit) = (params.id::<StocktakeId>("after")?, params.limit()?);
    let status = choice(&params, "status", StocktakeStatus::ALL.map(|status| (status.name(), status)))?;
    let submitted = choice(&params, "submitted", [("true", true), ("false", false)])?;
    let store = params.id::<StoreId>("storeId")?;
    let stores = principal.listed_stores(store.as_ref())?;
    await_consistency(&app, &params).await?;
    let page = read_page(&app, after, limit, |inventory, after, limit| {
        inventory.scan_stocktakes(stores, after, limit, |view| {
            status
                .is_none_or(|status| status == view.status.into())
                .then(|| body_of(inventory, view))
                .filter(|body| submitted.is_none_or(|submitted| submitted == body.submitted))
        })
    })
    .await;
    page_response(&app, page.items.len(), move || StocktakePage::new(page.items, page.next)).await
}

/// All pages of a store's list.
pub(super) fn of_store(inventory: &Inventory, store: &StoreId) -> Vec<Stocktake> {
    inventory.stocktakes_of(store).map(|view| body_of(inventory, view)).collect()
}

/// A stocktake has a run only if it booked counts under model version 8 or later. Before it is posted, a run with its UUID is somebody else's.
fn body_of(inventory: &Inventory, view: &StocktakeView) -> Stocktake {
    let mut body = Stocktake::from(view);
    body.version = inventory.stocktake_version(view.id);
    body.category = inventory.stocktake_category(view.id).cloned();
    body.blind = inventory.is_stocktake_blind(view.id);
    let has_begun = view.status == model::StocktakeStatus::Posting && body.booked_items > 0;
    if has_begun || view.status == model::StocktakeStatus::Posted {
        let run = RunId::from_uuid(view.id.uuid());
        body.run_id = inventory.run_records(run).map(|_| run);
    }
    if view.status == model::StocktakeStatus::Open {
        body.counters = inventory.stocktake_counters(view.id).map(Into::into).collect();
    }
    body.held_items = Some(inventory.held_stocktake_items(view.id)).filter(|&held| held > 0);
    body.submitted = body.held_items.is_some()
        || body.counters.iter().any(|counter| counter.status == CounterStatus::Submitted);
    body
}

/// Reads a stocktake under one lock, so that its version is that of the other fields.
fn current_body(app: &App, stocktake: StocktakeId) -> Option<Stocktake> {
    app.replica().read(|inventory| Some(body_of(inventory, &inventory.stocktake(stocktake)?)))
}

async fn report(
    State(app): State<App>,
    principal: Principal,
    Path(stocktake): Path<String>,
    uri: Uri,
) -> HandlerResult {
    let stocktake: StocktakeId = id(&stocktake)?;
    let params = parse_query(&uri, &["filter", "itemId", "after", "limit"])?;
    let filter = choice(&params, "filter", LineFilter::ALL.map(|filter| (filter.name(), filter)))?;
    let (item, after, limit) =
        (params.id::<ItemId>("itemId")?, params.id::<LineCursor>("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    // The version is read before the lines, so that it never vouches for a tally that they lack.
    let body = current_body(&app, stocktake);
    let body = body.ok_or_else(|| Problem::from(&Refusal::from(StocktakeRefusal::Unknown(stocktake))))?;
    principal.may_see_stores(std::slice::from_ref(&body.store_id))?;
    let (mut lines, next) = if let Some(item) = item {
        let query = app.replica().read(|inventory| inventory.stocktake_line(stocktake, &item));
        (matching_lines(&app, query.into_iter().collect(), filter).await?, None)
    } else {
        page_of_lines(&app, stocktake, filter, after, limit).await?
    };
    app.replica().read(|inventory| {
        for line in &mut lines {
            let tags = inventory.item_tags(&line.item_id);
            // A line without a time is an uncounted row that is counted at the opening.
            let counted_at = holdfast_api::time::parse(line.counted_at.as_ref().unwrap_or(&body.opened_at));
            let cost = counted_at.and_then(|at| tags.cost_at(at)).filter(|_| principal.sees_costs());
            line.variance_value = line
                .variance
                .zip(cost)
                .map(|(qty, cost)| holdfast_api::Money::of(qty, cost, tags.unit.as_ref()));
            line.unit.clone_from(&tags.unit);
        }
    });
    page_response(&app, lines.iter().map(|line| 1 + line.tallies.len()).sum(), move || {
        StocktakeReport::new(body, lines, next.map(|next| next.to_string()))
    })
    .await
}

async fn page_of_lines(
    app: &App,
    stocktake: StocktakeId,
    filter: Option<LineFilter>,
    after: Option<LineCursor>,
    limit: usize,
) -> Result<(Vec<StocktakeLine>, Option<LineCursor>), Problem> {
    let only_counted = matches!(filter, Some(LineFilter::Counted | LineFilter::Variance | LineFilter::Moved));
    let first = match filter {
        Some(LineFilter::Uncounted) => LineCursor::Uncounted(None),
        _ => LineCursor::Counted(None),
    };
    let (mut lines, mut cursor) = (Vec::<StocktakeLine>::new(), after.unwrap_or(first));
    let (deadline, mut tallies) = (Instant::now() + PATIENCE.min(app.request_timeout() / 2), 0);
    loop {
        await_scan_turn(app).await;
        // One line more than fits shows whether another page follows.
        let wanted =
            if filter.is_some() { LINES_PER_READ } else { LINES_PER_READ.min(limit + 1 - lines.len()) };
        let scan = app.replica().read(|inventory| inventory.scan_stocktake(stocktake, &cursor, wanted));
        let (positions, queries): (Vec<LineCursor>, Vec<LineQuery>) = scan.lines.into_iter().unzip();
        for (position, line) in positions.into_iter().zip(complete(app, queries).await?) {
            if filter.is_none_or(|filter| filter.selects(&line)) {
                if lines.len() == limit || tallies >= MAX_PAGE_TALLIES {
                    return Ok((lines, Some(cursor)));
                }
                tallies += line.tallies.len();
                lines.push(line.into());
            }
            cursor = position;
        }
        match scan.resume {
            None => return Ok((lines, None)),
            Some(LineCursor::Uncounted(_)) if only_counted => return Ok((lines, None)),
            Some(resume) if Instant::now() >= deadline => return Ok((lines, Some(resume))),
            Some(resume) => cursor = resume,
        }
    }
}

async fn matching_lines(
    app: &App,
    queries: Vec<LineQuery>,
    filter: Option<LineFilter>,
) -> Result<Vec<StocktakeLine>, Problem> {
    let lines = complete(app, queries).await?.into_iter();
    Ok(lines.filter(|line| filter.is_none_or(|filter| filter.selects(line))).map(Into::into).collect())
}

/// Compares lines with the ledger.
async fn complete(app: &App, queries: Vec<LineQuery>) -> Result<Vec<model::StocktakeLine>, Problem> {
    let deadline = Instant::now() + app.request_timeout();
    read_in_turns(app, queries, deadline, |query, read| query.run(read), |query, _| query.out_of_reach())
        .await
}

/// Refuses to post while a counter may have unsent tallies. Only an open stocktake lists counters, so the retry of a posting passes.
/// A caller who may not see the store is left to the write path, which refuses without naming anybody.
async fn check_counters(app: &App, principal: &Principal, stocktake: StocktakeId) -> Result<(), Problem> {
    await_consistency(app, &parse_query(&Uri::default(), &[])?).await?;
    let visible = current_body(app, stocktake)
        .filter(|body| principal.may_see_stores(std::slice::from_ref(&body.store_id)).is_ok());
    let Some(Stocktake { counters, version, .. }) = visible else { return Ok(()) };
    let (ids, names): (Vec<&str>, Vec<&str>) = counters
        .iter()
        .filter(|counter| counter.status == CounterStatus::Counting)
        .map(|it| {
            (it.counter_id.as_str(), it.name.as_ref().map_or(it.counter_id.as_str(), |name| name.as_str()))
        })
        .unzip();
    if ids.is_empty() {
        return Ok(());
    }
    let detail = format!(
        "nothing was posted, because tallies may not be sent yet. Still counting: {}. Wait until each has finished on its device. \
         To post without them, send \"force\": true, or pass --force to the CLI",
        names.join(", ")
    );
    let problem = Problem::new(holdfast_api::ErrorCode::VersionConflict, detail);
    Err(problem.with("counterIds", ids).with("currentVersion", version.unwrap_or(0)))
}

async fn post(
    State(app): State<App>,
    principal: Principal,
    path: RawPathParams,
    request: BufferedRequest,
) -> HandlerResult {
    let (stocktake, body) = request.decode(&writes::POST_STOCKTAKE, path_ids(&path))?;
    if !body.force {
        check_counters(&app, &principal, stocktake).await?;
    }
    let submission = request.submission(&writes::POST_STOCKTAKE, stocktake, body)?;
    let (started, deadline) = (Instant::now(), request.deadline(&app)?);
    let mut is_applied_here = false;
    let response = execute(&app, &request, submission, |submitted| {
        is_applied_here = submitted.replies[0].result.is_ok();
        outcome(&app, &submitted, false)
    });
    let response = response.await;
    // A leader to which the request was forwarded has waited already. Half of the time is left for the way back.
    let patience = PATIENCE.min(deadline.saturating_duration_since(started) / 2);
    Ok(if is_applied_here {
        once_posted(&app, stocktake, response, started + patience).await
    } else {
        response
    })
}

/// Waits until the posting has ended or `deadline` has passed, and puts the stocktake's state at that time into `response`.
async fn once_posted(
    app: &App,
    stocktake: StocktakeId,
    mut response: Response,
    deadline: Instant,
) -> Response {
    while let Some(current) = current_body(app, stocktake) {
        let is_posting = current.status == StocktakeStatus::Posting;
        if is_posting && Instant::now() < deadline {
            sleep(POSTING_POLL_INTERVAL).await;
            continue;
        }
        let body: Body = json(200, &current).into_body();
        response.headers_mut().remove(CONTENT_LENGTH);
        *response.body_mut() = body;
        *response.status_mut() = if is_posting { StatusCode::ACCEPTED } else { StatusCode::OK };
        break;
    }
    response
}
