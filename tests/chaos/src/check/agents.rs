//! Checks the store agents' workload. Every acknowledged event must be in the ledger exactly once or be a dead letter, and the
//! balances must be those of the simulated shelves. This checker computes no balance itself.
//!
//! A void that overtook its event is exempt. On hand must also match the shelf after each count and in the agent's final look-up.
//! At the end of a cut, the backlog must include every event since the cut began.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;

use serde_json::Value;

use super::Report;
use crate::agents::owns;
use crate::history::{Act, AgentEvent, Event, FinalRow, FinalStore, TillEvent};

/// What the agents' workload covered.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub struct AgentCounts {
    /// The events that the agents acknowledged.
    pub events: usize,
    /// The dead letters of the agents' stores.
    pub dead_letters: usize,
    /// The cuts of an agent's link.
    pub cuts: usize,
    /// The kills without a power loss.
    pub kills: usize,
    /// The power losses.
    pub power_losses: usize,
    /// A lower bound on the times that a store became silent and live again.
    pub silences: usize,
    /// The largest backlog at the end of a cut.
    pub largest_backlog: u64,
}

impl AgentCounts {
    /// Adds the counts of another round.
    pub fn add(&mut self, other: &Self) {
        self.events += other.events;
        self.dead_letters += other.dead_letters;
        self.cuts += other.cuts;
        self.kills += other.kills;
        self.power_losses += other.power_losses;
        self.silences += other.silences;
        self.largest_backlog = self.largest_backlog.max(other.largest_backlog);
    }
}

impl fmt::Display for AgentCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { events, dead_letters, cuts, kills, power_losses, silences, largest_backlog } = self;
        write!(
            f,
            "{events} events, {dead_letters} dead letters; {cuts} cuts, {kills} kills, {power_losses} power losses; \
             {silences} silences, largest backlog {largest_backlog}"
        )
    }
}

/// Checks the workload against the ledger, and counts what it covered.
pub fn check(events: &[Event], ledger: &[Value], report: &mut Report) {
    let (mut acknowledged, mut letters, mut settled) = (Vec::new(), Vec::new(), BTreeSet::new());
    for event in events {
        let Event::Agent(event) = event else { continue };
        match event {
            AgentEvent::Acknowledged { event, .. } => acknowledged.push(event),
            AgentEvent::Cut { store, accepted, backlog, .. } => {
                report.agents.cuts += 1;
                report.agents.largest_backlog = report.agents.largest_backlog.max(*backlog);
                if backlog < accepted {
                    let what =
                        format_args!("{store} accepted {accepted} events during a cut, but has {backlog}");
                    report.violation("agent backlog", what);
                }
            }
            AgentEvent::Killed { loses_power: true, .. } => report.agents.power_losses += 1,
            AgentEvent::Killed { .. } => report.agents.kills += 1,
            AgentEvent::Settled(FinalStore { store, rows, dead_letters, silences }) => {
                rows.iter().for_each(|row| check_row(store, row, report));
                report.agents.silences += silences;
                letters.extend(dead_letters.iter().map(String::as_str));
                settled.insert(store);
            }
        }
    }
    let movements: Vec<&Value> = ledger.iter().filter(|record| owns(record)).collect();
    (report.agents.events, report.agents.dead_letters) = (acknowledged.len(), letters.len());
    let stores: BTreeSet<&String> = acknowledged.iter().map(|event| &event.store).collect();
    for store in stores.difference(&settled) {
        report.violation("agent recovery", format_args!("{store} never recovered"));
    }
    check_exactly_once(&acknowledged, &movements, &letters, report);
    check_movements(&acknowledged, &movements, report);
}

fn check_row(store: &str, FinalRow { item, shelf, cluster, agent_on_hand }: &FinalRow, report: &mut Report) {
    if cluster != shelf {
        report.violation("shelf", format_args!("{store}/{item} has {shelf:?}, but the cluster {cluster:?}"));
    }
    if *agent_on_hand != shelf.on_hand {
        let what =
            format_args!("{store}/{item} has {} units, but the agent says {agent_on_hand}", shelf.on_hand);
        report.violation("agent look-up", what);
    }
}

fn check_exactly_once(events: &[&TillEvent], movements: &[&Value], letters: &[&str], report: &mut Report) {
    let mut effects: BTreeMap<&str, usize> = events.iter().map(|event| (event.id.as_str(), 0)).collect();
    for id in
        movements.iter().filter_map(|movement| movement["eventId"].as_str()).chain(letters.iter().copied())
    {
        match effects.get_mut(id) {
            Some(times) => *times += 1,
            None => report.violation("phantom write", format_args!("no till reported the event {id}")),
        }
    }
    // A void that overtakes its event uses up that event's ID, and then neither has a movement.
    let mut cancelled = BTreeSet::new();
    for event in events {
        if let Act::Void(mistake) = &event.act {
            let pair = [event.id.as_str(), mistake.as_str()];
            if pair.iter().all(|id| effects.get(id) == Some(&0)) {
                cancelled.extend(pair);
            }
        }
    }
    for event in events.iter().filter(|event| !cancelled.contains(event.id.as_str())) {
        match effects[event.id.as_str()] {
            0 => report.violation("lost", format_args!("{event:?} was acknowledged")),
            1 => {}
            times => {
                report
                    .violation("duplicate", format_args!("{event:?} has {times} movements or dead letters"));
            }
        }
    }
}

/// Checks that each movement is what its event reported. A count hides earlier errors from the final balance, so each count must
/// also leave what was on the shelf, unless a later event overtook it.
fn check_movements(events: &[&TillEvent], movements: &[&Value], report: &mut Report) {
    let positions: HashMap<&str, usize> =
        events.iter().enumerate().map(|(position, event)| (event.id.as_str(), position)).collect();
    let mut latest_booked: HashMap<(&str, &str), usize> = HashMap::new();
    for movement in movements {
        let Some(&position) = movement["eventId"].as_str().and_then(|id| positions.get(id)) else { continue };
        let event = events[position];
        let latest = latest_booked.entry((&event.store, &event.item)).or_default();
        let (kind, has_quantity) = match &event.act {
            Act::Sale(qty) => ("SOLD", movement["qty"] == *qty),
            Act::Receipt(qty) | Act::Return(qty) => ("RECEIVED", movement["qty"] == *qty),
            Act::Waste(qty) => ("ADJUSTED", movement["qty"] == -qty.cast_signed()),
            Act::Count(units) => ("COUNTED", *latest > position || movement["onHand"] == *units),
            Act::Void(_) => ("REVERSED", true),
        };
        *latest = position.max(*latest);
        let is_on_row = movement["storeId"] == event.store && movement["itemId"] == event.item;
        if movement["kind"] != kind || !has_quantity || !is_on_row {
            report.violation("shelf", format_args!("{event:?} was booked as {movement}"));
        }
    }
}
