//! Measures and bounds the outages that clients see.
//!
//! An outage is the gap between two moments at which a probe made progress: a write was acknowledged, or the sync service's
//! `seq` advanced. A loaded machine stretches elections and fsyncs arbitrarily, so a client is not judged by the length of the
//! gap. It is judged by its *excess*: the part of the gap in which the cluster itself was accepting writes.
//!
//! An *isolated* fault hits a settled cluster, and lasts until every probe has recovered or for 12 s. The outages that a run prints
//! for those faults are wall-clock time, and include the election and the probe's 50 ms pause. A leader that `isolate-each` cuts
//! off counts under `leader-partition`. Under other faults the cluster's own outage is unbounded, because they may leave no quorum.

use std::collections::BTreeMap;
use std::time::Duration;

use super::Report;
use crate::conditions::Conditions;
use crate::history::{Event, IsolatedFault, Probe, ProbeWrite};

/// The most time for which one acknowledged direct write counts as evidence that the cluster was writable. A longer gap between such
/// writes means that the cluster or the machine stalled, and does not count against a client.
const MAX_CREDIT_PER_WRITE: Duration = Duration::from_millis(250);

/// The longest write outage allowed while a single fault is active. This bound is in wall-clock time, so it allows for many split
/// votes on a slow disk.
const CLUSTER_BOUND: Duration = Duration::from_secs(10);

/// The product's target for a failover on very slow disks, in fsyncs: 30 s at 500 ms each.
const FAILOVER_FSYNCS: u32 = 60;

/// During a single fault, how long a client's writes may stall while the cluster is writable. The product's target for the whole
/// outage is 1.5 s; the margin allows for a CPU-starved process.
const ISOLATED_WRITER_BOUND: Duration = Duration::from_millis(2500);

/// During a single fault, how long the sync service may stall while the cluster is writable. It must fail over within this time.
const ISOLATED_VIEW_BOUND: Duration = Duration::from_secs(5);

/// With overlapping faults, how long a client's writes may stall while the cluster is writable. The client may have to wait for one
/// attempt to time out, which takes 6 s.
const WRITER_BOUND: Duration = Duration::from_secs(8);

/// With overlapping faults, how long the sync service may stall while the cluster is writable. It may fail over to a node that is
/// itself about to fail.
const VIEW_BOUND: Duration = Duration::from_secs(15);

/// The longest time for which one availability probe made no progress while a single fault was active.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outage {
    /// The fault's name.
    pub fault: String,
    /// The probe that saw the outage.
    pub probe: Probe,
    /// The outage's length in wall-clock time, including the election.
    pub length: Duration,
}

/// The start and end of a period, in nanoseconds of the history.
type Period = (u64, u64);

/// The longest write outage that a single fault may cause under `conditions`.
#[must_use]
pub fn cluster_bound(conditions: &Conditions) -> Duration {
    CLUSTER_BOUND.max(conditions.slowest_fsync() * FAILOVER_FSYNCS)
}

/// Checks that no probe stalled for longer than its bound, and adds the outages during single faults to the report.
pub fn check(events: &[Event], report: &mut Report) {
    let conditions = events.iter().find_map(|event| match event {
        Event::Conditions { nodes, .. } => Some(*nodes),
        _ => None,
    });
    let cluster_bound = cluster_bound(&conditions.unwrap_or_default());
    let progress = progress(events);
    let times = |probe: Probe| progress.get(&probe).map_or(&[][..], Vec::as_slice);
    let cluster = times(Probe::Cluster);
    for probe in Probe::ALL {
        // Start at the probe's first success, because faults are injected only after every probe has had one.
        if let (Some(&first), Some((_, bound))) = (times(probe).first(), bounds(probe)) {
            for gap in gaps(times(probe), (first, u64::MAX)) {
                check_excess(probe, gap, cluster, (bound, "mixed faults"), report);
            }
        }
        for event in events {
            if let Event::IsolatedFault(fault) = event {
                check_isolated(probe, fault, times(probe), cluster, cluster_bound, report);
            }
        }
    }
}

/// Returns how long a probe may stall while the cluster is writable: during a single fault, and with overlapping faults. The cluster
/// probe has no bounds, because it defines when the cluster is writable.
const fn bounds(probe: Probe) -> Option<(Duration, Duration)> {
    match probe {
        Probe::Cluster => None,
        Probe::Sdk | Probe::Orders | Probe::StoreEvents => Some((ISOLATED_WRITER_BOUND, WRITER_BOUND)),
        Probe::SyncState => Some((ISOLATED_VIEW_BOUND, VIEW_BOUND)),
    }
}

fn check_isolated(
    probe: Probe,
    isolated: &IsolatedFault,
    times: &[u64],
    cluster: &[u64],
    cluster_bound: Duration,
    report: &mut Report,
) {
    let IsolatedFault { fault, from, until } = isolated;
    let found = gaps(times, (*from, *until));
    let length = Duration::from_nanos(found.iter().map(|(start, end)| end - start).max().unwrap_or_default());
    report.outages.push(Outage { fault: fault.clone(), probe, length });
    if let Some((bound, _)) = bounds(probe) {
        for gap in found {
            check_excess(probe, gap, cluster, (bound, fault.as_str()), report);
        }
    } else if length > cluster_bound {
        let what = format_args!(
            "the cluster accepted no write for {length:.1?} during {fault} at {from} ns; the bound is {cluster_bound:?}"
        );
        report.violation("outage", what);
    }
}

fn check_excess(
    probe: Probe,
    gap: Period,
    cluster: &[u64],
    (bound, fault): (Duration, &str),
    report: &mut Report,
) {
    let excess = writable_time(cluster, gap);
    if excess > bound {
        let what = format_args!(
            "{probe} made no progress for {excess:.1?} in which the cluster accepted writes, from {} ns, during {fault}; \
             the bound is {bound:?}",
            gap.0
        );
        report.violation("outage", what);
    }
}

/// The moments at which each probe made progress, in order.
fn progress(events: &[Event]) -> BTreeMap<Probe, Vec<u64>> {
    let mut progress: BTreeMap<Probe, Vec<u64>> = BTreeMap::new();
    let mut highest_seq = 0;
    for event in events {
        match event {
            Event::ProbeWrite(ProbeWrite { probe, acknowledged: Some(at), .. }) => {
                progress.entry(*probe).or_default().push(*at);
            }
            // Any advance of `seq` counts as progress: a sync service that is working through a backlog is stale, but not stuck.
            Event::SyncRead(read) if read.seq > highest_seq => {
                highest_seq = read.seq;
                progress.entry(Probe::SyncState).or_default().push(read.received);
            }
            _ => {}
        }
    }
    for times in progress.values_mut() {
        times.sort_unstable();
    }
    progress
}

/// The sorted `times` that lie in a period.
fn within(times: &[u64], (from, until): Period) -> &[u64] {
    let later = &times[times.partition_point(|&at| at < from)..];
    &later[..later.partition_point(|&at| at <= until)]
}

/// The gaps into which the sorted `times` divide a period.
fn gaps(times: &[u64], period: Period) -> Vec<Period> {
    let inside = within(times, period).iter().copied();
    std::iter::once(period.0).chain(inside.clone()).zip(inside.chain([period.1])).collect()
}

/// For how much of a period the cluster was accepting writes, given the times at which it acknowledged one.
fn writable_time(cluster: &[u64], period: Period) -> Duration {
    let inside = within(cluster, period);
    let steps = inside.iter().zip(inside.iter().skip(1));
    steps.map(|(earlier, later)| Duration::from_nanos(later - earlier).min(MAX_CREDIT_PER_WRITE)).sum()
}
