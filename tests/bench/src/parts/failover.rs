//! The write outage that SDK clients see when the leader is killed, and how long the leader can pause without causing an election.

use std::time::{Duration, Instant};

use super::{Figures, Goal, Part, ROWS, Ratio};
use crate::clients::Clients;
use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::room::RunConfig;
use crate::rounds::{Sample, Series, print_sample, single_value};
use crate::stats::Spread;

const CLIENTS: u64 = 16;
/// Each round kills the leader several times, because the worst-case outage needs more samples than there are rounds.
const KILLS_PER_ROUND: usize = 10;
/// The durations for which the leader is paused, in milliseconds.
const STALLS: [u64; 5] = [50, 100, 200, 300, 400];
/// How long the load runs before the kill, and after the first acknowledgement that follows it.
const SETTLE_TIME: Duration = Duration::from_millis(200);

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut holdfast = Holdfast::start(config, 0, ROWS).await?;
    let mut gaps = Series::new("leader killed, last to first acknowledged", "ms");
    for kill in 0..config.rounds * KILLS_PER_ROUND {
        let sample = one_kill(&mut holdfast).await?;
        print_sample(kill, &gaps, &sample);
        gaps.samples.push(sample);
    }
    let spread = gaps.spread();
    let name = gaps.name.clone();
    let series = [vec![gaps], stalls(&mut holdfast, config.rounds).await?].concat();
    let mut figures = Figures::new(Part::Failover, series, vec![holdfast.check().await?]);
    figures.set_goal(&name, Goal::AtMost(400.0));
    if let Some(Spread { max, .. }) = spread {
        let spread = Spread { min: max, median: max, max };
        figures.ratios.push(Ratio {
            name: "the worst, ms".to_owned(),
            spread,
            goal: Some(Goal::AtMost(1200.0)),
        });
    }
    Ok(figures)
}

/// For each pause duration, the percentage of leader pauses under load that cause an election.
async fn stalls(holdfast: &mut Holdfast, rounds: usize) -> Result<Vec<Series>> {
    let clients = Clients::start(holdfast, CLIENTS, ROWS)?;
    let mut all = Vec::new();
    for millis in STALLS {
        let mut lost = 0;
        for _ in 0..rounds {
            lost += u32::from(holdfast.stall_leader(Duration::from_millis(millis)).await?);
            clients.await_progress().await?;
        }
        let name = format!("leader stands still for {millis} ms, another is elected");
        all.push(single_value(&name, "%", f64::from(lost) * 100.0 / rounds as f64));
    }
    clients.end(holdfast).await;
    Ok(all)
}

async fn one_kill(holdfast: &mut Holdfast) -> Result<Sample> {
    let clients = Clients::start(holdfast, CLIENTS, ROWS)?;
    tokio::time::sleep(SETTLE_TIME).await;
    let killed_at = Instant::now();
    let dead = holdfast.kill_leader()?;
    let recovered = clients.await_progress().await;
    tokio::time::sleep(SETTLE_TIME).await;
    let outcomes = clients.end(holdfast).await;
    recovered?;
    holdfast.restart_node(dead)?;
    holdfast.find_leader().await?;
    Ok(outcomes.longest_gap(killed_at))
}
