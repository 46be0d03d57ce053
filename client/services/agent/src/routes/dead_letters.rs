//! The routes through which a store sees its own dead letters. Only an operator settles them, at the centre.

use axum::extract::State;
use axum::http::Uri;
use holdfast_api::DeadLetter;
use holdfast_api::time::rfc3339;
use holdfast_http::query::Params;
use holdfast_http::response::{HandlerResult, json};
use holdfast_sdk::model::{StoreId, UtcMillis};
use holdfast_service::of_cluster;
use serde_json::{Value, json};

use super::{check_online, check_store, unreadable};
use crate::app::App;

/// The most waiting letters in a page. Tills wait while it is read.
const MAX_PAGE_LETTERS: usize = 200;

/// Lists the letters that the cluster has from this store.
pub async fn list(State(app): State<App>, uri: Uri) -> HandlerResult {
    let params = Params::of(&uri, &["storeId", "after", "limit"])?;
    params.id::<StoreId>("storeId")?.map_or(Ok(()), |store| check_store(&app, &store))?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    check_online(&app, "the agent lists only /dead-letters/waiting")?;
    let mut page =
        app.client.dead_letter_page(Some(&app.config.store), after, limit).await.map_err(of_cluster)?;
    // The agent's key may have more rights than a till should.
    page.dead_letters.retain(DeadLetter::is_from_store);
    Ok(json(200, &page))
}

/// Lists the letters that wait on the agent's disk.
pub async fn waiting(State(app): State<App>, uri: Uri) -> HandlerResult {
    let params = Params::of(&uri, &["after", "limit"])?;
    let (after, limit) = (params.number("after")?.unwrap_or(0), params.limit()?.min(MAX_PAGE_LETTERS));
    let read = move |app: &App| {
        let (mut outbox, view) = (app.outbox.lock(), app.view.lock());
        let failed_ms = view.waiting(outbox.last_number().min(after), limit + 1)?;
        let next = failed_ms.keys().nth(limit - 1).filter(|_| failed_ms.len() > limit);
        let show = |(number, at_ms): (&u64, &i64)| {
            let entry = view.undelivered(&mut outbox, *number)?;
            Some(json!({"at": rfc3339(UtcMillis(*at_ms)), "body": entry.body, "reason": entry.fault}))
        };
        let letters: Vec<Value> = failed_ms.iter().take(limit).filter_map(show).collect();
        Ok(json!({"deadLetters": letters, "next": next}))
    };
    Ok(json(200, &app.blocking(read).await.map_err(unreadable)?))
}
