//! This build's node against another build's, such as the previous release, under the same load generators.

use futures_util::FutureExt;

use super::peers::{ROWS, reserve};
use super::{Figures, Goal, Part, batch};
use crate::failure::{During, Result};
use crate::holdfast::Holdfast;
use crate::room::Room;
use crate::rounds::{Case, merge, one_round};

/// The share of the baseline's rate that a change must keep.
const GOAL: Goal = Goal::AtLeast(0.9);
const BATCH_SIZE: u64 = 1000;
const BATCH_CLIENTS: u64 = 4;

/// Case names by workload, for this build and for the baseline.
const NAMES: [[&str; 2]; 3] = [
    ["single", "baseline single"],
    ["bincode batches", "baseline bincode batches"],
    ["JSON batches", "baseline JSON batches"],
];

/// This build's cluster and the baseline's.
type Clusters = [Holdfast; 2];

/// Measures both builds on fresh clusters in each round, so that holds do not accumulate.
pub async fn measure(room: &Room) -> Result<Figures> {
    let node = room.baseline_node.clone().during("--baseline-node")?;
    let baseline = Room { node, ..room.clone() };
    let [single, bincode, json] = NAMES;
    let mut cases = Vec::new();
    cases.extend([0, 1].map(|build| {
        Case::rate(single[build], move |both: &mut Clusters| {
            reserve(&mut both[build], ROWS, 64).boxed_local()
        })
    }));
    cases.extend([0, 1].map(|build| {
        Case::rate(bincode[build], move |both: &mut Clusters| {
            batch::compact(&mut both[build], BATCH_SIZE, BATCH_CLIENTS).boxed_local()
        })
    }));
    cases.extend([0, 1].map(|build| {
        Case::rate(json[build], move |both: &mut Clusters| {
            batch::json(&mut both[build], BATCH_SIZE, BATCH_CLIENTS).boxed_local()
        })
    }));
    let (mut all, mut checks) = (Vec::new(), Vec::new());
    for round in 0..room.rounds {
        let mut both = [Holdfast::start(room, 0, ROWS).await?, Holdfast::start(&baseline, 1, ROWS).await?];
        merge(&mut all, one_round(round, &mut both, &cases).await?);
        checks = vec![both[0].check().await?, format!("Baseline {}", both[1].check().await?)];
    }
    let mut figures = Figures::new(Part::Baseline, all, checks);
    for [current, baseline] in NAMES {
        figures.compare(current, baseline, Some(GOAL));
    }
    Ok(figures)
}
