//! Measures one node with many rows: its restart time compared with the `--baseline-node` build, and its memory during an audit.
//!
//! Each build writes its own data directory, with the same rows and a snapshot of all of them.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use holdfast_sdk::{Client, Options};
use rustix::process::Signal;

use super::growth::single_value;
use super::{Figures, Goal, Part};
use crate::failure::{During, Result, fail};
use crate::http::eventually;
use crate::load::holdfast_bench;
use crate::process::{Daemon, resident_bytes};
use crate::room::RunConfig;
use crate::rounds::{Series, merge, print_sample, round_order};

/// The performance targets apply only with at least this many rows. With fewer, fixed costs such as the election dominate.
const GOAL_ROWS: u64 = 10_000_000;
/// The names of the restart times in the results, for this build and for the baseline build.
const RESTART: [&str; 2] = ["restart", "baseline restart"];
const MEMORY_BEFORE: &str = "memory before the audit";
const MEMORY_DURING: &str = "peak memory during the audit";
const SAMPLE_INTERVAL: Duration = Duration::from_millis(5);
const MIB: f64 = (1 << 20) as f64;

/// Measures restarts in alternating rounds, and then one audit.
pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut nodes = Vec::new();
    for (number, program) in (1..).zip(std::iter::once(&config.node).chain(&config.baseline_node)) {
        let node = SingleNode::new(config, number, program)?;
        node.fill().await?;
        nodes.push(node);
    }
    let mut all = Vec::new();
    for round in 0..config.rounds {
        let mut restarts: Vec<Series> =
            RESTART[..nodes.len()].iter().map(|&name| Series::new(name, "ms")).collect();
        for build in round_order(round, nodes.len()) {
            restarts[build] = single_value(RESTART[build], "ms", nodes[build].restart_millis().await?);
            print_sample(round, &restarts[build], &restarts[build].samples[0]);
        }
        merge(&mut all, restarts);
    }
    let (audit, check) = nodes[0].audit().await?;
    all.extend(audit);
    let goal = |most| (config.growth_rows >= GOAL_ROWS).then_some(Goal::AtMost(most));
    let mut figures = Figures::new(Part::LargeState, all, vec![check]);
    if config.baseline_node.is_some() {
        figures.compare(RESTART[0], RESTART[1], goal(0.5));
    }
    figures.compare(MEMORY_DURING, MEMORY_BEFORE, goal(1.25));
    Ok(figures)
}

/// The data directory of a one-node cluster without TLS. The node runs only while it is filled or measured.
struct SingleNode<'a> {
    config: &'a RunConfig,
    program: &'a Path,
    dir: PathBuf,
    http: String,
    peer: String,
    client: Client,
}

impl<'a> SingleNode<'a> {
    fn new(config: &'a RunConfig, number: u8, program: &'a Path) -> Result<Self> {
        let dir = config.dir.join(format!("large-state-{number}"));
        fs::create_dir_all(&dir).during(dir.display())?;
        let [http, peer] = [8082, 8087].map(|port| format!("{}:{port}", config.address(number)));
        let client = Client::new(vec![http.clone()], Options::default()).during("a client of Holdfast")?;
        Ok(Self { config, program, dir, http, peer, client })
    }

    /// Starts the node and waits until it serves linearizable reads.
    async fn start(&self) -> Result<Daemon> {
        let probe = reqwest::Client::builder()
            .timeout(Duration::from_secs(60))
            .no_proxy()
            .build()
            .during("a client")?;
        let mut command = Command::new(self.program);
        command.args(["--id", "1", "--stop-when-stdin-closes", "--http", &self.http, "--peer", &self.peer]);
        command.args(["--cluster", &format!("1={}/{}", self.peer, self.http)]).arg("--dir").arg(&self.dir);
        let daemon =
            Daemon::start(command, &self.dir.join("output.log"), Signal::TERM, &self.config.registry)?;
        let url = format!("http://{}/readyz", self.http);
        let is_ready =
            async || probe.get(&url).send().await.and_then(reqwest::Response::error_for_status).during(&url);
        eventually("a node that is ready", is_ready).await?;
        Ok(daemon)
    }

    async fn fill(&self) -> Result<()> {
        let daemon = self.start().await?;
        let mut command = tokio::process::Command::new(self.config.bin.join("holdfast"));
        command.args(["--endpoints", &self.http, "-o", "json", "--timeout", "600"]);
        command.args(["bench", "read", "--seconds", "1", "--rows", &self.config.growth_rows.to_string()]);
        holdfast_bench(command).await?;
        // A snapshot can take longer than one request may.
        eventually("a snapshot", async || self.client.snapshot_of(&self.http).await.during("a snapshot"))
            .await?;
        daemon.kill()
    }

    /// The time from starting the killed node until it is ready.
    async fn restart_millis(&self) -> Result<f64> {
        let began = Instant::now();
        let daemon = self.start().await?;
        let elapsed = began.elapsed();
        let rows = self.client.status_of(&self.http).await.during("the status")?.rows;
        if rows != self.config.growth_rows {
            return fail(format!(
                "the node restarted with {rows} rows instead of {}",
                self.config.growth_rows
            ));
        }
        daemon.kill()?;
        Ok(elapsed.as_secs_f64() * 1000.0)
    }

    /// Measures an audit on a freshly started node, which has the least freed memory to reuse. The client keeps its default timeout.
    async fn audit(&self) -> Result<([Series; 3], String)> {
        let daemon = self.start().await?;
        let (before, began) = (resident_bytes(daemon.pid()), Instant::now());
        let (mut peak, mut reports) = (before, 0);
        let sample = async {
            loop {
                peak = peak.max(resident_bytes(daemon.pid()));
                tokio::time::sleep(SAMPLE_INTERVAL).await;
            }
        };
        let audit = tokio::select! {
            audit = self.client.audit_with_progress(&self.http, |_| reports += 1) => audit.during("the audit")?,
            never = sample => never,
        };
        let elapsed = began.elapsed();
        if !audit.violations.is_empty() || [audit.rows, audit.movements] != [self.config.growth_rows; 2] {
            return fail(format!("the audit failed or is incomplete: {audit:?}"));
        }
        daemon.kill()?;
        let series = [
            single_value(MEMORY_BEFORE, "MiB", before as f64 / MIB),
            single_value(MEMORY_DURING, "MiB", peak as f64 / MIB),
            single_value("audit", "ms", elapsed.as_secs_f64() * 1000.0),
        ];
        Ok((
            series,
            format!("Holdfast: the audit of {} rows passed, with {reports} progress reports", audit.rows),
        ))
    }
}

impl Drop for SingleNode<'_> {
    fn drop(&mut self) {
        // Anything left behind is removed with the run's directory.
        let _ = fs::remove_dir_all(&self.dir);
    }
}
