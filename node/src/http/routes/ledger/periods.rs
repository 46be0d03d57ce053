//! The handlers that read the time zone and the periods, and that of the report on a period in money.
//!
//! A closed period's report comes from the replicated totals. The period that follows it opens as it closed, and any other days are
//! computed from the books as they are now.

use std::ops::{Range, RangeInclusive};
use std::time::Instant;

use axum::extract::State;
use axum::http::Uri;
use holdfast_api::routes::PeriodRoute;
use holdfast_api::time::rfc3339;
use holdfast_api::{ChainTimeZone, PeriodList, PeriodReport, StorePeriod};
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Books, Inventory, StoreId, UtcMillis};
use holdfast_report::books::{PeriodQuery, store_period};
use holdfast_report::{Day, Zone};

use super::report::Period;
use super::stock_reports::{PATIENCE, admit, first_whole_day, past_stores, read_rows, trimmed_until};
use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, parse_query};
use crate::report::check_not_trimmed;

pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        PeriodRoute::TimeZone => endpoint(books_as::<ChainTimeZone>),
        PeriodRoute::List => endpoint(books_as::<PeriodList>),
    })
}

async fn books_as<T: serde::Serialize + for<'a> From<&'a Books>>(
    State(app): State<App>,
    uri: Uri,
) -> HandlerResult {
    await_consistency(&app, &parse_query(&uri, &[])?).await?;
    Ok(json(200, &app.replica().read(|inventory| T::from(inventory.books()))))
}

/// Where the figures of a report come from.
struct Plan {
    /// The positions of the closed periods with which it begins.
    closed: Range<usize>,
    /// The days after those.
    live: Option<PeriodQuery>,
}

impl Plan {
    fn of(books: &Books, times: RangeInclusive<UtcMillis>) -> Self {
        let (closed, (start, end)) = (books.closed(), times.clone().into_inner());
        let begins = |position: usize| match books.start_of(position) {
            Some(first) => start == first,
            None => closed.first().is_some_and(|it| start <= it.first_movement_at.unwrap_or(it.end)),
        };
        let ended = closed.partition_point(|period| period.end <= end);
        match ((0..=ended).find(|&position| begins(position)), closed[..ended].last()) {
            (Some(first), Some(last)) if last.end == end => Self { closed: first..ended, live: None },
            (Some(first), Some(last)) if ended == closed.len() => {
                let live = PeriodQuery {
                    times: UtcMillis(last.end.0 + 1)..=end,
                    as_of: None,
                    closed_as_of: Some(last.seq),
                };
                Self { closed: first..ended, live: Some(live) }
            }
            _ => Self { closed: 0..0, live: Some(times.into()) },
        }
    }

    /// Joins a store's closed periods and the `live` days. It has no figures if it is newer than all of them.
    fn join(
        &self,
        inventory: &Inventory,
        store: &StoreId,
        mut live: Option<StorePeriod>,
    ) -> Option<StorePeriod> {
        let stored =
            |position| Some(StorePeriod::of_totals(store.clone(), inventory.period_totals(position, store)?));
        if let Some((live, last)) = live.as_mut().zip(self.closed.end.checked_sub(1)) {
            live.open_as(&stored(last).unwrap_or_else(|| StorePeriod::new(store.clone())));
        }
        self.closed.clone().filter_map(stored).chain(live).reduce(|mut sum, next| {
            sum.extend(next);
            sum
        })
    }
}

/// The times of the days. A closed period keeps its end if the chain's zone has changed since, unless the request names another zone.
fn times_of(
    books: &Books,
    zone: &Zone,
    is_chains: bool,
    (from, to): (Day, Day),
) -> RangeInclusive<UtcMillis> {
    let end_of =
        |day: i64| Some(books.closed().iter().find(|period| is_chains && period.through == day)?.end);
    let (start, end) = zone.times_of(from..=to).into_inner();
    end_of(from.0 - 1).map_or(start, |end| UtcMillis(end.0 + 1))..=end_of(to.0).unwrap_or(end)
}

pub(super) async fn report(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "from", "to", "timeZone", "after", "limit"])?;
    let (after, limit) = (params.id::<StoreId>("after")?, params.limit()?);
    let only = admit(&app, &principal, &params).await?;
    let (books, trimmed_until) = (app.replica().read(|it| it.books().clone()), trimmed_until(&app).await?);
    let Period { zone, mut from, to, .. } =
        Period::of(&app, &params, |zone, _| first_whole_day(zone, trimmed_until))?;

    let closed = books.closed();
    let ending = closed.iter().position(|period| period.through == to.0);
    if let Some(position) = ending.filter(|_| params.text("from").is_none()) {
        let first = closed[position].first_movement_at.map_or(to, |time| zone.day_of(time));
        from = position.checked_sub(1).map_or(first, |previous| Day(closed[previous].through + 1)).min(to);
    }
    let is_chains = books.time_zone.as_ref().is_some_and(|own| own.as_str() == zone.name());
    let plan = Plan::of(&books, times_of(&books, &zone, is_chains, (from, to)));
    let mut report = PeriodReport::new(from.to_string(), to.to_string(), zone.name().to_owned());
    report.ledger_starts_at =
        closed[plan.closed.clone()].iter().filter_map(|it| it.trimmed_until).max().map(rfc3339);
    if let Some(live) = &plan.live {
        check_not_trimmed(trimmed_until, *live.times.start())?;
        report.closed_through = closed.last().map(|last| Day(last.through).to_string());
    } else {
        report.closed = true;
        let own_zone = closed[plan.closed.end - 1].time_zone.as_ref().filter(|_| is_chains);
        report.time_zone = own_zone.map_or(report.time_zone, ToString::to_string);
    }

    let began = Instant::now();
    for store in past_stores(&app, only.as_deref(), |store| Some(store) > after.as_ref()) {
        if let Some(last) =
            report.stores.last().filter(|_| report.stores.len() == limit || began.elapsed() >= PATIENCE)
        {
            report.next = Some(last.store_id.to_string());
            break;
        }
        let live = match plan.live.clone() {
            Some(query) => {
                Some(read_rows(&app, (store.clone(), query), |store, rows| store_period(store, &rows)).await?)
            }
            None => None,
        };
        report.stores.extend(app.replica().read(|inventory| plan.join(inventory, &store, live)));
    }
    page_response(&app, report.stores.len(), || report).await
}
