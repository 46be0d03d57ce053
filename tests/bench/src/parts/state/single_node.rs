//! A one-node cluster with many rows, for the benchmarks of restarts and audits.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use holdfast_kit::{Process, Signal};
use holdfast_sdk::{Client, Options};

use crate::failure::{During, Result, fail};
use crate::http::eventually;
use crate::load::holdfast_bench;
use crate::room::RunConfig;

/// The data directory of a one-node cluster without TLS. The node runs only while it is filled or measured.
pub struct SingleNode<'a> {
    config: &'a RunConfig,
    program: &'a Path,
    pub dir: PathBuf,
    /// Additional flags of the node.
    pub settings: &'static [&'static str],
    /// Additional environment variables of the node and the CLI.
    pub environment: Vec<(&'static str, PathBuf)>,
    pub rows: u64,
    pub http: String,
    peer: String,
    pub client: Client,
}

impl<'a> SingleNode<'a> {
    pub fn new(config: &'a RunConfig, number: u8, program: &'a Path, rows: u64) -> Result<Self> {
        let dir = config.dir.join(format!("single-node-{number}"));
        fs::create_dir_all(&dir).during(dir.display())?;
        let [http, peer] = [8082, 8087].map(|port| format!("{}:{port}", config.address(number)));
        let client = Client::new(vec![http.clone()], Options::default()).during("a client of Holdfast")?;
        Ok(Self { config, program, dir, settings: &[], environment: Vec::new(), rows, http, peer, client })
    }

    /// A client without connections from earlier requests.
    pub fn new_client(&self) -> Result<Client> {
        Client::new(vec![self.http.clone()], Options::default()).during("a client of Holdfast")
    }

    /// The value of the `--cluster` flag.
    pub fn cluster_flag(&self) -> String {
        format!("1={}/{}", self.peer, self.http)
    }

    /// A `holdfast` CLI command for this node, with JSON output.
    pub fn cli(&self, arguments: &[&str]) -> tokio::process::Command {
        let mut command = tokio::process::Command::new(self.config.bin.join("holdfast"));
        command.args(["--endpoints", &self.http, "-o", "json", "--timeout", "600"]).args(arguments);
        command.envs(self.environment.clone());
        command
    }

    /// Starts the node and waits until it serves linearizable reads.
    pub async fn start(&self) -> Result<Process> {
        let probe = reqwest::Client::builder()
            .timeout(Duration::from_secs(60))
            .no_proxy()
            .build()
            .during("a client")?;
        let mut command = Command::new(self.program);
        command.args(["--id", "1", "--stop-when-stdin-closes", "--http", &self.http, "--peer", &self.peer]);
        command.args(["--cluster", &self.cluster_flag()]).arg("--dir").arg(&self.dir);
        command.args(self.settings).envs(self.environment.clone());
        let daemon = self.config.registry.start(command, &self.dir.join("output.log"), Signal::TERM)?;
        let url = format!("http://{}/readyz", self.http);
        let is_ready =
            async || probe.get(&url).send().await.and_then(reqwest::Response::error_for_status).during(&url);
        eventually("a node that is ready", is_ready).await?;
        Ok(daemon)
    }

    /// Creates the rows, and takes a snapshot of them.
    pub async fn fill(&self) -> Result<()> {
        let mut daemon = self.start().await?;
        holdfast_bench(self.cli(&["bench", "read", "--seconds", "1", "--rows", &self.rows.to_string()]))
            .await?;
        // A snapshot can take longer than one request may.
        eventually("a snapshot", async || self.client.snapshot_of(&self.http).await.during("a snapshot"))
            .await?;
        daemon.blocking_kill().during("kill")
    }

    /// The time from starting the killed node until it is ready.
    pub async fn restart_millis(&self) -> Result<f64> {
        let began = Instant::now();
        let mut daemon = self.start().await?;
        let elapsed = began.elapsed();
        let rows = self.client.status_of(&self.http).await.during("the status")?.rows;
        if rows != self.rows {
            return fail(format!("the node restarted with {rows} rows instead of {}", self.rows));
        }
        daemon.blocking_kill().during("kill")?;
        Ok(elapsed.as_secs_f64() * 1000.0)
    }
}

impl Drop for SingleNode<'_> {
    fn drop(&mut self) {
        // Anything left behind is removed with the run's directory.
        let _ = fs::remove_dir_all(&self.dir);
    }
}
