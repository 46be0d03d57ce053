//! Finds the Holdfast programs and prepares them to run as child processes.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use holdfast_engines::output::failure::Failure;
use rustix::fs::{Access, access};
use tokio::process::Command;

use super::component::Component;
use super::layout::Layout;

/// The shell may have these set for another cluster, or for one that has been wiped.
const CLIENT_VARIABLES: [&str; 4] =
    ["HOLDFAST_ENDPOINTS", "HOLDFAST_CA", "HOLDFAST_API_KEY", "HOLDFAST_API_KEY_FILE"];

/// The executable that runs a component.
pub fn of(component: Component) -> Result<PathBuf, Failure> {
    if component.subcommand().is_some() { current_exe() } else { find(component.program()) }
}

/// Looks only in `HOLDFAST_BIN` if that is set. Otherwise looks beside this executable, and then in `PATH`.
fn find(program: &str) -> Result<PathBuf, Failure> {
    let (found, searched) = match env::var_os("HOLDFAST_BIN").filter(|dir| !dir.is_empty()) {
        Some(dir) => (executable(Path::new(&dir), program), format!("HOLDFAST_BIN ({})", dir.display())),
        None => {
            let dir = current_exe()?.with_file_name("");
            (executable(&dir, program).or_else(|| in_path(program)), format!("{} or in PATH", dir.display()))
        }
    };
    found.ok_or_else(|| {
        Failure::Check(format!(
            "cannot find {program} in {searched}: copy it there from the release tarball, or install the package {program} \
             with cargo install, as you did holdfast-cli (see docs/install.md)"
        ))
    })
}

pub fn in_path(program: &str) -> Option<PathBuf> {
    env::split_paths(&env::var_os("PATH")?).find_map(|dir| executable(&dir, program))
}

fn executable(dir: &Path, program: &str) -> Option<PathBuf> {
    let path = std::path::absolute(dir.join(program)).ok()?;
    (path.is_file() && access(&path, Access::EXEC_OK).is_ok()).then_some(path)
}

/// Linux reports the executable only through `/proc`. Without it, the first argument is resolved as the shell did.
pub fn current_exe() -> Result<PathBuf, Failure> {
    let invoked = || {
        let name = env::args_os().next()?.into_string().ok()?;
        let path = if name.contains('/') { PathBuf::from(name) } else { in_path(&name)? };
        path.canonicalize().ok()
    };
    let found = env::current_exe().or_else(|error| invoked().ok_or(error));
    found.map_err(|error| Failure::Check(format!("cannot locate this executable: {error}")))
}

pub fn command(program: &Path) -> Command {
    let mut command = Command::new(program);
    command.stdin(Stdio::null());
    for variable in CLIENT_VARIABLES {
        command.env_remove(variable);
    }
    command
}

/// This executable, without a cluster to talk to.
pub fn cli() -> Result<Command, Failure> {
    Ok(command(&current_exe()?))
}

/// This executable, configured as the cluster's admin.
pub fn admin_cli(layout: &Layout) -> Result<Command, Failure> {
    let mut command = cli()?;
    command.env("HOLDFAST_ENDPOINTS", layout.endpoints());
    if layout.is_secure() {
        command.env("HOLDFAST_CA", layout.ca_file()).env("HOLDFAST_API_KEY_FILE", layout.admin_key_file());
    }
    Ok(command)
}

/// Runs a command to its end. `purpose` completes the error message "cannot ...".
pub async fn stdout_of(command: &mut Command, purpose: &str) -> Result<String, Failure> {
    let failed = |cause: &str| Failure::Check(format!("cannot {purpose}: {cause}"));
    let output = command.output().await.map_err(|error| failed(&error.to_string()))?;
    if !output.status.success() {
        return Err(failed(String::from_utf8_lossy(&output.stderr).trim().trim_start_matches("holdfast: ")));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
