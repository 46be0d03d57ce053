//! A day of a whole chain: three nodes, both services, the web shop, and stores with tills, an agent and phones. It runs at several
//! sizes, to show that a store's cost does not depend on the number of stores. `docs/performance/chain.md` describes the day.

mod bytes;
pub mod data;
mod day;
mod launch;
mod meter;
mod requests;
mod shelves;
mod site;
mod traffic;
pub mod wire;
mod workload;

use clap::{Args, ValueEnum, value_parser};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

pub use self::bytes::{FIRST_LOAD, RELEASED_LOAD};
use self::day::Day;
pub use self::meter::{ELECTIONS, FAILED, UNREADY};
pub use self::requests::{ON_NODE, ON_SYNC};
pub use self::workload::Phase;
use self::workload::Size;
use super::requests::baseline::{self, SINGLE};
use super::{Figures, Part};
use crate::failure::{During, Result};
use crate::report::figure;
use crate::room::RunConfig;
use crate::rounds::{Sample, Series, merge};

/// The two results of [`Phase::Requests`].
pub const COSTS: &str = "CPU µs of a request";
pub const BYTES: &str = "bytes to a phone";
/// Separates the number of stores from the rest of a series' name.
pub const STORES: &str = " stores: ";

/// The flags of this benchmark.
#[derive(Debug, Clone, Args)]
#[group(id = "chain")]
pub struct Options {
    /// The sizes of `chain` in stores, separated by commas [default: 100,1000, or 2,20 with --quick]
    #[arg(long = "chain-stores", value_delimiter = ',', value_parser = value_parser!(u16).range(2..=5000))]
    stores: Vec<u16>,
    /// The phases of `chain`, separated by commas. Without `profile`, none is profiled [default: all]
    #[arg(long = "chain-phases", value_enum, value_delimiter = ',')]
    phases: Vec<Phase>,
}

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let Options { mut stores, phases: chosen } = config.chain.clone();
    if stores.is_empty() {
        stores = if config.is_quick { vec![2, 20] } else { vec![100, 1000] };
    }
    stores.sort_unstable();
    stores.dedup();
    let mut phases = Phase::value_variants().to_vec();
    phases.retain(|phase| chosen.is_empty() || chosen.contains(phase));
    // Every device has connections of its own.
    let maximum = getrlimit(Resource::Nofile).maximum;
    setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum }).during("the limit of open files")?;

    let mut figures = Figures::new(Part::Chain, Vec::new(), Vec::new());
    if phases.pop_if(|last| *last == Phase::Reservations).is_some() && config.baseline_node.is_some() {
        for round in 0..config.rounds {
            merge(
                &mut figures.series,
                baseline::measure_round(config, round, &baseline::single_cases()).await?.0,
            );
        }
        figures.compare(SINGLE[0], SINGLE[1], None);
    }
    for &count in stores.iter().filter(|_| !phases.is_empty()) {
        let with_profile = phases.contains(&Phase::Profile) && Some(&count) == stores.last();
        let day = async {
            let mut day = Day::start(config, Size::new(count.into(), config.is_quick), &mut figures).await?;
            for &phase in phases.iter().filter(|&&phase| with_profile || phase != Phase::Profile) {
                day.run(phase, with_profile).await.during(phase.name())?;
            }
            day.finish().await
        };
        if let Err(failure) = day.await {
            eprintln!("  FAILED: {failure}");
            figures.failures.push(format!("{count}{STORES}{failure}"));
        }
    }
    Ok(figures)
}

/// Adds a result of the chain with this many stores, and prints it.
fn record(figures: &mut Figures, stores: usize, name: &str, unit: &'static str, sample: Sample) {
    let name = format!("{stores}{STORES}{name}");
    eprintln!("  {name}: {} {unit}", figure(sample.value));
    let cells = Vec::from_iter(
        sample.beside.iter().map(|(name, &value)| format!("{:>11} {name:<32}", figure(value))),
    );
    cells.chunks(3).for_each(|line| eprintln!("  {}", line.concat().trim_end()));
    figures.series.push(Series { samples: vec![sample], ..Series::new(name, unit) });
}
