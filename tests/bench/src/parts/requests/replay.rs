//! Replays real shopping baskets, each reserved and then confirmed or released. The rate is compared with single reservations sent
//! through the SDK, and through wrk, which uses less CPU.

use std::path::PathBuf;

use futures_util::FutureExt;

use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::load::{LoadResult, holdfast_bench, holdfast_replay};
use crate::parts::peers::{ROWS, reserve};
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, Series, merge, one_round, with_cpu};

/// One week of a grocery chain's sales, relative to the checkout from which `scripts/bench` runs.
const BASKETS: &str = "tests/data/retail-week.csv.gz";
/// Replaying this many weeks takes about as long as a round of single reservations.
const WEEKS: &str = "4";
const CONNECTIONS: u64 = 64;

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let rejects = config.dir.join("rejects.csv");
    let cases = [
        Case::rate("baskets, by the sdk", move |holdfast: &mut Holdfast| {
            baskets(holdfast, rejects.clone()).boxed_local()
        }),
        Case::rate("single, by the sdk", |holdfast: &mut Holdfast| {
            by_sdk(holdfast, config.seconds).boxed_local()
        }),
        Case::rate("single, by wrk", |holdfast: &mut Holdfast| {
            reserve(holdfast, ROWS, CONNECTIONS).boxed_local()
        }),
    ];
    let (mut all, mut check): (Vec<Series>, String) = Default::default();
    for round in 0..config.rounds {
        // A replay needs a cluster on which its rows do not exist yet.
        let mut holdfast = Holdfast::start(config, u8::from(round % 2 == 1), ROWS).await?;
        merge(&mut all, one_round(round, &mut holdfast, &cases).await?);
        check = holdfast.check().await?;
    }
    let baskets =
        "replay: every unit accounted for, the invariants hold on every node, and digests are equal";
    let mut figures = Figures::new(Part::Replay, all, vec![baskets.to_owned(), check]);
    figures.compare("baskets, by the sdk", "single, by wrk", Some(Goal::AtLeast(0.8)));
    figures.compare("baskets, by the sdk", "single, by the sdk", None);
    Ok(figures)
}

/// Replays whole weeks with [`CONNECTIONS`] concurrent buyers. Fails if the stock does not reconcile afterwards.
async fn baskets(holdfast: &mut Holdfast, rejects: PathBuf) -> Result<Sample> {
    let (buyers, rejects) = (CONNECTIONS.to_string(), rejects.display().to_string());
    let arguments = ["replay", BASKETS, "--times", WEEKS, "--buyers", &buyers, "--reject-file", &rejects];
    let result = holdfast_replay(holdfast.command(&arguments)).await?;
    // The replay's CPU time includes creating rows and reconciling stock, so it is not reported.
    Ok(Sample::rate(&LoadResult { cpu_micros: 0, ..result }))
}

async fn by_sdk(holdfast: &mut Holdfast, seconds: u64) -> Result<Sample> {
    let (connections, seconds) = (CONNECTIONS.to_string(), seconds.to_string());
    let arguments = ["bench", "reserve", "--sdk", "--connections", &connections, "--seconds", &seconds];
    let load = async { holdfast_bench(holdfast.command(&arguments)).await?.checked("the sdk") };
    let (result, sample) = with_cpu(holdfast.processes(), load).await?;
    holdfast.count(&result, 0);
    Ok(sample)
}
