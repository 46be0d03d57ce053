//! The handlers of the reports on stock: its value by store and category, and each item's movements in a period.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use axum::extract::State;
use axum::http::Uri;
use holdfast_api::routes::StockReportRoute;
use holdfast_api::time::rfc3339;
use holdfast_api::{
    ErrorCode, ItemFigures, ItemMovements, ItemReport, Money, MoneyTotals, Problem, StockValue,
    StockValueReport, StoreValue, UnitTotals,
};
use holdfast_http::response::{HandlerResult, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Inventory, Reference, RowFilter, StoreId, TaggedItem, name_key};
use holdfast_replica::Replica;
use holdfast_report::{Day, ItemFlow, Zone};

use super::report::Period;
use super::row_chain::RowChains;
use crate::auth::Principal;
use crate::blocking::blocking;
use crate::http::App;
use crate::http::paging::{SCAN_TURNS, await_scan_turn, page_response};
use crate::http::read_path::{await_consistency, parse_query};
use crate::report::LedgerSource;

/// How long a page takes further stores or items before it ends short.
pub(super) const PATIENCE: Duration = Duration::from_secs(1);

/// The rows that are read at once, under the state's lock.
const ROWS_PER_READ: usize = 512;

pub fn routes() -> Routes<App> {
    Routes::of(
        |route: StockReportRoute| {
            if route == StockReportRoute::Value { endpoint(stock_value) } else { endpoint(items) }
        },
    )
}

pub(super) fn check_known(app: &App, store: &StoreId) -> Result<(), Problem> {
    if app.replica().read(|inventory| {
        inventory.is_known_store(store) || !inventory.row_heads(store, 0, 1).items.is_empty()
    }) {
        return Ok(());
    }
    Err(Problem::new(ErrorCode::UnknownItem, format!("there is no store {store}; check its id"))
        .with("cause", "UNKNOWN_STORE"))
}

async fn stock_value(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "after", "limit"])?;
    let (store, after, limit) =
        (params.id::<StoreId>("storeId")?, params.id::<StoreId>("after")?, params.limit()?);
    let only = principal.listed_stores(store.as_ref())?;
    if !principal.sees_costs() {
        return Err(Problem::new(ErrorCode::Forbidden, "a limited role may not see costs").into());
    }
    await_consistency(&app, &params).await?;
    store.iter().try_for_each(|store| check_known(&app, store))?;
    let (stores, mut has_more) = app.replica().read(|it| it.stocked_stores(only, after.as_ref(), limit));
    let (began, mut values) = (Instant::now(), Vec::new());
    for (store, _) in stores {
        if !values.is_empty() && began.elapsed() >= PATIENCE {
            has_more = true;
            break;
        }
        values.push(value_of_store(&app, store).await);
    }
    let next = values.last().filter(|_| has_more).map(|last| last.store_id.clone());
    page_response(&app, values.iter().map(|it| 1 + it.categories.len()).sum(), || {
        StockValueReport::new(values, next)
    })
    .await
}

async fn value_of_store(app: &App, store: StoreId) -> StoreValue {
    // The items without a category sort last.
    let mut categories: BTreeMap<Result<String, ()>, (Option<Reference>, ValueSums)> = BTreeMap::new();
    let (mut total, mut after) = (ValueSums::default(), None);
    loop {
        let read = |inventory: &Inventory| {
            let scan = inventory.scan_rows(&store, &RowFilter::default(), after, ROWS_PER_READ);
            for (_, row) in scan.items.iter().filter(|(_, row)| row.on_hand() != 0) {
                let tags = inventory.item_tags(&row.row.item);
                let key = tags.category.as_ref().map(|name| name_key(name.as_str())).ok_or(());
                let (_, sums) =
                    categories.entry(key).or_insert_with(|| (tags.category.clone(), ValueSums::default()));
                sums.add(row.on_hand(), tags);
                total.add(row.on_hand(), tags);
            }
            scan.resume
        };
        after = app.replica().read(read);
        await_scan_turn(app).await;
        if after.is_none() {
            let categories = categories.into_values().map(|(name, sums)| (name, sums.finish()));
            return StoreValue::new(store, total.finish(), categories.collect());
        }
    }
}

#[derive(Default)]
struct ValueSums {
    counts: StockValue,
    value: MoneyTotals,
    on_hand: UnitTotals,
}

impl ValueSums {
    fn add(&mut self, on_hand: i64, tags: &TaggedItem) {
        self.counts.items += 1;
        self.counts.negative_items += u64::from(on_hand < 0);
        self.on_hand.add(on_hand, tags.unit.as_ref());
        match tags.cost {
            Some(cost) => self.value.add(&Money::of(on_hand, cost, tags.unit.as_ref())),
            None => self.counts.items_without_cost += 1,
        }
    }

    fn finish(mut self) -> StockValue {
        (self.counts.value, self.counts.on_hand) = (self.value.to_vec(), self.on_hand.to_vec());
        self.counts
    }
}

/// One page of the item report.
struct ItemQuery {
    store: StoreId,
    zone: Zone,
    days: (Day, Day),
    category: Option<Reference>,
    after: usize,
    limit: usize,
}

async fn items(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "from", "to", "timeZone", "category", "after", "limit"])?;
    let store = params.id::<StoreId>("storeId")?.ok_or_else(|| malformed("storeId is required"))?;
    let (category, limit) = (params.id::<Reference>("category")?, params.limit()?);
    let after = usize::try_from(params.number("after")?.unwrap_or(0)).unwrap_or(usize::MAX);
    principal.may_see_stores(std::slice::from_ref(&store))?;
    await_consistency(&app, &params).await?;
    let Period { zone, zone_name, from, to } = Period::of(&app, &params)?;
    check_known(&app, &store)?;

    let query = ItemQuery { store, zone, days: (from, to), category, after, limit };
    let turn = SCAN_TURNS.acquire().await;
    let (replica, timeout) = (app.replica().clone(), app.request_timeout());
    let read = blocking(move || {
        let _turn = turn;
        query.read(&replica, timeout)
    });
    let mut report = read.await??;
    report.time_zone = zone_name;
    if !principal.sees_costs() {
        report.items.iter_mut().for_each(|item| (item.closing_value, item.lost_value) = (None, None));
    }
    page_response(&app, report.items.len(), || report).await
}

impl ItemQuery {
    fn read(&self, replica: &Replica, timeout: Duration) -> Result<ItemReport, Problem> {
        let (began, (from, to)) = (Instant::now(), self.days);
        let chains = RowChains::new(replica, began + timeout);
        let (mut items, mut next) = (Vec::new(), Some(self.after as u64));
        'page: while let Some(position) = next {
            let scan =
                replica.read(|inventory| inventory.row_heads(&self.store, position as usize, ROWS_PER_READ));
            for (cursor, (item, rows)) in scan.items {
                if items.len() == self.limit
                    || (began.elapsed() >= PATIENCE && next != Some(self.after as u64))
                {
                    break 'page;
                }
                next = Some(cursor);
                let entry = replica.catalog_entry(&item);
                let is_wanted = |wanted: &Reference| {
                    entry
                        .tagged
                        .category
                        .as_ref()
                        .is_some_and(|it| holdfast_model::is_same_name(it.as_str(), wanted.as_str()))
                };
                if !self.category.as_ref().is_none_or(is_wanted) {
                    continue;
                }
                let mut flow = ItemFlow::new(&self.zone, from..=to);
                for (last, on_hand) in rows {
                    flow.add_row(on_hand, chains.ending_at(last), &chains);
                }
                chains.check()?;
                items.extend(
                    Some(flow.finish())
                        .filter(|it| *it != ItemFigures::default())
                        .map(|it| ItemMovements::new(entry, it)),
                );
            }
            next = scan.resume;
        }
        let mut report = ItemReport::new(from.to_string(), to.to_string(), items, next);
        report.ledger_starts_at =
            chains.trimmed_until().filter(|&at| self.zone.day_of(at) >= from).map(rfc3339);
        Ok(report)
    }
}
