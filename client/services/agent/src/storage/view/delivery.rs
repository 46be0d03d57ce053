//! Which events of the outbox have been delivered, and which of those the rows show already.
//!
//! An event is *delivered* once the cluster has applied it or stored its dead letter. It is *settled* once the feed has reached
//! whatever it wrote. Until then it stays in local reads, or the number would jump back.
//!
//! An event *waits* if the cluster has refused it and cannot store its dead letter. It leaves local reads like any refused event, but
//! the outbox keeps it. Their number is limited only by the disk, so they are in a table.

use std::collections::{BTreeMap, VecDeque};

use holdfast_api::Epoch;
use rusqlite::params;
use serde::{Deserialize, Serialize};

use super::{View, to_json};
use crate::storage::{Entry, Outbox};

/// The number of unsettled batches that are told apart. Later ones settle together.
const MAX_UNSETTLED_BATCHES: usize = 32;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Delivery {
    /// The history of the cluster in which the events have been delivered.
    pub epoch: Option<Epoch>,
    /// Every event up to this number is delivered, deferred or waiting.
    pub sent_through: u64,
    /// The events that the cluster wants later, each with the time at which it was accepted.
    pub deferred: BTreeMap<u64, i64>,
    /// After a restore, new sales follow this event. It has no meaning once `sent_through` has passed it.
    #[serde(default)]
    pub ahead_through: u64,
    /// The size of the table of waiting events.
    #[serde(default)]
    pub waiting: usize,
    #[serde(default)]
    first_waiting: Option<u64>,
    settled_through: u64,
    /// For each unsettled batch, its last event and its last ledger record.
    unsettled: VecDeque<(u64, u64)>,
}

impl Delivery {
    /// The number of undelivered events, if the outbox ends at `last_number`.
    pub fn backlog(&self, last_number: u64) -> u64 {
        last_number.saturating_sub(self.sent_through) + (self.deferred.len() + self.waiting) as u64
    }

    pub(super) fn is_pending(&self, number: u64) -> bool {
        number > self.settled_through || self.deferred.contains_key(&number)
    }

    /// The last event before the first one that is undelivered.
    pub fn delivered_through(&self) -> u64 {
        let firsts = self.deferred.keys().next().into_iter().chain(&self.first_waiting);
        firsts.map(|first| first - 1).fold(self.sent_through, u64::min)
    }

    /// Records a batch that ended with event `through` and wrote no ledger record after `seq`.
    pub fn advance(&mut self, through: u64, mut seq: u64) {
        self.sent_through = through;
        if self.unsettled.len() == MAX_UNSETTLED_BATCHES {
            seq = self.unsettled.pop_back().map_or(seq, |(_, earlier)| earlier.max(seq));
        }
        self.unsettled.push_back((through, seq));
    }

    /// Notes that the rows have reached `seq`.
    pub(super) fn settle(&mut self, seq: u64) {
        while let Some(&(through, _)) = self.unsettled.front().filter(|(_, wrote)| *wrote <= seq) {
            self.settled_through = self.settled_through.max(through);
            self.unsettled.pop_front();
        }
    }
}

impl View {
    pub fn is_delivered(&self, number: u64) -> bool {
        let delivery = &self.state.delivery;
        let waits =
            || self.connection.prepare_cached("SELECT 1 FROM waiting WHERE number = ?")?.exists([number]);
        number <= delivery.sent_through && !delivery.deferred.contains_key(&number) && waits() == Ok(false)
    }

    /// Whether the rows belong to the cluster's present history, and everything that a restore took from it has been sent again.
    pub fn is_complete(&self) -> bool {
        let delivery = &self.state.delivery;
        delivery.epoch.as_ref().is_some_and(|epoch| self.state.seq_in(epoch).is_some())
            && delivery.sent_through >= delivery.ahead_through
            && delivery.unsettled.front().is_none_or(|(through, _)| *through > delivery.ahead_through)
    }

    /// Records the `progress` of a batch, and its events that are still undelivered. If the disk is full, those that should wait are
    /// deferred, which needs only memory.
    pub fn note_sent(
        &mut self,
        mut deferred: Vec<(u64, i64)>,
        waiting: &[u64],
        now_ms: i64,
        progress: impl FnOnce(&mut Delivery),
    ) {
        let sql = "INSERT OR IGNORE INTO waiting SELECT value, ? FROM json_each(?)";
        if !waiting.is_empty() && self.change_waiting(sql, params![now_ms, to_json(&waiting)]).is_err() {
            deferred.extend(waiting.iter().map(|&number| (number, now_ms)));
        }
        self.note(|state| {
            progress(&mut state.delivery);
            state.delivery.deferred.extend(deferred);
        });
    }

    /// Reads an undelivered event from the outbox, or else from its second copy.
    pub fn undelivered(&self, outbox: &mut Outbox, number: u64) -> Option<Entry> {
        let entry = outbox.read(number - 1, 1).ok().or_else(|| self.copies(number - 1, 1).ok())?.pop();
        entry.filter(|entry| entry.number == number)
    }

    pub fn remove_waiting(&mut self, numbers: &[u64]) -> rusqlite::Result<()> {
        let sql = "DELETE FROM waiting WHERE number <= ? OR number IN (SELECT value FROM json_each(?))";
        self.change_waiting(sql, (self.state.pruned_through, to_json(&numbers)))
    }

    fn change_waiting(&mut self, sql: &str, params: impl rusqlite::Params) -> rusqlite::Result<()> {
        self.write(|view| {
            view.connection.execute(sql, params)?;
            let (delivery, totals) = (&mut view.state.delivery, "SELECT count(*), min(number) FROM waiting");
            (delivery.waiting, delivery.first_waiting) =
                view.connection.query_row(totals, [], |row| row.try_into())?;
            Ok(())
        })
    }

    /// Up to `limit` waiting events after number `after`, each with the time at which it was first refused.
    pub fn waiting(&self, after: u64, limit: usize) -> rusqlite::Result<BTreeMap<u64, i64>> {
        let sql = "SELECT number, failed_ms FROM waiting WHERE number > ? ORDER BY number LIMIT ?";
        self.connection.prepare_cached(sql)?.query_map((after, limit), |row| row.try_into())?.collect()
    }

    /// Visits the events that are pending or waiting, and tells of each whether it waits.
    pub fn visit_unsettled(&self, mut visit: impl FnMut(Entry, bool)) -> rusqlite::Result<()> {
        let mut select = self
            .connection
            .prepare_cached("SELECT *, number IN (SELECT number FROM waiting) AS waits FROM events")?;
        let mut rows = select.query([])?;
        while let Some(row) = rows.next()? {
            let waits = row.get("waits")?;
            if waits || self.state.delivery.is_pending(row.get(0)?) {
                visit(Entry::from_row(row)?, waits);
            }
        }
        Ok(())
    }

    /// Starts delivery anew after event `kept_through`, because the cluster has another history. What was delivered before counts
    /// as settled: only the cluster can tell which of it the new rows include.
    pub fn rewind(&mut self, epoch: Epoch, kept_through: u64) {
        self.note(|state| {
            let old = &state.delivery;
            state.delivery = Delivery {
                epoch: Some(epoch),
                sent_through: kept_through,
                waiting: old.waiting,
                first_waiting: old.first_waiting,
                ahead_through: old.ahead_through.max(old.sent_through),
                settled_through: old.settled_through.max(old.sent_through).max(kept_through),
                ..Delivery::default()
            };
        });
        // The events that are sent again are kept for the full time again.
        if let Err(error) =
            self.connection.execute("DELETE FROM deliveries WHERE through > ?", [kept_through])
        {
            tracing::debug!(%error, "the events that are sent again keep their first time of delivery");
        }
    }

    /// Deletes what delivery has made needless, and notes the time of the latest deliveries. Returns the last event that was
    /// delivered before `keep_from_ms`, which the outbox may prune.
    pub fn tidy(&mut self, now_ms: i64, keep_from_ms: i64) -> rusqlite::Result<u64> {
        self.write(|view| {
            let (connection, delivery) = (&view.connection, &view.state.delivery);
            let delivered = delivery.delivered_through().min(view.state.derived_through);
            let deferred = to_json(&delivery.deferred.keys().collect::<Vec<_>>());
            let settled = "number <= ? AND number NOT IN (SELECT value FROM json_each(?))";
            let sql = format!("DELETE FROM pending WHERE {settled}");
            connection.execute(&sql, params![delivery.settled_through, deferred])?;
            let sql =
                format!("DELETE FROM events WHERE {settled} AND number NOT IN (SELECT number FROM waiting)");
            connection
                .execute(&sql, params![delivery.settled_through.min(delivery.sent_through), deferred])?;
            connection.execute("DELETE FROM voids WHERE number <= ?", [view.state.pruned_through])?;
            connection.execute("DELETE FROM further_voids WHERE number <= ?", [view.state.pruned_through])?;
            connection.execute("DELETE FROM deliveries WHERE through < ?", [view.state.pruned_through])?;
            connection
                .execute("INSERT OR IGNORE INTO deliveries VALUES (?, ?)", params![delivered, now_ms])?;
            let sql = "SELECT coalesce(max(through), 0) FROM deliveries WHERE at_ms < ?";
            Ok(connection.query_row(sql, [keep_from_ms], |row| row.get::<_, u64>(0))?.min(delivered))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_is_pending_until_the_feed_reaches_its_batch() {
        let mut delivery = Delivery::default();
        delivery.advance(2, 50);
        // Only dead letters, which write no record.
        delivery.advance(3, 0);
        delivery.deferred.insert(1, 0);
        delivery.settle(49);
        assert_eq!([1, 2, 3, 4].map(|number| delivery.is_pending(number)), [true; 4]);
        delivery.settle(50);
        assert_eq!([1, 2, 3, 4].map(|number| delivery.is_pending(number)), [true, false, false, true]);
        assert_eq!((delivery.backlog(4), delivery.delivered_through()), (2, 0));
    }

    #[test]
    fn an_event_is_pruned_only_after_it_has_been_delivered_for_the_whole_time() {
        let dir = tempfile::tempdir().unwrap();
        let mut view = View::open(&dir.path().join("view.db")).unwrap();
        view.note(|state| state.derived_through = 9);
        view.note(|state| state.delivery.advance(4, 0));
        assert_eq!(view.tidy(100, 30).unwrap(), 0);
        view.note(|state| state.delivery.advance(7, 0));
        assert_eq!(view.tidy(150, 80).unwrap(), 0);
        assert_eq!(view.tidy(200, 130).unwrap(), 4);
        // After a restore of the cluster, nothing is pruned until it has been sent again.
        view.rewind(serde_json::from_str("\"abc\"").unwrap(), 0);
        assert_eq!(view.tidy(900, 830).unwrap(), 0);
    }
}
