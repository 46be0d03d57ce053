//! `POST /availability`: reads many items in many stores at one sequence number. Any node serves it, like every other read.

use axum::extract::{Request, State};
use holdfast_api::routes::AvailabilityRoute;
use holdfast_api::{Availability, AvailabilityQuery, ErrorCode, Problem};
use holdfast_http::response::{HandlerResult, JSON, with_body};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Inventory, ItemId, StoreId};
use tokio::time::timeout;

use crate::auth::Principal;
use crate::blocking::blocking;
use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::write::BufferedRequest;

/// The maximum size of a query, in bytes. It fits 10,000 of the longest IDs, even if every non-ASCII character is escaped.
const MAX_QUERY_BYTES: usize = 4 << 20;

/// The typical size of one pair or one item in the response, in bytes, without its IDs.
const ENTRY_BYTES: usize = 56;

/// A read of more pairs takes turns with large pages, and is encoded on another thread. This many take about a millisecond.
const MAX_INLINE_PAIRS: usize = 2500;

/// The route that reads the availability of many items in many stores.
pub fn routes() -> Routes<App> {
    Routes::of(|AvailabilityRoute::Read| endpoint(availability))
}

async fn availability(State(app): State<App>, principal: Principal, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_QUERY_BYTES).await?;
    let params = parse_query(&buffered.parts.uri, &[])?;
    let query: AvailabilityQuery = buffered.json()?;
    let now = app.replica().utc_now();
    let (due, live_only) = (query.accepted_times(now)?, query.live_only);
    await_consistency(&app, &params).await?;
    // The turn comes before the read, so that large reads neither follow each other under the lock nor wait with their results.
    let mut turn = None;
    if app.replica().read(|inventory| is_large(inventory, &query)) {
        let waited = timeout(app.request_timeout(), app.page_encoding_turn().lock_owned()).await;
        turn =
            Some(waited.map_err(|_| {
                Problem::new(ErrorCode::Overloaded, "too many large reads are waiting; retry")
            })?);
    }
    // One lock covers the group, the rows and the sequence number, so that they agree.
    let (seq, items, stores, pairs, (silent, stopped, not_open, starts)) =
        app.replica().read(|inventory| {
            let (items, stores) = query.resolve(|group| inventory.group(group).map(<[StoreId]>::to_vec))?;
            AvailabilityQuery::check_pairs((inventory.rows_per_store(&items) * stores.len()) as u64)?;
            principal.may_see_stores(&stores)?;
            let pairs = inventory.availability_accepting(&items, &stores, due.as_ref());
            let silent = stores.iter().filter(|store| inventory.is_silent(store)).cloned().collect();
            let stopped = items.iter().filter(|item| inventory.stop_sale(item).is_some()).cloned().collect();
            let starts = items
                .iter()
                .filter_map(|item| inventory.upcoming_start(item, now).map(|at| (item.clone(), at)));
            let starts = std::collections::BTreeMap::from_iter(starts);
            let states = stores.iter().map(|store| (store, inventory.trading_state(store)));
            let not_open = states.filter(|(_, state)| *state != holdfast_model::TradingState::Open);
            let not_open = not_open.map(|(store, state)| (store.clone(), state)).collect();
            Ok::<_, Problem>((
                inventory.last_seq(),
                items,
                stores,
                pairs,
                (silent, stopped, not_open, starts),
            ))
        })?;
    let is_inline = turn.is_none();
    let encode = move || {
        let _turn = turn;
        let mut bytes = Vec::with_capacity(response_bytes(&items, &stores));
        let availability = Availability::of(seq.0, items, &stores, pairs)
            .with_silent(&silent, live_only)
            .with_off_sale(&stopped, &not_open)
            .with_starts(|item| starts.get(item).copied());
        serde_json::to_writer(&mut bytes, &availability).expect("the response has only strings and numbers");
        with_body(200, JSON, bytes)
    };
    Ok(if is_inline { encode() } else { blocking(encode).await? })
}

fn is_large(inventory: &Inventory, query: &AvailabilityQuery) -> bool {
    let stores = query.store_ids.as_deref().or_else(|| inventory.group(query.group_id.as_ref()?));
    query.item_ids.len() > MAX_INLINE_PAIRS
        || inventory.rows_per_store(&query.item_ids) * stores.map_or(0, <[_]>::len) > MAX_INLINE_PAIRS
}

/// Estimates the size of the response, so that its buffer rarely has to grow.
fn response_bytes(items: &[ItemId], stores: &[StoreId]) -> usize {
    let of_stores: usize = stores.iter().map(|store| ENTRY_BYTES + store.as_str().len()).sum();
    ENTRY_BYTES + items.iter().map(|item| ENTRY_BYTES + item.as_str().len() + of_stores).sum::<usize>()
}
