//! Runs the `holdfast` command of this build or of a release.

use std::path::{Path, PathBuf};

use serde_json::Value;
use tokio::process::Command;

use crate::{ADMIN_KEY, Cluster, WAIT_LIMIT};

/// The command-line client, pointed at one cluster and authenticated with [`ADMIN_KEY`].
pub struct Cli {
    program: PathBuf,
    endpoints: String,
    work_dir: PathBuf,
}

impl Cli {
    /// The client in the directory `bin`. Relative paths in its arguments are resolved against `work_dir`.
    #[must_use]
    pub fn new(bin: &Path, cluster: &Cluster, work_dir: &Path) -> Self {
        let endpoints = cluster.endpoints().join(",");
        Self { program: bin.join("holdfast"), endpoints, work_dir: work_dir.to_owned() }
    }

    /// Builds a command line that inherits no settings from the environment.
    #[must_use]
    pub fn command(&self, args: &[&str]) -> Command {
        let mut command = Command::new(&self.program);
        command.args(["--endpoints", &self.endpoints]).args(args).current_dir(&self.work_dir);
        command.env_clear().env("HOLDFAST_API_KEY", ADMIN_KEY).kill_on_drop(true);
        command
    }

    /// Runs a command and returns its standard output.
    ///
    /// # Panics
    /// When it fails or does not end in time.
    pub async fn text(&self, args: &[&str]) -> String {
        let output = tokio::time::timeout(WAIT_LIMIT, self.command(args).output()).await;
        let output =
            output.unwrap_or_else(|_| panic!("holdfast {args:?} timed out")).expect("the CLI starts");
        let [stdout, stderr] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
        assert!(output.status.success(), "holdfast {args:?}: {}\n{stdout}\n{stderr}", output.status);
        stdout.into_owned()
    }

    /// Runs a command with `-o json` and parses its output.
    ///
    /// # Panics
    /// When it fails or prints anything but one JSON value.
    pub async fn json(&self, args: &[&str]) -> Value {
        let text = self.text(&[&["-o", "json"], args].concat()).await;
        serde_json::from_str(&text).unwrap_or_else(|error| panic!("holdfast {args:?}: {error}: {text}"))
    }
}
