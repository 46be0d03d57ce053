//! Reads a store's movements since a past time, for the reports on stock. It does blocking I/O.
//!
//! One pass through the store's records in the ledger's index serves all items. If that takes too long, a page follows the rows of
//! only some items, which is much slower for each movement but can be continued.

use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use holdfast_api::{ErrorCode, Problem};
use holdfast_model::{Movement, Record, Reference, StoreId, UtcMillis};
use holdfast_replica::{LedgerKey, LedgerScan, Replica, ScanOrder};
use holdfast_report::{ItemPeriod, StoreFlow};

use super::row_chain::RowChains;
use super::stock_reports::{PATIENCE, ROWS_PER_READ};
use crate::errors::of_ledger_error;
use crate::http::paging::RECORDS_PER_TURN;

/// Some items, each with the cursor that follows it.
type Items = Vec<(u64, ItemPeriod)>;

pub struct FlowQuery {
    pub store: StoreId,
    pub period: RangeInclusive<UtcMillis>,
    pub category: Option<Reference>,
    /// The cursor of the previous page's last item, or 0.
    pub after: u64,
    /// Whether the caller uses the goods in transit.
    pub needs_transit: bool,
}

impl FlowQuery {
    /// Reads all items, or fails with `OVERLOADED` after `timeout`.
    pub fn read_all(&self, replica: &Replica, timeout: Duration) -> Result<Items, Problem> {
        let deadline = Instant::now() + timeout;
        let (mut flow, chains) = (self.load(replica), RowChains::new(replica, deadline));
        self.scan(replica, LedgerKey::Store, deadline, &mut flow, |flow, movement| {
            flow.add(movement, &chains);
        })?;
        let items = flow.finish(&chains).collect();
        chains.check().map(|()| items)
    }

    /// Reads all items if that takes at most `budget`, and otherwise the first ones, with the cursor of the rest.
    pub fn read_page(
        &self,
        replica: &Replica,
        budget: Duration,
        timeout: Duration,
    ) -> Result<(Items, Option<u64>), Problem> {
        let deadline = Instant::now() + timeout;
        match self.read_all(replica, budget) {
            Err(problem) if problem.code == ErrorCode::Overloaded => {}
            result => return result.map(|items| (items, None)),
        }
        let (mut flow, chains) = (self.load(replica), RowChains::new(replica, deadline));
        let (began, mut count) = (Instant::now(), 0);
        while let Some(heads) = flow.heads(count).filter(|_| count == 0 || began.elapsed() < PATIENCE) {
            for head in heads {
                for movement in chains.ending_at(head) {
                    if !flow.needs(movement.at_utc) {
                        break;
                    }
                    flow.add(&movement, &chains);
                }
            }
            count += 1;
        }
        let next = flow.truncate(count);
        if self.needs_transit {
            self.scan(replica, LedgerKey::Documents, deadline, &mut flow, |flow, movement| {
                if movement.store != self.store {
                    flow.add(movement, &chains);
                }
            })?;
        }
        let items = flow.finish(&chains).collect();
        chains.check().map(|()| (items, next))
    }

    fn load(&self, replica: &Replica) -> StoreFlow {
        let (mut flow, mut next) =
            (StoreFlow::new(self.store.clone(), self.period.clone()), Some(self.after));
        while let Some(from) = next {
            next =
                replica.read(|inventory| flow.load(inventory, from, ROWS_PER_READ, self.category.as_ref()));
        }
        flow
    }

    /// Calls `add` with the movements under the store's `key` that `flow` needs, newest first.
    fn scan(
        &self,
        replica: &Replica,
        key: fn(StoreId) -> LedgerKey,
        deadline: Instant,
        flow: &mut StoreFlow,
        add: impl Fn(&mut StoreFlow, &Movement),
    ) -> Result<(), Problem> {
        let (keys, seqs) =
            ([key(self.store.clone())], replica.ledger_start().0.max(1)..flow.through().next().0);
        // Reads double, because a quiet store has few records to give.
        let (mut scan, mut count) = (LedgerScan::new(&keys, seqs, ScanOrder::NewestFirst), 16);
        while !scan.remaining.is_empty() {
            if Instant::now() >= deadline {
                let detail = format!(
                    "the store {} has too many movements since then to read in time; retry, choose a later time, or \
                     use /report/period, which continues on further pages",
                    self.store
                );
                return Err(Problem::new(ErrorCode::Overloaded, detail));
            }
            let records = replica.scan_ledger(&mut scan, count).map_err(|error| of_ledger_error(&error))?;
            let needed = records.iter().take_while(|record| flow.needs(record.at_utc())).count();
            records[..needed].iter().filter_map(Record::movement).for_each(|movement| add(flow, movement));
            if needed < records.len() {
                break;
            }
            count = RECORDS_PER_TURN.min(2 * count);
        }
        Ok(())
    }
}
