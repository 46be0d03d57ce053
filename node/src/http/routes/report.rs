//! The handler of `GET /report`.

use std::time::Instant;

use axum::extract::State;
use axum::http::Uri;
use holdfast_api::routes::ReportRoute;
use holdfast_api::time::rfc3339;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::StoreId;
use holdfast_report::{Day, Zone};

use super::movements::read_ledger;
use crate::auth::Principal;
use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};
use crate::report::{LedgerSummary, MAX_AGE_DAYS, now};

const DEFAULT_DAYS: i64 = 28;

pub fn routes() -> Routes<App> {
    Routes::of(|ReportRoute::Get| endpoint(report))
}

async fn report(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "from", "to", "timeZone"])?;
    let zone = params.text("timeZone").map_or(Ok(Zone::UTC), str::parse).map_err(malformed)?;
    let zone_name = params.text("timeZone").map(|_| zone.name().to_owned());
    let store = params.id::<StoreId>("storeId")?;
    let stores = principal.listed_stores(store.as_ref())?.map(<[StoreId]>::to_vec);
    await_consistency(&app, &params).await?;
    let (from, to) =
        range(params.text("from"), params.text("to"), zone.day_of(now(app.replica()))).map_err(malformed)?;
    let (last, began) = (app.replica().applied_seq(), Instant::now());
    let turn = tokio::time::timeout(app.request_timeout(), app.ledger_summary().lock_owned()).await;
    let mut slot =
        turn.map_err(|_| Problem::new(ErrorCode::Overloaded, "this node is busy with other reports; retry"))?;
    let report = read_ledger(&app, move |replica| {
        let known = slot.take().filter(|known| known.serves(replica, from));
        let known = slot.insert(known.map_or_else(|| LedgerSummary::start(replica, from), Ok)?);
        known.catch_up(replica, last, began)?;
        let mut report = known.summary.report_in(&zone, from..=to, stores.as_deref());
        report.time_zone = zone_name;
        (report.complete, report.unread_records) =
            (known.through >= last, last.0.saturating_sub(known.through.0));
        report.ledger_starts_at = known.trimmed_until.filter(|&at| zone.day_of(at) >= from).map(rfc3339);
        Ok(report)
    });
    Ok(json(200, &report.await?))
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
    } else if from > to {
        Err(format!("from is {from}, which is after the last day, {to}"))
    } else {
        Ok((from, to))
    }
}
