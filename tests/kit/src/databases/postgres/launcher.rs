//! Finds PostgreSQL's programs and runs them in a directory, for a till's database and for the benchmark's replicated one.

use std::io::{self, Write};
use std::os::unix::fs::{OpenOptionsExt, chown};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::Certificates;

/// The user and group `nobody`. PostgreSQL refuses to run as root.
const UNPRIVILEGED_ID: u32 = 65_534;

/// Runs PostgreSQL's programs as an unprivileged user.
pub struct PostgresLauncher {
    bin: PathBuf,
    dir: PathBuf,
    /// The user and group to switch to, if this process is root.
    owner: Option<u32>,
}

impl PostgresLauncher {
    /// The directory with the programs: that of Debian's newest version, or else one on `PATH`.
    #[must_use]
    pub fn find() -> Option<PathBuf> {
        let versions = fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
        let has_server = |bin: &PathBuf| bin.join("initdb").exists();
        let newest = versions.map(|version| version.path().join("bin")).filter(has_server).max();
        newest.or_else(|| env::split_paths(&env::var_os("PATH")?).find(has_server))
    }

    /// Gives `dir` to the user who runs the programs in `bin`.
    pub fn new(bin: PathBuf, dir: &Path) -> io::Result<Self> {
        let owner = rustix::process::geteuid().is_root().then_some(UNPRIVILEGED_ID);
        chown(dir, owner, owner)?;
        Ok(Self { bin, dir: dir.to_owned(), owner })
    }

    /// Writes the files `tls.crt`, `tls.key`, `ca.crt` and `password`, which only that user can read.
    pub fn install(&self, certificates: &Certificates, password: &str) -> io::Result<()> {
        for name in ["tls.crt", "tls.key", "ca.crt"] {
            self.write_private(name, &fs::read(certificates.server().join(name))?)?;
        }
        self.write_private("password", password.as_bytes())
    }

    fn write_private(&self, name: &str, contents: &[u8]) -> io::Result<()> {
        let path = self.dir.join(name);
        fs::File::options().write(true).create_new(true).mode(0o600).open(&path)?.write_all(contents)?;
        chown(path, self.owner, self.owner)
    }

    /// A command for `initdb`, `postgres`, `psql` or another of the programs.
    #[must_use]
    pub fn command(&self, program: &str) -> Command {
        let mut command = Command::new(self.bin.join(program));
        // libpq looks for a client certificate in the home directory, and fails if that belongs to another user.
        command.current_dir(&self.dir).env("HOME", &self.dir).env("LC_ALL", "C");
        if let Some(id) = self.owner {
            command.uid(id).gid(id);
        }
        command
    }
}
