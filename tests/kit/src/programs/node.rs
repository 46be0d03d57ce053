//! One process of `holdfast-node`.

use std::ops::{Deref, DerefMut};
use std::path::{Path, PathBuf};

use crate::{Http, Program, SmallDisk, own_address};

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
    /// The HTTP and peer addresses that it advertises, if they differ from those at which it listens.
    advertised: Option<(String, String)>,
    /// Environment variables that override the default election timing.
    timing: &'static [(&'static str, &'static str)],
    /// The CA that the node's HTTP clients trust, if the node uses TLS.
    ca: Option<PathBuf>,
    /// The API key that the node's HTTP clients send, if the node requires authentication.
    key: Option<String>,
    program: Program,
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
            advertised: None,
            timing: &TIMING,
            ca: None,
            key: None,
            program: Program::new("holdfast-node", base.join(format!("node-{id}"))),
        }
    }

    /// Runs the node in the mount namespace of `disk`, from its next start on.
    pub fn run_on(&mut self, disk: &SmallDisk) {
        self.run_inside(disk.inside());
    }

    /// Uses the product's default election timing instead of the slower one for tests, from the next start on.
    pub fn use_default_election_timeouts(&mut self) {
        self.timing = &[];
    }

    /// Limits the node's open file descriptors, from its next start on.
    pub fn limit_files(&mut self, files: u32) {
        self.run_inside(vec!["prlimit".to_owned(), format!("--nofile={files}:{files}"), "--".to_owned()]);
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
        std::fs::create_dir_all(&self.dir).expect("a directory for the node");
        let mut command = self.command();
        // A node with seeds chooses its own id.
        if !more.contains(&"--seeds") {
            command.args(["--id", &self.id.to_string()]);
        }
        command.args(self.address_flags()).arg("--dir").arg(&self.dir).args(more);
        command.env_remove("HOLDFAST_CONFIG").envs(self.timing.iter().copied());
        self.spawn(command);
    }

    /// [`Program::output`], as a function of a node.
    #[must_use]
    pub fn output(&self) -> String {
        self.program.output()
    }
}

impl Deref for Node {
    type Target = Program;

    fn deref(&self) -> &Program {
        &self.program
    }
}

impl DerefMut for Node {
    fn deref_mut(&mut self) -> &mut Program {
        &mut self.program
    }
}
