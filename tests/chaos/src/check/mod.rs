//! The checkers, which decide whether a correct cluster could have produced a history and a ledger. Each module checks one property,
//! and none depends on how the workload was generated.

mod agents;
mod clock;
mod damage;
mod deferred;
mod feed;
mod launch;
mod ledger;
mod linear;
mod lots;
mod outage;
mod probes;
mod reads;
mod transfer;

use std::collections::BTreeMap;
use std::fmt;

use serde_json::Value;

use crate::history::{End, Event};
use crate::op::{Op, Reply};

pub use agents::AgentCounts;
pub use deferred::Coverage;
pub use ledger::Effects;
pub use outage::{Outage, cluster_bound};
pub use transfer::TransferVerdict;

/// The most violations of one kind that are listed individually. The rest are only counted.
const MAX_LISTED: usize = 20;

/// One request and its outcome.
#[derive(Debug, Clone)]
pub struct Call {
    /// When the request was about to be sent, in nanoseconds since the history began.
    pub called: u64,
    /// When the response had been read or the client gave up. `None` if the call was still in flight when the history ended.
    pub ended: Option<u64>,
    /// The number of the shelf (an independent group of stock rows) that the operation works on.
    pub shelf: u64,
    /// The index of the node that received the request.
    pub node: usize,
    /// The node's incarnation (how many times it had been started), or `None` if the node restarted during the call.
    pub incarnation: Option<u64>,
    /// The requested operation.
    pub op: Op,
    /// The outcome, which is unknown while the call is in flight.
    pub end: End,
}

impl AsRef<Self> for Call {
    fn as_ref(&self) -> &Self {
        self
    }
}

/// The response counts of one kind of operation.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub struct ResponseCounts {
    /// Successful responses, including replays.
    pub done: usize,
    /// Deterministic refusals.
    pub refused: usize,
}

impl ResponseCounts {
    /// Whether both counts are zero.
    #[must_use]
    pub const fn is_none(self) -> bool {
        self.done == 0 && self.refused == 0
    }
}

/// Response counts by kind of operation. A kind that was never requested is present with zero counts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CountsByKind(BTreeMap<&'static str, ResponseCounts>);

impl Default for CountsByKind {
    fn default() -> Self {
        Self(Op::KINDS.map(|kind| (kind, ResponseCounts::default())).into())
    }
}

impl CountsByKind {
    /// The response counts of one kind.
    #[must_use]
    pub fn of(&self, kind: &str) -> ResponseCounts {
        self.0.get(kind).copied().unwrap_or_default()
    }

    /// Adds the counts of another round.
    pub fn add(&mut self, other: &Self) {
        for (kind, counts) in &other.0 {
            let sum = self.0.entry(kind).or_default();
            sum.done += counts.done;
            sum.refused += counts.refused;
        }
    }

    fn note(&mut self, op: &Op, reply: &Reply) {
        let counts = self.0.entry(op.kind()).or_default();
        match reply {
            Reply::Refused(_) | Reply::Short(_) => counts.refused += 1,
            _ => counts.done += 1,
        }
    }
}

impl fmt::Display for CountsByKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, (kind, ResponseCounts { done, refused })) in self.0.iter().enumerate() {
            let comma = if index > 0 { ", " } else { "" };
            write!(f, "{comma}{kind} {done}+{refused}")?;
        }
        Ok(())
    }
}

/// The violations and statistics that the checkers found.
#[derive(Debug, Default)]
pub struct Report {
    /// A description of each violation.
    pub violations: Vec<String>,
    violation_counts: BTreeMap<&'static str, usize>,
    /// Calls that received a success or a deterministic refusal.
    pub completed: usize,
    /// The completed calls, counted by kind of operation.
    pub kinds: CountsByKind,
    /// Calls with an unknown outcome.
    pub unknown: usize,
    /// Calls that were certainly not applied.
    pub rejected: usize,
    /// The number of ledger records.
    pub records: usize,
    /// The number of shelves (independent groups of stock rows) whose history is linearizable.
    pub linearizable: usize,
    /// The number of shelves (independent groups of stock rows) whose linearizability search hit its step limit.
    pub undecided: usize,
    /// Reads that were compared with the ledger.
    pub reads: usize,
    /// Records that the feed delivered.
    pub delivered: usize,
    /// The number of writes sent by the probes, the clients that measure availability.
    pub probe_writes: usize,
    /// Responses of the sync service whose lag was checked.
    pub sync_reads: usize,
    /// Reservations that a launch's limit refused.
    pub launch_refusals: usize,
    /// Blocks that the leader created for an arrival of an expired or recalled lot.
    pub lot_blocks: usize,
    /// The outage that each availability probe saw during each fault that was injected with no other fault active.
    pub outages: Vec<Outage>,
    /// The coverage cases that the deferred-order workload reached.
    pub deferred: Coverage,
    /// The events and faults of the store agents.
    pub agents: AgentCounts,
}

impl Report {
    /// The number of calls that count as load. It excludes rejected calls, such as those to a node that is down or has no leader.
    #[must_use]
    pub const fn operations(&self) -> usize {
        self.completed + self.unknown
    }

    /// Records a violation.
    pub fn violation(&mut self, kind: &'static str, detail: impl fmt::Display) {
        let count = self.violation_counts.entry(kind).or_default();
        *count += 1;
        if *count <= MAX_LISTED {
            self.violations.push(format!("{kind}: {detail}"));
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} completed, {} unknown, {} rejected; {} records, {} shelves linearizable, {} undecided; {} reads, {} delivered; \
             {} probe writes, {} sync reads, {} refusals by the launch, {} blocks of lots",
            self.completed,
            self.unknown,
            self.rejected,
            self.records,
            self.linearizable,
            self.undecided,
            self.reads,
            self.delivered,
            self.probe_writes,
            self.sync_reads,
            self.launch_refusals,
            self.lot_blocks
        )
    }
}

/// Checks a history against the cluster's final ledger.
#[must_use]
pub fn check(events: &[Event], ledger: &[Value]) -> Report {
    let mut report = Report::default();
    let mut calls = calls(events, &mut report);
    let load = calls.len();
    calls.extend(probes::calls(events));
    report.probe_writes = calls.len() - load;
    let effects = ledger::check(&calls, ledger, &mut report);
    reads::check(&calls, &effects, &mut report);
    // The probes' calls are left out, because the linearizability search needs response bodies and the probes do not record them.
    linear::check(&calls[..load], &mut report);
    probes::check(events, &calls, &effects, &mut report);
    clock::check(events, &calls[load..], &effects, ledger, &mut report);
    deferred::check(events, ledger, &mut report);
    agents::check(events, ledger, &mut report);
    launch::check(events, ledger, &mut report);
    lots::check(events, ledger, &mut report);
    outage::check(events, &mut report);
    transfer::check(events, &mut report);
    feed::check(events, ledger, &mut report);
    damage::check(events, &mut report);
    for (kind, count) in &report.violation_counts {
        if *count > MAX_LISTED {
            report.violations.push(format!("{kind}: {} more", count - MAX_LISTED));
        }
    }
    report
}

/// The calls of a history, in the order in which they began.
fn calls(events: &[Event], report: &mut Report) -> Vec<Call> {
    let mut calls = BTreeMap::new();
    for event in events {
        match event {
            Event::Call { at, call, shelf, node, incarnation, op } => {
                let begun = Call {
                    called: *at,
                    ended: None,
                    shelf: *shelf,
                    node: *node,
                    incarnation: Some(*incarnation),
                    op: op.clone(),
                    end: End::Unknown,
                };
                if calls.insert(*call, begun).is_some() {
                    report.violation("history", format_args!("call {call} begins twice"));
                }
            }
            Event::End { at, call, incarnation, end } => match calls.get_mut(call) {
                Some(begun) if begun.ended.is_none() => {
                    begun.ended = Some(*at);
                    begun.incarnation = begun.incarnation.filter(|at_call| at_call == incarnation);
                    begun.end = end.clone();
                }
                _ => report.violation("history", format_args!("call {call} ends, but is not in flight")),
            },
            Event::History { .. }
            | Event::Conditions { .. }
            | Event::Fault { .. }
            | Event::Feed { .. }
            | Event::FeedRefused { .. }
            | Event::ProbeWrite(_)
            | Event::SyncRead(_)
            | Event::IsolatedFault(_)
            | Event::DeadTransfer(_)
            | Event::Deferred(_)
            | Event::Shop(_)
            | Event::Launch(_)
            | Event::Lots(_)
            | Event::Agent(_) => {}
        }
    }
    for (number, call) in &calls {
        match &call.end {
            End::Responded { response, .. } => {
                report.completed += 1;
                report.kinds.note(&call.op, &response.reply);
            }
            End::Unknown => report.unknown += 1,
            End::Rejected(_) => report.rejected += 1,
            End::Invalid(response) => {
                report
                    .violation("invalid response", format_args!("call {number}, {:?}: {response}", call.op));
            }
        }
    }
    let mut calls: Vec<Call> = calls.into_values().collect();
    calls.sort_by_key(|call| call.called);
    calls
}
