//! Decides which stores are silent, and keeps what their agents report.
//!
//! Nothing here writes to the ledger: released consumers know two kinds of record, and silence concerns neither a row nor an order.
//! A store's monitor keeps its latest silences instead.

use crate::commands::booking::notices::Notice;
use crate::commands::{Decision, Step, Success};
use crate::tables::monitors::{Monitor, TaggedMonitor};
use crate::{
    ClusterTime, DeadLetterId, Heartbeat, Inventory, Liveness, MAX_CLOSED_NOTICES, MAX_LISTED_DIFFERENCES,
    MAX_MONITORED_STORES, Outcome, Reference, Refusal, StoreId, TaggedOptions, UNEXPLAINED_STOCK, UtcMillis,
    WRITE_BACK_PAUSED,
};

/// While a store is live, the leader proposes an entry every second. A longer gap than this means that the cluster was unavailable.
const OUTAGE_MS: u64 = 2000;
/// After an outage of the cluster, a store gets its limit anew to reconnect and deliver its backlog, but at most this long.
const MAX_GRACE_MS: u64 = 300_000;
/// Several agents count as one again when their heartbeats have not alternated for the store's limit, or at most this long.
const MAX_ALTERNATION_MS: u64 = 60_000;
/// The number of past silences that a store keeps.
const KEPT_SILENCES: usize = 10;
/// The number of senders that a store keeps. More agents than this could take turns unnoticed.
const KEPT_AGENTS: usize = 4;

impl Inventory {
    pub(crate) fn heartbeat(
        &mut self,
        step: &mut Step,
        heartbeat: &Heartbeat,
        options: &TaggedOptions,
    ) -> Decision {
        let Heartbeat { store, backlog, silent_after_ms, .. } = heartbeat;
        let (now, (now_utc, _)) = (self.clock.now, self.clock.utc());
        let old = self.monitors.get(store).cloned();
        if old.is_none() && self.monitors.all().len() as u64 >= MAX_MONITORED_STORES {
            return Err(Refusal::MonitoringFull);
        }
        if old.is_none() {
            self.store_spellings.insert(store);
        }
        let excused_until = old.as_ref().map_or(ClusterTime(0), |old| old.excused_until);
        let tagged = tagged_after(old.as_ref().map(|old| &old.tagged), options, now_utc);
        let closed = options.closed_notices.iter().take(MAX_CLOSED_NOTICES).copied();
        step.notices.extend(closed.filter(|&id| self.is_notice_of_write_back(store, id)).map(Notice::Close));
        let old = old.map(|old| old.liveness);
        let mut liveness = Liveness {
            complete_through: heartbeat.complete_through.min(now_utc),
            backlog: *backlog,
            silent_after_ms: *silent_after_ms,
            heard_at: now_utc,
            silent_since: old.as_ref().and_then(|old| old.silent_since),
            alternated_at: old.as_ref().and_then(|old| old.alternated_at),
            agents: old.as_ref().map_or_default(|old| old.agents.clone()),
            silences: old.map_or_default(|old| old.silences),
        };
        note_agent(&mut liveness, heartbeat.agent.as_ref());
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
        self.set_monitor(store, Some(Monitor { liveness, deadline, excused_until, tagged }));
        Ok(Success::applied(Outcome::Store(Box::new(self.store(store)))))
    }

    /// A store may close only these of its letters, so that it cannot hide a failed event.
    fn is_notice_of_write_back(&self, store: &StoreId, id: DeadLetterId) -> bool {
        self.letters.find(id.uuid()).map(|ix| self.letters.get(ix)).is_some_and(|letter| {
            letter.store == *store
                && [UNEXPLAINED_STOCK, WRITE_BACK_PAUSED].contains(&letter.summary().cause.as_str())
        })
    }

    pub(crate) fn pause_write_back(&mut self, store: &StoreId, paused: bool) -> Success {
        if let Some(mut monitor) = self.monitors.get(store).cloned() {
            monitor.tagged.is_write_back_paused = paused;
            self.set_monitor(store, Some(monitor));
        }
        Success::applied(Outcome::Store(Box::new(self.store(store))))
    }

    pub(crate) fn stop_monitoring(&mut self, store: &StoreId) -> Decision {
        self.set_monitor(store, None);
        if self.stores.find(store.as_str()).is_none() {
            self.store_spellings.remove(store);
        }
        Ok(Success::applied(Outcome::Store(Box::new(self.store(store)))))
    }

    /// Marks the stores that are past their deadline as silent. `gap_ms` is the wall-clock time since the previous entry.
    #[inline]
    pub(crate) fn sweep_monitors(&mut self, gap_ms: u64) {
        if gap_ms > OUTAGE_MS && self.monitors.next_due().is_some() {
            self.excuse_live_stores();
        }
        while let Some((_, store)) = self.monitors.next_due().filter(|(due, _)| *due <= self.clock.now) {
            let store = store.clone();
            let mut monitor = self.monitors.get(&store).expect("a deadline has a monitor").clone();
            monitor.liveness.silent_since = Some(self.clock.utc().0);
            self.set_monitor(&store, Some(monitor));
        }
    }

    fn excuse_live_stores(&mut self) {
        for (store, monitor) in self.monitors.all().clone().iter().filter(|(_, it)| !it.is_silent()) {
            let excused_until = self.clock.now.plus(monitor.liveness.silent_after_ms.min(MAX_GRACE_MS));
            let deadline = monitor.deadline.max(excused_until);
            self.set_monitor(store, Some(Monitor { deadline, excused_until, ..monitor.clone() }));
        }
    }

    fn set_monitor(&mut self, store: &StoreId, monitor: Option<Monitor>) {
        let digest = |monitor: Option<&Monitor>| monitor.map_or(0, |monitor| monitor.digest(store));
        let added = digest(monitor.as_ref());
        let removed = digest(self.monitors.set(store, monitor).as_ref());
        self.sums.registry = self.sums.registry.wrapping_sub(removed).wrapping_add(added);
    }
}

fn tagged_after(old: Option<&TaggedMonitor>, heartbeat: &TaggedOptions, now: UtcMillis) -> TaggedMonitor {
    let mut agent_report = heartbeat.agent_report.clone();
    let mut agrees_since = old.and_then(|old| old.agrees_since);
    if let Some(report) = &mut agent_report {
        report.largest.truncate(MAX_LISTED_DIFFERENCES);
        if report.compared_rows.is_some() {
            agrees_since = agrees_since.or(Some(now)).filter(|_| report.differing_rows == 0);
        }
    }
    TaggedMonitor {
        checkpoint: heartbeat.checkpoint.clone().or_else(|| old?.checkpoint.clone()),
        warning: heartbeat.warning.clone(),
        agent_report,
        agrees_since,
        is_write_back_paused: old.is_some_and(|old| old.is_write_back_paused),
    }
}

/// Records the sender of the last heartbeat. A restart replaces one agent with another for good, so only an agent that reports again
/// after another one shows that both are running.
fn note_agent(liveness: &mut Liveness, agent: Option<&Reference>) {
    let (now, window_ms) = (liveness.heard_at, liveness.silent_after_ms.min(MAX_ALTERNATION_MS));
    liveness.alternated_at.take_if(|at| now.0.abs_diff(at.0) > window_ms);
    let Some(agent) = agent else { return };
    if let Some(position) = liveness.agents.iter().position(|(known, _)| known == agent) {
        liveness.agents.remove(position);
        if position < liveness.agents.len() {
            liveness.alternated_at = Some(now);
        }
    }
    push_bounded(&mut liveness.agents, (agent.clone(), now), KEPT_AGENTS);
}

fn push_bounded<T>(list: &mut Vec<T>, value: T, limit: usize) {
    list.push(value);
    list.drain(..list.len().saturating_sub(limit));
}
