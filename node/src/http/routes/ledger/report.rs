//! The handler of `GET /report`.

use std::sync::Arc;
use std::time::Instant;

use axum::extract::State;
use axum::http::Uri;
use holdfast_api::routes::ReportRoute;

use holdfast_api::{ErrorCode, Problem};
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
    let Period { zone, zone_name, from, to } = Period::of(&app, &params)?;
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
    /// `None` if the request names no zone.
    pub zone_name: Option<String>,
    pub from: Day,
    pub to: Day,
}

impl Period {
    pub fn of(app: &App, params: &holdfast_http::query::Params) -> Result<Self, Problem> {
        let zone = params.text("timeZone").map_or(Ok(Zone::UTC), str::parse).map_err(malformed)?;
        let today = zone.day_of(app.replica().now());
        let (from, to) = range(params.text("from"), params.text("to"), today).map_err(malformed)?;
        Ok(Self { zone_name: params.text("timeZone").map(|_| zone.name().to_owned()), zone, from, to })
    }
}

fn range(from: Option<&str>, to: Option<&str>, today: Day) -> Result<(Day, Day), String> {
    let parse = |name: &str, text: &str| {
        Day::parse(text).ok_or_else(|| format!("{name} must be a date such as 2026-11-24, got {text:?}"))
    };
    let oldest = Day(today.0 - MAX_AGE_DAYS);
    let to = to.map_or(Ok(today), |text| parse("to", text))?.min(today);
    let from = from.map_or(Ok(Day(to.0 - DEFAULT_DAYS + 1).max(oldest)), |text| parse("from", text))?;
    if from.min(to) < oldest {
        Err(format!("a report reaches back {MAX_AGE_DAYS} days, to {oldest}"))
    } else if from > today {
        Err(format!("from is {from}, which is in the future; today is {today}"))
    } else if from > to {
        Err(format!("from is {from}, which is after the last day, {to}"))
    } else {
        Ok((from, to))
    }
}
