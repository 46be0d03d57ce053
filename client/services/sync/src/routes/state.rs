//! The routes that read stock from the view.

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::routes::ViewRoute;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::model::{ItemId, RowFilter, StoreId};

use super::catalog;
use super::feed::feed;
use super::stores::stores;
use crate::app::App;
use crate::body::{RowBody, StateBody, StatePage, cursor};

/// The routes that read the view, including those handled in `catalog`, `feed` and `stores`.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        ViewRoute::Stores => endpoint(stores),
        ViewRoute::Rows => endpoint(page),
        ViewRoute::Row => endpoint(row),
        ViewRoute::Feed => endpoint(feed),
        ViewRoute::Catalog => endpoint(catalog::list),
        ViewRoute::CatalogItem => endpoint(catalog::entry),
    })
}

async fn row(State(app): State<App>, Path(path): Path<(String, String)>, uri: Uri) -> HandlerResult {
    let (store, item): (StoreId, ItemId) = (id(&path.0)?, id(&path.1)?);
    Params::of(&uri, &[])?;
    let view = app.view()?;
    let lag_ms = app.progress.lag_ms();
    let read = |item: &ItemId| view.row(&store, item).map_err(|error| app.unreadable(&view, &error));
    let (mut row, mut mark) = read(&item)?;
    let mut stocked_as = item.clone();
    if row.is_none() {
        for target in app.kits.refreshed().await.merge_targets(&item) {
            (row, mark) = read(target)?;
            if row.is_some() {
                stocked_as = target.clone();
                break;
            }
        }
    }
    let cursor = cursor(&mark.epoch, mark.seq);
    match row {
        Some(row) => {
            let off_sale = app.off_sale.lists();
            let row = RowBody::new(&store, stocked_as.as_str(), &row, &off_sale);
            let trading_state = off_sale.trading_state(&store);
            Ok(json(200, &StateBody { row, trading_state, seq: mark.seq, cursor, lag_ms }))
        }
        None => Err(Problem::new(ErrorCode::UnknownItem, format!("not stocked: {store}/{item}"))
            .with("rows", serde_json::json!([{"storeId": store, "itemId": item}]))
            .with("seq", mark.seq)
            .with("cursor", cursor)
            .with("lagMs", lag_ms)
            .into()),
    }
}

async fn page(State(app): State<App>, Path(store): Path<String>, uri: Uri) -> HandlerResult {
    let store: StoreId = id(&store)?;
    let params = Params::of(&uri, &["prefix", "lowStock", "oversold", "after", "limit"])?;
    let prefix = params.prefix();
    let mut filter = RowFilter::default();
    (filter.prefix, filter.low_stock, filter.oversold) =
        (&prefix, params.boolean("lowStock")?, params.boolean("oversold")?);
    let (after, limit) = (params.id::<ItemId>("after")?, params.limit()?);
    let view = app.view()?;
    let lag_ms = app.progress.lag_ms();
    let page = view
        .find_rows(&store, &filter, after.as_ref(), limit)
        .map_err(|error| app.unreadable(&view, &error))?;
    let off_sale = app.off_sale.lists();
    let rows = page.rows.iter().map(|(item, row)| RowBody::new(&store, item, row, &off_sale));
    // As on a node, a stopped item is not low on stock: nobody should order more.
    let rows = rows.filter(|row| !(filter.low_stock && row.sale_stopped)).collect();
    let trading_state = off_sale.trading_state(&store);
    drop(off_sale);
    Ok(json(
        200,
        &StatePage {
            store_id: store.to_string(),
            trading_state,
            seq: page.mark.seq,
            cursor: cursor(&page.mark.epoch, page.mark.seq),
            lag_ms,
            rows,
            next: page.next,
        },
    ))
}
