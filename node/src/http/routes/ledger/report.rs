//! The handler of `GET /report`.

use std::sync::Arc;
use std::time::Instant;

use axum::extract::State;
use axum::http::Uri;
use holdfast_api::routes::ReportRoute;

use holdfast_api::{ErrorCode, Problem};
use holdfast_http::query::Params;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::StoreId;
use holdfast_report::{Day, Zone};

use crate::auth::Principal;
use crate::blocking::blocking;
use crate::errors::of_ledger_error;
use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};
use crate::report::{LedgerSource, LedgerSummary, MAX_AGE_DAYS, ReportQuery, SummaryError};

const DEFAULT_DAYS: i64 = 28;

pub fn routes() -> Routes<App> {
    Routes::of(|ReportRoute::Get| endpoint(report))
}

async fn report(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "from", "to", "timeZone"])?;
    let store = params.id::<StoreId>("storeId")?;
    let stores = principal.listed_stores(store.as_ref())?.map(<[StoreId]>::to_vec);
    await_consistency(&app, &params).await?;
    let Period { zone, zone_name, from, to } =
        Period::of(&app, &params, |_, today| Day(today.0 - MAX_AGE_DAYS))?;
    let oldest = Day(zone.day_of(app.replica().now()).0 - MAX_AGE_DAYS);
    if from < oldest {
        return Err(malformed(format!("a report reaches back {MAX_AGE_DAYS} days, to {oldest}")).into());
    }
    let (last, began) = (app.replica().applied_seq(), Instant::now());
    let turn = tokio::time::timeout(app.request_timeout(), app.report_turn().lock_owned()).await;
    let turn = turn.map_err(|_| busy())?;
    let summary = summary_of(&app)?;
    let (replica, query) = (
        app.replica().clone(),
        ReportQuery { zone, days: from..=to, stores, shows_costs: principal.sees_costs() },
    );
    let read = blocking(move || {
        let _turn = turn;
        summary.report(&replica, &query, (last, began))
    });
    let mut report = read.await?.map_err(|error| of_summary_error(&error))?;
    report.time_zone = zone_name;
    Ok(json(200, &report))
}

pub(super) fn busy() -> Problem {
    Problem::new(ErrorCode::Overloaded, "this node is busy with other reports; retry")
}

pub(super) fn summary_of(app: &App) -> Result<Arc<LedgerSummary>, Problem> {
    app.ledger_summary().ok_or_else(|| Problem::new(ErrorCode::Stopped, "this node keeps no summaries"))
}

pub(super) fn of_summary_error(error: &SummaryError) -> Problem {
    match error {
        SummaryError::Ledger(error) => of_ledger_error(error),
        SummaryError::Storage(_) => {
            Problem::new(ErrorCode::Overloaded, format!("this node cannot report now; try another: {error}"))
        }
    }
}

/// The days that a report's parameters name.
pub(super) struct Period {
    pub zone: Zone,
    /// `None` if neither the request nor the chain has a zone.
    pub zone_name: Option<String>,
    pub from: Day,
    pub to: Day,
}

/// The zone that a request names, or else the chain's, if it has one.
pub(super) fn zone_of(app: &App, params: &Params) -> Result<Option<Zone>, Problem> {
    let own = || app.replica().read(|it| it.books().time_zone.as_ref().map(ToString::to_string));
    let name = params.text("timeZone").map(str::to_owned).or_else(own);
    name.map(|name| name.parse()).transpose().map_err(malformed)
}

impl Period {
    /// Without `from`, the period begins no earlier than the day that `earliest` returns for today.
    pub fn of(app: &App, params: &Params, earliest: impl FnOnce(&Zone, Day) -> Day) -> Result<Self, Problem> {
        let zone = zone_of(app, params)?;
        let (zone_name, zone) = (zone.as_ref().map(|zone| zone.name().to_owned()), zone.unwrap_or(Zone::UTC));
        let today = zone.day_of(app.replica().now());
        let day = |name: &str| {
            let invalid = |text| malformed(format!("{name} must be a date such as 2026-11-24, got {text:?}"));
            params.text(name).map(|text| Day::parse(text).ok_or_else(|| invalid(text))).transpose()
        };
        let to = day("to")?.map_or(today, |to| to.min(today));
        let from =
            day("from")?.unwrap_or_else(|| Day(to.0 - DEFAULT_DAYS + 1).max(earliest(&zone, today)).min(to));
        if from > today {
            Err(malformed(format!("from is {from}, which is in the future; today is {today}")))
        } else if from > to {
            Err(malformed(format!("from is {from}, which is after the last day, {to}")))
        } else {
            Ok(Self { zone, zone_name, from, to })
        }
    }
}
