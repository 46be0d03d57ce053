//! Real baskets, each reserved and then confirmed or given back, against single reservations: through the sdk as programs
//! have it, and from wrk, which costs less.

use std::path::PathBuf;

use futures_util::FutureExt;

use super::peers::{ROWS, reserve};
use super::{Figures, Goal, Part};
use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::load::{Ran, holdfast_bench, holdfast_replay};
use crate::room::Room;
use crate::rounds::{Case, Sample, Series, merge, one_round, with_cpu};

/// A week of a grocery chain, in the checkout from which `scripts/bench` runs this.
const BASKETS: &str = "tests/data/retail-week.csv.gz";
/// So many of them take about as long as a round of single reservations.
const WEEKS: &str = "4";
const CONNECTIONS: u64 = 64;

/// Measures it.
pub async fn measure(room: &Room) -> Result<Figures> {
    let rejects = room.dir.join("rejects.csv");
    let cases = [
        Case::rate("baskets, by the sdk", move |holdfast: &mut Holdfast| {
            baskets(holdfast, rejects.clone()).boxed_local()
        }),
        Case::rate("single, by the sdk", |holdfast: &mut Holdfast| {
            by_sdk(holdfast, room.seconds).boxed_local()
        }),
        Case::rate("single, by wrk", |holdfast: &mut Holdfast| {
            reserve(holdfast, ROWS, CONNECTIONS).boxed_local()
        }),
    ];
    let (mut all, mut check): (Vec<Series>, String) = Default::default();
    for round in 0..room.rounds {
        // A replay needs a cluster that has none of its rows.
        let mut holdfast = Holdfast::start(room, u8::from(round % 2 == 1), ROWS).await?;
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

/// Whole weeks, sold by as many buyers as there are connections; it ends in an error when a unit is not accounted for.
async fn baskets(holdfast: &mut Holdfast, rejects: PathBuf) -> Result<Sample> {
    let (buyers, rejects) = (CONNECTIONS.to_string(), rejects.display().to_string());
    let arguments = ["replay", BASKETS, "--times", WEEKS, "--buyers", &buyers, "--reject-file", &rejects];
    let ran = holdfast_replay(holdfast.command(&arguments)).await?;
    // Its processor time is that of the rows that it makes and the accounts that it draws up, too.
    Ok(Sample::rate(&Ran { cpu_micros: 0, ..ran }))
}

async fn by_sdk(holdfast: &mut Holdfast, seconds: u64) -> Result<Sample> {
    let (connections, seconds) = (CONNECTIONS.to_string(), seconds.to_string());
    let arguments = ["bench", "reserve", "--sdk", "--connections", &connections, "--seconds", &seconds];
    let load = async { holdfast_bench(holdfast.command(&arguments)).await?.checked("the sdk") };
    let (ran, sample) = with_cpu(holdfast.processes(), load).await?;
    holdfast.count(&ran, 0);
    Ok(sample)
}
