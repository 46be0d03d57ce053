//! Reads a snapshot of the rows and the ledger that leads up to it, with progress. `plan` and `export rows --at` use it.

use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_sdk::api::{ErrorCode, Record, Row, time};
use holdfast_sdk::model::{ItemId, StoreId, UtcMillis};
use holdfast_sdk::{Client, Error, MovementQuery};
use serde_json::Value;

use crate::clock;
use crate::cluster::snapshot_retry;
use crate::output::Output;
use crate::output::progress::Progress;

const PAGE_SIZE: usize = 1000;
/// Lets the node encode the next pages while this one is parsed.
const PAGES_IN_FLIGHT: usize = 3;

/// The part of the ledger that is still to be read.
#[derive(Clone)]
pub struct LedgerScan<'a> {
    client: &'a Client,
    query: MovementQuery,
    after: u64,
    through: u64,
    /// The commit time of the oldest record, if older ones are trimmed.
    pub trimmed_until: Option<UtcMillis>,
}

impl<'a> LedgerScan<'a> {
    /// Finds the start of the ledger.
    pub async fn open(
        client: &'a Client,
        store: Option<StoreId>,
        item: Option<ItemId>,
    ) -> Result<Self, Error> {
        let mut query = MovementQuery::default();
        (query.store_id, query.item_id) = (store, item);
        let mut scan = Self { client, query, after: 0, through: 0, trimmed_until: None };
        match scan.time_after(0).await {
            Err(Error::Refused(problem)) if problem.code == ErrorCode::CursorCompacted => {
                scan.after =
                    problem.more.get("oldestSeq").and_then(Value::as_u64).unwrap_or(1).saturating_sub(1);
                scan.trimmed_until = Some(scan.time_after(scan.after).await?.unwrap_or_else(clock::now));
            }
            other => drop(other?),
        }
        Ok(scan)
    }

    /// Narrows the scan to one store's movements and the events of its orders.
    pub fn select_store(&mut self, store: StoreId) {
        (self.query.store_id, self.query.order_events) = (Some(store), true);
    }

    /// The commit time of the first record after `seq` that the caller may read.
    async fn time_after(&self, seq: u64) -> Result<Option<UtcMillis>, Error> {
        let mut query = MovementQuery::default();
        (query.after, query.limit) = (Some(seq), Some(1));
        let record = match (self.client.find_movements(&query).await, &self.query.store_id) {
            (Err(Error::Refused(problem)), Some(store)) if problem.code == ErrorCode::Forbidden => {
                self.client.movements(seq, Some(store), None).try_next().await?
            }
            (page, _) => page?.movements.pop(),
        };
        Ok(record.and_then(|record| match record {
            Record::Movement(movement) => time::parse(&movement.at),
            Record::Order(event) => time::parse(&event.at),
        }))
    }

    /// Adds the selected rows to a value from `start`. The ledger is then read up to the same point.
    pub async fn rows<T>(
        &mut self,
        start: impl Fn() -> T,
        mut add: impl FnMut(&mut T, &Row),
    ) -> Result<T, Error> {
        let read = snapshot_retry::fold(self.client, self.query.store_id.as_ref(), start, |value, row| {
            if self.query.item_id.as_ref().is_none_or(|item| item.as_str() == row.item_id) {
                add(value, &row);
            }
            Ok(())
        });
        let (value, seq) = read.await?;
        self.through = seq;
        Ok(value)
    }

    /// Skips the records that were committed before `start`, by a binary search.
    pub async fn skip_to(&mut self, start: UtcMillis) -> Result<(), Error> {
        let mut end = self.through;
        while self.after < end {
            let middle = self.after.midpoint(end);
            if self.time_after(middle).await?.is_some_and(|at| at < start) {
                self.after = middle + 1;
            } else {
                end = middle;
            }
        }
        Ok(())
    }

    pub async fn records(self, out: &Output, mut visit: impl FnMut(&Record)) -> Result<(), Error> {
        let mut progress = Progress::new(out, self.through.saturating_sub(self.after), "ledger");
        let fetch = |after| {
            let (client, mut query) = (self.client, self.query.clone());
            (query.after, query.limit) = (Some(after), Some(PAGE_SIZE));
            async move { client.find_movements(&query).await }
        };
        // Only without a filter can the start of the next page be predicted.
        let in_flight = if self.query == MovementQuery::default() { PAGES_IN_FLIGHT } else { 1 };
        let mut after = self.after;
        while after < self.through {
            let mut pages =
                stream::iter((after..self.through).step_by(PAGE_SIZE)).map(fetch).buffered(in_flight);
            while let Some(page) = pages.try_next().await? {
                progress.set(after - self.after);
                page.movements.iter().take_while(|record| record.seq() <= self.through).for_each(&mut visit);
                let predicted = after + PAGE_SIZE as u64;
                after = page.next.unwrap_or(self.through);
                if after != predicted {
                    break;
                }
            }
        }
        Ok(())
    }
}
