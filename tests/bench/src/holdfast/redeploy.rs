//! Restarts a cluster under other conditions, so that several benchmarks can share an archive that takes minutes to fill.

use std::fs;
use std::path::Path;
use std::time::Duration;

use tokio::process::Command;

use super::Holdfast;
use crate::delays::Delays;
use crate::failure::{During, Result};
use crate::load::output;

impl Holdfast {
    /// Restarts every node with these additional flags.
    pub async fn restart_with(&mut self, settings: &'static [&'static str]) -> Result<()> {
        self.settings = settings;
        self.stop_after_snapshots().await?;
        self.start_again().await
    }

    /// Restarts every node with `round_trip` added between the members. With zero, they connect directly.
    pub async fn restart_with_round_trip(&mut self, round_trip: Duration) -> Result<()> {
        self.stop_after_snapshots().await?;
        self.delays = None;
        if !round_trip.is_zero() {
            let peers: Vec<String> = self.members().map(|node| self.peer_address(node)).collect();
            self.delays = Some(Delays::prepare(&self.dir.join("delays"), &peers)?);
            self.set_delays(round_trip, Duration::ZERO)?;
        }
        self.start_again().await
    }

    /// Moves the nodes' data into `parent`, which may be on another file system, and restarts them there.
    pub async fn move_to(&mut self, parent: &Path) -> Result<()> {
        self.stop_after_snapshots().await?;
        let dir = parent.join("holdfast-moved");
        let mut copy = Command::new("cp");
        copy.arg("-a").arg(&self.dir).arg(&dir);
        output(copy, &[0]).await?;
        fs::remove_dir_all(&self.dir).during(self.dir.display())?;
        self.dir = dir;
        // Writing the copy back would otherwise compete with the measured fsyncs.
        let mut sync = Command::new("sync");
        sync.arg("--file-system").arg(&self.dir);
        output(sync, &[0]).await?;
        self.start_again().await
    }

    /// The snapshots spare the restarted nodes a long replay of their logs.
    async fn stop_after_snapshots(&mut self) -> Result<()> {
        self.await_snapshots().await?;
        self.nodes.iter_mut().for_each(|node| *node = None);
        Ok(())
    }

    async fn start_again(&mut self) -> Result<()> {
        self.restart().await?;
        self.until_converged().await
    }
}
