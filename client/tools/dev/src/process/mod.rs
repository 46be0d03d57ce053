//! Starts, identifies, signals and awaits the cluster's processes. A PID file outlives its process, and the kernel reuses PIDs, so
//! a PID alone is never trusted.

mod pid_file;
mod procfs;

use std::io::ErrorKind;
use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::time::{Duration, Instant};

use holdfast_engines::output::failure::{CliResult, Failure};
use rustix::io::Errno;
use rustix::process::{Pid, Signal, kill_process};
use tokio::process::Command;

use self::pid_file::{NewPidFile, PidFile};
use super::component::Component;
use super::layout::Layout;

const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// A killed process needs seconds to free a large heap. One that takes this long is stuck in the kernel.
const EXIT_TIMEOUT: Duration = Duration::from_secs(120);
/// An exiting process closes all its descriptors in one pass. A port that outlasts its lock by this much belongs to another process.
const PORT_RELEASE_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub struct Process {
    pub pid: i32,
    identity: Identity,
}

/// The identity of a process, which guards against PID reuse.
#[derive(Debug)]
enum Identity {
    /// Preferred where it exists. It shows that a process has been killed before it is gone.
    Procfs(procfs::Entry),
    /// Works on any Unix.
    Lock { pid_file: PidFile, ports: Vec<u16> },
}

impl Process {
    /// Runs `command` as the component, and writes its PID file.
    pub fn spawn(layout: &Layout, component: Component, command: Command) -> Result<Self, Failure> {
        spawn_recorded(command, &layout.pid_file(component), || Self::recorded(layout, component))
    }

    /// The process in the component's PID file, if it is running that component.
    pub fn running(layout: &Layout, component: Component) -> Option<Self> {
        Self::recorded(layout, component).filter(|it| it.runs(layout, component) && !it.is_exiting())
    }

    /// Waits for the component's previous process if it is exiting, including after an external signal.
    pub async fn await_previous(layout: &Layout, component: Component) -> CliResult {
        match Self::recorded(layout, component).filter(Self::is_exiting) {
            Some(process) => process.await_exit().await,
            None => Ok(()),
        }
    }

    fn recorded(layout: &Layout, component: Component) -> Option<Self> {
        let pid_file = PidFile::open(&layout.pid_file(component))?;
        if !procfs::is_mounted() {
            return Some(Self::by_lock(pid_file, layout.ports(component)));
        }
        let pid = pid_file.pid.as_raw_nonzero().get();
        Some(Self { pid, identity: Identity::Procfs(procfs::Entry::of(pid)?) })
    }

    fn by_lock(pid_file: PidFile, ports: Vec<u16>) -> Self {
        Self { pid: pid_file.pid.as_raw_nonzero().get(), identity: Identity::Lock { pid_file, ports } }
    }

    fn runs(&self, layout: &Layout, component: Component) -> bool {
        match &self.identity {
            Identity::Procfs(entry) => entry.runs(layout, component),
            Identity::Lock { pid_file, .. } => pid_file.is_locked(),
        }
    }

    fn is_exiting(&self) -> bool {
        match &self.identity {
            Identity::Procfs(entry) => entry.is_exiting(),
            Identity::Lock { pid_file, .. } => !pid_file.leads_group() && pid_file.is_locked(),
        }
    }

    pub fn is_gone(&self) -> bool {
        match &self.identity {
            Identity::Procfs(entry) => entry.is_gone(),
            Identity::Lock { pid_file, .. } => !pid_file.is_locked(),
        }
    }

    /// Sends SIGTERM, and SIGKILL after `grace`. Returns when the process is gone.
    pub async fn terminate(&self, grace: Duration) -> CliResult {
        self.signal(Signal::TERM)?;
        if self.exits_within(grace).await { Ok(()) } else { self.kill().await }
    }

    /// Sends SIGKILL and returns when the process is gone.
    pub async fn kill(&self) -> CliResult {
        self.signal(Signal::KILL)?;
        self.await_exit().await
    }

    fn signal(&self, signal: Signal) -> CliResult {
        let Some(pid) = Pid::from_raw(self.pid).filter(|_| !self.is_gone()) else { return Ok(()) };
        match kill_process(pid, signal) {
            Ok(()) | Err(Errno::SRCH) => Ok(()),
            Err(error) => Err(Failure::Check(format!("cannot signal process {}: {error}", self.pid))),
        }
    }

    async fn await_exit(&self) -> CliResult {
        if self.exits_within(EXIT_TIMEOUT).await {
            return Ok(());
        }
        Err(Failure::Check(format!(
            "process {} is still exiting after {} s",
            self.pid,
            EXIT_TIMEOUT.as_secs()
        )))
    }

    async fn exits_within(&self, timeout: Duration) -> bool {
        let is_gone = holds_within(timeout, || self.is_gone()).await;
        if is_gone && let Identity::Lock { ports, .. } = &self.identity {
            // The kernel may release the lock before it closes the sockets.
            holds_within(PORT_RELEASE_TIMEOUT, || !ports.iter().copied().any(is_taken)).await;
        }
        is_gone
    }
}

/// Consumes `command`, whose copy of the PID file would otherwise keep it locked.
fn spawn_recorded(
    mut command: Command,
    path: &Path,
    identify: impl FnOnce() -> Option<Process>,
) -> Result<Process, Failure> {
    let program = command.as_std().get_program().display().to_string();
    let cannot_run = |cause: &str| Failure::Check(format!("cannot run {program}: {cause}"));
    let cannot_record = |error: std::io::Error| Failure::file(path, &error);
    let pid_file = NewPidFile::create(path).map_err(cannot_record)?;
    // In a process group of its own, the child receives neither the terminal's Ctrl-C nor its hangup.
    command.stdin(pid_file.stdin().map_err(cannot_record)?).process_group(0);
    let mut child = command.spawn().map_err(|error| cannot_run(&error.to_string()))?;

    let pid = child.id().expect("the child has not been awaited");
    let recorded = pid_file.record(pid).map_err(cannot_record);
    let process = recorded.and_then(|()| identify().ok_or_else(|| cannot_run("its process cannot be found")));
    if process.is_err() {
        // No later command could stop it.
        let _ = child.start_kill();
    }
    process
}

async fn holds_within(timeout: Duration, condition: impl Fn() -> bool) -> bool {
    let started = Instant::now();
    while !condition() {
        if started.elapsed() >= timeout {
            return false;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    true
}

fn is_taken(port: u16) -> bool {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_err_and(|error| error.kind() == ErrorKind::AddrInUse)
}

pub fn first_running(layout: &Layout) -> Option<Component> {
    layout.all_components().into_iter().find(|component| Process::running(layout, *component).is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn without_procfs(path: &Path) -> Option<Process> {
        Some(Process::by_lock(PidFile::open(path)?, Vec::new()))
    }

    fn spawn_sleep(path: &Path) -> Process {
        let mut command = Command::new("sleep");
        command.arg("60");
        spawn_recorded(command, path, || without_procfs(path)).unwrap()
    }

    #[tokio::test]
    async fn a_process_is_found_and_stopped_without_procfs() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("pid");
        let first = spawn_sleep(&path);
        let found = without_procfs(&path).unwrap();
        assert!(!found.is_gone() && !found.is_exiting());
        found.terminate(EXIT_TIMEOUT).await.unwrap();

        let second = spawn_sleep(&path);
        assert!(first.is_gone() && !second.is_gone());
        second.kill().await.unwrap();
    }

    #[tokio::test]
    async fn a_reused_pid_is_not_signalled_without_procfs() {
        let dir = tempfile::tempdir().unwrap();
        let unrelated = spawn_sleep(&dir.path().join("pid"));
        let stale = dir.path().join("stale");
        std::fs::write(&stale, unrelated.pid.to_string()).unwrap();
        without_procfs(&stale).unwrap().kill().await.unwrap();
        assert!(!unrelated.exits_within(20 * POLL_INTERVAL).await);
        unrelated.kill().await.unwrap();
    }
}
