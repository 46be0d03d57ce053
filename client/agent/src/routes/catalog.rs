//! The routes that read the catalog. A barcode or an id is found in the local copy, and any other search is relayed to the cluster.

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::{CatalogPage, Problem};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, JSON, json, with_body};
use holdfast_sdk::Relay;
use holdfast_sdk::model::{CatalogRefusal, Code, ItemId, Refusal};
use holdfast_service::{of_cluster, successful_body};

use super::{REQUEST_TIMEOUT, check_online, no_view, unreadable};
use crate::app::App;
use crate::storage::View;

pub async fn find(State(app): State<App>, uri: Uri) -> HandlerResult {
    let code = Params::of(&uri, &["code", "limit"]).and_then(|params| params.id::<Code>("code"));
    let Ok(Some(code)) = code else { return relay(&app, &uri).await };
    let page = read(&app, move |view| {
        let Some(found) = view.scan(code.as_str(), true, None)? else {
            return Ok(CatalogPage::new(Vec::new(), None));
        };
        let mut page = CatalogPage::new(view.catalog_item(found.item.as_str())?.into_iter().collect(), None);
        page.code_qty = found.code_qty();
        page.weight_required = page.code_qty.is_none();
        Ok(page)
    });
    Ok(json(200, &page.await?))
}

pub async fn entry(State(app): State<App>, Path(item): Path<String>, uri: Uri) -> HandlerResult {
    Params::of(&uri, &[])?;
    let item: ItemId = id(&item)?;
    let unknown = Problem::from(&Refusal::from(CatalogRefusal::UnknownItem(item.clone())));
    Ok(json(200, &read(&app, move |view| view.catalog_item(item.as_str())).await?.ok_or(unknown)?))
}

async fn read<T: Send + 'static>(
    app: &App,
    find: impl FnOnce(&View) -> rusqlite::Result<T> + Send + 'static,
) -> Result<T, Problem> {
    let found = app.with_view(|view| view.state().catalog_digest.is_some().then(|| find(view)).transpose());
    found.await.map_err(unreadable)?.ok_or_else(no_view)
}

async fn relay(app: &App, uri: &Uri) -> HandlerResult {
    check_online(app, "the agent finds items only by code or by id")?;
    let request =
        Relay::get(uri.path_and_query().map_or(uri.path(), |target| target.as_str()), REQUEST_TIMEOUT);
    let body = app.client.relay(&request).await.and_then(successful_body).map_err(of_cluster)?;
    Ok(with_body(200, JSON, body.to_vec()))
}
