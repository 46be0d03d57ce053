//! The counts that the feed has shown since the rows were loaded. They absorb late events, and a pending void withdraws one.

use holdfast_api::Movement;
use holdfast_report::CountLog;
use holdfast_sdk::model::{MAX_CLOCK_STEP_MS, UtcMillis};
use rusqlite::{OptionalExtension, params};
use serde::{Deserialize, Serialize};

use super::{View, from_json, to_json};

/// Only the void of a row's latest count changes its balance, so this allows for that many voids in a row.
const KEPT_COUNTS: usize = 4;

#[derive(Default, Serialize, Deserialize)]
pub(super) struct BookedCounts {
    log: CountLog,
    /// The event ids of those counts, with their movements.
    events: Vec<(String, u64)>,
}

impl BookedCounts {
    pub fn seq_of(&self, event_id: &str) -> Option<u64> {
        self.events.iter().find(|(id, _)| id == event_id).map(|(_, seq)| *seq)
    }

    /// Takes out an event's count, if it is booked, and returns the change to on hand.
    pub fn withdraw(&mut self, event_id: &str) -> Option<i64> {
        let seq = self.seq_of(event_id)?;
        let qty = self.log.counts().last().filter(|last| last.seq == seq).map_or(0, |last| -last.difference);
        self.log.withdraw(seq, qty, |_, _| {});
        Some(qty)
    }

    pub fn latest_ms(&self) -> Option<i64> {
        self.log.counts().last().map(|last| last.at.0)
    }
}

impl View {
    pub(super) fn booked_counts(&self, item: &str) -> rusqlite::Result<BookedCounts> {
        let mut select = self.connection.prepare_cached("SELECT json FROM count_logs WHERE item = ?")?;
        Ok(select.query_row([item], |row| from_json(row, 0)).optional()?.unwrap_or_default())
    }

    /// Takes in a count, a withdrawal, or the correction for a change at `changed_at`.
    pub(super) fn note_count(
        &self,
        item: &str,
        movement: &Movement,
        changed_at: Option<UtcMillis>,
    ) -> rusqlite::Result<()> {
        let mut booked = self.booked_counts(item)?;
        booked.log.add(movement, changed_at, |_, _| {});
        if booked.log.counts().len() > KEPT_COUNTS {
            booked.log.forget(0);
        }
        booked.events.extend(movement.event_id.clone().map(|id| (id, movement.seq)));
        booked.events.retain(|(_, seq)| booked.log.counts().iter().any(|count| count.seq == *seq));
        self.connection
            .prepare_cached("REPLACE INTO count_logs VALUES (?, ?)")?
            .execute([item, &to_json(&booked)])?;
        if movement.withdraws_count() {
            self.connection.execute("DELETE FROM counts WHERE item = ?", [item])?;
        }
        let Some(at_ms) = booked.latest_ms() else { return Ok(()) };
        let sql =
            "INSERT INTO counts VALUES (?1, ?2) ON CONFLICT DO UPDATE SET occurred_ms = max(occurred_ms, ?2)";
        self.connection.prepare_cached(sql)?.execute(params![item, at_ms]).map(drop)
    }

    /// Dates the counts that a wrong clock has put into the future at `now_ms`, so that they do not absorb the next sales.
    pub fn redate_future_counts(&self, now_ms: i64) -> rusqlite::Result<()> {
        let sql = "UPDATE counts SET occurred_ms = ?1 WHERE occurred_ms > ?1 + ?2";
        self.connection.execute(sql, [now_ms, MAX_CLOCK_STEP_MS]).map(drop)
    }

    /// When the item was last counted.
    pub(super) fn counted_ms(&self, item: &str) -> rusqlite::Result<Option<i64>> {
        let mut select = self.connection.prepare_cached("SELECT occurred_ms FROM counts WHERE item = ?")?;
        select.query_row([item], |row| row.get(0)).optional()
    }
}
