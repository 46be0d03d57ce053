//! The configuration of a run: its directory, loopback addresses, programs and workload sizes.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use crate::credentials::Security;
use crate::failure::{During, Result};
use crate::load::{OPENSSL_CONF, SCRIPT};
use crate::parts::chain;
use crate::process::ProcessRegistry;

/// The settings that all benchmarks of a run share.
#[derive(Debug, Clone)]
pub struct RunConfig {
    /// The directory for the data, logs and sockets of all servers.
    pub dir: PathBuf,
    /// The directory with Holdfast's programs.
    pub bin: PathBuf,
    /// The node program that clusters run.
    pub node: PathBuf,
    /// The node program that `baseline` compares with.
    pub baseline_node: Option<PathBuf>,
    /// The node program that is compared with that one.
    pub compared_node: PathBuf,
    /// The number of rounds of each benchmark.
    pub rounds: usize,
    /// The duration of one measurement.
    pub seconds: u64,
    /// How Holdfast's clusters are secured.
    pub security: Security,
    /// The number of stock rows in the larger cluster of the `growth` benchmark.
    pub growth_rows: u64,
    /// The number of holds that expire at the same moment in the `expiry` benchmark.
    pub due_holds: u64,
    /// The number of commands in the `trading` benchmark.
    pub commands: u64,
    /// The flags of the `chain` benchmark.
    pub chain: chain::Options,
    /// Whether `--quick` was given.
    pub is_quick: bool,
    /// The list of child processes, for cleanup by `scripts/bench`.
    pub registry: ProcessRegistry,
}

impl RunConfig {
    /// Creates the directory and writes wrk's files into it. It is world-readable, because PostgreSQL may run as another user.
    pub fn prepare(&self) -> Result<()> {
        let what = self.dir.display();
        fs::create_dir_all(&self.dir).during(what)?;
        fs::set_permissions(&self.dir, fs::Permissions::from_mode(0o755)).during(self.dir.display())?;
        let (name, settings) = OPENSSL_CONF;
        fs::write(self.dir.join(name), settings).during(self.dir.display())?;
        fs::write(self.script(), SCRIPT).during(self.dir.display())
    }

    /// The path of wrk's script.
    pub fn script(&self) -> PathBuf {
        self.dir.join("load.lua")
    }

    /// A loopback address that ends in `number`. Its middle bytes come from the process ID, so that concurrent runs do not collide.
    pub fn address(&self, number: u8) -> String {
        let process = std::process::id();
        format!("127.{}.{}.{number}", 1 + (process >> 8) % 254, process & 0xff)
    }
}

/// The disk space allocated to all files under a directory, in bytes.
pub fn bytes_under(dir: &Path) -> Result<u64> {
    use std::os::unix::fs::MetadataExt;
    let mut bytes = 0;
    for entry in fs::read_dir(dir).during(dir.display())?.flatten() {
        // The file may have been deleted since it was listed.
        let Ok(metadata) = entry.metadata() else { continue };
        bytes += if metadata.is_dir() { bytes_under(&entry.path())? } else { metadata.blocks() * 512 };
    }
    Ok(bytes)
}
