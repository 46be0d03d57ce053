//! Whether a history is one that a correct cluster can have: against its ledger, by a search for an order, by what its
//! reads saw, and by what its feed delivered. Each file checks one thing, and none knows how the load was made.

mod damage;
mod deferred;
mod feed;
mod ledger;
mod linear;
mod outage;
mod probes;
mod reads;
mod transfer;

use std::collections::BTreeMap;
use std::fmt;

use serde_json::Value;

use crate::history::{End, Event};
use crate::op::{Op, Reply};

pub use deferred::Coverage;
pub use ledger::Effects;
pub use outage::Outage;
pub use transfer::TransferVerdict;

/// Violations of one kind that are told one by one; the rest is counted.
const MOST_TOLD: usize = 20;

/// One request and what became of it.
#[derive(Debug, Clone)]
pub struct Call {
    /// When it was about to be sent, in nanoseconds of the history.
    pub called: u64,
    /// When its answer had been read, or it was given up; none while it is under way.
    pub ended: Option<u64>,
    /// The shelf.
    pub shelf: u64,
    /// The node.
    pub node: usize,
    /// The node's life at the call, when it was the same at the end.
    pub life: Option<u64>,
    /// What was asked.
    pub op: Op,
    /// What became of it; unknown while it is under way.
    pub end: End,
}

impl AsRef<Self> for Call {
    fn as_ref(&self) -> &Self {
        self
    }
}

/// How calls of one kind were answered.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub struct Answers {
    /// With what was done or seen, be it for the first time or again.
    pub done: usize,
    /// With a deterministic no.
    pub refused: usize,
}

impl Answers {
    /// Whether there were none.
    #[must_use]
    pub const fn is_none(self) -> bool {
        self.done == 0 && self.refused == 0
    }
}

/// Answers by the kind of what was asked. A kind that nobody asked for is there, with none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Kinds(BTreeMap<&'static str, Answers>);

impl Default for Kinds {
    fn default() -> Self {
        Self(Op::KINDS.map(|kind| (kind, Answers::default())).into())
    }
}

impl Kinds {
    /// How calls of a kind were answered.
    #[must_use]
    pub fn of(&self, kind: &str) -> Answers {
        self.0.get(kind).copied().unwrap_or_default()
    }

    /// Adds those of another run.
    pub fn add(&mut self, other: &Self) {
        for (kind, answers) in &other.0 {
            let sum = self.0.entry(kind).or_default();
            sum.done += answers.done;
            sum.refused += answers.refused;
        }
    }

    fn note(&mut self, op: &Op, reply: &Reply) {
        let answers = self.0.entry(op.kind()).or_default();
        match reply {
            Reply::Refused(_) | Reply::Short(_) => answers.refused += 1,
            _ => answers.done += 1,
        }
    }
}

impl fmt::Display for Kinds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, (kind, Answers { done, refused })) in self.0.iter().enumerate() {
            let comma = if place > 0 { ", " } else { "" };
            write!(f, "{comma}{kind} {done}+{refused}")?;
        }
        Ok(())
    }
}

/// What a check has found.
#[derive(Debug, Default)]
pub struct Report {
    /// What cannot be, in words.
    pub violations: Vec<String>,
    told: BTreeMap<&'static str, usize>,
    /// Calls that were answered.
    pub answered: usize,
    /// The same by kind.
    pub kinds: Kinds,
    /// Calls of which it is not known whether they were carried out.
    pub unknown: usize,
    /// Calls that were certainly not carried out.
    pub not_done: usize,
    /// Records of the ledger.
    pub records: usize,
    /// Shelves for whose calls an order was found.
    pub linearizable: usize,
    /// Shelves for which the search was given up.
    pub undecided: usize,
    /// Reads that were compared with the ledger.
    pub reads: usize,
    /// Records that the feed delivered.
    pub delivered: usize,
    /// Writes that the probes sent.
    pub probe_writes: usize,
    /// Responses of the sync service whose lag was checked.
    pub sync_reads: usize,
    /// The outage that each probe saw during each isolated fault.
    pub outages: Vec<Outage>,
    /// What the deferred workload did.
    pub deferred: Coverage,
}

impl Report {
    /// Calls that a node took: what was refused at once, by nodes that do not run or know of no leader, is no load.
    #[must_use]
    pub const fn operations(&self) -> usize {
        self.answered + self.unknown
    }

    /// Notes something that cannot be.
    pub fn violation(&mut self, kind: &'static str, detail: impl fmt::Display) {
        let told = self.told.entry(kind).or_default();
        *told += 1;
        if *told <= MOST_TOLD {
            self.violations.push(format!("{kind}: {detail}"));
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} answered, {} unknown, {} not done; {} records, {} shelves linearizable, {} undecided; {} reads, {} delivered; \
             {} probe writes, {} sync reads",
            self.answered,
            self.unknown,
            self.not_done,
            self.records,
            self.linearizable,
            self.undecided,
            self.reads,
            self.delivered,
            self.probe_writes,
            self.sync_reads
        )
    }
}

/// Checks a history against the ledger that the cluster ended with.
#[must_use]
pub fn check(events: &[Event], ledger: &[Value]) -> Report {
    let mut report = Report::default();
    let mut calls = calls(events, &mut report);
    let load = calls.len();
    calls.extend(probes::calls(events));
    report.probe_writes = calls.len() - load;
    let effects = ledger::check(&calls, ledger, &mut report);
    reads::check(&calls, &effects, &mut report);
    // The search compares response bodies, which the probes do not record.
    linear::check(&calls[..load], &mut report);
    probes::check(events, &calls, &effects, &mut report);
    deferred::check(events, ledger, &mut report);
    outage::check(events, &mut report);
    transfer::check(events, &mut report);
    feed::check(events, ledger, &mut report);
    damage::check(events, &mut report);
    for (kind, told) in &report.told {
        if *told > MOST_TOLD {
            report.violations.push(format!("{kind}: {} more", told - MOST_TOLD));
        }
    }
    report
}

/// The calls of a history, in the order in which they began.
fn calls(events: &[Event], report: &mut Report) -> Vec<Call> {
    let mut calls = BTreeMap::new();
    for event in events {
        match event {
            Event::Call { at, call, shelf, node, life, op } => {
                let begun = Call {
                    called: *at,
                    ended: None,
                    shelf: *shelf,
                    node: *node,
                    life: Some(*life),
                    op: op.clone(),
                    end: End::Unknown,
                };
                if calls.insert(*call, begun).is_some() {
                    report.violation("history", format_args!("call {call} begins twice"));
                }
            }
            Event::End { at, call, life, end } => match calls.get_mut(call) {
                Some(begun) if begun.ended.is_none() => {
                    begun.ended = Some(*at);
                    begun.life = begun.life.filter(|at_call| at_call == life);
                    begun.end = end.clone();
                }
                _ => report.violation("history", format_args!("call {call} ends, but is not under way")),
            },
            Event::History { .. }
            | Event::Fault { .. }
            | Event::Feed { .. }
            | Event::FeedRefused { .. }
            | Event::ProbeWrite(_)
            | Event::SyncRead(_)
            | Event::IsolatedFault(_)
            | Event::DeadTransfer(_)
            | Event::Deferred(_) => {}
        }
    }
    for (number, call) in &calls {
        match &call.end {
            End::Answered { answer, .. } => {
                report.answered += 1;
                report.kinds.note(&call.op, &answer.reply);
            }
            End::Unknown => report.unknown += 1,
            End::NotDone(_) => report.not_done += 1,
            End::Senseless(answer) => {
                report.violation("answer", format_args!("call {number}, {:?}: {answer}", call.op));
            }
        }
    }
    let mut calls: Vec<Call> = calls.into_values().collect();
    calls.sort_by_key(|call| call.called);
    calls
}
