//! Samples a cluster's memory, disk use and progress during a long run, and computes statistics over intervals of that run.

use std::future::Future;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use holdfast_kit::resident_bytes;
use tokio::time::MissedTickBehavior;

use super::chain::Chain;
use crate::failure::{During, Result};
use crate::room::bytes_under;
use crate::stats::Spread;

const INTERVAL: Duration = Duration::from_secs(1);
/// One sample in this many is printed as progress.
const PRINT_EVERY: usize = 15;
pub const MIB: f64 = (1 << 20) as f64;

/// One sample of the cluster's progress and resource use.
#[derive(Debug, Clone)]
pub struct Point {
    /// The time since the run began.
    pub seconds: f64,
    /// The number of commands acknowledged so far.
    pub commands: u64,
    /// The resident memory of each node.
    pub resident_bytes: Vec<u64>,
    /// The disk usage of each node.
    pub disk_bytes: Vec<u64>,
}

/// Samples a [`Chain`]'s cluster without borrowing the `Chain`, which the load needs at the same time.
pub struct Sampler {
    nodes: Vec<(u32, PathBuf)>,
    acknowledged: Arc<AtomicU64>,
}

impl Sampler {
    pub fn of(chain: &Chain) -> Result<Self> {
        let cluster = &chain.cluster;
        let nodes = cluster.members().map(|node| Some((cluster.pid(node)?, cluster.node_dir(node))));
        let nodes = nodes.collect::<Option<_>>().during("a running node")?;
        Ok(Self { nodes, acknowledged: chain.acknowledged.clone() })
    }

    /// Samples at the start of `load`, once a second, and at its end.
    pub async fn record(&self, load: impl Future<Output = Result<()>>) -> Result<Timeline> {
        let (began, mut points) = (Instant::now(), Vec::new());
        let mut ticks = tokio::time::interval(INTERVAL);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        ticks.tick().await;
        tokio::pin!(load);
        loop {
            let point = self.sample(began);
            if points.len().is_multiple_of(PRINT_EVERY) {
                let most = |bytes: &[u64]| bytes.iter().max().map_or(0.0, |&bytes| bytes as f64 / MIB);
                let (memory, disk) = (most(&point.resident_bytes), most(&point.disk_bytes));
                let Point { seconds, commands, .. } = point;
                eprintln!(
                    "  {seconds:>5.0} s {commands:>11} commands {memory:>6.0} MiB resident {disk:>7.0} MiB on disk"
                );
            }
            points.push(point);
            tokio::select! {
                done = &mut load => break done?,
                _ = ticks.tick() => {}
            }
        }
        points.push(self.sample(began));
        Ok(Timeline(points))
    }

    fn sample(&self, began: Instant) -> Point {
        // Tries twice, because compaction of the archive index can delete a directory during the walk.
        let on_disk = |dir| bytes_under(dir).or_else(|_| bytes_under(dir)).unwrap_or_default();
        Point {
            seconds: began.elapsed().as_secs_f64(),
            commands: self.acknowledged.load(Ordering::Relaxed),
            resident_bytes: self.nodes.iter().map(|&(pid, _)| resident_bytes(pid)).collect(),
            disk_bytes: self.nodes.iter().map(|(_, dir)| on_disk(dir)).collect(),
        }
    }
}

/// The samples of a run: at least two, the first taken before any command. Methods take positions in the run as fractions of its total
/// commands.
pub struct Timeline(pub Vec<Point>);

impl Timeline {
    pub fn end(&self) -> &Point {
        &self.0[self.0.len() - 1]
    }

    /// Returns the time at which the fraction `share` of all commands had been acknowledged, interpolated between samples.
    fn seconds_at(&self, share: f64) -> f64 {
        let commands = share * self.end().commands as f64;
        let next = self.0.partition_point(|point| (point.commands as f64) < commands).max(1);
        let (from, to) = (&self.0[next - 1], &self.0[next]);
        let progress = (commands - from.commands as f64) / (to.commands - from.commands).max(1) as f64;
        from.seconds + progress * (to.seconds - from.seconds)
    }

    /// Returns the commands per second during `part`, a range of fractions of the run's commands.
    pub fn rate(&self, part: RangeInclusive<f64>) -> f64 {
        let (from, to) = part.into_inner();
        (to - from) * self.end().commands as f64 / (self.seconds_at(to) - self.seconds_at(from))
    }

    /// Summarises a node's resident memory, in MiB, during the interval `part` of the run. If that interval has no sample, the next
    /// sample is used.
    pub fn memory(&self, node: usize, part: RangeInclusive<f64>) -> Spread {
        let share = |point: &Point| point.commands as f64 / self.end().commands as f64;
        let first = self.0.partition_point(|point| share(point) < *part.start());
        let end = self.0.partition_point(|point| share(point) <= *part.end()).max(first + 1);
        let mebibytes = self.0[first..end].iter().map(|point| point.resident_bytes[node] as f64 / MIB);
        Spread::of(mebibytes).expect("the range has a point")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timeline_ranges_are_fractions_of_commands_not_of_time() {
        let points = [(0.0, 0, 1), (1.0, 200, 2), (2.0, 300, 9), (3.0, 350, 3), (4.0, 400, 4)];
        let points = points.map(|(seconds, commands, mebibytes): (f64, u64, u64)| Point {
            seconds,
            commands,
            resident_bytes: vec![mebibytes << 20],
            disk_bytes: Vec::new(),
        });
        let timeline = Timeline(points.into());
        assert_eq!(timeline.rate(0.25..=0.5), 200.0);
        assert_eq!(timeline.rate(0.75..=1.0), 50.0);
        assert_eq!(timeline.rate(0.0..=1.0), 100.0);
        assert_eq!(timeline.memory(0, 0.75..=1.0), Spread { min: 3.0, median: 4.0, max: 9.0 });
        assert_eq!(timeline.memory(0, 0.2..=0.3).median, 2.0);
    }
}
