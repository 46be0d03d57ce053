//! The handlers of the reports on stock: its value by store and category, and its movements in a period by item.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use axum::extract::State;
use axum::http::Uri;
use holdfast_api::routes::StockReportRoute;
use holdfast_api::time::{self, rfc3339};
use holdfast_api::{
    ErrorCode, ItemFigures, ItemReport, Money, MoneyTotals, Problem, StockValue, StockValueReport,
    StoreValue, UnitTotals,
};
use holdfast_http::query::Params;
use holdfast_http::response::{HandlerResult, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Cost, Reference, StoreId, TaggedItem, Unit, UtcMillis, is_same_name, name_key};
use holdfast_report::books::{Averages, PeriodQuery, RowPeriod, item_lines};
use holdfast_report::{Day, Zone};

use super::report::{Period, busy, summary_of, zone_of};
use crate::auth::Principal;
use crate::blocking::blocking;
use crate::errors::of_ledger_error;
use crate::http::App;
use crate::http::paging::{SCAN_TURNS, await_scan_turn, page_response};
use crate::http::read_path::{await_consistency, parse_query};
use crate::report::{LedgerSource, ROWS_PER_READ, check_not_trimmed};

/// How long a page takes further stores or items before it ends short.
pub(super) const PATIENCE: Duration = Duration::from_secs(1);

/// How far `at` may be ahead of the cluster's clock, because the caller takes its "now" from another.
const CLOCK_SKEW_MS: i64 = 5000;

pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        StockReportRoute::Value => endpoint(stock_value),
        StockReportRoute::Period => endpoint(super::periods::report),
        StockReportRoute::Items => endpoint(items),
    })
}

pub(super) fn check_known(app: &App, store: &StoreId) -> Result<(), Problem> {
    if app.replica().read(|inventory| {
        inventory.is_known_store(store) || inventory.past_and_present_rows(store, 0).next().is_some()
    }) {
        return Ok(());
    }
    Err(Problem::new(ErrorCode::UnknownItem, format!("there is no store {store}; check its id"))
        .with("cause", "UNKNOWN_STORE"))
}

/// Checks a request for a report in money. Returns the only stores that it may list, if it is limited.
pub(super) async fn admit(
    app: &App,
    principal: &Principal,
    params: &Params,
) -> Result<Option<Vec<StoreId>>, Problem> {
    let store = params.id::<StoreId>("storeId")?;
    let only = principal.listed_stores(store.as_ref())?;
    principal.may_see_costs("this report")?;
    await_consistency(app, params).await?;
    store.iter().try_for_each(|store| check_known(app, store))?;
    Ok(only.map(<[StoreId]>::to_vec))
}

/// The stores that `is_wanted` selects, by id. They include those whose rows have all been removed.
pub(super) fn past_stores(
    app: &App,
    only: Option<&[StoreId]>,
    is_wanted: impl Fn(&StoreId) -> bool,
) -> Vec<StoreId> {
    let is_listed = |store: &&StoreId| only.is_none_or(|only| only.contains(store)) && is_wanted(store);
    let mut stores: Vec<_> =
        app.replica().read(|it| it.past_and_present_stores().filter(is_listed).cloned().collect());
    stores.sort_unstable();
    stores
}

/// Reads a store's rows from the books and passes them to `sum`, on one of the threads that scan the ledger.
pub(super) async fn read_rows<T: Send + 'static>(
    app: &App,
    (store, query): (StoreId, PeriodQuery),
    sum: impl FnOnce(StoreId, Vec<RowPeriod>) -> T + Send + 'static,
) -> Result<T, Problem> {
    let (replica, summary, timeout) = (app.replica().clone(), summary_of(app)?, app.request_timeout());
    let turn = tokio::time::timeout(timeout, SCAN_TURNS.acquire()).await.map_err(|_| busy())?;
    let read = blocking(move || {
        let (_turn, deadline) = (turn, Instant::now() + timeout / 2);
        let rows = summary.books.rows(&replica, (&store, &query), &mut Averages::default(), deadline)?;
        Ok(sum(store, rows))
    });
    read.await?
}

/// The time of the oldest record, if earlier ones are trimmed.
pub(super) async fn trimmed_until(app: &App) -> Result<Option<UtcMillis>, Problem> {
    let replica = app.replica().clone();
    blocking(move || replica.trimmed_until()).await?.map_err(|error| of_ledger_error(&error))
}

/// The first day that a trim has left whole.
pub(super) fn first_whole_day(zone: &Zone, trimmed_until: Option<UtcMillis>) -> Day {
    trimmed_until.map_or(Day(i64::MIN), |oldest| Day(zone.day_of(oldest).0 + 1))
}

/// Parses `at`. A date stands for its last millisecond, and today's for now.
fn parse_at(params: &Params, zone: &Zone, now: UtcMillis) -> Result<Option<UtcMillis>, String> {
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
    let zone = zone_of(&app, &params)?.unwrap_or(Zone::UTC);
    let at = parse_at(&params, &zone, app.replica().now()).map_err(malformed)?;
    if let Some(at) = at {
        check_not_trimmed(trimmed_until(&app).await?, UtcMillis(at.0 + 1))?;
    }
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
            Some(at) => past_value(&app, store, at).await?,
            None => current_value(&app, store).await,
        });
    }
    let next =
        values.last().filter(|_| has_more || values.len() < stores.len()).map(|last| last.store_id.clone());
    let mut report = StockValueReport::new(values, next);
    report.at = at.map(rfc3339);
    page_response(&app, report.stores.iter().map(|it| 1 + it.categories.len()).sum(), || report).await
}

async fn current_value(app: &App, store: StoreId) -> StoreValue {
    let mut sums = StoreSums::default();
    let count = app.replica().read(|inventory| inventory.past_and_present_rows(&store, 0).count());
    for first in (0..count).step_by(ROWS_PER_READ) {
        app.replica().read(|inventory| {
            for (item, on_hand, shipped) in inventory.rows_with_shipments(&store, first).take(ROWS_PER_READ) {
                let tags = inventory.item_tags(item);
                sums.add(on_hand, shipped, tags, tags.exact_cost());
            }
        });
        await_scan_turn(app).await;
    }
    sums.finish(store)
}

async fn past_value(app: &App, store: StoreId, at: UtcMillis) -> Result<StoreValue, Problem> {
    let sum = move |store, rows: Vec<RowPeriod>| {
        let mut sums = StoreSums::default();
        for row in rows {
            sums.add(row.figures.closing, row.in_transit[1], &row.tags, row.tags.cost_at(at));
        }
        sums.finish(store)
    };
    read_rows(app, (store, (UtcMillis(at.0 + 1)..=at).into()), sum).await
}

#[derive(Default)]
struct StoreSums {
    total: ValueSums,
    in_transit: ValueSums,
    /// The items without a category sort last.
    categories: BTreeMap<Result<String, ()>, (Option<Reference>, ValueSums)>,
}

impl StoreSums {
    fn add(&mut self, on_hand: i64, in_transit: i64, tags: &TaggedItem, cost: Option<Cost>) {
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
    negative_value: MoneyTotals,
    on_hand: UnitTotals,
}

impl ValueSums {
    fn add(&mut self, on_hand: i64, cost: Option<Cost>, unit: Option<&Unit>) {
        self.counts.items += 1;
        self.counts.negative_items += u64::from(on_hand < 0);
        self.on_hand.add(on_hand, unit);
        match cost {
            Some(cost) => {
                self.value.add(&Money::of(on_hand, cost, unit));
                self.negative_value.add(&Money::of(on_hand.min(0), cost, unit));
            }
            None => self.counts.items_without_cost += 1,
        }
    }

    fn finish(mut self) -> StockValue {
        (self.counts.value, self.counts.on_hand) = (self.value.to_vec(), self.on_hand.to_vec());
        self.counts.negative_value = self.negative_value.to_vec();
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
    let trimmed_until = trimmed_until(&app).await?;
    let Period { zone, zone_name, from, to } =
        Period::of(&app, &params, |zone, _| first_whole_day(zone, trimmed_until))?;
    check_known(&app, &store)?;
    let times = zone.times_of(from..=to);
    check_not_trimmed(trimmed_until, *times.start())?;

    let (end, shows_costs, replica) = (*times.end(), principal.sees_costs(), app.replica().clone());
    let page = move |store, rows| {
        let is_in_category = |own: &Option<Reference>| {
            let is_named = |wanted: &Reference| {
                own.as_ref().is_some_and(|own| is_same_name(own.as_str(), wanted.as_str()))
            };
            category.as_ref().is_none_or(is_named)
        };
        let mut lines = item_lines(&store, rows, end);
        lines.retain(|(cursor, line)| {
            *cursor > after && line.figures != ItemFigures::default() && is_in_category(&line.category)
        });
        let next = (lines.len() > limit).then(|| lines[limit - 1].0);
        let lines = lines.into_iter().take(limit).map(|(_, mut line)| {
            line.name = replica.read(|inventory| inventory.catalog_item(&line.item_id)?.name);
            if !shows_costs {
                (line.closing_value, line.lost_value, line.other_lost_values) = Default::default();
            }
            line
        });
        ItemReport::new(from.to_string(), to.to_string(), lines.collect(), next)
    };
    let mut report = read_rows(&app, (store, times.into()), page).await?;
    report.time_zone = zone_name;
    page_response(&app, report.items.len(), || report).await
}
