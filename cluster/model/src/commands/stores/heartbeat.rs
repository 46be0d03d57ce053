//! Records how far a store's events have been delivered, and what its agent reports. This decides when the store becomes silent.
//!
//! See `monitors` for silence. *Write-back* is the agent writing Holdfast's balances to the store's till.

use crate::commands::prelude::*;
use crate::tables::monitors::{Monitor, TaggedMonitor};
use crate::{
    AgentReport, ClusterTime, DeadLetterId, Heartbeat, Liveness, MAX_CLOSED_NOTICES, MAX_LISTED_DIFFERENCES,
    MAX_MONITORED_STORES, UNEXPLAINED_STOCK, WRITE_BACK_PAUSED,
};

/// A store stops being reported as having several agents once they have not alternated for `silent_after_ms`, or at most this long.
const MAX_ALTERNATION_MS: u64 = 60_000;

/// The number of past silences that a store keeps.
const KEPT_SILENCES: usize = 10;

/// The number of senders that a store keeps. More agents than this could take turns unnoticed.
const KEPT_AGENTS: usize = 4;

pub struct RecordHeartbeat<'a> {
    pub heartbeat: &'a Heartbeat,
    /// How far the sender has delivered its events, in its own terms.
    pub checkpoint: Option<&'a Reference>,
    /// What needs an operator in the store.
    pub warning: Option<&'a Reference>,
    pub agent_report: Option<&'a AgentReport>,
    /// The write-back notices to close, because their cause is resolved.
    pub closed_notices: &'a [DeadLetterId],
}

impl<'a> Handler<'a> for RecordHeartbeat<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            idempotent: true,
            allows_till_role: self.closed_notices.is_empty(),
            ..Properties::new(Role::Stock, Target::Store(&self.heartbeat.store))
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, _: &Context<'_>) -> Decision {
        state.check_store(&self.heartbeat.store, None)?;
        let Heartbeat { store, backlog, silent_after_ms, .. } = self.heartbeat;
        let now = state.clock.now;
        let (now_utc, _) = state.clock.utc();
        let old = state.monitors.get(store).cloned();
        if old.is_none() {
            if state.monitors.all().len() as u64 >= MAX_MONITORED_STORES {
                return Err(Refusal::MonitoringFull);
            }
            state.store_spellings.insert(store);
        }
        let excused_until = old.as_ref().map_or(ClusterTime(0), |old| old.excused_until);
        let tagged = self.tagged_after(old.as_ref().map(|old| &old.tagged), now_utc);
        let closed = self.closed_notices.iter().take(MAX_CLOSED_NOTICES).copied();
        step.notices.extend(closed.filter(|&id| state.is_notice_of_write_back(store, id)).map(Notice::Close));
        let old = old.map(|old| old.liveness);
        let mut liveness = Liveness {
            complete_through: self.heartbeat.complete_through.min(now_utc),
            backlog: *backlog,
            silent_after_ms: *silent_after_ms,
            heard_at: now_utc,
            silent_since: old.as_ref().and_then(|old| old.silent_since),
            alternated_at: old.as_ref().and_then(|old| old.alternated_at),
            agents: old.as_ref().map_or_default(|old| old.agents.clone()),
            silences: old.map_or_default(|old| old.silences),
        };
        note_agent(&mut liveness, self.heartbeat.agent.as_ref());
        // The store becomes silent `silent_after_ms` after `complete_through`, and live again only when it has no backlog.
        let left_ms = silent_after_ms.saturating_sub(now_utc.0.abs_diff(liveness.complete_through.0));
        let deadline = now.plus(left_ms).max(excused_until);
        match liveness.silent_since {
            Some(since) if left_ms > 0 && *backlog == 0 => {
                liveness.silent_since = None;
                push_bounded(&mut liveness.silences, (since, now_utc), KEPT_SILENCES);
            }
            None if deadline <= now => liveness.silent_since = Some(now_utc),
            Some(_) | None => {}
        }
        state.set_monitor(store, Some(Monitor { liveness, deadline, excused_until, tagged }));
        Ok(Success::applied(Outcome::Store(Box::new(state.store(store)))))
    }
}

impl RecordHeartbeat<'_> {
    /// Merges this heartbeat into the monitor's `old` optional fields. `agrees_since` starts at the first comparison of the till's stock
    /// that finds no difference, and is cleared by one that finds any.
    fn tagged_after(&self, old: Option<&TaggedMonitor>, now: UtcMillis) -> TaggedMonitor {
        let mut agent_report = self.agent_report.cloned().map(Box::new);
        let mut agrees_since = old.and_then(|old| old.agrees_since);
        if let Some(report) = &mut agent_report {
            report.largest.truncate(MAX_LISTED_DIFFERENCES);
            if report.compared_rows.is_some() {
                agrees_since = agrees_since.or(Some(now)).filter(|_| report.differing_rows == 0);
            }
        }
        TaggedMonitor {
            checkpoint: self.checkpoint.cloned().or_else(|| old?.checkpoint.clone()),
            warning: self.warning.cloned(),
            agent_report,
            agrees_since,
            is_write_back_paused: old.is_some_and(|old| old.is_write_back_paused),
        }
    }
}

impl Inventory {
    /// Whether letter `id` is a write-back notice of `store`. A heartbeat may close only those, so that it cannot hide a failed event.
    fn is_notice_of_write_back(&self, store: &StoreId, id: DeadLetterId) -> bool {
        self.letters.find(id.uuid()).map(|ix| self.letters.get(ix)).is_some_and(|letter| {
            letter.store == *store
                && [UNEXPLAINED_STOCK, WRITE_BACK_PAUSED].contains(&letter.summary().cause.as_str())
        })
    }
}

/// Records a heartbeat's sender, to detect two agents that run for one store. Senders A, B are only a restart, but A, B, A shows that both
/// are running, and sets `alternated_at`.
fn note_agent(liveness: &mut Liveness, agent: Option<&Reference>) {
    let (now, window_ms) = (liveness.heard_at, liveness.silent_after_ms.min(MAX_ALTERNATION_MS));
    liveness.alternated_at.take_if(|at| now.0.abs_diff(at.0) > window_ms);
    let Some(agent) = agent else { return };
    if let Some(position) = liveness.agents.iter().position(|(known, _)| known == agent) {
        liveness.agents.remove(position);
        let has_other_sent_since = position < liveness.agents.len();
        if has_other_sent_since {
            liveness.alternated_at = Some(now);
        }
    }
    push_bounded(&mut liveness.agents, (agent.clone(), now), KEPT_AGENTS);
}

/// Appends `value`, and drops the oldest elements beyond `limit`.
fn push_bounded<T>(list: &mut Vec<T>, value: T, limit: usize) {
    list.push(value);
    list.drain(..list.len().saturating_sub(limit));
}
