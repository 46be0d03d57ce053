//! A Linux namespace that a keeper process owns. The keeper exits when its standard input closes, and the namespace disappears with
//! its last process, so nothing is left behind even if the harness is killed.

use std::process::Stdio;

use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

/// A mount or network namespace.
pub struct Namespace {
    /// The keeper's process id.
    pub pid: u32,
    flag: &'static str,
    keeper: Child,
}

impl Namespace {
    /// Creates the namespace that `flag` of `unshare` selects, and runs the shell script `setup` in it with `arguments`.
    ///
    /// # Errors
    /// Fails with the reason if the user lacks permission, a program is missing or `setup` fails.
    pub async fn create(flag: &'static str, setup: &str, arguments: &[&str]) -> Result<Self, String> {
        let mut command = Command::new("unshare");
        command
            .args([flag, "sh", "-c", &format!("({setup}) && echo ready && read -r _"), "sh"])
            .args(arguments);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
        let mut keeper = command.spawn().map_err(|error| format!("unshare: {error}"))?;
        let greeting =
            BufReader::new(keeper.stdout.take().expect("stdout is piped")).lines().next_line().await;
        if greeting.is_ok_and(|line| line.as_deref() == Some("ready")) {
            return Ok(Self { pid: keeper.id().expect("the keeper runs"), flag, keeper });
        }
        let output = keeper.wait_with_output().await.map_err(|error| error.to_string())?;
        Err(String::from_utf8_lossy(&output.stderr).trim().to_owned())
    }

    /// The command prefix that runs a program in the namespace.
    #[must_use]
    pub fn inside(&self) -> Vec<String> {
        ["nsenter", "--target", &self.pid.to_string(), self.flag, "--"].map(str::to_owned).into()
    }

    /// Closes the keeper's standard input, and waits for it to exit.
    pub async fn remove(self) {
        drop(self.keeper.wait_with_output().await);
    }
}
