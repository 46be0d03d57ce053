//! Holds feed records back until their log entry is whole, so that the view never shows half of a transfer, an order or an atomic
//! batch. The follower uses it.
//!
//! The feed does not mark the end of an entry, and the network may split one anywhere. Two things prove an end: the records of an
//! entry share one timestamp, and the cluster's sequence number is always that of an entry's last record.

use crate::view::FeedRecord;

/// The records that were received but not applied, in order.
#[derive(Default)]
pub struct PendingRecords(Vec<FeedRecord>);

impl PendingRecords {
    /// Appends the records of a chunk of the feed.
    ///
    /// # Errors
    /// Returns the chunk's first error. The records before it are kept.
    pub fn extend<E>(&mut self, chunk: Vec<Result<FeedRecord, E>>) -> Result<(), E> {
        for record in chunk {
            self.0.push(record?);
        }
        Ok(())
    }

    /// The sequence number of the newest record, if there is any.
    pub fn last_seq(&self) -> Option<u64> {
        self.0.last().map(|record| record.seq)
    }

    /// Removes the records up to `seq`, which must be the end of an entry.
    pub fn take_through(&mut self, seq: u64) -> Vec<FeedRecord> {
        let count = self.0.partition_point(|record| record.seq <= seq);
        self.0.drain(..count).collect()
    }

    /// Removes the records whose entries are known to be whole. `entry_end` is any sequence number that the cluster has reported.
    pub fn take_whole_entries(&mut self, entry_end: u64) -> Vec<FeedRecord> {
        let Some(newest) = self.0.last() else { return Vec::new() };
        let end = self.0.iter().rfind(|record| record.seq == entry_end || record.at_ms != newest.at_ms);
        end.map(|record| record.seq).map_or_else(Vec::new, |seq| self.take_through(seq))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(seq: u64, at_ms: i64) -> FeedRecord {
        FeedRecord { seq, at_ms, movement: None, incoming: None }
    }

    fn receive(pending: &mut PendingRecords, records: &[(u64, i64)]) {
        pending.extend::<()>(records.iter().map(|&(seq, at_ms)| Ok(record(seq, at_ms))).collect()).unwrap();
    }

    fn take(pending: &mut PendingRecords, entry_end: u64) -> Vec<u64> {
        pending.take_whole_entries(entry_end).iter().map(|record| record.seq).collect()
    }

    #[test]
    fn a_later_timestamp_ends_an_entry() {
        let mut pending = PendingRecords::default();
        receive(&mut pending, &[(1, 10), (2, 10)]);
        assert!(take(&mut pending, 0).is_empty());
        receive(&mut pending, &[(3, 10), (4, 11), (5, 12)]);
        assert_eq!((take(&mut pending, 0), pending.last_seq()), (vec![1, 2, 3, 4], Some(5)));
    }

    #[test]
    fn the_sequence_number_of_the_cluster_ends_an_entry_only_once_it_is_reached() {
        let mut pending = PendingRecords::default();
        receive(&mut pending, &[(1, 10), (2, 10)]);
        assert!(take(&mut pending, 3).is_empty());
        receive(&mut pending, &[(3, 10), (4, 10)]);
        assert_eq!(take(&mut pending, 3), [1, 2, 3]);
        assert_eq!((take(&mut pending, 4), pending.last_seq()), (vec![4], None));
    }

    #[test]
    fn the_records_before_an_error_are_kept() {
        let mut pending = PendingRecords::default();
        assert_eq!(pending.extend(vec![Ok(record(1, 10)), Err("lost"), Ok(record(2, 10))]), Err("lost"));
        assert_eq!(pending.last_seq(), Some(1));
    }
}
