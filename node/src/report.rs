//! Keeps the node's summary of the ledger for `GET /report`. The first request starts it, and each request reads on from where the last
//! one stopped, so a node that is never asked spends nothing on it.

use std::time::{Duration, Instant};

use holdfast_model::{Movement, Seq, UtcMillis};
use holdfast_replica::{LedgerError, Replica};
use holdfast_report::{Day, Lookup, Summary};

/// How far a report may reach back. It bounds the summary's memory.
pub const MAX_AGE_DAYS: i64 = 365;
/// Reading starts this long before the first reported day, to learn the lines of the orders that were open on it.
/// It also covers the hours by which that day begins earlier east of UTC, so the summary does not depend on the time zone.
const LEAD_DAYS: i64 = 7;
/// How long a request waits for its turn and reads the ledger before it responds with partial figures.
const READ_BUDGET: Duration = Duration::from_millis(500);
const RECORDS_PER_READ: usize = 4096;

/// The summary of the ledger from `first_day` up to the record `through`.
pub struct LedgerSummary {
    pub summary: Summary,
    pub through: Seq,
    /// The time of the oldest record, if trimming has removed some that the summary should have.
    pub trimmed_until: Option<UtcMillis>,
    first_day: Day,
}

impl LedgerSummary {
    /// Finds the record at which a report from `first_day` must start.
    pub fn start(replica: &Replica, first_day: Day) -> Result<Self, LedgerError> {
        let time_of = |seq| Ok::<_, LedgerError>(replica.movement(Seq(seq))?.map(|record| record.at_utc()));
        let oldest = replica.ledger_start().0.max(1);
        let (mut low, mut high) = (oldest, replica.applied_seq().0 + 1);
        while low < high {
            let middle = low.midpoint(high);
            if time_of(middle)?.is_some_and(|at| Day::of(at).0 < first_day.0 - LEAD_DAYS) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        let trimmed_until = if oldest > 1 && low == oldest {
            Some(time_of(oldest)?.unwrap_or_else(|| now(replica)))
        } else {
            None
        };
        Ok(Self { summary: Summary::default(), through: Seq(low - 1), trimmed_until, first_day })
    }

    /// Whether reading on gives a report from `first_day`. A summary that has grown too old is replaced, to free its memory.
    pub fn serves(&self, replica: &Replica, first_day: Day) -> bool {
        self.first_day <= first_day
            && Day::of(now(replica)).0 - self.first_day.0 <= MAX_AGE_DAYS + LEAD_DAYS
            && self.through.next() >= replica.ledger_start()
    }

    /// Reads towards the record `last` for a request that `began` then, so that queued requests share one time limit.
    pub fn catch_up(&mut self, replica: &Replica, last: Seq, began: Instant) -> Result<(), LedgerError> {
        while self.through < last {
            for record in replica.movements(self.through, RECORDS_PER_READ)? {
                self.summary.add(&record, &LocalLookup(replica));
                self.through = record.seq();
            }
            if began.elapsed() >= READ_BUDGET {
                break;
            }
        }
        Ok(())
    }
}

/// The cluster's current time in UTC.
pub fn now(replica: &Replica) -> UtcMillis {
    let offset_ms = replica.read(holdfast_model::Inventory::utc_offset_ms);
    replica.cluster_time().to_utc(offset_ms.unwrap_or_default())
}

struct LocalLookup<'a>(&'a Replica);

impl Lookup for LocalLookup<'_> {
    fn movement(&self, seq: Seq) -> Option<Movement> {
        self.0.movement(seq).ok()??.into_movement()
    }

    fn backorder_limit(&self, movement: &Movement) -> u64 {
        let row = self.0.read(|inventory| inventory.row(&movement.store, &movement.item));
        row.map_or(0, |row| row.policy.backorder_limit)
    }
}
