//! Times every route, command and page on a chain, and again on one with ten times its stores and its age. `steps.txt` lists them.

mod coverage;
mod history;
mod runner;
mod step;

use std::fs;

use self::runner::Runner;
use self::step::Step;
use super::chain::site::Site;
use super::chain::workload::Size;
use super::{Figures, Goal, Part};
use crate::failure::{During, Result};
use crate::report::figure;
use crate::room::RunConfig;
use crate::rounds::{Sample, Series};
use crate::stats::Spread;

const STEPS: &str = "tests/bench/src/parts/sweep/steps.txt";
/// How many of the steps with the worst growth, and of the slowest, are reported. All are printed.
pub const REPORTED: usize = 10;
/// A shorter time counts as this long, because it is mostly noise.
const FLOOR_MILLIS: f64 = 5.0;
/// The measurements that are saved beside a step's time in the larger chain.
pub const SMALL: &str = "smallMs";
pub const RESULT_GROWTH: &str = "resultGrowth";
pub const EXCESS: &str = "excess";

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let steps = step::parse(&fs::read_to_string(STEPS).during(STEPS)?)?;
    let (stores, weeks) = if config.is_quick { (2, 6) } else { (20, 6) };
    let mut figures = Figures::new(Part::Sweep, Vec::new(), Vec::new());
    let small = sweep(config, &steps, stores, weeks, &mut figures.failures).await?;
    let large = sweep(config, &steps, 10 * stores, 10 * weeks, &mut figures.failures).await?;

    let mut results = Vec::new();
    for ((step, small), large) in steps.iter().zip(small).zip(large) {
        let Some((small, large)) = small.zip(large) else { continue };
        let growth = large.median.max(FLOOR_MILLIS) / small.median.max(FLOOR_MILLIS);
        let [from, to, slowest] = [small.median, large.median, large.max].map(figure);
        eprintln!(
            "  {from:>7} {to:>7} ms, at worst {slowest:>7} {growth:>6.1} / {:<3} {}",
            step.growth, step.name
        );
        let mut sample = Sample::of(large.median);
        sample.note(SMALL, small.median);
        sample.note(RESULT_GROWTH, step.growth);
        sample.note(EXCESS, growth / step.growth);
        results.push((&step.name, sample));
    }
    figures.checks.push(format!("{} steps were timed", results.len()));

    results.sort_by(|(_, left), (_, right)| right.beside[EXCESS].total_cmp(&left.beside[EXCESS]));
    let worst_excess = results.first().during("a step")?.1.beside[EXCESS];
    let mut others = results.split_off(REPORTED.min(results.len()));
    others.sort_by(|(_, left), (_, right)| right.value.total_cmp(&left.value));
    for (name, sample) in results.into_iter().chain(others.into_iter().take(REPORTED)) {
        figures.series.push(Series { samples: vec![sample], ..Series::new(name, "ms") });
    }
    let worst = "growth of a step's time against its result's, at worst";
    figures.series.push(crate::rounds::single_value(worst, "", worst_excess));
    figures.set_goal(worst, Goal::AtMost(2.0));
    Ok(figures)
}

/// Returns each step's milliseconds, or `None` if it is skipped or has never succeeded.
async fn sweep(
    config: &RunConfig,
    steps: &[Step],
    stores: usize,
    weeks: i64,
    failures: &mut Vec<String>,
) -> Result<Vec<Option<Spread>>> {
    let mut size = Size::new(stores, config.is_quick);
    size.items /= 2;
    let site = Site::start(config, size, async |client| history::trade(client, &size, weeks).await).await?;
    history::until_indexed(&site).await?;
    failures.extend(coverage::missing(&site, steps).await?.iter().map(|it| format!("no step has {it}")));
    let mut runner = Runner::start(config, site).await?;
    let mut times = vec![Vec::new(); steps.len()];
    for round in 0..config.rounds {
        runner.begin_round(round).await?;
        for (step, times) in steps.iter().zip(&mut times) {
            if step.runs_once && round + 1 < config.rounds {
                continue;
            }
            match runner.run(step).await {
                Ok(None) => {}
                Ok(Some(time)) => {
                    eprintln!("  round {}  {time:>10.1?}  {}", round + 1, step.name);
                    times.push(time.as_secs_f64() * 1000.0);
                }
                Err(failure) => {
                    eprintln!("  FAILED: {}: {:.400}", step.name, failure.0);
                    failures.push(format!("{stores} stores: {}", step.name));
                }
            }
        }
    }
    Ok(times.into_iter().map(Spread::of).collect())
}
