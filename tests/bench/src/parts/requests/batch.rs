//! Batched reservations in bincode and in JSON.

use futures_util::FutureExt;

use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::load::holdfast_bench;
use crate::parts::{Figures, Goal, Part, ROWS};
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, merge, one_round, with_cpu};

pub const BINCODE: &str = "8,000 by 4 clients, bincode";
const JSON: &str = "8,000 by 4 clients, JSON";
const SIZE: u64 = 8000;
const CLIENTS: u64 = 4;

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    // One second of batches is already up to half a million commands.
    let config = RunConfig { seconds: 1, ..config.clone() };
    let cases = [
        Case::rate(BINCODE, |holdfast: &mut Holdfast| compact(holdfast, SIZE, CLIENTS).boxed_local()),
        Case::rate(JSON, |holdfast: &mut Holdfast| json(holdfast, SIZE, CLIENTS).boxed_local()),
    ];
    let (mut all, mut check) = Default::default();
    for round in 0..config.rounds {
        // Each round has a fresh cluster, so that millions of holds do not accumulate.
        let mut holdfast = Holdfast::start(&config, 0, ROWS).await?;
        merge(&mut all, one_round(round, &mut holdfast, &cases).await?);
        check = holdfast.check().await?;
    }
    let mut figures = Figures::new(Part::Batch, all, vec![check]);
    figures.compare(JSON, BINCODE, Some(Goal::AtLeast(0.6)));
    Ok(figures)
}

/// Sends bincode batches through the SDK.
pub async fn compact(holdfast: &mut Holdfast, size: u64, clients: u64) -> Result<Sample> {
    let (size, connections) = (size.to_string(), clients.to_string());
    let arguments = ["bench", "batch", "--size", &size, "--connections", &connections, "--seconds", "1"];
    let load = async { holdfast_bench(holdfast.command(&arguments)).await?.checked("batch") };
    let (result, sample) = with_cpu(holdfast.processes(), load).await?;
    holdfast.count(&result, 0);
    Ok(sample)
}

/// Sends JSON batches with wrk. It can reuse a few bodies because the leader generates the hold ids.
pub async fn json(holdfast: &mut Holdfast, size: u64, clients: u64) -> Result<Sample> {
    let leader = holdfast.address(holdfast.leader);
    let load = holdfast.wrk_of_size(&leader, "batch", ROWS, clients, size);
    let (result, sample) = with_cpu(holdfast.processes(), load).await?;
    holdfast.count(&result, clients * size);
    Ok(sample)
}
