//! `POST /availability`: reads many items in many stores at one sequence number. Any node serves it, like every other read.

use axum::extract::{Request, State};
use holdfast_api::routes::AvailabilityRoute;
use holdfast_api::{Availability, AvailabilityQuery, Problem};
use holdfast_http::response::{HandlerResult, JSON, with_body};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{ItemId, MAX_PAIRS, Refusal, StoreId};
use holdfast_replica::wall_clock;

use crate::auth::Principal;
use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::write::BufferedRequest;

/// The maximum size of a query, in bytes. It fits 10,000 of the longest IDs, even if every non-ASCII character is escaped.
const MAX_QUERY_BYTES: usize = 4 << 20;

/// The typical size of one pair or one item in the response, in bytes, without its IDs.
const ENTRY_BYTES: usize = 56;

/// The route that reads the availability of many items in many stores.
pub fn routes() -> Routes<App> {
    Routes::of(|AvailabilityRoute::Read| endpoint(availability))
}

async fn availability(State(app): State<App>, principal: Principal, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_QUERY_BYTES).await?;
    let params = parse_query(&buffered.parts.uri, &[])?;
    let query: AvailabilityQuery = buffered.json()?;
    let (due, live_only) = (query.accepted_times(wall_clock())?, query.live_only);
    await_consistency(&app, &params).await?;
    // One lock covers the group, the rows and the sequence number, so that they agree.
    let (seq, items, stores, pairs, silent) = app.replica().read(|inventory| {
        let (items, stores) = query.resolve(|group| inventory.group(group).map(<[StoreId]>::to_vec))?;
        let rows = (inventory.rows_per_store(&items) * stores.len()) as u64;
        if rows > MAX_PAIRS {
            return Err(Problem::from(&Refusal::TooManyPairs { got: rows }));
        }
        let pairs = inventory.availability_accepting(&items, &stores, due.as_ref());
        let silent = stores.iter().filter(|store| inventory.is_silent(store)).cloned().collect();
        Ok((inventory.last_seq(), items, stores, pairs, silent))
    })?;
    principal.may_see_stores(&stores)?;
    let mut bytes = Vec::with_capacity(response_bytes(&items, &stores));
    let availability = Availability::of(seq.0, items, &stores, pairs).with_silent(&silent, live_only);
    serde_json::to_writer(&mut bytes, &availability).expect("the response has only strings and numbers");
    Ok(with_body(200, JSON, bytes))
}

/// Estimates the size of the response, so that its buffer rarely has to grow.
fn response_bytes(items: &[ItemId], stores: &[StoreId]) -> usize {
    let of_stores: usize = stores.iter().map(|store| ENTRY_BYTES + store.as_str().len()).sum();
    ENTRY_BYTES + items.iter().map(|item| ENTRY_BYTES + item.as_str().len() + of_stores).sum::<usize>()
}
