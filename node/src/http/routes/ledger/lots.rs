//! The handlers that read lots.

use std::time::Instant;

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::routes::LotRoute;
use holdfast_api::time::rfc3339;
use holdfast_api::{Date, LotPage, LotStay, LotTrace, Problem, StoppedLot, StoreLot};
use holdfast_http::query::{Params, id};
use holdfast_http::response::HandlerResult;
use holdfast_http::{Routes, endpoint};
use holdfast_model::{CatalogRefusal, ItemId, LotCode, Record, Refusal, StoreId, UtcMillis};
use holdfast_replica::Replica;
use holdfast_report::lots::{ItemRules, Listing, LotBook};

use super::count_list::daily_limit;
use super::report::summary_of;
use super::stock_reports::{PATIENCE, check_known, trimmed_until};
use crate::auth::Principal;
use crate::blocking::blocking;
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::write::{today, with_lots};
use crate::report::{LedgerSource, ROWS_PER_READ};

pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        LotRoute::OfStore => endpoint(of_store),
        LotRoute::DateList => endpoint(date_list),
        LotRoute::OfChain => endpoint(of_chain),
        LotRoute::Trace => endpoint(trace),
    })
}

/// All ids of an item that exists.
fn ids_of(app: &App, item: &ItemId) -> Result<Vec<ItemId>, Problem> {
    let ids = app.replica().read(|it| it.is_known_item(item).then(|| it.ids_of(item)));
    ids.ok_or_else(|| Problem::from(&Refusal::from(CatalogRefusal::UnknownItem(item.clone()))))
}

/// A store's rows that have lots, or those of `items`.
fn listings(
    replica: &Replica,
    book: &LotBook,
    store: &StoreId,
    items: Option<&[ItemId]>,
    today: i64,
) -> Vec<Listing> {
    let join = |row: holdfast_report::lots::RowLots| {
        let rules =
            book.complete(&row.item, replica.read(|inventory| ItemRules::read(inventory, &row.item, today)));
        Listing::new(row, rules)
    };
    book.rows_of_store(store, items, replica.now()).into_iter().map(join).collect()
}

/// The lots that a request lists.
#[derive(Clone)]
struct Selection {
    items: Option<Vec<ItemId>>,
    expires_by: Option<Date>,
    shows_costs: bool,
    today: i64,
}

impl Selection {
    async fn of(app: &App, principal: &Principal, params: &Params) -> Result<Self, Problem> {
        let (item, expires_by) = (params.id::<ItemId>("itemId")?, params.id::<Date>("expiresBy")?);
        await_consistency(app, params).await?;
        let items = item.map(|item| ids_of(app, &item)).transpose()?;
        Ok(Self { items, expires_by, shows_costs: principal.sees_costs(), today: today(app.replica()) })
    }

    fn lots(&self, replica: &Replica, book: &LotBook, store: &StoreId) -> Vec<StoreLot> {
        let mut lots = Vec::new();
        let items = self.items.clone().or_else(|| Some(book.items_expiring_by(store, self.expires_by?.0)));
        for rows in listings(replica, book, store, items.as_deref(), self.today).chunks(ROWS_PER_READ) {
            replica.read(|it| {
                lots.extend(
                    rows.iter().flat_map(|row| row.lots(self.expires_by, self.shows_costs.then_some(it))),
                );
            });
        }
        lots.sort_by_key(|lot| (lot.expires_on.is_none(), lot.expires_on));
        lots
    }

    fn page(&self, lots: Vec<StoreLot>, next: Option<StoreId>) -> LotPage {
        LotPage { lots, next, today: Date(self.today as i32) }
    }
}

async fn of_store(
    State(app): State<App>,
    Path(store): Path<String>,
    principal: Principal,
    uri: Uri,
) -> HandlerResult {
    let store: StoreId = id(&store)?;
    let selection = Selection::of(&app, &principal, &parse_query(&uri, &["itemId", "expiresBy"])?).await?;
    check_known(&app, &store)?;
    let page =
        with_lots(&app, move |replica, book, _| selection.page(selection.lots(replica, book, &store), None))
            .await?;
    page_response(&app, page.lots.len(), || page).await
}

async fn of_chain(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["itemId", "expiresBy", "after", "limit"])?;
    let (after, limit) = (params.id::<StoreId>("after")?, params.limit()?);
    let (selection, began) = (Selection::of(&app, &principal, &params).await?, Instant::now());
    let mut page = selection.page(Vec::new(), after);
    // The books are locked for one store at a time.
    loop {
        let (selection, after) = (selection.clone(), page.next.take());
        let read = with_lots(&app, move |replica, book, _| {
            let store = book.next_store(after.as_ref())?;
            Some((selection.lots(replica, book, store), book.next_store(Some(store)).map(|_| store.clone())))
        });
        let (lots, next) = read.await?.unwrap_or_default();
        page.lots.extend(lots);
        page.next = next;
        if page.next.is_none() || page.lots.len() >= limit || began.elapsed() >= PATIENCE {
            return page_response(&app, page.lots.len(), || page).await;
        }
    }
}

async fn date_list(State(app): State<App>, Path(store): Path<String>, uri: Uri) -> HandlerResult {
    let store: StoreId = id(&store)?;
    let params = parse_query(&uri, &["limit"])?;
    await_consistency(&app, &params).await?;
    let (limit, today) = (daily_limit(&app, &store, &params)?, today(app.replica()));
    check_known(&app, &store)?;
    let list = with_lots(&app, move |replica, book, _| {
        let (rows, time) =
            (listings(replica, book, &store, None, today), (replica.now(), Date(today as i32)));
        let mut list =
            replica.read(|inventory| Listing::date_list(store.clone(), &rows, limit, time, inventory));
        let count =
            replica.read(|it| if it.has_lots() { it.past_and_present_rows(&store, 0).count() } else { 0 });
        for first in (0..count).step_by(ROWS_PER_READ) {
            replica.read(|it| {
                let items = it.past_and_present_rows(&store, first).take(ROWS_PER_READ).map(|(item, _)| item);
                list.dated_item_ids.extend(items.filter(|item| it.has_had_expiry(item)).cloned());
            });
        }
        list
    });
    let list = list.await?;
    page_response(&app, list.rows.len() + list.dated_item_ids.len(), || list).await
}

/// The stays of a lot, ordered by store and time.
pub(super) async fn stays(app: &App, item: &ItemId, code: &LotCode) -> Result<Vec<LotStay>, Problem> {
    let (ids, code, summary, replica) =
        (ids_of(app, item)?, code.clone(), summary_of(app)?, app.replica().clone());
    let deadline = Instant::now() + app.request_timeout() / 2;
    let read = blocking(move || {
        let mut stays = Vec::new();
        for id in &ids {
            stays.extend(summary.books.stays(&replica, deadline, (id, &code))?.into_iter().map(
                |(stay, first)| {
                    let first = replica.movement(first).ok().flatten().and_then(Record::into_movement);
                    // An import dates a new row's stock at the start of 1970, so that it precedes every report.
                    let imported = first
                        .as_ref()
                        .filter(|_| stay.from == rfc3339(UtcMillis(0)))
                        .map(|it| rfc3339(it.at_utc));
                    let reference = first.and_then(|it| it.reference).map(|it| it.to_string());
                    LotStay { reference, from: imported.unwrap_or(stay.from), ..stay }
                },
            ));
        }
        stays.sort_by(|one, other| (&one.store_id, &one.from).cmp(&(&other.store_id, &other.from)));
        Ok(stays)
    });
    read.await?
}

async fn trace(State(app): State<App>, Path((item, lot)): Path<(String, String)>, uri: Uri) -> HandlerResult {
    let (item, lot): (ItemId, LotCode) = (id(&item)?, id(&lot)?);
    await_consistency(&app, &parse_query(&uri, &[])?).await?;
    let stores = stays(&app, &item, &lot).await?;
    let stop_sale = app.replica().read(|it| StoppedLot::of(it.final_id(&item), it.stopped_lot(&item, &lot)?));
    let trace = LotTrace {
        item_id: item,
        lot,
        stop_sale,
        stores,
        ledger_starts_at: trimmed_until(&app).await?.map(rfc3339),
    };
    page_response(&app, trace.stores.len(), || trace).await
}
