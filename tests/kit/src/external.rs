//! Builds the command lines of third-party servers.

use std::path::Path;
use std::process::Stdio;

use tokio::process::Command;

/// Builds a command whose process is killed when the test exits, even if the test crashes.
pub fn program(path: &str) -> Command {
    let mut command = Command::new("setpriv");
    command.args(["--pdeathsig", "KILL", "--", path]).kill_on_drop(true);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    command
}

/// Returns a path as a command-line argument.
pub fn text(path: &Path) -> String {
    path.to_str().expect("a UTF-8 path").to_owned()
}
