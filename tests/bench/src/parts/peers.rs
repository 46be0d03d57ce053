//! Compares Holdfast with PostgreSQL and Valkey. All three run throughout, but only one is under load at a time.

use std::time::Duration;

use super::{Figures, Goal, Part, ROWS};
use crate::failure::{During, Result};
use crate::holdfast::Holdfast;
use crate::peers::postgres::Postgres;
use crate::peers::sdk::Sdk;
use crate::peers::valkey::Valkey;
use crate::peers::{CONNECTIONS, Contender, System, Workload};
use crate::report::figure;
use crate::room::RunConfig;
use crate::rounds::{Series, print_sample, round_order};

pub const HOLDFAST: &str = "Holdfast";
pub const POSTGRES: &str = "PostgreSQL";
pub const VALKEY: &str = "Valkey";
/// Holdfast runs between the two, so that each ratio is of adjacent measurements.
const SYSTEMS: [&str; 3] = [POSTGRES, HOLDFAST, VALKEY];
/// PostgreSQL has a process per connection, so on a small machine it can be faster with fewer.
const POSTGRES_CONNECTIONS: [usize; 3] = [8, 24, CONNECTIONS];
/// `WAITAOF` blocks its connection, so a second pipeline keeps Valkey busy meanwhile. More of them make smaller batches.
const VALKEY_PIPELINES: [usize; 3] = [2, 4, 16];
/// Long enough for each of PostgreSQL's backends to compile its functions.
const WARM_UP: Duration = Duration::from_millis(500);

/// The name of a system's series.
pub fn series_name(workload: Workload, system: &str) -> String {
    let workload = match workload {
        Workload::Reserve => "reservations",
        Workload::Checkout => "checkouts",
        Workload::Launch => "launch",
        Workload::SoldOut => "sold out",
    };
    format!("{workload}, {system}")
}

/// The least speedups over PostgreSQL and over Valkey.
const fn goals(workload: Workload, is_pipelined: bool) -> [f64; 2] {
    match (workload, is_pipelined) {
        (Workload::Reserve, false) => [4.4, 3.1],
        (Workload::Checkout, false) => [3.5, 2.5],
        (Workload::SoldOut, false) => [1.5, 0.75],
        (Workload::Launch, _) => [2.0, 2.0],
        (Workload::Reserve, true) => [6.0, 2.5],
        (Workload::Checkout, true) => [5.0, 2.5],
        (Workload::SoldOut, true) => [3.0, 1.0],
    }
}

pub async fn measure(part: Part, config: &RunConfig, workloads: &[Workload]) -> Result<Figures> {
    let holdfast = Holdfast::start(config, 0, ROWS).await?;
    match part {
        Part::Pipelined => compare(Sdk::new(holdfast)?, part, config, workloads).await,
        _ => compare(holdfast, part, config, workloads).await,
    }
}

async fn compare(
    holdfast: impl System,
    part: Part,
    config: &RunConfig,
    workloads: &[Workload],
) -> Result<Figures> {
    let is_pipelined = part == Part::Pipelined;
    let mut holdfast = Contender::new(holdfast, is_pipelined);
    let mut postgres = Contender::new(Postgres::start(config).await?, is_pipelined);
    let mut valkey = Contender::new(Valkey::start(config).await?, is_pipelined);
    let mut figures = Figures::new(part, Vec::new(), Vec::new());
    for &workload in workloads {
        // Refusals are several times as frequent as writes.
        let time = Duration::from_secs(config.seconds) / if workload == Workload::SoldOut { 2 } else { 1 };
        holdfast.measure(workload, WARM_UP).await.during(HOLDFAST)?;
        valkey.measure(workload, WARM_UP).await.during(VALKEY)?;
        if is_pipelined {
            figures.checks.push(tune_pipelines(&mut valkey, workload, time / 2).await.during(VALKEY)?);
        }
        figures.checks.push(tune(&mut postgres, workload, time / 2).await.during(POSTGRES)?);
        let mut all = SYSTEMS.map(|system| Series::new(series_name(workload, system), "/s"));
        for round in 0..config.rounds {
            for system in round_order(round, SYSTEMS.len()) {
                let sample = match SYSTEMS[system] {
                    POSTGRES => postgres.measure(workload, time).await,
                    HOLDFAST => holdfast.measure(workload, time).await,
                    _ => valkey.measure(workload, time).await,
                };
                let sample = sample.during(&all[system].name)?;
                print_sample(round, &all[system], &sample);
                all[system].samples.push(sample);
            }
        }
        figures.series.extend(all);
        for (peer, least) in [POSTGRES, VALKEY].into_iter().zip(goals(workload, is_pipelined)) {
            let names = [HOLDFAST, peer].map(|system| series_name(workload, system));
            figures.compare(&names[0], &names[1], Some(Goal::AtLeast(least)));
        }
    }
    figures.checks.push(holdfast.verify(workloads).await?);
    figures.checks.push(postgres.verify(workloads).await?);
    figures.checks.push(valkey.verify(workloads).await?);
    Ok(figures)
}

/// Leaves Valkey with the fastest number of pipelines, and names it.
async fn tune_pipelines(
    valkey: &mut Contender<Valkey>,
    workload: Workload,
    time: Duration,
) -> Result<String> {
    let mut trials = Vec::new();
    for connections in VALKEY_PIPELINES {
        valkey.connections = connections;
        trials.push((valkey.measure(workload, time).await?.value, connections));
    }
    (_, valkey.connections) =
        trials.into_iter().max_by(|left, right| left.0.total_cmp(&right.0)).during("a trial")?;
    Ok(format!("{} is fastest with {} connections", series_name(workload, VALKEY), valkey.connections))
}

/// Tries each number of connections, and for a launch each design. Leaves PostgreSQL with the fastest, and describes the trials.
async fn tune(postgres: &mut Contender<Postgres>, workload: Workload, time: Duration) -> Result<String> {
    let is_launch = workload == Workload::Launch;
    let designs = if is_launch { vec![false, true] } else { vec![postgres.system.has_unit_rows] };
    let (mut trials, mut descriptions) = (Vec::new(), Vec::new());
    for has_unit_rows in designs {
        postgres.system.has_unit_rows = has_unit_rows;
        postgres.connections = CONNECTIONS;
        postgres.measure(workload, WARM_UP).await?;
        for connections in POSTGRES_CONNECTIONS {
            postgres.connections = connections;
            let rate = postgres.measure(workload, time).await?.value;
            trials.push((rate, has_unit_rows, connections));
            let design = match (is_launch, has_unit_rows) {
                (false, _) => "",
                (true, false) => " and a counter",
                (true, true) => " and a row for each unit",
            };
            descriptions.push(format!("{}/s with {connections} connections{design}", figure(rate)));
        }
    }
    let fastest = trials.into_iter().max_by(|left, right| left.0.total_cmp(&right.0)).during("a trial")?;
    (_, postgres.system.has_unit_rows, postgres.connections) = fastest;
    Ok(format!("{} uses the fastest of {}", series_name(workload, POSTGRES), descriptions.join("; ")))
}
