//! Where figures come from: the machine, and the releases of everything that was measured.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use serde::Serialize;

use crate::postgres;
use crate::room::Room;

/// How often, and after how long again, it is looked at who wants to run: a second in all.
const LOOKS: u32 = 50;
const LOOK_AGAIN: Duration = Duration::from_millis(20);

/// A machine and what is installed on it. What cannot be found out is empty.
#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Machine {
    /// When the run began, in UTC.
    pub at: String,
    /// The processor.
    pub processor: String,
    /// How many of it.
    pub cores: usize,
    /// Memory in GiB.
    pub memory_gib: u64,
    /// The kernel.
    pub kernel: String,
    /// The kind of file system that data was on.
    pub file_system: String,
    /// What was measured: a name, and its release.
    pub versions: Vec<(String, String)>,
    /// How many others wanted to run in the second before, on average.
    pub busy: f64,
}

impl Machine {
    /// This one.
    pub fn look(room: &Room) -> Self {
        let postgres = postgres::programs().map(|dir| dir.join("postgres")).unwrap_or_default();
        let postgres = postgres.display().to_string();
        let versions = [
            ("Holdfast", said("git", &["describe", "--always", "--dirty"])),
            ("PostgreSQL", said(&postgres, &["--version"])),
            ("Valkey", valkey_version()),
            ("etcd", said("etcd", &["--version"])),
            ("wrk", said("wrk", &["--version"])),
            ("rustc", said("rustc", &["--version"])),
        ];
        Self {
            at: said("date", &["-u", "+%Y-%m-%d %H:%M"]),
            processor: field("/proc/cpuinfo", "model name"),
            cores: std::thread::available_parallelism().map_or(0, usize::from),
            memory_gib: kibibytes(&field("/proc/meminfo", "MemTotal")) >> 20,
            // Without what its builder calls it.
            kernel: said("uname", &["-sr"]).split('-').next().unwrap_or_default().to_owned(),
            file_system: file_system(&room.dir),
            versions: versions
                .into_iter()
                .filter(|(_, version)| !version.is_empty())
                .map(|(name, version)| (name.to_owned(), version))
                .collect(),
            busy: busy(),
        }
    }
}

/// How many others want to run while this is looked at. An average of the kernel's would tell of what was compiled before.
fn busy() -> f64 {
    let others = |_| {
        std::thread::sleep(LOOK_AGAIN);
        let text = fs::read_to_string("/proc/stat").unwrap_or_default();
        let running = text.lines().find_map(|line| line.strip_prefix("procs_running ")?.parse::<f64>().ok());
        // Whoever looks is one of them.
        running.map_or(0.0, |running| running - 1.0)
    };
    (0..LOOKS).map(others).sum::<f64>() / f64::from(LOOKS)
}

/// The first line that a program prints, whatever it ends with: some tell their release with their usage.
fn said(program: &str, arguments: &[&str]) -> String {
    let output = Command::new(program).args(arguments).output();
    let text = output.map(|output| String::from_utf8_lossy(&output.stdout).into_owned()).unwrap_or_default();
    text.lines().next().unwrap_or_default().trim().to_owned()
}

/// The version without the build details that `valkey-server` prints around it.
fn valkey_version() -> String {
    let line = said("valkey-server", &["--version"]);
    line.split(' ').find_map(|word| word.strip_prefix("v=")).unwrap_or_default().to_owned()
}

fn file_system(dir: &Path) -> String {
    said("stat", &["-f", "-c", "%T", &dir.display().to_string()])
}

/// The value of the first line of a file that starts with a name and a colon.
fn field(file: &str, name: &str) -> String {
    let text = fs::read_to_string(file).unwrap_or_default();
    let line = text.lines().find_map(|line| line.strip_prefix(name)?.split_once(':'));
    line.map(|(_, value)| value.trim().to_owned()).unwrap_or_default()
}

fn kibibytes(value: &str) -> u64 {
    value.split(' ').next().and_then(|number| number.parse().ok()).unwrap_or(0)
}
