//! Caches the encoded pick lists and deliveries that devices poll, and limits how many are built at once.
//!
//! A handler comes here after it has authorized the request and waited for its consistency. Every hit is validated against the state,
//! so a cached response is the one that would be built.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::body::{Body, Bytes, HttpBody, to_bytes};
use axum::http::header::CONTENT_ENCODING;
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method, StatusCode};
use axum::response::Response;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::gzip;
use holdfast_http::response::{HandlerResult, ProblemResponse};
use holdfast_model::ListValidator;
use parking_lot::Mutex;
use sha2::{Digest, Sha256};
use tokio::time::timeout;

use crate::auth::Principal;

/// A store's lists take about 100 KiB.
const MAX_BYTES: usize = 128 << 20;
/// A larger body is not cached, because packing it would delay Raft.
const MAX_BODY_BYTES: usize = 1 << 20;
/// The most that an entry takes besides its body, and for each store in its validator.
const ENTRY_BYTES: usize = 2048;
const STORE_BYTES: usize = 192;

/// The number of lists that are built at once.
const LANES: usize = 8;
/// Half of a phone's timeout. A phone that times out reconnects and reads all its lists, which adds to the overload. A refused one
/// waits for its next poll.
const MAX_WAIT: Duration = Duration::from_secs(3);

/// The hash of everything in a request that its response depends on.
type Key = [u8; 32];

#[derive(Default)]
pub struct ListCache {
    entries: Mutex<Entries>,
    /// Equal requests share a lane, so one builds the response for all.
    lanes: [tokio::sync::Mutex<()>; LANES],
}

impl ListCache {
    /// Returns the cached response to `request` if it `is_valid`, and otherwise awaits `build` and caches its response.
    ///
    /// # Errors
    /// If `build` fails, or cannot start within [`MAX_WAIT`].
    pub async fn respond(
        &self,
        request: &Parts,
        is_valid: impl Fn(&ListValidator) -> bool,
        build: impl Future<Output = Result<(Response, ListValidator), ProblemResponse>>,
    ) -> HandlerResult {
        let wants_gzip = request.method == Method::GET && gzip::is_accepted(&request.headers);
        let scope = Principal::of(request).map(|caller| (caller.stores.as_deref(), caller.roles));
        let identity = serde_json::to_vec(&(request.uri.path(), request.uri.query(), scope, wants_gzip));
        let key: Key = Sha256::digest(identity.expect("strings are JSON")).into();
        let cached = || {
            let entry = self.entries.lock().by_key.get(&key).cloned()?;
            is_valid(&entry.validator).then(|| entry.response())
        };
        if let Some(response) = cached() {
            return Ok(response);
        }
        let lane = timeout(MAX_WAIT, self.lanes[usize::from(key[0]) % LANES].lock()).await;
        let _lane = lane.map_err(|_| {
            Problem::new(
                ErrorCode::Overloaded,
                "too many lists are being read; retry later or use another node",
            )
        })?;
        if let Some(response) = cached() {
            return Ok(response);
        }
        let (response, validator) = build.await?;
        let response = if wants_gzip { gzip::compress(response).await } else { response };
        let fits = response.body().size_hint().exact().is_some_and(|bytes| bytes <= MAX_BODY_BYTES as u64);
        if response.status() != StatusCode::OK || !fits || !is_valid(&validator) {
            return Ok(response);
        }
        let (head, body) = response.into_parts();
        let body = to_bytes(body, MAX_BODY_BYTES).await.expect("the body is in memory, and fits");
        let entry = Entry::new(validator, head.headers.clone(), &body);
        self.entries.lock().insert(key, entry, MAX_BYTES);
        Ok(Response::from_parts(head, body.into()))
    }
}

struct Entry {
    validator: ListValidator,
    headers: HeaderMap,
    /// Packed with LZ4 unless it has a content encoding. Released agents accept none.
    body: Bytes,
}

impl Entry {
    fn new(validator: ListValidator, headers: HeaderMap, body: &[u8]) -> Self {
        let packed =
            (!headers.contains_key(CONTENT_ENCODING)).then(|| lz4_flex::block::compress_prepend_size(body));
        // The copy has no spare capacity.
        Self { validator, headers, body: Bytes::copy_from_slice(packed.as_deref().unwrap_or(body)) }
    }

    fn response(&self) -> Response {
        let mut response = Response::new(if self.headers.contains_key(CONTENT_ENCODING) {
            Body::from(self.body.clone())
        } else {
            Body::from(lz4_flex::block::decompress_size_prepended(&self.body).expect("it was packed here"))
        });
        response.headers_mut().clone_from(&self.headers);
        response
    }

    fn bytes(&self) -> usize {
        ENTRY_BYTES + STORE_BYTES * self.validator.store_count() + self.body.len()
    }
}

#[derive(Default)]
struct Entries {
    by_key: BTreeMap<Key, Arc<Entry>>,
    bytes: usize,
}

impl Entries {
    /// Evicts the entries with the next hashes, which are arbitrary ones. Polls are cyclic, so LRU would evict those that are due next.
    fn insert(&mut self, key: Key, entry: Entry, max_bytes: usize) {
        self.remove(&key);
        while self.bytes + entry.bytes() > max_bytes {
            let Some((&victim, _)) = self.by_key.range(key..).chain(&self.by_key).next() else { return };
            self.remove(&victim);
        }
        self.bytes += entry.bytes();
        self.by_key.insert(key, Arc::new(entry));
    }

    fn remove(&mut self, key: &Key) {
        self.bytes -= self.by_key.remove(key).map_or(0, |entry| entry.bytes());
    }
}

#[cfg(test)]
mod tests {
    use std::future::pending;

    use axum::http::Request;
    use axum::response::IntoResponse;
    use holdfast_http::response::json;
    use holdfast_model::Inventory;
    use holdfast_oracles::commands::parsed;

    use super::*;
    use crate::auth::Caller;

    fn validator() -> ListValidator {
        Inventory::default().deliveries_validator(&parsed("A"))
    }

    fn request(uri: &str, store: Option<&str>, encoding: &str) -> Parts {
        let caller = Caller {
            stores: store.map(|store| [parsed(store)].into()),
            ..Caller::administrator(crate::auth::hash("key"))
        };
        Request::get(uri)
            .header("accept-encoding", encoding)
            .extension(caller)
            .body(())
            .unwrap()
            .into_parts()
            .0
    }

    /// Returns whether the response was built, and the response.
    async fn get(
        cache: &ListCache,
        request: &Parts,
        is_valid: bool,
    ) -> (bool, (StatusCode, HeaderMap, Bytes)) {
        let mut is_built = false;
        let build = async {
            is_built = true;
            tokio::task::yield_now().await;
            Ok((json(200, &Vec::from_iter(0..5000)), validator()))
        };
        let (head, body) = cache.respond(request, |_| is_valid, build).await.into_response().into_parts();
        (is_built, (head.status, head.headers, to_bytes(body, usize::MAX).await.unwrap()))
    }

    #[tokio::test]
    async fn a_list_is_built_once_for_each_query_scope_and_encoding_until_it_changes() {
        let cache = ListCache::default();
        for request in [
            request("/orders?limit=1", None, "gzip"),
            request("/orders?limit=2", None, "gzip"),
            request("/orders?limit=2", Some("A"), "gzip"),
            request("/orders?limit=2", Some("B"), "gzip"),
            request("/orders?limit=2", Some("B"), "identity"),
        ] {
            let (first, concurrent) = tokio::join!(get(&cache, &request, true), get(&cache, &request, true));
            assert!(first.0);
            assert_eq!(concurrent, (false, first.1));
            assert_eq!(get(&cache, &request, true).await, concurrent);
            assert!(get(&cache, &request, false).await.0);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn overload_refuses_a_changed_list_and_serves_an_unchanged_one() {
        let (cache, request) = (ListCache::default(), request("/orders", None, "identity"));
        get(&cache, &request, true).await;
        let status = async |is_valid| get(&cache, &request, is_valid).await.1.0.as_u16();
        tokio::select! {
            biased;
            _ = cache.respond(&request, |_| false, pending()) => unreachable!("it is never built"),
            statuses = async { [status(true).await, status(false).await] } => assert_eq!(statuses, [200, 503]),
        }
    }

    #[test]
    fn entries_stay_within_their_budget() {
        let (mut entries, entry) = (Entries::default(), || Entry::new(validator(), HeaderMap::new(), b"{}"));
        let budget = 3 * entry().bytes();
        for key in [5, 5, 1, 9, 200, 0, 7, 7] {
            entries.insert([key; 32], entry(), budget);
            assert!(entries.by_key.contains_key(&[key; 32]));
        }
        assert_eq!((entries.by_key.len(), entries.bytes), (3, budget));
    }
}
