//! The handler of `GET /stores/{storeId}/count-list`.

use std::time::Instant;

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::routes::CountListRoute;
use holdfast_api::{CountList, Problem, RankBy};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::StoreId;
use holdfast_report::count_list::row_states;

use super::report::{busy, of_summary_error, summary_of};
use super::stock_reports::check_known;
use crate::auth::Principal;
use crate::blocking::blocking;
use crate::http::App;
use crate::http::read_path::{await_consistency, choice, parse_query};
use crate::report::{CountListQuery, LedgerSource};

/// The default list has 1 % of the store's rows, but enough to be worth a walk through a small store.
const MIN_DEFAULT_ROWS: usize = 10;

pub fn routes() -> Routes<App> {
    Routes::of(|CountListRoute::Get| endpoint(count_list))
}

/// The length of a store's list for one day, which a request's `limit` can state.
pub(super) fn daily_limit(app: &App, store: &StoreId, params: &Params) -> Result<usize, Problem> {
    match params.number("limit")? {
        None => {
            let rows = app.replica().read(|inventory| inventory.store_row_count(store));
            Ok(rows.div_ceil(100).clamp(MIN_DEFAULT_ROWS, CountList::MAX_ROWS))
        }
        Some(limit) if (1..=CountList::MAX_ROWS as u64).contains(&limit) => Ok(limit as usize),
        Some(limit) => Err(malformed(format!("limit must be 1 to {}, got {limit}", CountList::MAX_ROWS))),
    }
}

async fn count_list(
    State(app): State<App>,
    Path(store): Path<String>,
    principal: Principal,
    uri: Uri,
) -> HandlerResult {
    let store: StoreId = id(&store)?;
    let params = parse_query(&uri, &["limit", "rankBy"])?;
    let orders = [RankBy::Units, RankBy::Value].map(|order| (order.name(), order));
    let rank_by = choice(&params, "rankBy", orders)?.unwrap_or_default();
    if rank_by == RankBy::Value {
        principal.may_see_costs("rankBy=VALUE")?;
    }
    await_consistency(&app, &params).await?;
    let limit = daily_limit(&app, &store, &params)?;
    check_known(&app, &store)?;

    let (replica, summary) = (app.replica().clone(), summary_of(&app)?);
    let (last, began) = (replica.applied_seq(), Instant::now());
    let turn = tokio::time::timeout(app.request_timeout(), app.report_turn().lock_owned()).await;
    let turn = turn.map_err(|_| busy())?;
    let read = blocking(move || {
        let _turn = turn;
        let rows = row_states(|visit| replica.read(visit), &store, replica.now());
        let query = CountListQuery::new(store, rows, limit, rank_by);
        summary.count_list(&replica, query, (last, began))
    });
    Ok(json(200, &read.await?.map_err(|error| of_summary_error(&error))?))
}
