//! The handler that lists what a run has changed besides stock.

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::RunChangePage;
use holdfast_api::routes::RunChangeRoute;
use holdfast_http::query::id;
use holdfast_http::response::HandlerResult;
use holdfast_http::{Routes, endpoint};
use holdfast_model::StoreId;

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, parse_query};

pub fn routes() -> Routes<App> {
    Routes::of(|RunChangeRoute::List| endpoint(list))
}

async fn list(
    State(app): State<App>,
    principal: Principal,
    Path(run): Path<String>,
    uri: Uri,
) -> HandlerResult {
    let (run, params) = (id(&run)?, parse_query(&uri, &["after", "limit"])?);
    let (after, limit) = (params.number("after")?.unwrap_or(0), params.limit()?);
    let stores = principal.listed_stores(None)?.map(<[StoreId]>::to_vec);
    await_consistency(&app, &params).await?;
    let (scan, total) = app
        .replica()
        .read(|inventory| (inventory.scan_run_changes(run, after, limit), inventory.run_change_count(run)));
    // An entry has its cost, and only a caller with all stores can change the catalog.
    let sees_catalog = stores.is_none() && principal.sees_costs();
    let is_visible = move |store: Option<&StoreId>| match store {
        Some(store) => stores.as_ref().is_none_or(|stores| stores.contains(store)),
        None => sees_catalog,
    };
    page_response(&app, scan.items.len(), move || RunChangePage::new(scan, total, is_visible)).await
}
