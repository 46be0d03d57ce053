//! Finds which ledger records a trim or a retention setting would delete, for `ledger trim` and `cluster config set`.

use std::time::{Duration, SystemTime};

use holdfast_engines::cluster::members::status_with_leader;
use holdfast_engines::output::failure::Failure;
use holdfast_sdk::api::{ErrorCode, Record};
use holdfast_sdk::{Client, Error, MovementQuery};

/// The records that the ledger has now.
pub struct LedgerExtent<'a> {
    client: &'a Client,
    /// The oldest sequence number.
    pub start: u64,
    /// The sequence number that the next record will get.
    pub end: u64,
    size_bytes: u64,
}

impl<'a> LedgerExtent<'a> {
    pub async fn read(client: &'a Client) -> Result<Self, Failure> {
        let start = match commit_time(client, 1).await {
            Ok(_) => 1,
            Err(error) => {
                let oldest = error.problem().and_then(|problem| problem.more.get("oldestSeq")?.as_u64());
                oldest.ok_or(error)?
            }
        };
        let status = status_with_leader(client).await?;
        let end = start.max(status.applied_seq + 1);
        Ok(Self { client, start, end, size_bytes: status.ledger_size_bytes })
    }

    /// The oldest record that is younger than `age`, by binary search.
    pub async fn start_within_age(&self, age: Duration) -> Result<u64, Failure> {
        let (mut low, mut high) = (self.start, self.end);
        while low < high {
            let middle = low.midpoint(high);
            if self.is_older(middle, age).await? {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        Ok(low)
    }

    /// Estimates the oldest record that fits into `bytes`, as if all records had the same size.
    pub fn start_within_size(&self, bytes: u64) -> u64 {
        let records = u128::from(self.end - self.start);
        let kept = (records * u128::from(bytes)).checked_div(self.size_bytes.into()).unwrap_or(records);
        self.end - u64::try_from(kept.min(records)).unwrap_or_default()
    }

    /// Whether the record `seq` was committed more than `age` ago.
    pub async fn is_older(&self, seq: u64, age: Duration) -> Result<bool, Failure> {
        let at = commit_time(self.client, seq).await?;
        Ok(at.is_some_and(|at| at.elapsed().is_ok_and(|elapsed| elapsed > age)))
    }

    /// Describes the records before `before`, or returns `None` if there are none.
    pub async fn describe_before(&self, before: u64) -> Result<Option<String>, Failure> {
        let (first, end) = (self.start, before.min(self.end));
        if end <= first {
            return Ok(None);
        }
        let last = end - 1;
        let text = format!(
            "{} of the ledger's {} records (sequence {first} to {last}",
            end - first,
            self.end - first
        );
        Ok(Some(match commit_time(self.client, first).await?.zip(commit_time(self.client, last).await?) {
            Some((from, to)) => {
                let [from, to] = [from, to].map(humantime::format_rfc3339_seconds);
                format!("{text}, from {from} to {to})")
            }
            None => format!("{text})"),
        }))
    }
}

/// Whether `failure` means that the ledger cannot be read, or was trimmed meanwhile. An operator may still have to trim it then.
pub fn is_unreadable(failure: &Failure) -> bool {
    let Failure::Sdk(error) = failure else { return false };
    matches!(
        error.code(),
        Some(ErrorCode::LedgerDamaged | ErrorCode::LedgerRebuilding | ErrorCode::CursorCompacted)
    )
}

async fn commit_time(client: &Client, seq: u64) -> Result<Option<SystemTime>, Error> {
    let mut query = MovementQuery::default();
    (query.after, query.limit) = (Some(seq - 1), Some(1));
    let page = client.find_movements(&query).await?;
    let at = page.movements.first().map(|record| match record {
        Record::Movement(movement) => &movement.at,
        Record::Order(event) => &event.at,
    });
    at.map(|at| humantime::parse_rfc3339(at).map_err(|error| Error::Protocol(format!("{at}: {error}"))))
        .transpose()
}
