//! Lets the change feed tail the ledger: wait for new records, then read them without gaps. The module keeps no state and spawns
//! no tasks.

use holdfast_model::{Record, Seq, StoreId};

use crate::host::Host;
use crate::replica::Replica;
use crate::storage::ledger::index::{LedgerKey, LedgerScan, ScanOrder};
use crate::types::{ClusterId, LedgerError};

/// The most steps of a scan in one read. One store of a large chain has few records per step, and each read costs its caller a thread
/// switch and a message.
const MAX_SCAN_STEPS: usize = 32;

impl<H: Host> Replica<H> {
    /// The feed's epoch, which identifies the cluster's history. `None` until this member belongs to a cluster.
    pub fn epoch(&self) -> Option<String> {
        self.0.files.identity.cluster().map(ClusterId::epoch)
    }

    /// Waits until a ledger record with a sequence number above `after` has been applied, and no such record is still being fetched
    /// from peers.
    pub async fn wait_for_more(&self, after: Seq) {
        let state = &self.0.state;
        let is_whole = || state.ledger.gap().is_none_or(|(_, upto)| after >= upto);
        #[cfg(feature = "planted-bugs")]
        if self.not_committed(after).is_some() {
            return;
        }
        state.wait_until(|state| state.applied_seq() > after && is_whole()).await;
    }

    /// Returns at most `limit` consecutive applied records after `after`, oldest first. Unless `limit` truncates it, the result
    /// ends at a log entry boundary. Blocks on disk I/O if the records are not in the tail cache.
    ///
    /// # Errors
    /// Fails if the records have been trimmed, are still being fetched from peers, or cannot be read.
    pub fn tail(&self, after: Seq, limit: usize) -> Result<Vec<Record>, LedgerError> {
        let applied = self.applied_seq();
        #[cfg(feature = "planted-bugs")]
        if let Some(ahead) = self.not_committed(after) {
            return Ok(ahead);
        }
        let found = self.0.state.look(|at| at.fresh.after(after, limit));
        if !found.is_empty() || applied <= after {
            return Ok(found);
        }
        let found = self.dense(after, applied, limit)?;
        if !found.is_empty() {
            return Ok(found);
        }
        // A snapshot install or a trim raced with the first read. The second read reports it as an error.
        let found = self.dense(after, applied, limit)?;
        if found.is_empty() {
            return Err(LedgerError::Damaged(format!("the records after {after} are missing")));
        }
        Ok(found)
    }

    /// Like [`Self::tail`] for the records that [concern](Record::concerned_stores) one of `stores`, or for all if there are no stores. Also
    /// returns the last sequence number passed, which is `after` only at the end of the ledger.
    ///
    /// # Errors
    /// See [`Self::tail`].
    pub fn tail_of_stores(
        &self,
        stores: &[StoreId],
        after: Seq,
        limit: usize,
    ) -> Result<(Vec<Record>, Seq), LedgerError> {
        if stores.is_empty() {
            let records = self.tail(after, limit)?;
            let upto = records.last().map_or(after, Record::seq);
            return Ok((records, upto));
        }
        let keys = Vec::from_iter(stores.iter().cloned().map(LedgerKey::Store));
        self.records_with(&keys, after, self.applied_seq(), limit)
    }

    /// Returns at most `limit` of the applied records after `after` and up to `upto` that have one of `keys`, and the last sequence
    /// number passed. Does a bounded amount of blocking I/O.
    ///
    /// # Errors
    /// See [`Self::tail`].
    pub fn records_with(
        &self,
        keys: &[LedgerKey],
        after: Seq,
        upto: Seq,
        limit: usize,
    ) -> Result<(Vec<Record>, Seq), LedgerError> {
        let mut scan = LedgerScan::new(keys, after.next().0..upto.next().0, ScanOrder::OldestFirst);
        let mut records = self.scan_ledger(&mut scan, limit)?;
        for _ in 1..MAX_SCAN_STEPS {
            if scan.remaining.is_empty() || scan.indexed > 0 || records.len() > limit / 2 {
                break;
            }
            // The next call reports an error if it persists.
            let Ok(more) = self.scan_ledger(&mut scan, limit - records.len()) else { break };
            records.extend(more);
        }
        Ok((records, Seq(scan.remaining.start - 1)))
    }

    fn dense(&self, after: Seq, upto: Seq, limit: usize) -> Result<Vec<Record>, LedgerError> {
        let mut found = self.movements(after, limit)?;
        let count = dense_len(found.iter().map(Record::seq), after, upto);
        found.truncate(count);
        Ok(found)
    }
}

#[cfg(feature = "planted-bugs")]
impl<H: Host> Replica<H> {
    /// A deliberate bug that the tests must detect: if `after` is the last applied sequence number, returns the ledger records of
    /// log entries that have not been applied yet.
    fn not_committed(&self, after: Seq) -> Option<Vec<Record>> {
        use holdfast_model::{Inventory, codec, planted};
        if after != self.applied_seq() || !planted::is(planted::Bug::FeedBeyondCommitted) {
            return None;
        }
        let look = |at: &crate::storage::applied_state::At| {
            (at.inventory.freeze(), at.last.map_or(0, |last| last.index + 1))
        };
        let (frozen, next) = self.0.state.look(look);
        let mut inventory = Inventory::restore(frozen.chunks()).ok()?;
        let mut found = Vec::new();
        for entry in self.0.files.log.read_blocking(next).ok()? {
            if let openraft::EntryPayload::Normal(proposal) = entry.payload {
                found.extend(inventory.apply(&codec::decode(&proposal.bytes).ok()?).records);
            }
        }
        (!found.is_empty()).then_some(found)
    }
}

/// Counts how many of the leading sequence numbers in `found` are consecutive from `after + 1` and at most `upto`.
fn dense_len(found: impl Iterator<Item = Seq>, after: Seq, upto: Seq) -> usize {
    (after.0 + 1..=upto.0).zip(found).take_while(|(next, seq)| *next == seq.0).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_dense_prefix_ends_at_the_first_gap_or_the_upper_bound() {
        for (found, after, upto, expected) in [
            (&[5, 6, 7][..], 4, 9, 3),
            (&[5, 6, 7], 4, 6, 2),
            (&[5, 7, 8], 4, 9, 1),
            (&[6, 7], 4, 9, 0),
            (&[5], 4, 4, 0),
            (&[], 4, 9, 0),
        ] {
            let seqs = found.iter().copied().map(Seq);
            assert_eq!(
                dense_len(seqs, Seq(after), Seq(upto)),
                expected,
                "{found:?} after {after} up to {upto}"
            );
        }
    }
}
