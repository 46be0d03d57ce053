//! Builds the pages of filtered lists, for the read handlers.
//!
//! A reader blocks `apply`, so the model examines a bounded number of records per call. This module releases the lock and yields
//! between calls. A page of a long list can therefore span several states.

use std::convert::Infallible;
use std::future::ready;

use holdfast_model::{HoldFilter, Inventory, Scan};
use tokio::task::yield_now;

use crate::http::App;

/// One page of a list whose cursor has the type `C`.
pub struct Page<T, C> {
    pub items: Vec<T>,
    /// The cursor that continues after this page, or `None` if no record follows.
    pub next: Option<C>,
}

/// Collects up to `limit` records that follow the cursor `after`. `scan` examines the part of the list that follows a cursor, and
/// returns at most the given number of records.
pub async fn read_page<T, C: Copy>(
    app: &App,
    after: Option<C>,
    limit: usize,
    scan: impl Fn(&Inventory, Option<C>, usize) -> Scan<T, C>,
) -> Page<T, C> {
    let step = |after, limit| {
        ready(Ok::<_, Infallible>(app.replica().read(|inventory| scan(inventory, after, limit))))
    };
    let Ok(page) = collect_page(after, limit, step).await;
    page
}

/// Like [`read_page`], for a `scan` that does I/O.
///
/// # Errors
/// Returns the first error of `scan`.
pub async fn collect_page<T, C: Copy, E, F: Future<Output = Result<Scan<T, C>, E>>>(
    mut after: Option<C>,
    limit: usize,
    scan: impl Fn(Option<C>, usize) -> F,
) -> Result<Page<T, C>, E> {
    // An extra record shows that another page follows.
    let wanted = limit + 1;
    let mut found: Vec<(C, T)> = Vec::new();
    loop {
        let part = scan(after, wanted - found.len()).await?;
        found.extend(part.items);
        after = part.resume;
        if after.is_none() || found.len() >= wanted {
            break;
        }
        yield_now().await;
    }
    let has_more = found.len() > limit;
    found.truncate(limit);
    let next = found.last().filter(|_| has_more).map(|(cursor, _)| *cursor);
    Ok(Page { items: found.into_iter().map(|(_, item)| item).collect(), next })
}

/// Counts the holds that match `filter`, on all pages.
pub async fn count_holds(app: &App, filter: &HoldFilter<'_>) -> u64 {
    let (mut total, mut after) = (0, None);
    loop {
        let (count, resume) = app.replica().read(|inventory| inventory.count_holds(filter, after));
        total += count;
        if resume.is_none() {
            return total;
        }
        after = resume;
        yield_now().await;
    }
}
