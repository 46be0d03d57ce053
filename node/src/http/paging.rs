//! Builds the pages of filtered lists, for the read handlers.
//!
//! A reader blocks `apply`, so the model examines a bounded number of records per call. This module releases the lock and yields
//! between calls. A page of a long list can therefore span several states. Raft shares the thread, so long lists take turns, and large
//! pages are encoded on another.

use std::convert::Infallible;

use axum::http::request::Parts;
use axum::response::Response;
use holdfast_http::response::{HandlerResult, ProblemResponse, json};
use holdfast_model::{HoldFilter, Inventory, ListValidator, OrderQuery, Scan};
use serde::Serialize;
use tokio::sync::Semaphore;
use tokio::task::yield_now;

use crate::blocking::blocking;
use crate::http::App;

/// A page ends early once its records have this many lines, which bounds its memory.
pub const MAX_PAGE_LINES: usize = 50_000;

/// A page with at most this many lines takes less time to encode than to hand to another thread.
const MAX_INLINE_LINES: usize = 256;

/// A list with more records than this waits for its turn before it is read. One read barrier can release thousands of them at once.
const MAX_SHORT_LIST: usize = 32;

/// A page that uses the index also ends early once it has added this many records to it, which takes under a second.
pub const MAX_INDEXED_RECORDS: usize = 500_000;

/// The records that a list reads before other lists get a turn.
pub const RECORDS_PER_TURN: usize = 1000;

/// Limits the threads that scan the ledger for lists, so that they leave CPU time to Raft.
pub static SCAN_TURNS: Semaphore = Semaphore::const_new(2);

/// One page of a list whose cursor has the type `C`.
pub struct Page<T, C> {
    pub items: Vec<T>,
    /// The cursor that continues after this page, or `None` if no record follows.
    pub next: Option<C>,
}

/// Responds with the page that `body` builds, which has about this many `lines`. Large pages share one core.
///
/// # Errors
/// If `body` panics.
pub async fn page_response<B: Serialize>(
    app: &App,
    lines: usize,
    body: impl FnOnce() -> B + Send + 'static,
) -> HandlerResult {
    if lines <= MAX_INLINE_LINES {
        return Ok(json(200, &body()));
    }
    let turn = app.page_encoding_turn().lock_owned().await;
    let encode = move || {
        let _turn = turn;
        json(200, &body())
    };
    Ok(blocking(encode).await?)
}

/// Responds with a list that devices poll. `build` is awaited only if the list has changed since an equal request.
///
/// # Errors
/// If `build` fails, or too many lists wait to be built.
pub async fn cached_response(
    app: &App,
    request: &Parts,
    build: impl Future<Output = Result<(Response, ListValidator), ProblemResponse>>,
) -> HandlerResult {
    let is_valid = |list: &ListValidator| app.replica().read(|inventory| inventory.is_list_unchanged(list));
    app.lists().respond(request, is_valid, build).await
}

/// Pauses between two parts of a long list. However many lists are being read, one continues per round of the scheduler.
pub async fn await_scan_turn(app: &App) {
    let _turn = app.scan_turn().lock().await;
    yield_now().await;
}

/// Brings the index of orders up to date for `query` in short steps. The list would do that in one, which can take a second on a node
/// that has listed no ended orders since it started.
pub async fn index_orders(app: &App, query: &OrderQuery<'_>) {
    while !app.replica().read(|inventory| inventory.index_orders(query)) {
        await_scan_turn(app).await;
    }
}

/// Collects up to `limit` records that follow the cursor `after`. `scan` examines the part of the list that follows a cursor, and
/// returns at most the given number of records.
pub async fn read_page<T, C: Copy>(
    app: &App,
    after: Option<C>,
    limit: usize,
    scan: impl Fn(&Inventory, Option<C>, usize) -> Scan<T, C>,
) -> Page<T, C> {
    read_page_by_lines(app, after, limit, |_| 1, scan).await
}

/// Like [`read_page`], for records whose number of `lines` varies.
pub async fn read_page_by_lines<T, C: Copy>(
    app: &App,
    after: Option<C>,
    limit: usize,
    lines: fn(&T) -> usize,
    scan: impl Fn(&Inventory, Option<C>, usize) -> Scan<T, C>,
) -> Page<T, C> {
    let read = |after, limit| app.replica().read(|inventory| scan(inventory, after, limit));
    let step = |after, limit: usize| async move {
        let mut part = read(after, limit.min(MAX_SHORT_LIST));
        if part.resume.is_some() && part.items.len() < limit {
            await_scan_turn(app).await;
            // Starting again keeps a page that fits one call within one state.
            if part.items.len() == MAX_SHORT_LIST {
                part = read(after, limit);
            }
        }
        Ok::<_, Infallible>(part)
    };
    let Ok(page) = collect_page(after, limit, lines, step).await;
    page
}

/// Like [`read_page_by_lines`], for a `scan` that does I/O.
///
/// # Errors
/// Returns the first error of `scan`.
pub async fn collect_page<T, C: Copy, E, F: Future<Output = Result<Scan<T, C>, E>>>(
    mut after: Option<C>,
    limit: usize,
    lines: fn(&T) -> usize,
    scan: impl Fn(Option<C>, usize) -> F,
) -> Result<Page<T, C>, E> {
    let (mut items, mut last, mut page_lines) = (Vec::new(), None, 0);
    loop {
        // An extra record shows that another page follows.
        let part = scan(after, limit + 1 - items.len()).await?;
        for (cursor, item) in part.items {
            if items.len() == limit || page_lines >= MAX_PAGE_LINES {
                return Ok(Page { items, next: last });
            }
            page_lines += lines(&item);
            items.push(item);
            last = Some(cursor);
        }
        after = part.resume;
        if after.is_none() {
            return Ok(Page { items, next: None });
        }
        yield_now().await;
    }
}

/// Counts the holds that match `filter`, on all pages.
pub async fn count_holds(app: &App, filter: &HoldFilter<'_>) -> u64 {
    count_all(app, |inventory, after| inventory.count_holds(filter, after)).await
}

/// Counts a list's records. `count_part` counts those in the part that follows a cursor, and returns the cursor of the next part.
pub async fn count_all<C: Copy>(
    app: &App,
    count_part: impl Fn(&Inventory, Option<C>) -> (u64, Option<C>),
) -> u64 {
    let (mut total, mut after) = (0, None);
    loop {
        let (count, resume) = app.replica().read(|inventory| count_part(inventory, after));
        total += count;
        if resume.is_none() {
            return total;
        }
        after = resume;
        await_scan_turn(app).await;
    }
}

#[cfg(test)]
mod tests {
    use std::future::ready;

    use super::*;

    #[tokio::test]
    async fn a_page_of_large_records_ends_early_and_the_next_one_continues() {
        let scan = |after: Option<usize>, limit: usize| {
            let items = Vec::from_iter((after.unwrap_or(0) + 1..=70).take(limit.min(8)).map(|n| (n, n)));
            let resume = items.last().map(|&(cursor, _)| cursor);
            ready(Ok::<_, Infallible>(Scan::new(items, resume)))
        };
        let Ok(first) = collect_page(None, 1000, |_| 1000, scan).await;
        let Ok(second) = collect_page(first.next, 1000, |_| 1000, scan).await;
        assert_eq!(first.items, Vec::from_iter(1..=50));
        assert_eq!((second.items, second.next), (Vec::from_iter(51..=70), None));
    }
}
