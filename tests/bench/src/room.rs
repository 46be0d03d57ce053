//! Where a run takes place: a directory, addresses of its own, programs, and how long and often it measures.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use crate::credentials::Security;
use crate::failure::{During, Result};
use crate::load::{OPENSSL_CONF, SCRIPT};
use crate::process::Register;

/// What all parts of a run share.
#[derive(Debug, Clone)]
pub struct Room {
    /// Data, logs and sockets of everything that is started.
    pub dir: PathBuf,
    /// Where Holdfast's programs lie.
    pub bin: PathBuf,
    /// The node program that clusters run.
    pub node: PathBuf,
    /// The node program that `baseline` and `fulfillment` compare with.
    pub baseline_node: Option<PathBuf>,
    /// Rounds of each part.
    pub rounds: usize,
    /// Seconds of one measurement.
    pub seconds: u64,
    /// How Holdfast's clusters are secured.
    pub security: Security,
    /// Rows of the larger cluster of `growth`, and of `backup`.
    pub growth_rows: u64,
    /// Holds of `expiry`.
    pub due_holds: u64,
    /// Commands of `trading`, and archived records of `archive`.
    pub commands: u64,
    /// Size on disk of each store of `ledger`, in GB.
    pub ledger_gb: u64,
    /// Whether less is measured.
    pub is_quick: bool,
    /// Where processes are noted.
    pub register: Register,
}

impl Room {
    /// Prepares the directory: other users' servers need to pass through it.
    ///
    /// # Errors
    /// What the file system says.
    pub fn prepare(&self) -> Result<()> {
        let what = self.dir.display();
        fs::create_dir_all(&self.dir).during(what)?;
        fs::set_permissions(&self.dir, fs::Permissions::from_mode(0o755)).during(self.dir.display())?;
        let (name, settings) = OPENSSL_CONF;
        fs::write(self.dir.join(name), settings).during(self.dir.display())?;
        fs::write(self.script(), SCRIPT).during(self.dir.display())
    }

    /// wrk's script.
    pub fn script(&self) -> PathBuf {
        self.dir.join("load.lua")
    }

    /// An address of 127.0.0.0/8 that nothing else of this run has, and no other run that goes on at the same time.
    pub fn address(&self, number: u8) -> String {
        let process = std::process::id();
        format!("127.{}.{}.{number}", 1 + (process >> 8) % 254, process & 0xff)
    }
}

/// Bytes of all files in a directory, as they are allotted.
///
/// # Errors
/// When it cannot be read.
pub fn bytes_under(dir: &Path) -> Result<u64> {
    use std::os::unix::fs::MetadataExt;
    let mut bytes = 0;
    for entry in fs::read_dir(dir).during(dir.display())?.flatten() {
        // One that was removed a moment ago takes nothing.
        let Ok(metadata) = entry.metadata() else { continue };
        bytes += if metadata.is_dir() { bytes_under(&entry.path())? } else { metadata.blocks() * 512 };
    }
    Ok(bytes)
}
