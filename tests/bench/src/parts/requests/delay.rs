//! Throughput and latency of single reservations with injected network and fsync latency, on three and on five members.

use std::time::Duration;

use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::parts::peers::{ROWS, reserve};
use crate::parts::{Figures, Part};
use crate::room::RunConfig;
use crate::rounds::{Series, print_sample, round_order};

/// A closed loop completes at most one request per connection per round trip, so many connections are needed to saturate the cluster.
const CONNECTIONS: u64 = 1024;
const QUICK_CONNECTIONS: u64 = 256;
const SIZES: [usize; 2] = [3, 5];
/// Pairs of added round-trip time and added fsync time, in microseconds.
const DELAYS: [(u64, u64); 13] = [
    (0, 0),
    (200, 0),
    (1000, 0),
    (5000, 0),
    (30_000, 0),
    (0, 100),
    (0, 1000),
    (0, 5000),
    (0, 10_000),
    (200, 100),
    (1000, 1000),
    (5000, 5000),
    (30_000, 10_000),
];
/// The subset that `--quick` measures.
const QUICK: [(u64, u64); 4] = [(0, 0), (5000, 0), (0, 5000), (30_000, 10_000)];
/// The wait after changing the delays, so that messages already in flight drain before the measurement.
const SETTLE: Duration = Duration::from_millis(200);

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let (delays, connections) =
        if config.is_quick { (&QUICK[..], QUICK_CONNECTIONS) } else { (&DELAYS[..], CONNECTIONS) };
    let (mut all, mut checks) = (Vec::new(), Vec::new());
    for (number, members) in (0..).zip(SIZES) {
        let mut holdfast = Holdfast::start_delayed(config, number, ROWS, members).await?;
        let mut series: Vec<Series> =
            delays.iter().map(|&delay| Series::new(name(members, delay), "/s")).collect();
        for round in 0..config.rounds {
            for index in round_order(round, delays.len()) {
                let (round_trip, sync) = delays[index];
                holdfast.set_delays(Duration::from_micros(round_trip), Duration::from_micros(sync))?;
                tokio::time::sleep(SETTLE).await;
                holdfast.find_leader().await?;
                let sample = reserve(&mut holdfast, ROWS, connections).await?;
                print_sample(round, &series[index], &sample);
                series[index].samples.push(sample);
            }
        }
        holdfast.set_delays(Duration::ZERO, Duration::ZERO)?;
        checks.push(holdfast.check().await?);
        all.extend(series);
    }
    let mut figures = Figures::new(Part::Delay, all, checks);
    for members in SIZES {
        for &delay in &delays[1..] {
            figures.compare(&name(members, delay), &name(members, delays[0]), None);
        }
    }
    Ok(figures)
}

/// The series name for a cluster size and a pair of delays.
fn name(members: usize, (round_trip, sync): (u64, u64)) -> String {
    let millis = |micros: u64| micros as f64 / 1000.0;
    match (round_trip, sync) {
        (0, 0) => format!("{members} members, no delay"),
        (_, 0) => format!("{members} members, round trip {} ms", millis(round_trip)),
        (0, _) => format!("{members} members, sync {} ms", millis(sync)),
        _ => format!("{members} members, {} ms and {} ms", millis(round_trip), millis(sync)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_delay_has_a_unique_series_name() {
        let mut names: Vec<String> = DELAYS.map(|delay| name(3, delay)).to_vec();
        names.sort();
        names.dedup();
        assert_eq!(names.len(), DELAYS.len());
        assert_eq!(name(5, (200, 0)), "5 members, round trip 0.2 ms");
        assert!(QUICK.iter().all(|delay| DELAYS.contains(delay)));
    }
}
