//! Generates a store's sales, and verifies them against the cluster's feed and rows.

use std::collections::HashMap;
use std::ops::Range;
use std::time::{Duration, UNIX_EPOCH};

use futures_util::stream::LocalBoxStream;
use futures_util::{StreamExt, TryStreamExt};
use holdfast_sdk::api::{BatchCommand, Cursor, Record, time};
use holdfast_sdk::model::{Command, ItemId, StoreId, UtcMillis};
use holdfast_sdk::{Client, FeedError, FeedEvent, FeedFilter};

use crate::failure::{During, Result, fail};
use crate::parts::state::catalog::item_id;
use crate::parts::trading::chain::check_replies;

/// More units than any run sells of one row.
const OPENING: u64 = 1_000_000_000;
const ROWS_PER_BATCH: usize = 5000;
/// The distance between the rows of consecutive sales. It is prime, so the sales cover all rows, and not in their stored order.
const ROW_STRIDE: u64 = 7919;
const EVENT_PREFIX: &str = "till-1-";
/// A sale counts as lost if the feed has no further one for this long.
const TIMEOUT: Duration = Duration::from_secs(30);

/// A store whose sales are numbered from 0. Each takes one unit.
pub struct Store {
    pub id: StoreId,
    pub rows: u64,
    /// The number of sales so far.
    pub sales: u64,
}

impl Store {
    /// Creates the store's rows.
    pub async fn create(client: &Client, name: &str, rows: u64) -> Result<Self> {
        let id = StoreId::new(name).during("a store")?;
        let create = |row| -> Result<BatchCommand> {
            let item = ItemId::new(item_id(row)).during("an item")?;
            let command = Command::CreateSku { store: id.clone(), item, opening: OPENING };
            Ok(BatchCommand { command, idempotency_key: None })
        };
        for commands in (0..rows).map(create).collect::<Result<Vec<_>>>()?.chunks(ROWS_PER_BATCH) {
            check_replies(&client.batch_as_is(commands).await.during("new rows")?, 0)?;
        }
        Ok(Self { id, rows, sales: 0 })
    }

    /// Returns the JSON of the next `count` sales.
    pub fn sell(&mut self, count: u64) -> Vec<String> {
        let (first, at) = (self.sales, now());
        self.sales += count;
        let sale = |number| {
            let (id, item) = (format!("{EVENT_PREFIX}{number}"), self.item_of(number));
            format!(r#"{{"eventId":"{id}","type":"SALE","itemId":"{item}","qty":1,"occurredAt":"{at}"}}"#)
        };
        (first..self.sales).map(sale).collect()
    }

    /// Returns a request body with the next `count` sales.
    pub fn body(&mut self, count: u64) -> String {
        format!("[{}]", self.sell(count).join(","))
    }

    fn item_of(&self, sale: u64) -> String {
        item_id(sale * ROW_STRIDE % self.rows)
    }

    /// Checks that every row has sold exactly the units of its sales.
    pub async fn check(&self, client: &Client) -> Result<()> {
        let mut expected: HashMap<String, u64> = HashMap::new();
        (0..self.sales).for_each(|sale| *expected.entry(self.item_of(sale)).or_default() += 1);
        let mut rows = client.rows_of_store(&self.id);
        while let Some(row) = rows.try_next().await.during("rows")? {
            let sent = expected.remove(&row.item_id).unwrap_or_default();
            if row.sold != sent {
                return fail(format!(
                    "row {}/{} has sold {}, expected {sent}",
                    self.id, row.item_id, row.sold
                ));
            }
        }
        if expected.is_empty() { Ok(()) } else { fail(format!("{} lacks {} rows", self.id, expected.len())) }
    }
}

/// The current time in RFC 3339.
pub fn now() -> String {
    let millis = UNIX_EPOCH.elapsed().unwrap_or_default().as_millis();
    time::rfc3339(UtcMillis(i64::try_from(millis).unwrap_or(i64::MAX)))
}

/// A sale's number, and the cluster time at which it was booked.
#[derive(Debug, Clone, Copy)]
pub struct Arrival {
    pub sale: u64,
    at_ms: i64,
}

/// One store's sales on a node's feed.
pub struct SalesFeed(LocalBoxStream<'static, std::result::Result<FeedEvent, FeedError>>);

impl SalesFeed {
    /// Starts at the cluster's current position. It connects at the first read, so until then it costs the cluster nothing.
    pub async fn from_now(client: &Client, node: &str, store: &StoreId) -> Result<Self> {
        let status = client.store_status(store).await.during("a store's status")?;
        let cursor = Cursor::bare(status.cluster.during("the cluster's position")?.seq);
        let filter = FeedFilter { stores: vec![store.clone()], ..FeedFilter::default() };
        // A client that knows other members would choose one at random, and a follower learns of a commit later than the leader.
        let client = client.of([node]).during("a client")?;
        Ok(Self(client.subscribe(Some(cursor), &filter).boxed_local()))
    }

    pub async fn next(&mut self) -> Result<Arrival> {
        let next = async {
            loop {
                let event = self.0.next().await.during("the feed")?.during("the feed")?;
                let FeedEvent::Record { record, .. } = event else { continue };
                let Record::Movement(movement) = *record else { continue };
                let number = movement.event_id.as_deref().and_then(|id| id.strip_prefix(EVENT_PREFIX));
                let sale = number.and_then(|number| number.parse().ok()).during("the id of a sale")?;
                return Ok(Arrival {
                    sale,
                    at_ms: time::parse(&movement.at).during("the time of a sale")?.0,
                });
            }
        };
        tokio::time::timeout(TIMEOUT, next).await.during("a sale is missing from the feed")?
    }

    /// Reads `sales`, which have all been delivered, and returns the rate per second at which they arrived.
    ///
    /// # Errors
    /// Fails unless each of them was booked once.
    pub async fn arrival_rate(mut self, sales: Range<u64>) -> Result<f64> {
        let mut arrivals = Vec::new();
        for _ in sales.clone() {
            arrivals.push(self.next().await?);
        }
        rate_of(&arrivals, sales)
    }
}

/// The rate from the first arrival to the last. The first batch is not counted, because its work precedes that period.
fn rate_of(arrivals: &[Arrival], sales: Range<u64>) -> Result<f64> {
    let mut numbers: Vec<u64> = arrivals.iter().map(|arrival| arrival.sale).collect();
    numbers.sort_unstable();
    if !numbers.into_iter().eq(sales.clone()) {
        return fail(format!("the feed does not have each of the sales {sales:?} once"));
    }
    let (first, last) = arrivals.first().zip(arrivals.last()).during("a sale")?;
    match arrivals.iter().filter(|arrival| arrival.at_ms > first.at_ms).count() {
        0 => fail("all sales arrived in the same millisecond; use a larger backlog"),
        later => Ok(later as f64 * 1000.0 / (last.at_ms - first.at_ms) as f64),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn arrivals(all: &[(u64, i64)]) -> Vec<Arrival> {
        all.iter().map(|&(sale, at_ms)| Arrival { sale, at_ms }).collect()
    }

    #[test]
    fn the_arrival_rate_excludes_the_first_batch() {
        let two_batches = arrivals(&[(5, 1000), (6, 1000), (7, 1500), (8, 1500)]);
        assert_eq!(rate_of(&two_batches, 5..9).unwrap(), 4.0);
        assert!(rate_of(&two_batches[..2], 5..7).is_err());
    }

    #[test]
    fn a_lost_or_doubled_sale_fails_the_measurement() {
        assert!(rate_of(&arrivals(&[(0, 1), (2, 2)]), 0..3).is_err());
        assert!(rate_of(&arrivals(&[(0, 1), (1, 2), (1, 3)]), 0..3).is_err());
    }
}
