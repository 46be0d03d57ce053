//! Measures the store agent: how soon a sale reaches the cluster, how fast a backlog drains, the agent's memory and disk, and what
//! many agents cost the cluster.

mod backlog;
mod fleet;
mod heartbeats;
mod reconnect;
mod sales;
mod site;
pub mod tills;
mod visibility;

use std::time::{Duration, Instant};

use clap::{Args, ValueEnum, value_parser};

use self::fleet::Fleet;
pub use self::sales::now;
use self::site::Site;
use super::{Figures, Part};
use crate::failure::Result;
use crate::process::cpu_micros;
use crate::room::RunConfig;
use crate::rounds::{Sample, Series, print_sample};

/// Servers count as idle once each uses less than a quarter of a core for this long.
const IDLE_PERIOD: Duration = Duration::from_millis(200);
/// How long a measurement waits for idle servers before it starts anyway.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);

/// The flags of this benchmark.
#[derive(Debug, Clone, Args)]
pub struct Options {
    /// The measurements of `agent`, separated by commas [default: all]
    #[arg(long = "agent-steps", value_enum, value_delimiter = ',')]
    steps: Vec<Step>,
    /// Events in a request of each reconnecting store in `agent` [default: as the agent]
    #[arg(long = "agent-batch", value_parser = value_parser!(u16).range(1..=10_000))]
    batch: Option<u16>,
    /// Events in the backlog of each reconnecting store in `agent` [default: 1000, or 500 with --quick]
    #[arg(long = "agent-store-backlog", value_parser = value_parser!(u64).range(1..=100_000))]
    store_backlog: Option<u64>,
    /// Events in the large backlog of `agent` [default: 1000000, or 10000 with --quick]
    #[arg(long = "agent-large-backlog", value_parser = value_parser!(u64).range(2000..=100_000_000))]
    large_backlog: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Step {
    /// The time from a sale until it is on the feed
    Visibility,
    /// The rate at which a backlog drains, and the agent's memory meanwhile
    Drain,
    /// The agent's memory with the large backlog
    LargeBacklog,
    /// Checkouts while many stores deliver their backlogs
    Reconnect,
    /// The leader's CPU time for heartbeats
    Heartbeats,
}

/// The sizes of the workloads.
struct Sizes {
    /// The rows of the agent's store, each of which has a catalog entry.
    rows: u64,
    /// The sales of one latency sample.
    sales: u64,
    backlog: u64,
    large_backlog: u64,
    /// The stores that reconnect at once.
    stores: usize,
    store_backlog: u64,
    /// The events in one request of a reconnecting store.
    batch: Option<usize>,
    /// The requests per second of open loops: checkouts, or pairs of a status read and a heartbeat.
    rate: u32,
}

impl Sizes {
    fn of(config: &RunConfig) -> Self {
        let (options, size) = (&config.agent, |full, quick| if config.is_quick { quick } else { full });
        Self {
            rows: size(50_000, 2000),
            sales: size(500, 100),
            backlog: size(100_000, 5000),
            large_backlog: options.large_backlog.unwrap_or(size(1_000_000, 10_000)),
            stores: if config.is_quick { 20 } else { 200 },
            store_backlog: options.store_backlog.unwrap_or(size(1000, 500)),
            batch: options.batch.map(usize::from),
            rate: if config.is_quick { 200 } else { 1000 },
        }
    }
}

/// Measures a real agent on one cluster, and many simulated ones on another.
pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let (sizes, rounds) = (Sizes::of(config), config.rounds);
    let runs = |step| config.agent.steps.is_empty() || config.agent.steps.contains(&step);
    let mut figures = Figures::new(Part::Agent, Vec::new(), Vec::new());
    if [Step::Visibility, Step::Drain, Step::LargeBacklog].into_iter().any(runs) {
        let mut site = Site::start(config, sizes.rows).await?;
        if runs(Step::Visibility) {
            visibility::measure(&mut site, sizes.sales, rounds, &mut figures).await?;
        }
        backlog::measure_without(&mut site, &mut figures).await?;
        if runs(Step::Drain) {
            backlog::compare(&mut site, sizes.backlog, rounds, &mut figures).await?;
        }
        if runs(Step::LargeBacklog) {
            backlog::measure_large(&mut site, sizes.large_backlog, &mut figures).await?;
        }
        figures.checks.extend(site.check().await?);
    }
    if [Step::Reconnect, Step::Heartbeats].into_iter().any(runs) {
        let mut fleet = Fleet::start(config, sizes.stores).await?;
        if runs(Step::Reconnect) {
            reconnect::measure(&mut fleet, &sizes, rounds, &mut figures).await?;
        }
        if runs(Step::Heartbeats) {
            heartbeats::measure(&mut fleet, sizes.rate, rounds, &mut figures).await?;
        }
        figures.checks.extend(fleet.check().await?);
    }
    Ok(figures)
}

/// Adds a sample to the series `name`, which is created if necessary, and prints it.
fn record(figures: &mut Figures, name: &str, unit: &'static str, sample: Sample) {
    let index = figures.series.iter().position(|series| series.name == name).unwrap_or_else(|| {
        figures.series.push(Series::new(name, unit));
        figures.series.len() - 1
    });
    let series = &mut figures.series[index];
    print_sample(series.samples.len(), series, &sample);
    series.samples.push(sample);
}

/// Waits until the processes have finished what an earlier measurement left them: following the feed, or taking a snapshot.
pub async fn until_idle(pids: &[u32]) {
    let (began, used) = (Instant::now(), || pids.iter().copied().map(cpu_micros).collect::<Vec<u64>>());
    while began.elapsed() < IDLE_TIMEOUT {
        let before = used();
        tokio::time::sleep(IDLE_PERIOD).await;
        let most = used().into_iter().zip(before).map(|(after, before)| after.saturating_sub(before)).max();
        if Duration::from_micros(most.unwrap_or_default()) < IDLE_PERIOD / 4 {
            return;
        }
    }
    eprintln!("  the servers have not become idle");
}
