//! The requests of a store's devices. The `chain` benchmark's light clients send them, and the tests of the real page and agent
//! compare them with what those send.

use std::collections::BTreeSet;

/// A method, path and query, with `{store}` in place of the store's id, and without a cursor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Request(&'static str);

/// The store's status, with the cluster's clock.
pub const STATUS: Request = Request("GET /stores/{store}");
/// The stream that loads a phone's copy and keeps it current.
pub const PHONE_COPY: Request =
    Request("GET /feed?storeId={store}&copy=rows,items,orders,transfers,blocks,stocktakes,activity");
/// The transfers that are requested from a phone's store.
const REQUESTED: Request = Request("GET /transfers?fromStoreId={store}&status=REQUESTED&limit=1000");
/// The items and lots whose sale is stopped. An agent polls them.
pub const OFF_SALE: Request = Request("GET /off-sale");
/// What a phone reads whenever its copy becomes current, because the stream only signals changes of these.
pub const PHONE_REREADS: [Request; 2] = [REQUESTED, OFF_SALE];
/// The stores that a phone can send goods to. It reads them at most once an hour, unless staff are sending goods.
pub const DIRECTORY: Request = Request("GET /store-directory?limit=1000");
/// The chain's time zone, which a phone reads once.
pub const TIME_ZONE: Request = Request("GET /time-zone");
/// The rows that a phone offers for counting. It reads them a few times a day.
pub const COUNT_LIST: Request = Request("GET /stores/{store}/count-list");
/// The rows whose dates a phone offers for checking, and the blocked lots. It reads them a few times a day, and when a lot is blocked.
pub const DATE_LIST: Request = Request("GET /stores/{store}/date-list");
/// The stream of an agent's copy.
pub const AGENT_COPY: Request = Request("GET /feed?storeId={store}&copy=rows,catalog,transfers,movements");
/// The rows of a store.
pub const SNAPSHOT: Request = Request("GET /snapshot?storeId={store}");
/// The movements of a store.
pub const FEED: Request = Request("GET /feed?storeId={store}");
/// The catalog of a store.
pub const STORE_CATALOG: Request = Request("GET /catalog?storeId={store}&limit=1000");
/// The orders that a store must pick.
pub const PICK_LIST: Request = Request("GET /orders?storeId={store}&status=AWAITING_FULFILLMENT&limit=1000");
/// The deliveries that a store expects.
pub const DELIVERIES: Request =
    Request("GET /transfers?toStoreId={store}&status=SHIPPED&withReference=true&limit=1000");
/// The blocks of a store.
pub const BLOCKS: Request = Request("GET /holds?storeId={store}&kind=BLOCK&limit=1000");
/// The stocktakes of a store.
pub const STOCKTAKES: Request = Request("GET /stocktakes?storeId={store}&limit=1000");
// Light agents send these two through the same functions as real ones.
const HEARTBEAT: Request = Request("POST /stores/{store}/heartbeat");
const EVENTS: Request = Request("POST /batch?details=true&modelVersion=11");

/// Requests that are sent once at start-up, or by the SDK itself.
const IGNORED_PATHS: [&str; 5] = ["/", "/whoami", "/cluster", "/livez", "/readyz"];
const CURSORS: [&str; 2] = ["after=", "resume="];

impl Request {
    /// The path and query for a store whose id needs no escaping.
    pub fn path(self, store: &str) -> String {
        self.0.split_once(' ').map_or(self.0, |(_, path)| path).replace("{store}", store)
    }
}

/// A program in a store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Device {
    /// The store view.
    Phone,
    /// The store agent.
    Agent,
}

impl Device {
    fn requests(self) -> Vec<Request> {
        match self {
            Self::Phone => {
                [&[STATUS, PHONE_COPY, DIRECTORY, TIME_ZONE, COUNT_LIST, DATE_LIST][..], &PHONE_REREADS]
                    .concat()
            }
            Self::Agent => vec![STATUS, AGENT_COPY, OFF_SALE, HEARTBEAT, EVENTS],
        }
    }

    /// Checks the [requests](crate::Link::requests) of a real device that has loaded `store` and followed it. An agent has also
    /// delivered a sale and a heartbeat.
    ///
    /// # Panics
    /// Panics unless the real and the light device send the same kinds of request.
    pub fn assert_sends(self, store: &str, observed: &[String]) {
        let real: BTreeSet<String> = observed.iter().filter_map(|request| kind(request)).collect();
        let light = self.requests().into_iter().filter_map(|it| kind(&it.0.replace("{store}", store)));
        assert_eq!(real, light.collect(), "the real {self:?} (left) and the benchmark's (right) differ");
    }
}

/// A request with sorted parameters and no cursor. Returns `None` for an ignored path or a file of the page.
fn kind(request: &str) -> Option<String> {
    let request = request.replace("%2C", ",");
    let (route, query) = request.split_once('?').unwrap_or((&request, ""));
    if route.contains('.') || route.strip_prefix("GET ").is_some_and(|path| IGNORED_PATHS.contains(&path)) {
        return None;
    }
    let mut parameters: Vec<&str> = query.split('&').collect();
    parameters.retain(|it| !it.is_empty() && !CURSORS.iter().any(|cursor| it.starts_with(cursor)));
    parameters.sort_unstable();
    Some(format!("{route}?{}", parameters.join("&")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn phone_and(request: &str) -> Vec<String> {
        let reads = [STATUS, DIRECTORY, TIME_ZONE, COUNT_LIST, DATE_LIST].into_iter().chain(PHONE_REREADS);
        let reads = reads.map(|read| format!("GET {}", read.path("S1")));
        reads.chain([format!("GET {}&resume=a.1", PHONE_COPY.path("S1")), request.to_owned()]).collect()
    }

    #[test]
    fn cursors_and_files_are_ignored() {
        Device::Phone.assert_sends("S1", &phone_and("GET /dashboard/store.css"));
    }

    #[test]
    #[should_panic(expected = "differ")]
    fn a_poll_that_the_light_device_lacks_is_noticed() {
        Device::Phone.assert_sends("S1", &phone_and("GET /orders?storeId=S1"));
    }
}
