//! The handlers that merge one item into another, and preview the result.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::{CatalogItem, ItemMerge, MergePreview, Problem};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed, problem};
use holdfast_model::{self as model, ItemId};

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::write::idempotency::Submission;
use crate::http::write::{BufferedRequest, MAX_BODY_BYTES, execute_all, keyed};

/// Commits one step after another, so that other requests run in between. Only the first has the idempotency key, so a retry
/// resumes the merge.
pub async fn merge(State(app): State<App>, Path(item): Path<String>, request: Request) -> HandlerResult {
    const ROUTE: &str = "catalog/merge";
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let (item, body): (ItemId, ItemMerge) = (id(&item)?, buffered.json()?);
    let (into, command) = (body.into.clone(), body.into_command(item.clone()));
    let mut step = keyed(command.clone(), ROUTE, &buffered.parts)?;
    loop {
        let mut is_merging = false;
        let response = execute_all(&app, &buffered, step, |submitted, ended| {
            if let Err(refusal) = &submitted.replies[0].result {
                return problem(&ended.problem(refusal));
            }
            let target;
            (is_merging, target) = app.replica().read(|it| (it.is_merging(&item), it.catalog_item(&into)));
            json(200, &CatalogItem::from(&target.unwrap_or_else(|| model::CatalogItem::new(into.clone()))))
        })
        .await;
        if !is_merging {
            return Ok(response);
        }
        step = Submission::with_capacity(1);
        step.push(command.clone(), ROUTE, None, Principal::of(&buffered.parts));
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
