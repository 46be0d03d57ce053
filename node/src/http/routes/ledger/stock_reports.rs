//! The handlers of the reports on stock: its value by store and category, and its movements in a period by item and in money.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use axum::extract::State;
use axum::http::Uri;
use holdfast_api::routes::StockReportRoute;
use holdfast_api::time::{self, rfc3339};
use holdfast_api::{
    ErrorCode, ItemFigures, ItemReport, Money, MoneyTotals, PeriodReport, Problem, StockValue,
    StockValueReport, StorePeriod, StoreValue, UnitTotals,
};
use holdfast_http::query::Params;
use holdfast_http::response::{HandlerResult, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    Amount, Inventory, Reference, RowFilter, StoreId, TaggedItem, Unit, UtcMillis, name_key,
};
use holdfast_replica::Replica;
use holdfast_report::{Day, Zone};

use super::report::Period;
use super::row_chain::RowChains;
use super::store_flow::FlowQuery;
use crate::auth::Principal;
use crate::blocking::blocking;
use crate::http::App;
use crate::http::paging::{SCAN_TURNS, await_scan_turn, page_response};
use crate::http::read_path::{await_consistency, parse_query};
use crate::report::LedgerSource;

/// How long a page takes further stores or items before it ends short.
pub(super) const PATIENCE: Duration = Duration::from_secs(1);

/// The rows that are read at once, under the state's lock.
pub(super) const ROWS_PER_READ: usize = 512;

/// How far `at` may be ahead of the cluster's clock, because the caller takes its "now" from another.
const CLOCK_SKEW_MS: i64 = 5000;

pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        StockReportRoute::Value => endpoint(stock_value),
        StockReportRoute::Period => endpoint(period),
        StockReportRoute::Items => endpoint(items),
    })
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

/// Checks a request for a report in money. Returns the only stores that it may list, if it is limited.
async fn admit(app: &App, principal: &Principal, params: &Params) -> Result<Option<Vec<StoreId>>, Problem> {
    let store = params.id::<StoreId>("storeId")?;
    let only = principal.listed_stores(store.as_ref())?;
    principal.may_see_costs("this report")?;
    await_consistency(app, params).await?;
    store.iter().try_for_each(|store| check_known(app, store))?;
    Ok(only.map(<[StoreId]>::to_vec))
}

/// The stores that `is_wanted` selects, by id. They include those whose rows have all been removed.
fn past_stores(app: &App, only: Option<&[StoreId]>, is_wanted: impl Fn(&StoreId) -> bool) -> Vec<StoreId> {
    let is_listed = |store: &&StoreId| only.is_none_or(|only| only.contains(store)) && is_wanted(store);
    let mut stores: Vec<_> =
        app.replica().read(|it| it.past_and_present_stores().filter(is_listed).cloned().collect());
    stores.sort_unstable();
    stores
}

/// Runs `read` on one of the threads that scan the ledger.
async fn in_turn<T: Send + 'static>(
    app: &App,
    read: impl FnOnce(&Replica, Duration) -> Result<T, Problem> + Send + 'static,
) -> Result<T, Problem> {
    let (replica, timeout) = (app.replica().clone(), app.request_timeout());
    let turn =
        tokio::time::timeout(timeout, SCAN_TURNS.acquire()).await.map_err(|_| super::report::busy())?;
    let read = blocking(move || {
        let _turn = turn;
        read(&replica, timeout)
    });
    read.await?
}

/// The time of the oldest record, if records from `start` on may have been trimmed.
async fn ledger_starts_at(app: &App, start: UtcMillis) -> Result<Option<String>, Problem> {
    let replica = app.replica().clone();
    let oldest = blocking(move || RowChains::new(&replica, Instant::now()).trimmed_until()).await?;
    Ok(oldest.filter(|&at| at >= start).map(rfc3339))
}

/// Parses `at`. A date stands for its last millisecond, and today's for now.
fn parse_at(params: &Params, now: UtcMillis) -> Result<Option<UtcMillis>, String> {
    let zone = params.text("timeZone").map_or(Ok(Zone::UTC), str::parse)?;
    let Some(text) = params.text("at") else { return Ok(None) };
    let times = match (time::parse(text), Day::parse(text)) {
        (Some(at), _) => at..=at,
        (None, Some(day)) => zone.times_of(day..=day),
        (None, None) => {
            return Err(format!(
                "at must be RFC 3339, such as 2026-12-31T23:59:59Z, or a date, got {text:?}"
            ));
        }
    };
    if times.start().0 > now.0 + CLOCK_SKEW_MS {
        return Err(format!("at is {text}, which is in the future; it is now {}", rfc3339(now)));
    }
    Ok(Some(now.max(*times.start()).min(*times.end())))
}

async fn stock_value(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "at", "timeZone", "after", "limit"])?;
    let (after, limit) = (params.id::<StoreId>("after")?, params.limit()?);
    let only = admit(&app, &principal, &params).await?;
    let at = parse_at(&params, app.replica().now()).map_err(malformed)?;
    let (stores, has_more) = if at.is_some() {
        (past_stores(&app, only.as_deref(), |store| Some(store) > after.as_ref()), false)
    } else {
        let (stores, has_more) =
            app.replica().read(|it| it.stocked_stores(only.as_deref(), after.as_ref(), limit));
        (stores.into_iter().map(|(store, _)| store).collect(), has_more)
    };
    let (began, mut values) = (Instant::now(), Vec::new());
    for store in stores.iter().take(limit).cloned() {
        if !values.is_empty() && began.elapsed() >= PATIENCE {
            break;
        }
        values.push(match at {
            Some(at) => {
                in_turn(&app, move |replica, timeout| past_value(replica, store, at, timeout)).await?
            }
            None => current_value(&app, store).await,
        });
    }
    let next =
        values.last().filter(|_| has_more || values.len() < stores.len()).map(|last| last.store_id.clone());
    let mut report = StockValueReport::new(values, next);
    if let Some(at) = at {
        (report.at, report.ledger_starts_at) =
            (Some(rfc3339(at)), ledger_starts_at(&app, UtcMillis(at.0 + 1)).await?);
    }
    page_response(&app, report.stores.iter().map(|it| 1 + it.categories.len()).sum(), || report).await
}

async fn current_value(app: &App, store: StoreId) -> StoreValue {
    let (mut sums, mut after) = (StoreSums::default(), None);
    loop {
        let read = |inventory: &Inventory| {
            let scan = inventory.scan_rows(&store, &RowFilter::default(), after, ROWS_PER_READ);
            for (_, row) in &scan.items {
                let tags = inventory.item_tags(&row.row.item);
                sums.add(row.on_hand(), inventory.shipped_to(&store, &row.row.item), tags, tags.cost);
            }
            scan.resume
        };
        after = app.replica().read(read);
        await_scan_turn(app).await;
        if after.is_none() {
            return sums.finish(store);
        }
    }
}

fn past_value(
    replica: &Replica,
    store: StoreId,
    at: UtcMillis,
    timeout: Duration,
) -> Result<StoreValue, Problem> {
    let query =
        FlowQuery { store, period: UtcMillis(at.0 + 1)..=at, category: None, after: 0, needs_transit: true };
    let mut sums = StoreSums::default();
    for (_, item) in query.read_all(replica, timeout)? {
        sums.add(item.figures.closing, item.in_transit, &item.entry.tagged, item.entry.tagged.cost_at(at));
    }
    Ok(sums.finish(query.store))
}

#[derive(Default)]
struct StoreSums {
    total: ValueSums,
    in_transit: ValueSums,
    /// The items without a category sort last.
    categories: BTreeMap<Result<String, ()>, (Option<Reference>, ValueSums)>,
}

impl StoreSums {
    fn add(&mut self, on_hand: i64, in_transit: i64, tags: &TaggedItem, cost: Option<Amount>) {
        if in_transit != 0 {
            self.in_transit.add(in_transit, cost, tags.unit.as_ref());
        }
        if on_hand != 0 {
            let key = tags.category.as_ref().map(|name| name_key(name.as_str())).ok_or(());
            let (_, sums) =
                self.categories.entry(key).or_insert_with(|| (tags.category.clone(), ValueSums::default()));
            sums.add(on_hand, cost, tags.unit.as_ref());
            self.total.add(on_hand, cost, tags.unit.as_ref());
        }
    }

    fn finish(self, store: StoreId) -> StoreValue {
        let categories = self.categories.into_values().map(|(name, sums)| (name, sums.finish()));
        let mut value = StoreValue::new(store, self.total.finish(), categories.collect());
        value.in_transit = self.in_transit.finish();
        value
    }
}

#[derive(Default)]
struct ValueSums {
    counts: StockValue,
    value: MoneyTotals,
    on_hand: UnitTotals,
}

impl ValueSums {
    fn add(&mut self, on_hand: i64, cost: Option<Amount>, unit: Option<&Unit>) {
        self.counts.items += 1;
        self.counts.negative_items += u64::from(on_hand < 0);
        self.on_hand.add(on_hand, unit);
        match cost {
            Some(cost) => self.value.add(&Money::of(on_hand, cost, unit)),
            None => self.counts.items_without_cost += 1,
        }
    }

    fn finish(mut self) -> StockValue {
        (self.counts.value, self.counts.on_hand) = (self.value.to_vec(), self.on_hand.to_vec());
        self.counts
    }
}

async fn items(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "from", "to", "timeZone", "category", "after", "limit"])?;
    let store = params.id::<StoreId>("storeId")?.ok_or_else(|| malformed("storeId is required"))?;
    let (category, limit) = (params.id::<Reference>("category")?, params.limit()?);
    let after = params.number("after")?.unwrap_or(0);
    principal.may_see_stores(std::slice::from_ref(&store))?;
    await_consistency(&app, &params).await?;
    let Period { zone, zone_name, from, to } = Period::of(&app, &params)?;
    check_known(&app, &store)?;

    let period = zone.times_of(from..=to);
    let (start, end, shows_costs) = (*period.start(), *period.end(), principal.sees_costs());
    let query = FlowQuery { store, period, category, after, needs_transit: false };
    let read = move |replica: &Replica, timeout: Duration| {
        let (mut items, next) = query.read_page(replica, PATIENCE.min(timeout / 2), timeout)?;
        items.retain(|(_, item)| item.figures != ItemFigures::default());
        let next = if items.len() > limit { Some(items[limit - 1].0) } else { next };
        let lines = items.into_iter().take(limit).map(|(_, mut item)| {
            if !shows_costs {
                item.entry.tagged.hide_costs();
                item.values.clear();
            }
            item.into_line(end)
        });
        Ok(ItemReport::new(from.to_string(), to.to_string(), lines.collect(), next))
    };
    let mut report = in_turn(&app, read).await?;
    (report.time_zone, report.ledger_starts_at) = (zone_name, ledger_starts_at(&app, start).await?);
    page_response(&app, report.items.len(), || report).await
}

/// Parses the cursor of the period report, which is the position in a store and that store.
fn parse_cursor(text: &str) -> Result<(u64, StoreId), String> {
    let cursor =
        text.split_once('.').and_then(|(position, store)| position.parse().ok().zip(store.parse().ok()));
    cursor.ok_or_else(|| format!("after must be the next value of the previous page, got {text:?}"))
}

async fn period(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "from", "to", "timeZone", "after", "limit"])?;
    let cursor = params.text("after").map(parse_cursor).transpose().map_err(malformed)?;
    let (limit, only) = (params.limit()?, admit(&app, &principal, &params).await?);
    let Period { zone, from, to, .. } = Period::of(&app, &params)?;
    let (period, began) = (zone.times_of(from..=to), Instant::now());
    let mut report = PeriodReport::new(from.to_string(), to.to_string(), zone.name().to_owned());
    for store in
        past_stores(&app, only.as_deref(), |store| cursor.as_ref().is_none_or(|(_, first)| store >= first))
    {
        if report.stores.len() == limit || (!report.stores.is_empty() && began.elapsed() >= PATIENCE) {
            report.next = Some(format!("0.{store}"));
            break;
        }
        let after = cursor.as_ref().filter(|(_, first)| *first == store).map_or(0, |(position, _)| *position);
        let query = FlowQuery { store, period: period.clone(), category: None, after, needs_transit: true };
        let read = move |replica: &Replica, timeout: Duration| {
            // A store that has taken several pages is known to be too large for one pass.
            let budget = if after == 0 { timeout / 2 } else { Duration::ZERO };
            let (items, next) = query.read_page(replica, budget, timeout)?;
            let mut sums = StorePeriod::new(query.store);
            for (_, item) in items {
                sums.add(&item.values, item.lacks_cost.into());
            }
            Ok((next.map(|position| format!("{position}.{}", sums.store_id)), sums))
        };
        let (next, sums) = in_turn(&app, read).await?;
        report.stores.push(sums);
        report.next = next;
        if report.next.is_some() {
            break;
        }
    }
    report.ledger_starts_at = ledger_starts_at(&app, *period.start()).await?;
    page_response(&app, report.stores.len(), || report).await
}
