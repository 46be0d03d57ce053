//! Identifies a process through Linux's `/proc`, by its command line and start time.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use rustix::process::{Signal, getpid};

use crate::component::Component;
use crate::directory::is_same_file;
use crate::layout::Layout;

pub fn is_mounted() -> bool {
    Stat::read(getpid().as_raw_nonzero().get()).is_some()
}

/// A process, distinguished by its start time from a later one with the same PID.
#[derive(Debug, Clone, Copy)]
pub struct Entry {
    pid: i32,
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

impl Entry {
    pub fn of(pid: i32) -> Option<Self> {
        Some(Self { pid, start_ticks: Stat::read(pid)?.start_ticks })
    }

    /// Whether the command line names the component's program and data directory, however that path is spelled.
    pub fn runs(self, layout: &Layout, component: Component) -> bool {
        // The relays and the trade are `holdfast dev` commands, whose `--dir` is the cluster's.
        let expected = if matches!(component, Component::Link | Component::Pages | Component::Trade) {
            layout.dir.clone()
        } else {
            layout.data_dir(component)
        };
        let Ok(data_dir) = expected.metadata() else { return false };
        let command_line = self.read("cmdline");
        let args: Vec<&Path> =
            command_line.split(|byte| *byte == 0).map(|arg| Path::new(OsStr::from_bytes(arg))).collect();
        let value_of = |flag: &str| args.iter().skip_while(|arg| arg.as_os_str() != flag).nth(1).copied();
        let dir = match component {
            Component::Node(_)
            | Component::Sync
            | Component::Link
            | Component::Agent
            | Component::Pages
            | Component::Trade => value_of("--dir"),
            Component::Order => value_of("--log-dir").and_then(Path::parent),
            Component::Office => value_of("--sign-in-dir").and_then(Path::parent),
        };
        let is_program = if let Some(words) = component.subcommand() {
            args.iter().skip(1).take(words.len()).copied().eq(words.iter().map(Path::new))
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
    pub fn is_exiting(self) -> bool {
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

    fn path(self, name: &str) -> PathBuf {
        PathBuf::from(format!("/proc/{}/{name}", self.pid))
    }

    fn read(self, name: &str) -> Vec<u8> {
        fs::read(self.path(name)).unwrap_or_default()
    }
}
