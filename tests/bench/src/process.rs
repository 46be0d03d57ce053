//! The list of the servers that the benchmark starts, and CPU and memory pressure readings from `/proc`.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::{self, File};
use std::io::Write;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use holdfast_kit::{Process, Signal};

use crate::failure::{During, Result};

/// Microseconds per clock tick in `/proc`. `USER_HZ` is 100 regardless of the kernel's own tick rate.
const TICK_MICROS: u64 = 10_000;

/// A file that lists the child processes, so that `scripts/bench` can kill them if this program dies.
#[derive(Debug, Clone)]
pub struct ProcessRegistry(PathBuf);

impl ProcessRegistry {
    /// Each line of `file` has a process ID and that process's start time in ticks since boot.
    pub fn new(file: PathBuf) -> Self {
        Self(file)
    }

    fn note(&self, pid: u32) -> std::io::Result<()> {
        let started = Stat::of(pid).map_or(0, |stat| stat.started);
        writeln!(File::options().create(true).append(true).open(&self.0)?, "{pid} {started}")
    }

    /// Starts and lists a process, with stdout and stderr appended to `output`. Dropping it sends `stop`.
    pub fn start(&self, mut command: Command, output: &Path, stop: Signal) -> Result<Process> {
        let program = command.get_program().to_string_lossy().into_owned();
        let file = File::options().create(true).append(true).open(output).during(output.display())?;
        // A separate process group keeps Ctrl-C from reaching the child, so that this program stops its children in order.
        command.stdout(file).process_group(0);
        let process = Process::spawn(command, output, stop).during(format!("cannot start {program}"))?;
        self.note(process.pid()).during("the list of processes")?;
        Ok(process)
    }
}

/// The fields of `/proc/PID/stat` that the benchmark uses.
struct Stat {
    parent: u32,
    own_ticks: u64,
    reaped_ticks: u64,
    started: u64,
}

impl Stat {
    fn of(pid: u32) -> Option<Self> {
        Self::parse(&fs::read_to_string(format!("/proc/{pid}/stat")).ok()?)
    }

    fn parse(text: &str) -> Option<Self> {
        // The name in parentheses may contain any character. proc(5) numbers the fields after it from 3.
        let fields: Vec<&str> = text.rsplit_once(") ")?.1.split(' ').collect();
        let field = |number: usize| fields.get(number - 3).and_then(|field| field.trim().parse::<u64>().ok());
        Some(Self {
            parent: u32::try_from(field(4)?).ok()?,
            own_ticks: field(14)? + field(15)?,
            reaped_ticks: field(16)? + field(17)?,
            started: field(22)?,
        })
    }
}

/// The CPU time of a process and of its running and reaped children, in microseconds.
pub fn cpu_micros(pid: u32) -> u64 {
    let Some(stat) = Stat::of(pid) else { return 0 };
    let mut ticks = stat.own_ticks + stat.reaped_ticks;
    for child in children(pid) {
        ticks += Stat::of(child).map_or(0, |stat| stat.own_ticks + stat.reaped_ticks);
    }
    ticks * TICK_MICROS
}

/// Waits until the processes have finished what an earlier step left them: following the feed, or taking a snapshot.
pub async fn until_idle(pids: &[u32]) {
    const PERIOD: Duration = Duration::from_millis(200);
    const TIMEOUT: Duration = Duration::from_secs(30);
    let (began, used) = (Instant::now(), || pids.iter().copied().map(cpu_micros).collect::<Vec<u64>>());
    while began.elapsed() < TIMEOUT {
        let before = used();
        tokio::time::sleep(PERIOD).await;
        let most = used().into_iter().zip(before).map(|(after, before)| after.saturating_sub(before)).max();
        if Duration::from_micros(most.unwrap_or_default()) < PERIOD / 4 {
            return;
        }
    }
    eprintln!("  the servers have not become idle");
}

/// One thread of a process.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Thread {
    id: OsString,
    pub name: String,
}

/// The CPU time of each running thread of a process, in microseconds.
pub fn cpu_micros_by_thread(pid: u32) -> BTreeMap<Thread, u64> {
    let tasks = fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
    let of_task = |task: fs::DirEntry| {
        let read = |file| fs::read_to_string(task.path().join(file)).ok();
        let thread = Thread { id: task.file_name(), name: read("comm")?.trim().to_owned() };
        Some((thread, Stat::parse(&read("stat")?)?.own_ticks * TICK_MICROS))
    };
    tasks.filter_map(of_task).collect()
}

/// The CPU time of this process's reaped children, in microseconds.
pub fn reaped_micros() -> u64 {
    Stat::of(std::process::id()).map_or(0, |stat| stat.reaped_ticks * TICK_MICROS)
}

/// The total time for which any process has stalled on memory, in milliseconds, or 0 if the kernel has no pressure information.
pub fn memory_stall_ms() -> f64 {
    let text = fs::read_to_string("/proc/pressure/memory").unwrap_or_default();
    let micros = text.lines().next().and_then(|some| some.rsplit_once("total=")?.1.parse::<f64>().ok());
    micros.unwrap_or_default() / 1000.0
}

fn children(pid: u32) -> Vec<u32> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let pids = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    pids.filter(|&other| Stat::of(other).is_some_and(|stat| stat.parent == pid)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proc_stat_is_parsed_when_the_name_contains_parentheses() {
        let line = "42 (a ) b (c)) S 7 42 42 0 -1 4194560 1 2 3 4 11 22 33 44 20 0 1 0 999 1 2";
        let stat = Stat::parse(line).unwrap();
        assert_eq!((stat.parent, stat.own_ticks, stat.reaped_ticks, stat.started), (7, 33, 77, 999));
        assert!(Stat::parse("42 (short) S 7").is_none());
    }

    #[tokio::test]
    async fn dropping_a_daemon_stops_its_process() {
        let dir = std::env::temp_dir().join(format!("holdfast-bench-{}", std::process::id()));
        fs::create_dir_all(&dir).unwrap();
        let registry = ProcessRegistry::new(dir.join("processes"));
        let mut command = Command::new("sleep");
        command.arg("600");
        let daemon = registry.start(command, &dir.join("output"), Signal::TERM).unwrap();
        let pid = daemon.pid();
        assert!(fs::read_to_string(dir.join("processes")).unwrap().starts_with(&format!("{pid} ")));
        assert!(Stat::of(pid).is_some());
        drop(daemon);
        assert!(Stat::of(pid).is_none());
        fs::remove_dir_all(&dir).unwrap();
    }
}
