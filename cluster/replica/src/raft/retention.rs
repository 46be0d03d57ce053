//! The leader's background task that enforces retention. It proposes trims, so that every member forgets the same records.
//!
//! The ledger is trimmed by age and by size. The archive follows the ledger, however that was trimmed, but keeps every record for
//! at least the longest of the key, event and ended windows.

use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use holdfast_model::{ClusterTime, Command, Inventory, Request, Seq};
use openraft::AsyncRuntime;

use super::RaftNode;
use crate::host::Host;
use crate::host::disk::Disk as _;
use crate::storage::applied_state::State;
use crate::types::LedgerError;

/// How often the leader checks whether a trim is due.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The timeout for proposing a trim.
const SUBMIT_TIMEOUT: Duration = Duration::from_secs(5);

/// The most by which records outlive their retention, so that each trim removes many of them. Short retentions get a tenth.
const MAX_SLACK_MS: u64 = 60 * 60 * 1000;

/// Saves what must outlast a trim of the records before a `Seq`. The trim waits for the next round unless it returns true.
pub type BeforeTrim = Box<dyn Fn(Seq) -> Pin<Box<dyn Future<Output = bool> + Send>> + Send + Sync>;

/// Trims the ledger and the archive while this member is the leader, until it stops.
pub async fn run<H: Host>(node: Arc<RaftNode<H>>) {
    while node.stop.reason().is_none() {
        H::Runtime::sleep(POLL_INTERVAL).await;
        if !node.raft.is_leader() || !node.read(has_retention) {
            continue;
        }
        let (state, now) = (node.state.clone(), node.clock.now());
        let trims = node.files.disk.run(move || [ledger_trim(&state, now), archive_trim(&state, now)]).await;
        // A gap or a lost leadership only delays a trim: the next round tries again.
        let mut requests = Vec::new();
        for command in trims.into_iter().filter_map(|trim| trim.ok().flatten()) {
            if let (Command::TrimLedger { before }, Some(prepare)) = (&command, node.before_trim.get())
                && !prepare(*before).await
            {
                continue;
            }
            requests.push(Request { command, key: None, actor: None });
        }
        if !requests.is_empty()
            && let Err(error) = node.submit(&mut requests, SUBMIT_TIMEOUT).await
        {
            tracing::debug!(%error, "a trim was not applied");
        }
    }
}

fn has_retention(inventory: &Inventory) -> bool {
    let retention = inventory.config().retention;
    retention.ledger_ms > 0 || retention.ledger_bytes > 0 || inventory.ledger_start() > Seq(1)
}

fn ledger_trim(state: &State, now: ClusterTime) -> Result<Option<Command>, LedgerError> {
    let (retention, start, last) = state
        .look(|at| (at.inventory.config().retention, at.inventory.ledger_start(), at.inventory.last_seq()));
    let by_size =
        (retention.ledger_bytes > 0).then(|| state.ledger.start_within(retention.ledger_bytes)).flatten();
    let age_of = |seq: Seq| Ok(state.ledger.movement(seq)?.map_or(0, |record| now.since(record.at())));
    let by_age = match retention.ledger_ms {
        0 => None,
        max_age_ms => first_to_keep(start.max(state.ledger.start()), last, max_age_ms, age_of)?,
    };
    let before = by_size.max(by_age).map(|before| before.min(last.next()));
    Ok(before.filter(|before| *before > start).map(|before| Command::TrimLedger { before }))
}

fn archive_trim(state: &State, now: ClusterTime) -> Result<Option<Command>, LedgerError> {
    let (bounds, ledger_start, min_age_ms) = state.look(|at| {
        (
            at.inventory.archive_bounds(),
            at.inventory.ledger_start(),
            at.inventory.config().min_archive_retention_ms(),
        )
    });
    let age_of = |position: Seq| {
        let header = state.archive.header_at(position)?;
        Ok(if header.ledger_seq < ledger_start { now.since(header.at) } else { 0 })
    };
    // The trim's own entry drops the indexed records from the archive tail.
    let before = first_to_keep(bounds.start, state.archive.indexed().min(bounds.last), min_age_ms, age_of)?;
    Ok(before.map(|before| Command::TrimArchive { before }))
}

/// Finds the first of the records `first..=last` that is at most `max_age_ms` old, by binary search. Returns `None` unless the
/// oldest record is also past the slack.
fn first_to_keep(
    first: Seq,
    last: Seq,
    max_age_ms: u64,
    age_of: impl Fn(Seq) -> Result<u64, LedgerError>,
) -> Result<Option<Seq>, LedgerError> {
    if first > last || age_of(first)? <= max_age_ms + (max_age_ms / 10).min(MAX_SLACK_MS) {
        return Ok(None);
    }
    let (mut low, mut high) = (first.0 + 1, last.0 + 1);
    while low < high {
        let middle = low.midpoint(high);
        if age_of(Seq(middle))? > max_age_ms {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    Ok(Some(Seq(low)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the first record that a trim keeps, out of records 1 to 100. Record `n` is `1010 - 10 * n` milliseconds old.
    fn first_kept(max_age_ms: u64) -> Option<u64> {
        first_to_keep(Seq(1), Seq(100), max_age_ms, |seq| Ok(1010 - 10 * seq.0)).unwrap().map(|seq| seq.0)
    }

    #[test]
    fn a_trim_keeps_exactly_the_records_within_the_retention() {
        assert_eq!([500, 499, 10, 9].map(first_kept), [Some(51), Some(52), Some(100), Some(101)]);
    }

    #[test]
    fn no_trim_is_due_within_the_slack() {
        assert_eq!([2000, 910, 909].map(first_kept), [None, None, Some(11)]);
    }
}
