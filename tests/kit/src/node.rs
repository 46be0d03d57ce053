//! One process of `holdfast-node`.

use std::path::{Path, PathBuf};
use std::process::Stdio;

use tokio::process::{Child, Command};

use crate::{Http, SmallDisk, WAIT_LIMIT};

/// Returns the path of a workspace binary, which must be built before the tests run.
///
/// # Panics
/// If the binary does not exist.
#[must_use]
pub fn binary(name: &str) -> PathBuf {
    let test = std::env::current_exe().expect("a test has a path");
    let dir = test.parent().expect("an executable has a parent directory");
    // Test executables are in target/PROFILE/deps, and the workspace's binaries are in target/PROFILE.
    let dir = if dir.ends_with("deps") { dir.parent().expect("deps has a parent directory") } else { dir };
    let path = dir.join(name);
    assert!(path.exists(), "{} is missing: cargo build -p holdfast-node -p holdfast-cli", path.display());
    path
}

/// Returns the peak resident memory of a process.
///
/// # Panics
/// If /proc does not report it.
pub(crate) fn peak_memory_bytes(process: u32) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).expect("the process runs");
    let kib =
        status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.trim().strip_suffix(" kB")?.parse().ok());
    kib.map(|kib: u64| kib << 10).expect("/proc reports VmHWM")
}

/// A random address in 127.0.0.0/8. There are 16 million, so tests that run concurrently can all use the default ports.
pub(crate) fn own_address() -> String {
    format!("127.{}.{}.{}", fastrand::u8(1..255), fastrand::u8(..), fastrand::u8(1..255))
}

/// The default election timing for tests. On a machine loaded by builds and other tests, a process can stall for longer than the
/// normal leader lease, which would cause an election in a test that expects a stable leader.
const TIMING: [(&str, &str); 3] = [
    ("HOLDFAST_HEARTBEAT_MS", "100"),
    ("HOLDFAST_ELECTION_MIN_MS", "1000"),
    ("HOLDFAST_ELECTION_MAX_MS", "2000"),
];

/// A cluster member: its id, addresses, data directory and, while it runs, its process.
pub struct Node {
    /// The node id.
    pub id: u64,
    /// The address of the HTTP API.
    pub http_address: String,
    /// The address for connections from other nodes.
    pub peer_address: String,
    /// The data directory.
    pub dir: PathBuf,
    /// The HTTP and peer addresses that it advertises, if they differ from those at which it listens.
    advertised: Option<(String, String)>,
    /// A command prefix, such as `prlimit` or `nsenter`, under which the node runs.
    wrapper: Vec<String>,
    /// Overrides the executable of this build.
    program: Option<PathBuf>,
    /// Environment variables that override the default election timing.
    timing: &'static [(&'static str, &'static str)],
    /// The CA that the node's HTTP clients trust, if the node uses TLS.
    ca: Option<PathBuf>,
    /// The API key that the node's HTTP clients send, if the node requires authentication.
    key: Option<String>,
    child: Option<Child>,
}

impl Node {
    /// Configures a node on a random loopback address, without starting it.
    #[must_use]
    pub fn new(id: u64, base: &Path) -> Self {
        Self::at(id, base, &own_address())
    }

    /// Configures a node on the host `address`, without starting it.
    #[must_use]
    pub fn at(id: u64, base: &Path, address: &str) -> Self {
        Self {
            id,
            http_address: format!("{address}:8082"),
            peer_address: format!("{address}:8087"),
            dir: base.join(format!("node-{id}")),
            advertised: None,
            wrapper: Vec::new(),
            program: None,
            timing: &TIMING,
            ca: None,
            key: None,
            child: None,
        }
    }

    /// Runs the node in the mount namespace of `disk`, from its next start on.
    pub fn run_on(&mut self, disk: &SmallDisk) {
        self.run_inside(disk.inside());
    }

    /// Prefixes the node's command line with `wrapper`, from its next start on. The wrapper must exec the node, so that signals reach
    /// it.
    pub fn run_inside(&mut self, wrapper: Vec<String>) {
        self.wrapper = wrapper;
    }

    /// Uses another executable from the next start on. `None` selects that of this build.
    pub fn run_program(&mut self, program: Option<PathBuf>) {
        self.program = program;
    }

    /// Uses the product's default election timing instead of the slower one for tests, from the next start on.
    pub fn use_default_election_timeouts(&mut self) {
        self.timing = &[];
    }

    /// Limits the node's open file descriptors, from its next start on.
    pub fn limit_files(&mut self, files: u32) {
        self.wrapper = vec!["prlimit".to_owned(), format!("--nofile={files}:{files}"), "--".to_owned()];
    }

    /// Makes the node advertise addresses that differ from its listen addresses, from its next start on.
    pub fn advertise(&mut self, http: String, peer: String) {
        self.advertised = Some((http, peer));
    }

    fn address_flags(&self) -> Vec<&str> {
        let (http, peer) = (self.http_address.as_str(), self.peer_address.as_str());
        match &self.advertised {
            None => vec!["--http", http, "--peer", peer],
            Some(advertised) => {
                vec![
                    "--http",
                    &advertised.0,
                    "--peer",
                    &advertised.1,
                    "--listen-http",
                    http,
                    "--listen-peer",
                    peer,
                ]
            }
        }
    }

    /// The node's entry in a `--cluster` member list.
    #[must_use]
    pub fn listing(&self) -> String {
        let (http, peer) =
            self.advertised.clone().unwrap_or((self.http_address.clone(), self.peer_address.clone()));
        format!("{}={peer}/{http}", self.id)
    }

    /// Returns an HTTP client of this node.
    #[must_use]
    pub fn http(&self) -> Http {
        let http = match &self.ca {
            Some(ca) => Http::secure(&self.http_address, ca),
            None => Http::new(&self.http_address),
        };
        http.with_key(self.key.as_deref())
    }

    /// Makes clients from [`Self::http`] authenticate with `key`.
    pub fn use_key(&mut self, key: &str) {
        self.key = Some(key.to_owned());
    }

    /// Makes clients from [`Self::http`] use TLS and trust the CA in the file `ca`.
    pub fn trust(&mut self, ca: PathBuf) {
        self.ca = Some(ca);
    }

    /// The host part of the node's HTTP address.
    ///
    /// # Panics
    /// If the address has no port.
    #[must_use]
    pub fn host(&self) -> String {
        self.http_address.rsplit_once(':').expect("an address has a port").0.to_owned()
    }

    /// Starts the node with the extra flags `more`.
    ///
    /// # Panics
    /// If the node is already running or cannot be spawned.
    pub fn start(&mut self, more: &[&str]) {
        assert!(self.child.is_none(), "node {} is already running", self.id);
        std::fs::create_dir_all(&self.dir).expect("a directory for the node");
        let output = std::fs::File::options().create(true).append(true).open(self.output_path());
        let output = output.expect("the node's log file opens");
        let program = self.program.clone().unwrap_or_else(|| binary("holdfast-node"));
        let mut line = self.wrapper.iter().map(Into::into).chain([program]);
        let child = Command::new(line.next().expect("a program"))
            .args(line)
            // A node with seeds chooses its own id.
            .args(
                (!more.contains(&"--seeds"))
                    .then(|| ["--id".to_owned(), self.id.to_string()])
                    .into_iter()
                    .flatten(),
            )
            .args(self.address_flags())
            .arg("--dir")
            .arg(&self.dir)
            .arg("--stop-when-stdin-closes")
            .args(more)
            .env_remove("HOLDFAST_CONFIG")
            .envs(self.timing.iter().copied())
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(output)
            .kill_on_drop(true)
            .spawn()
            .expect("the node starts");
        self.child = Some(child);
    }

    /// Returns the peak resident memory of the node's process.
    ///
    /// # Panics
    /// If the node is not running, or /proc does not report it.
    #[must_use]
    pub fn peak_memory_bytes(&self) -> u64 {
        peak_memory_bytes(self.child.as_ref().and_then(Child::id).expect("the node runs"))
    }

    /// Returns what the node has written to standard error, across all its starts.
    #[must_use]
    pub fn output(&self) -> String {
        std::fs::read_to_string(self.output_path()).unwrap_or_default()
    }

    fn output_path(&self) -> PathBuf {
        self.dir.with_extension("output")
    }

    /// Returns whether the node's process is running.
    pub fn is_running(&mut self) -> bool {
        self.child.as_mut().is_some_and(|child| matches!(child.try_wait(), Ok(None)))
    }

    /// Kills the node with SIGKILL.
    ///
    /// # Panics
    /// If the node is not running.
    pub async fn kill(&mut self) {
        let mut child = self.child.take().expect("the node runs");
        child.kill().await.expect("the child process is killed");
    }

    /// The process id, while the node is running.
    #[must_use]
    pub fn pid(&self) -> Option<u32> {
        self.child.as_ref().and_then(Child::id)
    }

    /// Sends the node a signal by name, such as TERM or STOP.
    ///
    /// # Panics
    /// If the node is not running.
    pub async fn signal(&self, name: &str) {
        let pid = self.child.as_ref().and_then(Child::id).expect("the node runs");
        let status = Command::new("kill").args([format!("-{name}"), pid.to_string()]).status().await;
        assert!(status.expect("kill runs").success(), "kill -{name} {pid}");
    }

    /// Waits until the node exits, and returns its exit code.
    ///
    /// # Panics
    /// If the node does not exit within [`WAIT_LIMIT`], or is terminated by a signal.
    pub async fn wait(&mut self) -> i32 {
        let mut child = self.child.take().expect("the node was started");
        // Standard input is kept open, because closing it would itself make the node exit.
        let stdin = child.stdin.take();
        let status = tokio::time::timeout(WAIT_LIMIT, child.wait()).await;
        drop(stdin);
        let status = status.unwrap_or_else(|_| panic!("node {} did not exit: {}", self.id, self.output()));
        let status = status.expect("a child can be waited for");
        status.code().unwrap_or_else(|| panic!("node {} ended with {status}: {}", self.id, self.output()))
    }
}
