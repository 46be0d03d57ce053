//! Handlers for stock rows: reading, creating, adjusting, counting, sales, receipts and single-line holds.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::routes::{RowHoldRoute, StockRoute};
use holdfast_api::{
    Adjustment, ErrorCode, LineConfirmation, LineReservation, NewCount, NewReceipt, NewRow, NewSale,
    OrderPage, OrdersAtRisk, Problem, Release, Retire, Row, RowPage, RowPolicy, StockedStorePage,
};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    Command, HoldId, HoldLineView, HoldView, Inventory, ItemId, OrderQuery, OrderSelection, Quantity,
    Refusal, RowFilter, RowKey, RowView, Seq, StoreId,
};

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::orders::order_page;
use crate::auth::Principal;
use crate::errors::of_read_error;
use crate::http::App;
use crate::http::paging::{await_scan_turn, count_all, page_response, read_page};
use crate::http::read_path::{await_consistency, parse_query, read_history, search_text};
use crate::http::write::{BufferedRequest, MAX_BODY_BYTES, execute, keyed};

/// The rows that one page of stores counts, which takes well under a second.
const MAX_COUNTED_ROWS: u64 = 1_000_000;

/// The routes for stock rows and for holds on a single row.
pub fn routes() -> Routes<App> {
    let stock = Routes::of(|route| match route {
        StockRoute::Get => endpoint(row),
        StockRoute::ListByStore => endpoint(store_rows),
        StockRoute::ListByItem => endpoint(item_rows),
        StockRoute::ListOversold => endpoint(oversold_rows),
        StockRoute::ListStores => endpoint(stocked_stores),
        StockRoute::Create => endpoint(new_sku),
        StockRoute::Remove => endpoint(remove),
        StockRoute::Adjust => endpoint(adjust),
        StockRoute::Count => endpoint(count),
        StockRoute::Sale => endpoint(sale),
        StockRoute::Receive => endpoint(receive),
        StockRoute::SetPolicy => endpoint(policy),
        StockRoute::Retire => endpoint(retire),
        StockRoute::Reactivate => endpoint(reactivate),
        StockRoute::OrdersAtRisk => endpoint(orders_at_risk),
    });
    let holds = Routes::of(|route| match route {
        RowHoldRoute::Reserve => endpoint(reserve),
        RowHoldRoute::Confirm => endpoint(confirm),
        RowHoldRoute::Release => endpoint(release),
    });
    stock.merge(holds)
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

async fn new_sku(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let body: NewRow = buffered.json()?;
    let request = keyed(body.into_command(), "newSKU", &buffered.parts)?;
    Ok(execute(&app, &buffered, request, true).await)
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

/// Builds a command from the request body and the row in the path, and executes it.
async fn on_row<B: DeserializeOwned>(
    app: &App,
    names: Result<(StoreId, ItemId), Problem>,
    request: Request,
    route: &str,
    created: bool,
    command: impl FnOnce(B, StoreId, ItemId) -> Result<Command, Problem>,
) -> HandlerResult {
    let buffered = BufferedRequest::read(app, request, MAX_BODY_BYTES).await?;
    let (store, item) = names?;
    let request = keyed(command(buffered.json()?, store, item)?, route, &buffered.parts)?;
    Ok(execute(app, &buffered, request, created).await)
}

async fn reserve(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    reserve_row(&app, names(&path), request).await
}

/// Handles a reservation on one row. `dispatch` also calls it directly, bypassing the router.
pub async fn reserve_row(
    app: &App,
    row: Result<(StoreId, ItemId), Problem>,
    request: Request,
) -> HandlerResult {
    let command = |body: LineReservation, store, item| body.into_command(store, item).map_err(malformed);
    on_row(app, row, request, "reserve", true, command).await
}

async fn confirm(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    let part = |body: &LineConfirmation| (body.hold_id, body.qty);
    on_part(&app, &path, request, "confirm", part, LineConfirmation::into_command).await
}

async fn release(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    let part = |body: &Release| (body.hold_id, body.qty);
    on_part(&app, &path, request, "release", part, Release::into_command).await
}

/// Builds and executes a command that confirms or releases a hold's units on the stock row that the URL path names. Without a
/// quantity, the command ends the whole hold, which must affect no other row.
async fn on_part<B: DeserializeOwned>(
    app: &App,
    path: &RowPath,
    request: Request,
    route: &str,
    part: impl FnOnce(&B) -> (HoldId, Option<Quantity>),
    command: impl FnOnce(B, StoreId, ItemId) -> Command,
) -> HandlerResult {
    let buffered = BufferedRequest::read(app, request, MAX_BODY_BYTES).await?;
    let (store, item) = names(path)?;
    let body: B = buffered.json()?;
    let (hold, qty) = part(&body);
    if qty.is_none() {
        check_whole_hold(app, hold, &store, &item).await?;
    }
    let only_row = qty.is_none().then(|| RowKey { store: store.clone(), item: item.clone() });
    let mut request = keyed(command(body, store, item), route, &buffered.parts)?;
    request.only_row = only_row;
    Ok(execute(app, &buffered, request, false).await)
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

async fn adjust(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    let command =
        |body: Adjustment, store, item| Ok(body.checked().map_err(malformed)?.into_command(store, item));
    on_row(&app, names(&path), request, "adjust", false, command).await
}

async fn count(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    let command = |body: NewCount, store, item| body.into_command(store, item).map_err(malformed);
    on_row(&app, names(&path), request, "count", false, command).await
}

async fn sale(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    let command = |body: NewSale, store, item| body.into_command(store, item).map_err(malformed);
    on_row(&app, names(&path), request, "sale", false, command).await
}

async fn receive(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    let command = |body: NewReceipt, store, item| body.into_command(store, item).map_err(malformed);
    on_row(&app, names(&path), request, "receive", false, command).await
}

async fn policy(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    let command = |body: RowPolicy, store, item| Ok(body.into_command(store, item));
    on_row(&app, names(&path), request, "policy", false, command).await
}

async fn retire(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    let command = |_: Retire, store, item| Ok(Command::RetireSku { store, item, remove: false });
    on_row(&app, names(&path), request, "retire", false, command).await
}

async fn reactivate(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    let command = |_: Retire, store, item| Ok(Command::ReactivateSku { store, item });
    on_row(&app, names(&path), request, "reactivate", false, command).await
}

async fn remove(State(app): State<App>, path: RowPath, request: Request) -> HandlerResult {
    let command = |_: Retire, store, item| Ok(Command::RetireSku { store, item, remove: true });
    on_row(&app, names(&path), request, "remove", false, command).await
}
