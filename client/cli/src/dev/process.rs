//! Identifies, signals and awaits the cluster's processes through `/proc`. A PID file outlives its process, and the kernel reuses
//! PIDs, so a PID alone is never trusted.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use rustix::io::Errno;
use rustix::process::{Pid, Signal, kill_process};

use super::component::Component;
use super::directory::is_same_file;
use super::layout::Layout;
use super::programs::LINK_ARGUMENTS;
use crate::output::failure::{CliResult, Failure};

const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// A killed process needs seconds to free a large heap. One that takes this long is stuck in the kernel.
const EXIT_TIMEOUT: Duration = Duration::from_secs(120);

/// A process, distinguished by its start time from a later one with the same PID.
#[derive(Debug, Clone, Copy)]
pub struct Process {
    pub pid: i32,
    start_ticks: u64,
}

/// The fields of `/proc/PID/stat` that are used here.
struct Stat {
    name: String,
    is_zombie: bool,
    threads: u32,
    start_ticks: u64,
}

impl Stat {
    fn read(pid: i32) -> Option<Self> {
        let text = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
        // The name may contain spaces and parentheses.
        let (name, rest) = text.split_once('(')?.1.rsplit_once(')')?;
        // Numbered as in proc_pid_stat(5).
        let field = |number: usize| rest.split_whitespace().nth(number - 3);
        Some(Self {
            name: name.to_owned(),
            is_zombie: matches!(field(3)?, "Z" | "X"),
            threads: field(20)?.parse().ok()?,
            start_ticks: field(22)?.parse().ok()?,
        })
    }
}

impl Process {
    pub fn with_pid(pid: i32) -> Option<Self> {
        Some(Self { pid, start_ticks: Stat::read(pid)?.start_ticks })
    }

    /// The process in the component's PID file, if it is running that component.
    pub fn running(layout: &Layout, component: Component) -> Option<Self> {
        Self::recorded(layout, component).filter(|it| it.runs(layout, component) && !it.is_exiting())
    }

    /// Waits for the component's previous process if it is exiting, including after an external signal.
    pub async fn await_previous(layout: &Layout, component: Component) -> CliResult {
        match Self::recorded(layout, component).filter(|process| process.is_exiting()) {
            Some(process) => process.await_exit().await,
            None => Ok(()),
        }
    }

    fn recorded(layout: &Layout, component: Component) -> Option<Self> {
        Self::with_pid(fs::read_to_string(layout.pid_file(component)).ok()?.trim().parse().ok()?)
    }

    /// Whether the command line names the component's program and data directory, however that path is spelled.
    fn runs(self, layout: &Layout, component: Component) -> bool {
        // The link is a `holdfast dev` command, whose `--dir` is the cluster's.
        let expected =
            if component == Component::Link { layout.dir.clone() } else { layout.data_dir(component) };
        let Ok(data_dir) = expected.metadata() else { return false };
        let command_line = self.read("cmdline");
        let args: Vec<&Path> =
            command_line.split(|byte| *byte == 0).map(|arg| Path::new(OsStr::from_bytes(arg))).collect();
        let value_of = |flag: &str| args.iter().skip_while(|arg| arg.as_os_str() != flag).nth(1).copied();
        let dir = match component {
            Component::Node(_) | Component::Sync | Component::Link | Component::Agent => value_of("--dir"),
            Component::Order => value_of("--log-dir").and_then(Path::parent),
        };
        let is_program = if component == Component::Link {
            args.get(1..3) == Some(&LINK_ARGUMENTS.map(Path::new)[..])
        } else {
            // The program is the second argument if it is a wrapper script.
            args.iter().take(2).any(|arg| arg.ends_with(component.program()))
        };
        is_program && dir.is_some_and(|dir| is_same_file(&self.path("cwd").join(dir), &data_dir))
    }

    /// Whether the process has released its ports and locks. It is a zombie as soon as its main thread exits, but they stay in
    /// use until its last thread has freed the memory.
    pub fn is_gone(self) -> bool {
        Stat::read(self.pid)
            .is_none_or(|stat| stat.start_ticks != self.start_ticks || (stat.is_zombie && stat.threads <= 1))
    }

    /// Whether this is a Holdfast program that has been killed or has lost its command line, but is not gone yet.
    fn is_exiting(self) -> bool {
        Stat::read(self.pid).is_some_and(|stat| stat.name.starts_with("holdfast"))
            && !self.is_gone()
            && (self.is_kill_pending() || self.read("cmdline").is_empty())
    }

    fn is_kill_pending(self) -> bool {
        let status = self.read("status");
        let status = String::from_utf8_lossy(&status);
        let mask = status.lines().find_map(|line| line.strip_prefix("ShdPnd:"));
        let mask = mask.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok());
        mask.is_some_and(|mask| mask & (1 << (Signal::KILL.as_raw() - 1)) != 0)
    }

    /// Sends SIGTERM, and SIGKILL after `grace`. Returns when the process is gone.
    pub async fn terminate(self, grace: Duration) -> CliResult {
        self.signal(Signal::TERM)?;
        if self.exits_within(grace).await { Ok(()) } else { self.kill().await }
    }

    /// Sends SIGKILL and returns when the process is gone.
    pub async fn kill(self) -> CliResult {
        self.signal(Signal::KILL)?;
        self.await_exit().await
    }

    fn signal(self, signal: Signal) -> CliResult {
        let Some(pid) = Pid::from_raw(self.pid).filter(|_| !self.is_gone()) else { return Ok(()) };
        match kill_process(pid, signal) {
            Ok(()) | Err(Errno::SRCH) => Ok(()),
            Err(error) => Err(Failure::Check(format!("cannot signal process {}: {error}", self.pid))),
        }
    }

    async fn await_exit(self) -> CliResult {
        if self.exits_within(EXIT_TIMEOUT).await {
            return Ok(());
        }
        Err(Failure::Check(format!(
            "process {} is still exiting after {} s",
            self.pid,
            EXIT_TIMEOUT.as_secs()
        )))
    }

    async fn exits_within(self, timeout: Duration) -> bool {
        let started = Instant::now();
        while !self.is_gone() {
            if started.elapsed() >= timeout {
                return false;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        true
    }

    fn path(self, name: &str) -> PathBuf {
        PathBuf::from(format!("/proc/{}/{name}", self.pid))
    }

    fn read(self, name: &str) -> Vec<u8> {
        fs::read(self.path(name)).unwrap_or_default()
    }
}

pub fn first_running(layout: &Layout) -> Option<Component> {
    layout.all_components().into_iter().find(|component| Process::running(layout, *component).is_some())
}
