//! The handlers that merge one item into another, and preview the result.

use axum::extract::{Path, RawPathParams, State};
use axum::http::Uri;
use holdfast_api::{CatalogItem, MergePreview, Problem, writes};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_model::{self as model, ItemId};

use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::reply::unless_refused;
use crate::http::write::idempotency::Submission;
use crate::http::write::{BufferedRequest, execute, keyed, path_ids};

/// Commits one step after another, so that other requests run in between. Only the first has the idempotency key, so a retry
/// resumes the merge.
pub async fn merge(State(app): State<App>, path: RawPathParams, request: BufferedRequest) -> HandlerResult {
    let write = &writes::MERGE_ITEM;
    let (item, body) = request.decode(write, path_ids(&path))?;
    let (into, command) = (body.into.clone(), body.into_command(item.clone()));
    let mut step = keyed(command.clone(), write.route.label, &request.parts)?;
    loop {
        let mut is_merging = false;
        let with_target = |_: &_| {
            let target;
            (is_merging, target) = app.replica().read(|it| (it.is_merging(&item), it.catalog_item(&into)));
            json(200, &CatalogItem::from(&target.unwrap_or_else(|| model::CatalogItem::new(into.clone()))))
        };
        let response =
            execute(&app, &request, step, |submitted| unless_refused(&submitted, with_target)).await;
        if !is_merging {
            return Ok(response);
        }
        step = Submission::without_key(command.clone(), &request.parts);
    }
}

pub async fn preview(State(app): State<App>, Path(item): Path<String>, uri: Uri) -> HandlerResult {
    let item: ItemId = id(&item)?;
    let params = parse_query(&uri, &["into"])?;
    let into = params.id::<ItemId>("into")?;
    let into = into.ok_or_else(|| malformed("into must name the item that would take over the stock"))?;
    await_consistency(&app, &params).await?;
    let stores = app.replica().read(|inventory| inventory.merge_preview(&item, &into));
    let stores = stores.map_err(|refusal| Problem::from(&refusal))?;
    page_response(&app, stores.len(), move || MergePreview::from(stores)).await
}
