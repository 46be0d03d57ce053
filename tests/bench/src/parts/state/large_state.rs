//! Measures one node with many rows: its restart time compared with the `--baseline-node` build, and its memory during an audit.
//!
//! Each build writes its own data directory, with the same rows and a snapshot of all of them.

use std::time::{Duration, Instant};

use holdfast_kit::resident_bytes;

use super::single_node::SingleNode;
use crate::failure::{During, Result, fail};
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Series, merge, print_sample, round_order, single_value};

/// The performance targets apply only with at least this many rows. With fewer, fixed costs such as the election dominate.
const GOAL_ROWS: u64 = 10_000_000;
/// The names of the restart times in the results, for this build and for the baseline build.
const RESTART: [&str; 2] = ["restart", "baseline restart"];
const MEMORY_BEFORE: &str = "memory before the audit";
const MEMORY_DURING: &str = "peak memory during the audit";
const SAMPLE_INTERVAL: Duration = Duration::from_millis(5);
const MIB: f64 = (1 << 20) as f64;

/// Measures restarts in alternating rounds, and then one audit.
pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut nodes = Vec::new();
    for (number, program) in (1..).zip(std::iter::once(&config.node).chain(&config.baseline_node)) {
        let node = SingleNode::new(config, number, program, config.growth_rows)?;
        node.fill().await?;
        nodes.push(node);
    }
    let mut all = Vec::new();
    for round in 0..config.rounds {
        let mut restarts: Vec<Series> =
            RESTART[..nodes.len()].iter().map(|&name| Series::new(name, "ms")).collect();
        for build in round_order(round, nodes.len()) {
            restarts[build] = single_value(RESTART[build], "ms", nodes[build].restart_millis().await?);
            print_sample(round, &restarts[build], &restarts[build].samples[0]);
        }
        merge(&mut all, restarts);
    }
    let (audit, check) = audit(&nodes[0]).await?;
    all.extend(audit);
    let goal = |most| (config.growth_rows >= GOAL_ROWS).then_some(Goal::AtMost(most));
    let mut figures = Figures::new(Part::LargeState, all, vec![check]);
    if config.baseline_node.is_some() {
        figures.compare(RESTART[0], RESTART[1], goal(0.5));
    }
    figures.compare(MEMORY_DURING, MEMORY_BEFORE, goal(1.25));
    Ok(figures)
}

/// Measures an audit on a freshly started node, which has the least freed memory to reuse. The client keeps its default timeout.
async fn audit(node: &SingleNode<'_>) -> Result<([Series; 3], String)> {
    let mut daemon = node.start().await?;
    let (before, began) = (resident_bytes(daemon.pid()), Instant::now());
    let (mut peak, mut reports) = (before, 0);
    let sample = async {
        loop {
            peak = peak.max(resident_bytes(daemon.pid()));
            tokio::time::sleep(SAMPLE_INTERVAL).await;
        }
    };
    let audit = tokio::select! {
        audit = node.client.audit_with_progress(&node.http, |_| reports += 1) => audit.during("the audit")?,
        never = sample => never,
    };
    let elapsed = began.elapsed();
    if !audit.violations.is_empty() || [audit.rows, audit.movements] != [node.rows; 2] {
        return fail(format!("the audit failed or is incomplete: {audit:?}"));
    }
    daemon.blocking_kill().during("kill")?;
    let series = [
        single_value(MEMORY_BEFORE, "MiB", before as f64 / MIB),
        single_value(MEMORY_DURING, "MiB", peak as f64 / MIB),
        single_value("audit", "ms", elapsed.as_secs_f64() * 1000.0),
    ];
    Ok((
        series,
        format!("Holdfast: the audit of {} rows passed, with {reports} progress reports", audit.rows),
    ))
}
