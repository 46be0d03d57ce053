//! Launches the servers of the end-to-end tests, the chaos harness and the benchmark.

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::process::{Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

pub use rustix::process::Signal;
use rustix::process::{Pid, WaitId, WaitIdOptions, kill_process, waitid};
use tokio::process::{Child, ChildStdin};

/// How long a process may take to stop gracefully before it is killed.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);

/// A process that runs until this is dropped.
#[derive(Debug)]
pub struct Process {
    child: Child,
    pid: u32,
    stop: Signal,
    /// Holdfast's programs exit when this closes. It is kept apart from `child`, whose `wait` would close it.
    _stdin: Option<ChildStdin>,
}

impl Process {
    /// Starts `command` with its standard error appended to `log`. Dropping the process sends `stop` and, unless that is SIGKILL,
    /// blocks until it exits.
    pub fn spawn(mut command: Command, log: &Path, stop: Signal) -> io::Result<Self> {
        command.stdin(Stdio::piped()).stderr(File::options().create(true).append(true).open(log)?);
        let mut child = tokio::process::Command::from(command).kill_on_drop(true).spawn()?;
        Ok(Self {
            pid: child.id().expect("a new process has an id"),
            _stdin: child.stdin.take(),
            child,
            stop,
        })
    }

    /// The process id.
    pub fn pid(&self) -> u32 {
        self.pid
    }

    /// Fails once the process is reaped, because its id may then belong to another.
    pub(crate) fn unreaped_pid(&self) -> io::Result<Pid> {
        let pid = self.child.id().and_then(|id| Pid::from_raw(id.try_into().ok()?));
        pid.ok_or_else(|| io::Error::other("the process has exited"))
    }

    /// How the process ended, or `None` while it runs.
    pub fn exit_status(&mut self) -> Option<ExitStatus> {
        self.child.try_wait().expect("a child can be waited for")
    }

    /// Sends a signal. Fails if the process is known to have exited.
    pub fn signal(&self, signal: Signal) -> io::Result<()> {
        Ok(kill_process(self.unreaped_pid()?, signal)?)
    }

    /// Waits until the process exits.
    pub async fn wait(&mut self) -> ExitStatus {
        self.child.wait().await.expect("a child can be waited for")
    }

    /// Sends SIGKILL and waits for the exit.
    pub async fn kill(mut self) -> io::Result<()> {
        self.child.kill().await
    }

    /// Like [`Self::kill`], for callers that cannot await.
    pub fn blocking_kill(&mut self) -> io::Result<()> {
        self.signal(Signal::KILL)?;
        waitid(WaitId::Pid(self.unreaped_pid()?), WaitIdOptions::EXITED | WaitIdOptions::NOWAIT)?;
        self.child.try_wait().map(drop)
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if self.stop == Signal::KILL || self.signal(self.stop).is_err() {
            return;
        }
        let deadline = Instant::now() + STOP_TIMEOUT;
        while self.exit_status().is_none() {
            if Instant::now() > deadline {
                return drop(self.blocking_kill());
            }
            std::thread::sleep(Duration::from_millis(5));
        }
    }
}

/// Runs `command` to completion and returns its standard output. If it fails, the error has its standard error.
pub fn stdout_of(command: &mut Command) -> io::Result<String> {
    let output = command.output()?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    Err(io::Error::other(format!("{} {}", output.status, String::from_utf8_lossy(&output.stderr).trim())))
}

/// The anonymous resident memory of a process, in bytes.
pub fn resident_bytes(pid: u32) -> u64 {
    status_bytes(pid, "RssAnon:").unwrap_or(0)
}

/// The most memory that a process has had resident, including its program and other mapped files, in bytes.
pub fn peak_resident_bytes(pid: u32) -> Option<u64> {
    status_bytes(pid, "VmHWM:")
}

fn status_bytes(pid: u32, field: &str) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix(field))?;
    Some(line.split_whitespace().next()?.parse::<u64>().ok()? * 1024)
}
