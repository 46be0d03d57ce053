//! The routes that read the catalog. A barcode or an id is found in the local copy, and any other search is relayed to the cluster.

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::{CatalogItem, CatalogPage, Problem};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, json};
use holdfast_sdk::model::{CatalogRefusal, Code, ItemId, Refusal};
use holdfast_sdk::{Error, Relay};
use holdfast_service::{of_cluster, successful_body};

use super::{REQUEST_TIMEOUT, check_online, no_view, unreadable};
use crate::app::App;
use crate::storage::View;

pub async fn find(State(app): State<App>, uri: Uri) -> HandlerResult {
    let code = Params::of(&uri, &["code", "limit"]).and_then(|params| params.id::<Code>("code"));
    let Ok(Some(code)) = code else { return relay(&app, &uri).await };
    let now_ms = app.clock.now_ms();
    let page = read(&app, move |view| {
        let Some(found) = view.scan(code.as_str(), true, None)? else {
            return Ok(CatalogPage::new(Vec::new(), None));
        };
        let mut page = CatalogPage::new(local_entry(view, &found.item)?.into_iter().collect(), None);
        page.code_qty = found.code_qty();
        page.weight_required = page.code_qty.is_none();
        page.label = view.label(code.as_str(), true, now_ms)?;
        Ok(page)
    });
    Ok(json(200, &page.await?))
}

pub async fn entry(State(app): State<App>, Path(item): Path<String>, uri: Uri) -> HandlerResult {
    Params::of(&uri, &[])?;
    let item: ItemId = id(&item)?;
    let unknown = Problem::from(&Refusal::from(CatalogRefusal::UnknownItem(item.clone())));
    Ok(json(200, &read(&app, move |view| local_entry(view, &item)).await?.ok_or(unknown)?))
}

fn local_entry(view: &View, item: &ItemId) -> rusqlite::Result<Option<CatalogItem>> {
    view.catalog_item(item.as_str())?.map(|entry| allows_till_role(view, entry)).transpose()
}

/// A till gets no cost, although the agent's key may. The entry of a kit or an alias shows the stop-sale of its goods, so that one
/// look-up tells whether it may be sold.
fn allows_till_role(view: &View, mut entry: CatalogItem) -> rusqlite::Result<CatalogItem> {
    entry.hide_cost();
    if entry.stop_sale.is_none() && (!entry.components.is_empty() || entry.merged_into.is_some()) {
        entry.stop_sale = view.stop_sale(entry.item_id.as_str())?;
    }
    Ok(entry)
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
    let mut page: CatalogPage =
        serde_json::from_slice(&body).map_err(|error| of_cluster(Error::Protocol(error.to_string())))?;
    let found = std::mem::take(&mut page.items);
    let adapted =
        app.with_view(|view| found.into_iter().map(|entry| allows_till_role(view, entry)).collect());
    page.items = adapted.await.map_err(unreadable)?;
    Ok(json(200, &page))
}
