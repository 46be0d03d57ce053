//! The handler that merges one item into another.

use axum::extract::{Path, Request, State};
use holdfast_api::{CatalogItem, ItemMerge};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, problem};
use holdfast_model::{self as model, ItemId};

use crate::auth::Principal;
use crate::http::App;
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
