//! Injects adjustable network and fsync latency into a running cluster. The nodes are unmodified: peer traffic passes through proxies
//! (`--via`), and an `LD_PRELOAD` library delays fsyncs.

mod links;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use holdfast_kit::stdout_of;

pub use self::links::Links;
use crate::failure::{During, Result};

const SOURCE: &str = include_str!("../slow_sync.c");
/// The environment variable that names the file from which the library reads the fsync delay.
const FILE: &str = "HOLDFAST_BENCH_SYNC_FILE";

/// Compiles C source into a library in `dir`, for `LD_PRELOAD`.
pub fn compile_library(dir: &Path, name: &str, source: &str) -> Result<PathBuf> {
    fs::create_dir_all(dir).during(dir.display())?;
    let [file, library] = ["c", "so"].map(|extension| dir.join(name).with_extension(extension));
    fs::write(&file, source).during(file.display())?;
    let mut compiler = Command::new("cc");
    compiler.args(["-O2", "-shared", "-fPIC", "-o"]).arg(&library).arg(&file).arg("-ldl");
    stdout_of(&mut compiler).during("the C compiler")?;
    Ok(library)
}

/// The latency injection of one cluster.
pub struct Delays {
    links: Links,
    library: PathBuf,
    file: PathBuf,
}

impl Delays {
    /// Compiles the library into `dir` and starts proxies for the members at `peers`. Both delays start at zero.
    ///
    /// # Errors
    /// Fails if there is no C compiler or no free port.
    pub fn prepare(dir: &Path, peers: &[String]) -> Result<Self> {
        let (library, file) = (compile_library(dir, "slow_sync", SOURCE)?, dir.join("sync-micros"));
        fs::write(&file, 0_u64.to_ne_bytes()).during(file.display())?;
        Ok(Self { links: Links::between(peers)?, library, file })
    }

    /// The value of a member's `--via` flag.
    pub fn via(&self, member: usize) -> &str {
        self.links.via(member)
    }

    /// The environment variables that load the library into a node.
    pub fn environment(&self) -> [(&'static str, &Path); 2] {
        [("LD_PRELOAD", &self.library), (FILE, &self.file)]
    }

    /// Sets the latency that is added to each peer round trip and to each fsync.
    ///
    /// # Errors
    /// Fails if the delay file cannot be written.
    pub fn set(&self, round_trip: Duration, sync: Duration) -> Result<()> {
        self.links.set(round_trip / 2);
        let micros = u64::try_from(sync.as_micros()).during("the fsync delay")?;
        // The file is overwritten in place, because the nodes have it memory-mapped.
        let file = fs::File::options().write(true).open(&self.file).during(self.file.display())?;
        std::os::unix::fs::FileExt::write_all_at(&file, &micros.to_ne_bytes(), 0).during(self.file.display())
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use super::*;

    #[test]
    fn preloaded_library_delays_fsync_by_the_configured_time() {
        let dir = std::env::temp_dir().join(format!("holdfast-bench-delays-{}", std::process::id()));
        let delays = Delays::prepare(&dir, &[]).unwrap();
        let synced = || {
            let mut command = Command::new("sync");
            command.arg("--data").arg(&delays.file).envs(delays.environment());
            let began = Instant::now();
            assert!(command.status().unwrap().success());
            began.elapsed()
        };
        synced();
        delays.set(Duration::ZERO, Duration::from_millis(300)).unwrap();
        assert!(synced() >= Duration::from_millis(300));
        fs::remove_dir_all(&dir).unwrap();
    }
}
