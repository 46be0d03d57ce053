//! The write outage that SDK clients see during leadership transfer: when the leader is stopped gracefully, and during a rolling
//! restart of all members.

use std::time::{Duration, Instant};

use super::peers::ROWS;
use super::{Figures, Goal, Part};
use crate::clients::{ClientOutcomes, Clients};
use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::room::RunConfig;
use crate::rounds::{Sample, Series, print_sample};

const CLIENTS: u64 = 16;
/// How long the load runs before the first stop and after the last restart.
const SETTLE_TIME: Duration = Duration::from_millis(500);

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut holdfast = Holdfast::start(config, 0, ROWS).await?;
    let [mut one, mut all] = [
        Series::new("leader asked to stop, longest gap", "ms"),
        Series::new("all restarted by turns, longest gap", "ms"),
    ];
    let mut failed = Series::new("reservations that failed at the sdk", "");
    for round in 0..config.rounds {
        let leader = [holdfast.leader];
        let everyone: Vec<usize> = holdfast.members().collect();
        for (series, nodes) in [(&mut one, &leader[..]), (&mut all, &everyone[..])] {
            let (outcomes, since) = restart_under_load(&mut holdfast, nodes).await?;
            let sample = outcomes.longest_gap(since);
            print_sample(round, series, &sample);
            series.samples.push(sample);
            failed.samples.push(Sample::of((outcomes.failed + outcomes.unknown) as f64));
        }
    }
    let names = [one.name.clone(), all.name.clone()];
    let mut figures = Figures::new(Part::Handover, vec![one, all, failed], vec![holdfast.check().await?]);
    for name in names {
        figures.set_goal(&name, Goal::AtMost(150.0));
    }
    figures.set_goal("reservations that failed at the sdk", Goal::AtMost(0.0));
    Ok(figures)
}

/// Restarts `nodes` one at a time under load. Returns the clients' outcomes and the time of the first stop.
async fn restart_under_load(holdfast: &mut Holdfast, nodes: &[usize]) -> Result<(ClientOutcomes, Instant)> {
    let clients = Clients::start(holdfast, CLIENTS, ROWS)?;
    tokio::time::sleep(SETTLE_TIME).await;
    let since = Instant::now();
    let restarted = restart(holdfast, nodes).await;
    tokio::time::sleep(SETTLE_TIME).await;
    let outcomes = clients.end(holdfast).await;
    restarted?;
    holdfast.find_leader().await?;
    Ok((outcomes, since))
}

async fn restart(holdfast: &mut Holdfast, nodes: &[usize]) -> Result<()> {
    for &node in nodes {
        holdfast.stop(node).await?;
        holdfast.restart_node(node)?;
        holdfast.until_ready(node).await?;
    }
    Ok(())
}
