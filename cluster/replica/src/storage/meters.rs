//! The replica's metrics, which the node exports to operators. They never influence behaviour, and durations use the machine's
//! real clock even under simulation.

use std::collections::{BTreeMap, HashMap};
use std::mem::discriminant;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use holdfast_metrics::{Histogram, SIZES};
use holdfast_model::{Refusal, Reply, RowKey, Source};
use parking_lot::Mutex;

use crate::host::network::Channel;
use crate::types::NodeId;

/// How many stock rows keep their rejection counts when the map is pruned. Pruning runs at twice this size, which is enough to
/// find the rows that are rejected most often.
const REFUSED_ROWS: usize = 1024;

/// The counters and histograms of one member.
pub struct Meters {
    /// The number of commands that this member proposed and that were then applied.
    pub applied_here: AtomicU64,
    /// The number of commands that were retried because this member could not append them to the log: it was not the leader, or
    /// could not be sure that it was.
    pub not_handed: AtomicU64,
    /// The number of commands that this member proposed without learning whether they were committed.
    pub unknown: AtomicU64,
    /// The number of commands that this member refused as the leader without a log entry.
    pub unlogged: AtomicU64,
    /// The number of commands in all applied entries, whichever member proposed them.
    pub commands: AtomicU64,
    /// The number of leader changes that this member has observed.
    pub leader_changes: AtomicU64,
    /// The distribution of the number of commands per log entry.
    pub entry_commands: Histogram,
    /// The time from proposing an entry to applying it, measured on the leader.
    pub commit: Histogram,
    /// The time to apply an entry, including its ledger writes.
    pub apply: Histogram,
    round_trips: Mutex<BTreeMap<(NodeId, Channel), Arc<Histogram>>>,
    refused: Mutex<RefusalCounts>,
}

#[derive(Default)]
struct RefusalCounts {
    /// For each `Refusal` variant, the first rejection of that kind and the total count.
    kinds: Vec<(Refusal, u64)>,
    rows: HashMap<RowKey, u64>,
    /// An upper bound on the rejection count of any stock row that has been evicted from `rows` to limit its size.
    dropped: u64,
}

impl Default for Meters {
    fn default() -> Self {
        Self {
            applied_here: AtomicU64::new(0),
            not_handed: AtomicU64::new(0),
            unknown: AtomicU64::new(0),
            unlogged: AtomicU64::new(0),
            commands: AtomicU64::new(0),
            leader_changes: AtomicU64::new(0),
            entry_commands: Histogram::new(SIZES),
            commit: Histogram::of_times(),
            apply: Histogram::of_times(),
            round_trips: Mutex::default(),
            refused: Mutex::default(),
        }
    }
}

impl Meters {
    /// Counts the refusals that this member returns to a caller. An aborted atomic batch counts only the commands that caused the
    /// abort, and neither its marker nor the commands that were undone.
    pub(crate) fn count_refusals(&self, replies: &[Reply]) {
        let refusals = || {
            let all = replies.iter().filter_map(|reply| reply.result.as_ref().err());
            all.filter(|refusal| !matches!(refusal, Refusal::BatchAborted))
        };
        if refusals().next().is_none() {
            return;
        }
        let mut refused = self.refused.lock();
        refusals().for_each(|refusal| refused.add(refusal));
    }

    /// Returns the RPC latency histogram for a peer and channel, creating it on first use.
    pub(crate) fn round_trips_to(&self, peer: NodeId, channel: Channel) -> Arc<Histogram> {
        let new = || Arc::new(Histogram::of_times());
        self.round_trips.lock().entry((peer, channel)).or_insert_with(new).clone()
    }

    /// Returns the latency histograms of completed RPCs, by peer and channel name.
    #[must_use]
    pub fn round_trips(&self) -> Vec<(NodeId, &'static str, Arc<Histogram>)> {
        let name = |channel| match channel {
            Channel::Entries => "entries",
            Channel::Control => "control",
            Channel::Bulk => "bulk",
            Channel::Report => "report",
        };
        let calls = self.round_trips.lock();
        calls.iter().map(|((peer, channel), times)| (*peer, name(*channel), times.clone())).collect()
    }

    /// Returns one example and a count for each kind of refusal that this member has returned as the leader since it started.
    #[must_use]
    pub fn refusals(&self) -> Vec<(Refusal, u64)> {
        self.refused.lock().kinds.clone()
    }

    /// Returns up to `limit` rows with the most insufficient-stock rejections since this member started, highest count first.
    #[must_use]
    pub fn most_refused(&self, limit: usize) -> Vec<(RowKey, u64)> {
        let mut rows: Vec<(RowKey, u64)> =
            self.refused.lock().rows.iter().map(|(row, count)| (row.clone(), *count)).collect();
        rows.sort_by(|one, other| other.1.cmp(&one.1).then_with(|| one.0.cmp(&other.0)));
        rows.truncate(limit);
        rows
    }
}

/// Whether two refusals are counted together. Fulfillments, refunds and returns share a variant, but not an error code.
fn is_same_kind(one: &Refusal, other: &Refusal) -> bool {
    match (one, other) {
        (Refusal::PartExists { part: one }, Refusal::PartExists { part: other }) => {
            discriminant(one) == discriminant(other)
        }
        _ => discriminant(one) == discriminant(other),
    }
}

impl RefusalCounts {
    fn add(&mut self, refusal: &Refusal) {
        match self.kinds.iter_mut().find(|(kind, _)| is_same_kind(kind, refusal)) {
            Some((_, count)) => *count += 1,
            None => self.kinds.push((refusal.clone(), 1)),
        }
        match refusal {
            Refusal::InsufficientStock { lines, .. } => lines.iter().for_each(|line| self.add_row(&line.row)),
            Refusal::Unsourced { lines, .. } => {
                for line in lines {
                    // A line that names a group has no row.
                    if let Source::Store(store) = &line.source {
                        self.add_row(&RowKey { store: store.clone(), item: line.item.clone() });
                    }
                }
            }
            _ => {}
        }
    }

    /// Counts an insufficient-stock rejection for a stock row. An untracked row starts from the highest count evicted so far, so no
    /// row is undercounted and frequently rejected rows survive eviction.
    fn add_row(&mut self, row: &RowKey) {
        if let Some(count) = self.rows.get_mut(row) {
            *count += 1;
            return;
        }
        if self.rows.len() >= 2 * REFUSED_ROWS {
            self.drop_rows();
        }
        self.rows.insert(row.clone(), self.dropped + 1);
    }

    /// Evicts every stock row whose rejection count is at or below the median, to bound the size of the map.
    fn drop_rows(&mut self) {
        let mut counts: Vec<u64> = self.rows.values().copied().collect();
        let (_, most, _) = counts.select_nth_unstable(REFUSED_ROWS);
        self.dropped = *most;
        self.rows.retain(|_, count| *count > self.dropped);
    }
}

#[cfg(test)]
mod tests {
    use holdfast_model::{Seq, ShortLine};

    use super::*;

    fn row(item: usize) -> RowKey {
        RowKey { store: "S1".parse().unwrap(), item: format!("I{item}").parse().unwrap() }
    }

    fn short_of(items: impl IntoIterator<Item = usize>) -> Vec<Reply> {
        let line = |item| ShortLine { row: row(item), requested: 2, available: 1 };
        let refused = |item| Reply {
            result: Err(Refusal::InsufficientStock { lines: vec![line(item)], omitted: 0 }),
            seq: Seq(0),
            replayed: false,
        };
        items.into_iter().map(refused).collect()
    }

    #[test]
    fn an_aborted_batch_counts_only_the_command_that_was_refused() {
        let mut replies = short_of([7]);
        let aborted = Reply { result: Err(Refusal::BatchAborted), seq: Seq(0), replayed: false };
        replies.splice(..0, [aborted.clone(), aborted]);
        let meters = Meters::default();
        meters.count_refusals(&replies);
        assert!(matches!(meters.refusals()[..], [(Refusal::InsufficientStock { .. }, 1)]));
    }

    #[test]
    fn the_most_refused_row_is_reported_when_there_are_more_rows_than_counters() {
        let meters = Meters::default();
        for round in 0..4 {
            meters.count_refusals(&short_of(std::iter::repeat_n(7, 50)));
            meters
                .count_refusals(&short_of((0..REFUSED_ROWS).map(|item| 1000 + item + round * REFUSED_ROWS)));
        }
        let most = meters.most_refused(2);
        assert_eq!(most[0].0, row(7));
        assert!(most[0].1 >= 200 && most[0].1 > most[1].1, "{most:?}");
        assert!(meters.refused.lock().rows.len() <= 2 * REFUSED_ROWS);
        let refusals = meters.refusals();
        assert_eq!(refusals.len(), 1);
        assert_eq!(refusals[0].1, 4 * (50 + REFUSED_ROWS as u64));
    }
}
