//! Handlers that read stock rows, and that confirm or release a hold through its row.

use axum::extract::{Path, RawPathParams, State};
use axum::http::Uri;
use holdfast_api::routes::StockRoute;
use holdfast_api::{ErrorCode, OrderPage, OrdersAtRisk, Problem, Row, RowPage, StockedStorePage, writes};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    HoldId, HoldLineView, HoldView, Inventory, ItemId, OrderQuery, OrderSelection, Quantity, Refusal,
    RowFilter, RowKey, RowView, Seq, StoreId,
};

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::orders::order_page;
use crate::auth::Principal;
use crate::errors::of_read_error;
use crate::http::App;
use crate::http::paging::{await_scan_turn, count_all, page_response, read_page};
use crate::http::read_path::{await_consistency, parse_query, read_history, search_text};
use crate::http::reply::outcome;
use crate::http::write::idempotency::Submission;
use crate::http::write::{BufferedRequest, execute, path_ids};

/// The rows that one page of stores counts, which takes well under a second.
const MAX_COUNTED_ROWS: u64 = 1_000_000;

/// The routes that read stock rows, and that end a hold on a single row.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        StockRoute::Get => endpoint(row),
        StockRoute::ListByStore => endpoint(store_rows),
        StockRoute::ListByItem => endpoint(item_rows),
        StockRoute::ListOversold => endpoint(oversold_rows),
        StockRoute::ListStores => endpoint(stocked_stores),
        StockRoute::OrdersAtRisk => endpoint(orders_at_risk),
    })
    .with(writes::CONFIRM.access(), endpoint(confirm))
    .with(writes::RELEASE.access(), endpoint(release))
}

type RowPath = Path<(String, String)>;

/// Parses the store and item IDs in a row's path.
pub fn names(Path((store, item)): &RowPath) -> Result<(StoreId, ItemId), Problem> {
    Ok((id(store)?, id(item)?))
}

/// Builds the error response for an item that the store does not stock.
pub fn unknown_item(store: &StoreId, item: &ItemId) -> Problem {
    Problem::new(ErrorCode::UnknownItem, format!("not stocked: {store}/{item}"))
        .with("rows", serde_json::json!([{"storeId": store, "itemId": item}]))
}

async fn row(State(app): State<App>, path: RowPath, uri: Uri) -> HandlerResult {
    let (store, item) = names(&path)?;
    let params = parse_query(&uri, &["atSeq"])?;
    let at_seq = params.number("atSeq")?;
    await_consistency(&app, &params).await?;
    // Read all under one lock. A row read before the last sequence could miss the movements in between.
    let look = |inventory: &Inventory| {
        let row = inventory.row(&store, &inventory.stocked_as(&store, &item));
        (row, inventory.last_seq(), inventory.trading_state(&store))
    };
    let (found, last, state) = app.replica().read(look);
    let found = found.ok_or_else(|| unknown_item(&store, &item))?;
    match at_seq {
        None => Ok(json(200, &Row::new(&found, state))),
        Some(seq) => super::ledger::row_at(&app, found, last, Seq(seq)).await,
    }
}

async fn store_rows(State(app): State<App>, Path(store): Path<String>, uri: Uri) -> HandlerResult {
    let params =
        parse_query(&uri, &["prefix", "contains", "lowStock", "lowOrSoldOut", "oversold", "after", "limit"])?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    let prefix = params.prefix();
    let text = search_text(&params)?;
    let mut filter = RowFilter::default();
    filter.prefix = &prefix;
    filter.contains = text.as_ref();
    (filter.low_stock, filter.oversold) = (params.boolean("lowStock")?, params.boolean("oversold")?);
    filter.low_or_sold_out = params.boolean("lowOrSoldOut")?;
    let store: StoreId = id(&store)?;
    await_consistency(&app, &params).await?;
    let page = read_page(&app, after, limit, |inventory, after, limit| {
        inventory.scan_rows(&store, &filter, after, limit)
    })
    .await;
    let state = app.replica().read(|inventory| inventory.trading_state(&store));
    page_response(&app, page.items.len(), move || RowPage::of_store(&page.items, state, page.next)).await
}

async fn stocked_stores(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["withLowOrSoldOut", "after", "limit"])?;
    let (after, limit) = (params.id::<StoreId>("after")?, params.limit()?);
    let with_counts = params.boolean("withLowOrSoldOut")?;
    await_consistency(&app, &params).await?;
    let mut page = app.replica().read(|inventory| {
        let (stores, has_more) = inventory.stocked_stores(principal.stores(), after.as_ref(), limit);
        StockedStorePage::new(stores, has_more).with_records(inventory)
    });
    if with_counts {
        count_low_or_sold_out(&app, &mut page).await;
    }
    page_response(&app, page.stores.len(), || page).await
}

/// Adds each store's count to `page`, and ends the page early once it has covered [`MAX_COUNTED_ROWS`].
async fn count_low_or_sold_out(app: &App, page: &mut StockedStorePage) {
    let mut filter = RowFilter::default();
    filter.low_or_sold_out = true;
    let mut examined = 0;
    for position in 0..page.stores.len() {
        if examined >= MAX_COUNTED_ROWS {
            page.stores.truncate(position);
            page.next = page.stores.last().map(|last| last.store_id.clone());
            return;
        }
        let store = &mut page.stores[position];
        let count = |inventory: &Inventory, after| inventory.count_rows(&store.store_id, &filter, after);
        store.low_or_sold_out = Some(count_all(app, count).await);
        examined += store.rows;
        await_scan_turn(app).await;
    }
}

async fn oversold_rows(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["after", "limit"])?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let page = read_page(&app, after, limit, |inventory, after, limit| {
        inventory.scan_oversold(principal.stores(), after, limit)
    })
    .await;
    rows_across_stores(&app, page.items, page.next).await
}

async fn item_rows(State(app): State<App>, Path(item): Path<String>, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["after", "limit"])?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    let item: ItemId = id(&item)?;
    await_consistency(&app, &params).await?;
    let page = app.replica().read(|inventory| inventory.rows_of_item(&item, after, limit));
    rows_across_stores(&app, page.items, page.next).await
}

/// Responds with a page of rows, each with the state of its store.
async fn rows_across_stores(app: &App, rows: Vec<RowView>, next: Option<u64>) -> HandlerResult {
    let states: Vec<_> = app
        .replica()
        .read(|inventory| rows.iter().map(|it| inventory.trading_state(&it.row.store)).collect());
    page_response(app, rows.len(), move || {
        RowPage::new(rows.iter().zip(states).map(|(row, state)| Row::new(row, state)).collect(), next)
    })
    .await
}

/// An [`OrdersAtRisk`] whose orders have all of their fields.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct PageAtRisk {
    short_by: u64,
    #[serde(flatten)]
    page: OrderPage,
}

async fn orders_at_risk(
    State(app): State<App>,
    principal: Principal,
    path: RowPath,
    uri: Uri,
) -> HandlerResult {
    let (store, item) = names(&path)?;
    let params = parse_query(&uri, &["after", "limit"])?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let found = app.replica().read(|inventory| inventory.row(&store, &item));
    let row = found.ok_or_else(|| unknown_item(&store, &item))?;
    if !row.oversold() {
        return Ok(json(200, &OrdersAtRisk::new(0, Vec::new(), None)));
    }
    let mut query = OrderQuery::default();
    query.selection = OrderSelection::Open;
    (query.stores, query.item) = (Some(std::slice::from_ref(&store)), Some(&item));
    order_page(&app, principal, &query, after, limit, move |page| PageAtRisk {
        short_by: row.short_by(),
        page,
    })
    .await
}

async fn confirm(State(app): State<App>, path: RawPathParams, request: BufferedRequest) -> HandlerResult {
    end_hold(&app, &writes::CONFIRM, &path, &request, |body| (body.hold_id, body.qty)).await
}

async fn release(State(app): State<App>, path: RawPathParams, request: BufferedRequest) -> HandlerResult {
    end_hold(&app, &writes::RELEASE, &path, &request, |body| (body.hold_id, body.qty)).await
}

/// Confirms or releases a hold's units on the stock row that the URL path names. Without a quantity, the command ends the whole hold,
/// which must affect no other row.
async fn end_hold<B: DeserializeOwned>(
    app: &App,
    write: &writes::Write<(StoreId, ItemId), B, holdfast_api::Hold>,
    path: &RawPathParams,
    request: &BufferedRequest,
    part: fn(&B) -> (HoldId, Option<Quantity>),
) -> HandlerResult {
    let ((store, item), body) = request.decode(write, path_ids(path))?;
    let (hold, qty) = part(&body);
    if qty.is_none() {
        check_whole_hold(app, hold, &store, &item).await?;
    }
    let only_row = qty.is_none().then(|| RowKey { store: store.clone(), item: item.clone() });
    let submission = Submission { only_row, ..request.submission(write, (store, item), body)? };
    Ok(execute(app, request, submission, |submitted| outcome(app, &submitted, false)).await)
}

/// Fails if ending a whole hold would affect other rows. The hold's lines can be replaced after this check, so `apply` repeats it.
async fn check_whole_hold(app: &App, hold: HoldId, store: &StoreId, item: &ItemId) -> Result<(), Problem> {
    let replica = app.replica();
    let check = |hold: HoldView| check_only_row(&hold, store, item);
    let may_be_stale = match replica.read(|inventory| inventory.hold(hold)).map(check) {
        Some(Ok(())) => false,
        // This node may not have applied the replacement of the hold's lines yet.
        Some(Err(_)) => true,
        // A follower leaves an unknown hold to the leader. It may be archived, or a newly elected leader may not have applied it.
        None => replica.leading().is_none_or(|leader| leader.id == replica.me().id),
    };
    if may_be_stale {
        let barrier = replica.read_barrier(app.request_timeout()).await;
        barrier.map_err(|error| of_read_error(&error))?;
        Box::pin(read_history(app, |history| history.hold(hold))).await?.map(check).transpose()?;
    }
    Ok(())
}

/// Checks that ending the whole hold affects only this row. Lines that were sold or released earlier are history. Expired units
/// count, because a confirm can reacquire them.
fn check_only_row(view: &HoldView, store: &StoreId, item: &ItemId) -> Result<(), Problem> {
    let (hold, lines) = (view.hold, &view.lines);
    let is_elsewhere = |line: &HoldLineView| line.row.store != *store || line.row.item != *item;
    if lines.iter().all(is_elsewhere) {
        return Err(Problem::new(ErrorCode::UnknownHold, format!("{hold} has no line on {store}/{item}")));
    }
    if lines.iter().any(|line| is_elsewhere(line) && (line.reserved > 0 || line.expired > 0)) {
        return Err(Problem::from(&Refusal::HoldOnOtherRows { hold }));
    }
    Ok(())
}
