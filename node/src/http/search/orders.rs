//! The search of orders.

use holdfast_api::Problem;
use holdfast_model::{OrderId, OrderQuery, OrderSelection, OrderView, Record};
use holdfast_replica::{LedgerKey, ScanOrder};

use super::ledger::{keys_of, read_window};
use super::{CANDIDATES_PER_TURN, Search, Window};
use crate::http::App;
use crate::http::paging::{MAX_PAGE_LINES, Page, await_scan_turn, index_orders};
use crate::http::read_path::read_history;

/// How many moves of orders after a window are examined. An order moves only while it is open, so soon after it was placed.
const MAX_LATER_MOVES: usize = 1024;

/// Reads a page of the orders that match `search` and `query`. It ends early once they have too many `lines`.
///
/// # Errors
/// If the ledger or the archive cannot be read.
pub async fn search_orders(
    app: &App,
    search: &Search,
    query: &OrderQuery<'_>,
    lines: fn(&OrderView) -> usize,
) -> Result<Page<OrderView, u64>, Problem> {
    let mut query = *query;
    query.contains = search.text.as_ref();
    query.created_since = search.since;
    query.created_before = query.created_before.into_iter().chain(search.until).min();
    let found = search.page(app, |window| examine(app, &query, window)).await?;
    let mut items = Vec::new();
    let mut page_lines = 0;
    for (cursor, id) in found.items {
        // The order may have changed since it was examined.
        let order = read_history(app, |history| history.order_at(cursor, id, &query)).await?;
        page_lines += order.as_ref().map_or(0, lines);
        items.extend(order);
        if page_lines >= MAX_PAGE_LINES {
            return Ok(Page { items, next: Some(cursor) });
        }
        await_scan_turn(app).await;
    }
    Ok(Page { items, next: found.next })
}

async fn examine(
    app: &App,
    query: &OrderQuery<'_>,
    mut window: Window,
) -> Result<(Window, Vec<(u64, OrderId)>), Problem> {
    index_orders(app, query).await;
    let in_memory = app.replica().read(|it| it.candidate_orders(query, window.list_start(), window.capacity));
    window.shorten_to(&in_memory);
    // Orders with a payment due stay in memory up to a limit. Only a search that is narrowed looks for those beyond it.
    let is_narrowed = query.reference.is_some()
        || query.contains.is_some()
        || query.created_since.or(query.created_before).is_some();
    let events = if query.selection.includes_archived() && (is_narrowed || !query.payment_due) {
        read_events(app, query, &mut window).await?
    } else {
        Vec::new()
    };
    let ids = window.ids(in_memory, events.iter().filter_map(order_of));
    // Whether one order is reroutable can take a search of a large group.
    let per_turn = if query.selection == OrderSelection::Reroutable { 1 } else { CANDIDATES_PER_TURN };
    let mut found = Vec::new();
    for ids in ids.chunks(per_turn) {
        found.extend(read_history(app, |history| history.matching_orders(ids, query)).await?);
        await_scan_turn(app).await;
    }
    Ok((window, found))
}

/// The events that placed the orders of `window`, or that moved them to the query's stores.
async fn read_events(app: &App, query: &OrderQuery<'_>, window: &mut Window) -> Result<Vec<Record>, Problem> {
    if let Some(reference) = query.reference {
        return read_window(app, &[LedgerKey::Reference(reference.clone())], window).await;
    }
    let placed = keys_of(query.stores, LedgerKey::PlacedOrders);
    let mut events = read_window(app, &placed, window).await?;
    if let Some(stores) = query.stores.filter(|_| placed != [LedgerKey::PlacedOrders(None)]) {
        let moved = Vec::from_iter(stores.iter().cloned().map(LedgerKey::MovedOrders));
        events.extend(read_window(app, &moved, window).await?);
        let cursors = window.cursors.end..app.replica().applied_seq().next().0;
        let mut later = Window { cursors, order: ScanOrder::OldestFirst, capacity: MAX_LATER_MOVES };
        events.extend(read_window(app, &moved, &mut later).await?);
    }
    Ok(events)
}

const fn order_of(record: &Record) -> Option<OrderId> {
    match record {
        Record::Order(event) => Some(event.order),
        Record::Movement(_) => None,
    }
}
