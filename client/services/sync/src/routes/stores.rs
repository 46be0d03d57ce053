//! Reports each store's webhook delivery progress, for the stores route and the metrics.

use axum::extract::State;
use axum::http::Uri;
use holdfast_http::query::Params;
use holdfast_http::response::{HandlerResult, json};
use holdfast_sdk::model::StoreId;

use crate::app::App;
use crate::body::{StoreBody, StoresBody, cursor};
use crate::delivered::Standing;
use crate::view::{Generation, Head};

pub async fn stores(State(app): State<App>, uri: Uri) -> HandlerResult {
    let params = Params::of(&uri, &["after", "limit"])?;
    let (after, limit) = (params.id::<StoreId>("after")?, params.limit()?);
    let view = app.view()?;
    let mark = view.mark();
    let mut fitting = progress(&app, &view, after.as_ref())
        .filter(|(store, (_, subscriptions))| !subscriptions.is_empty() || view.has_rows(store));
    let found: Vec<_> = fitting.by_ref().take(limit).collect();
    let next = fitting.next().and_then(|_| found.last().map(|(store, _)| store.to_string()));
    let body = StoresBody {
        seq: mark.seq,
        cursor: cursor(&mark.epoch, mark.seq),
        lag_ms: app.progress.lag_ms(),
        stores: found.iter().map(|(store, (head, standings))| body_of(store, *head, standings)).collect(),
        next,
    };
    Ok(json(200, &body))
}

type StoreProgress = (Head, Vec<Standing>);

/// The stores after `after` that have movements or subscriptions, in order.
fn progress(
    app: &App,
    view: &Generation,
    after: Option<&StoreId>,
) -> impl Iterator<Item = (StoreId, StoreProgress)> {
    let next = |after: Option<&StoreId>| {
        view.store_after(after).into_iter().chain(app.delivered.store_after(after)).min()
    };
    std::iter::successors(next(after), move |store| next(Some(store))).map(|store| {
        let progress = (view.head(&store).unwrap_or_default(), app.delivered.standings(&store));
        (store, progress)
    })
}

/// Returns the lag of the slowest receiver across all stores, in feed records.
pub fn delivery_lag(app: &App, view: &Generation) -> u64 {
    progress(app, view, None)
        .filter_map(|(_, (head, standings))| Some(behind(head, delivered(&standings)?)))
        .max()
        .unwrap_or(0)
}

/// Returns the lowest sequence number delivered among the enabled subscriptions to movements. Returns `None` if there are none, or
/// if any of them awaits a reset (a full copy of the store's rows).
fn delivered(standings: &[Standing]) -> Option<u64> {
    let each: Option<Vec<u64>> = standings
        .iter()
        .filter(|standing| !standing.disabled && !standing.is_of_orders)
        .map(|standing| standing.delivered_seq)
        .collect();
    each?.into_iter().min()
}

fn behind(head: Head, delivered: u64) -> u64 {
    head.last.saturating_sub(delivered)
}

fn body_of(store: &StoreId, head: Head, standings: &[Standing]) -> StoreBody {
    let failing = standings.iter().filter(|standing| standing.failures > 0);
    let delivered_seq = delivered(standings);
    StoreBody {
        store_id: store.to_string(),
        last_seq: head.last,
        kept: head.count,
        subscriptions: standings.len() as u64,
        failing: failing.count() as u64,
        disabled: standings.iter().filter(|standing| standing.disabled).count() as u64,
        delivered_seq,
        behind: delivered_seq.map(|delivered| behind(head, delivered)),
        last_error: standings.iter().find_map(|standing| standing.last_error.clone()),
    }
}
