//! Compares this build of the node with a baseline build, such as the previous release, under the same load generators.

use futures_util::FutureExt;

use super::{batch, read, reserve};
use crate::failure::{During, Result};
use crate::holdfast::Holdfast;
use crate::parts::{Figures, Goal, Part, ROWS};
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, Series, merge, one_round};

/// This build must reach at least this fraction of the baseline build's throughput.
const GOAL: Goal = Goal::AtLeast(1.0);
const BATCH_SIZE: u64 = 1000;
const BATCH_CLIENTS: u64 = 4;

/// The case names of each workload, for this build and for the baseline.
const READS: [&str; 2] = ["linearizable reads", "baseline linearizable reads"];
const SINGLE: [&str; 2] = ["single", "baseline single"];
const LONE: [&str; 2] = ["a lone caller's p50", "baseline lone caller's p50"];
const BINCODE: [&str; 2] = ["bincode batches", "baseline bincode batches"];
const JSON: [&str; 2] = ["JSON batches", "baseline JSON batches"];

/// This build's cluster and the baseline's.
type Clusters = [Holdfast; 2];

/// Measures reads, single reservations and batches on both builds.
pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut cases = Vec::new();
    cases.extend([0, 1].map(|build| {
        Case::rate(READS[build], move |both: &mut Clusters| read(&both[build], "linearizable").boxed_local())
    }));
    cases.extend([0, 1].map(|build| {
        Case::rate(SINGLE[build], move |both: &mut Clusters| reserve(&mut both[build], ROWS).boxed_local())
    }));
    cases.extend([0, 1].map(|build| {
        Case::rate(BINCODE[build], move |both: &mut Clusters| {
            batch::compact(&mut both[build], BATCH_SIZE, BATCH_CLIENTS).boxed_local()
        })
    }));
    cases.extend([0, 1].map(|build| {
        Case::rate(JSON[build], move |both: &mut Clusters| {
            batch::json(&mut both[build], BATCH_SIZE, BATCH_CLIENTS).boxed_local()
        })
    }));
    cases.extend([0, 1].map(|build| {
        Case::micros(LONE[build], move |both: &mut Clusters| lone_latency(&mut both[build]).boxed_local())
    }));
    let (mut all, mut checks) = (Vec::new(), Vec::new());
    for round in 0..config.rounds {
        let series;
        (series, checks) = measure_round(config, round, &cases).await?;
        merge(&mut all, series);
    }
    let mut figures = Figures::new(Part::Baseline, all, checks);
    for [current, baseline] in [READS, SINGLE, JSON] {
        figures.compare(current, baseline, Some(GOAL));
    }
    figures.compare(BINCODE[0], BINCODE[1], Some(Goal::AtLeast(1.2)));
    figures.compare(LONE[0], LONE[1], Some(Goal::AtMost(1.05)));
    Ok(figures)
}

async fn lone_latency(holdfast: &mut Holdfast) -> Result<Sample> {
    let result = holdfast.wrk(&holdfast.address(holdfast.leader), "reserve", ROWS, 1).await?;
    holdfast.count(&result, 1);
    Ok(Sample::of(result.p50_ms * 1000.0))
}

/// Measures one round on fresh clusters, so that reservations do not accumulate. Returns the measurements and descriptions of the
/// checks that passed.
async fn measure_round(
    config: &RunConfig,
    round: usize,
    cases: &[Case<'_, Clusters>],
) -> Result<(Vec<Series>, Vec<String>)> {
    let node = config.baseline_node.clone().during("--baseline-node")?;
    let baseline = RunConfig { node, ..config.clone() };
    let current = RunConfig { node: config.compared_node.clone(), ..config.clone() };
    let mut both = [Holdfast::start(&current, 0, ROWS).await?, Holdfast::start(&baseline, 1, ROWS).await?];
    let series = one_round(round, &mut both, cases).await?;
    Ok((series, vec![both[0].check().await?, format!("Baseline {}", both[1].check().await?)]))
}
