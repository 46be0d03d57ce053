//! Which events of the outbox are voided. A void stands unless it is voided itself, in any order of arrival.

use rusqlite::params;

use super::{Report, View};
use crate::storage::{Entry, Outbox};

/// The cluster refuses a longer chain of voids.
const MAX_VOID_CHAIN: usize = 16;

/// An event that a void has taken back or reinstated.
pub(super) struct Target {
    pub event_id: String,
    pub report: Report,
    pub is_voided: bool,
}

impl Outbox {
    /// The first event with the id that `void` names, and the one that the till means. They differ if it has reused the id, as a
    /// reinstalled till does. A later event with the same time is only an edit of the first.
    pub fn uses_voided_by(&mut self, void: &Entry) -> Option<[Entry; 2]> {
        let voided = Report::of(&void.body).filter(|_| void.fault.is_none())?.voids_event_id?;
        let (first, last) = (self.find(voided.as_str())?, self.find_last(voided.as_str(), void.number)?);
        let time = |entry: &Entry| Report::of(&entry.body).map(|report| report.occurred_at.get());
        let meant = if time(&first) == time(&last) { first.clone() } else { last };
        Some([first, meant])
    }
}

impl View {
    pub(super) fn is_voided(&self, event_id: &str, outbox: &mut Outbox) -> rusqlite::Result<bool> {
        self.has_void(event_id, outbox, MAX_VOID_CHAIN)
    }

    /// Whether a void stands against an event, following voids of voids for `depth` steps.
    fn has_void(&self, event_id: &str, outbox: &mut Outbox, depth: usize) -> rusqlite::Result<bool> {
        let sql = "SELECT number FROM voids WHERE event_id = ?1 UNION ALL SELECT number FROM further_voids WHERE event_id = ?1";
        let numbers: Vec<u64> = self
            .connection
            .prepare_cached(sql)?
            .query_map([event_id], |row| row.get(0))?
            .collect::<Result<_, _>>()?;
        for number in numbers {
            match outbox.read(number - 1, 1).unwrap_or_default().pop() {
                Some(void) if depth > 0 && self.has_void(&void.event_id, outbox, depth - 1)? => {}
                _ => return Ok(true),
            }
        }
        Ok(false)
    }

    /// Records a void of the event `voided`. Returns the event at the end of its chain, if that has arrived and is affected.
    pub(super) fn add_void(
        &self,
        void: &Entry,
        voided: &str,
        outbox: &mut Outbox,
    ) -> rusqlite::Result<Option<Target>> {
        if outbox.uses_voided_by(void).is_some_and(|[first, meant]| first != meant) {
            return Ok(None);
        }
        let Some((event_id, report)) = end_of_chain(void, voided, outbox) else { return Ok(None) };
        let was_voided = self.is_voided(&event_id, outbox)?;
        let link = params![voided, void.number];
        if self.connection.execute("INSERT OR IGNORE INTO voids VALUES (?, ?)", link)? == 0 {
            self.connection.execute("INSERT OR IGNORE INTO further_voids VALUES (?, ?)", link)?;
        }
        let is_voided = self.is_voided(&event_id, outbox)?;
        Ok(report.filter(|_| is_voided != was_voided).map(|report| Target { event_id, report, is_voided }))
    }
}

/// Follows a report to the first that is no void, and tells whether that one is booked (1) or taken back (-1).
pub(super) fn voided_goods(mut report: Report, outbox: &mut Outbox) -> Option<(Report, i64)> {
    let mut sign = 1;
    for _ in 0..=MAX_VOID_CHAIN {
        let Some(voided) = &report.voids_event_id else { return Some((report, sign)) };
        report = Report::of(&outbox.find(voided.as_str())?.body)?;
        sign = -sign;
    }
    None
}

/// The first event from `voided` on that is not a void, with its report if it has arrived. `None` if the cluster refuses the chain.
fn end_of_chain(void: &Entry, voided: &str, outbox: &mut Outbox) -> Option<(String, Option<Report>)> {
    let mut event_id = voided.to_owned();
    for _ in 0..MAX_VOID_CHAIN {
        if event_id == void.event_id {
            break;
        }
        let entry =
            outbox.find(&event_id).filter(|entry| entry.number < void.number && entry.fault.is_none());
        let report = entry.and_then(|entry| Report::of(&entry.body));
        match report.as_ref().and_then(|report| report.voids_event_id.as_ref()) {
            Some(next) => event_id = next.to_string(),
            None => return Some((event_id, report)),
        }
    }
    None
}
