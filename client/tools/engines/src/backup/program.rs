//! Runs `holdfast-node` as a child process for `backup`, `restore` and `recover`. Only that program accesses data directories and
//! decodes backups.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::{ExitStatus, Stdio};

use holdfast_process::{print_stderr, write_stdout};
use tokio::process::Command;

use crate::output::failure::{CliResult, Failure};

/// The name of the node executable, which is looked up next to this executable first, then in `PATH`.
const NODE_PROGRAM: &str = "holdfast-node";

/// Runs `holdfast-node`, copies its output to this process's, and propagates its exit code. The child prints only when it has
/// finished. It does not inherit the descriptors, so that a closed pipe cannot change its exit code.
pub async fn run_node(args: Vec<OsString>) -> CliResult {
    let output = node(args).output().await.map_err(|error| cannot_run(&error))?;
    if !output.stderr.is_empty() {
        print_stderr(String::from_utf8_lossy(&output.stderr).trim_end());
    }
    write_stdout(&output.stdout)
        .map_err(|error| Failure::Usage(format!("cannot write to standard output: {error}")))?;
    match exit_code(output.status)? {
        0 => Ok(()),
        code => Err(Failure::Program(code)),
    }
}

/// Runs `holdfast-node` and returns its exit code with its standard output and error.
pub async fn run_node_captured(args: Vec<OsString>) -> Result<(u8, String), Failure> {
    let output = node(args).kill_on_drop(true).output().await.map_err(|error| cannot_run(&error))?;
    let said = [output.stdout, output.stderr].concat();
    Ok((exit_code(output.status)?, String::from_utf8_lossy(&said).trim().to_owned()))
}

fn node(args: Vec<OsString>) -> Command {
    let mut command = Command::new(node_program());
    command.args(args).stdin(Stdio::null());
    command
}

fn cannot_run(error: &std::io::Error) -> Failure {
    Failure::Usage(format!("cannot run {}: {error}", node_program().display()))
}

fn exit_code(status: ExitStatus) -> Result<u8, Failure> {
    let ended = || Failure::Check(format!("{} was terminated by a signal", node_program().display()));
    status.code().map(|code| u8::try_from(code).unwrap_or(1)).ok_or_else(ended)
}

fn node_program() -> PathBuf {
    let beside = std::env::current_exe().ok().map(|path| path.with_file_name(NODE_PROGRAM));
    beside.filter(|path| path.is_file()).unwrap_or_else(|| PathBuf::from(NODE_PROGRAM))
}
