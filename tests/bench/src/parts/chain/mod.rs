//! A day of a whole chain: three nodes, both services, the web shop, and stores with tills, an agent and phones. It runs at several
//! sizes, to show that a store's cost does not depend on the number of stores. `docs/performance/method.md` describes the day.

pub mod data;
mod day;
mod launch;
mod meter;
mod requests;
mod shelves;
pub mod site;
mod traffic;
pub mod wire;
pub mod workload;

use clap::{Args, ValueEnum, value_parser};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use self::day::Day;
pub use self::meter::{CHECKOUT_P99, ELECTIONS, FAILED, FAILED_CHECKOUTS, UNREADY};
use self::requests::{ON_NODE, ON_SYNC};
pub use self::workload::Phase;
use self::workload::Size;
use super::{Figures, Goal, Part};
use crate::failure::{During, Result};
use crate::report::figure;
use crate::room::RunConfig;
use crate::rounds::{Sample, Series, single_value};

/// The result of [`Phase::Requests`].
const COSTS: &str = "CPU µs of a request";
/// Separates the number of stores from the rest of a series' name.
pub const STORES: &str = " stores: ";

/// The flags of this benchmark.
#[derive(Debug, Clone, Args)]
#[group(id = "chain")]
pub struct Options {
    /// The sizes of `chain` in stores, separated by commas [default: 100,300, or 2,20 with --quick]
    #[arg(long = "chain-stores", value_delimiter = ',', value_parser = value_parser!(u16).range(2..=5000))]
    stores: Vec<u16>,
    /// The phases of `chain`, separated by commas [default: all but `requests`]
    #[arg(long = "chain-phases", value_enum, value_delimiter = ',')]
    phases: Vec<Phase>,
}

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let Options { mut stores, phases: chosen } = config.chain.clone();
    if stores.is_empty() {
        stores = if config.is_quick { vec![2, 20] } else { vec![100, 300] };
    }
    stores.sort_unstable();
    stores.dedup();
    let mut phases = Phase::value_variants().to_vec();
    phases.retain(|phase| if chosen.is_empty() { *phase != Phase::Requests } else { chosen.contains(phase) });
    // Every device has connections of its own.
    let maximum = getrlimit(Resource::Nofile).maximum;
    setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum }).during("the limit of open files")?;

    let mut figures = Figures::new(Part::Chain, Vec::new(), Vec::new());
    for &count in &stores {
        let day = async {
            let mut day = Day::start(config, Size::new(count.into(), config.is_quick), &mut figures).await?;
            for &phase in &phases {
                day.run(phase).await.during(phase.name())?;
            }
            day.finish().await
        };
        if let Err(failure) = day.await {
            eprintln!("  FAILED: {failure}");
            figures.failures.push(format!("{count}{STORES}{failure}"));
        }
    }
    for &count in &stores {
        set_goals(&mut figures, count, stores[0]);
    }
    Ok(figures)
}

/// Adds the figures that have a target, for the phases that have run with this many stores.
fn set_goals(figures: &mut Figures, stores: u16, fewest: u16) {
    let sample = |stores: u16, name: &str| {
        let name = format!("{stores}{STORES}{name}");
        Some(&figures.series.iter().find(|series| series.name == name)?.samples[0].beside)
    };
    // A figure that is 0 is not stored.
    let of = |phase: Phase, name: &str| {
        Some(sample(stores, &phase.name())?.get(name).copied().unwrap_or_default())
    };
    let outside_kill = |name| {
        let phases = Phase::value_variants().iter().filter(|&&phase| phase != Phase::Kill);
        phases.filter_map(|&phase| of(phase, name)).reduce(|sum, more| sum + more)
    };
    let slowdown = of(Phase::Launch, CHECKOUT_P99).zip(of(Phase::Steady, CHECKOUT_P99));
    // Availability is left out, because its result grows with the chain.
    let growth = sample(stores, COSTS).zip(sample(fewest, COSTS)).and_then(|(large, small)| {
        let costs = large.iter().filter(|(name, _)| ![ON_NODE, ON_SYNC].contains(&name.as_str()));
        costs.filter_map(|(name, micros)| Some(micros / small.get(name)?)).reduce(f64::max)
    });
    for (name, value, most) in [
        ("checkout p99, launch against steady", slowdown.map(|(launch, steady)| launch / steady), 3.0),
        ("failed checkouts in the kill", of(Phase::Kill, FAILED_CHECKOUTS), 0.0),
        ("elections in the kill", of(Phase::Kill, ELECTIONS), 1.0),
        ("failed requests outside the kill", outside_kill(FAILED), 0.0),
        ("elections outside the kill", outside_kill(ELECTIONS), 0.0),
        ("seconds unready outside the kill", outside_kill(UNREADY), 0.0),
        ("CPU of a request against the smallest chain, at worst", growth, 2.0),
    ] {
        let name = format!("{stores}{STORES}{name}");
        figures
            .series
            .extend(value.filter(|value| value.is_finite()).map(|value| single_value(&name, "", value)));
        figures.set_goal(&name, Goal::AtMost(most));
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn goals_come_from_the_phases_that_have_run() {
        let mut figures = Figures::new(Part::Chain, Vec::new(), Vec::new());
        for (phase, beside) in [
            ("steady", [(CHECKOUT_P99, 10.0), (FAILED, 3.0)]),
            ("launch", [(CHECKOUT_P99, 40.0), (FAILED, 4.0)]),
            ("kill", [(ELECTIONS, 1.0), (FAILED, 50.0)]),
        ] {
            let beside = beside.map(|(name, value)| (name.to_owned(), value)).into();
            record(&mut figures, 100, phase, "s", Sample { value: 1.0, beside });
        }
        set_goals(&mut figures, 100, 100);
        set_goals(&mut figures, 300, 100);
        let values = Vec::from_iter(figures.ratios.iter().map(|ratio| ratio.spread.median));
        assert_eq!(values, [4.0, 0.0, 1.0, 7.0, 0.0, 0.0]);
    }
}
