//! The address and command line of the order service, the sync service and the store agent.

use std::ops::{Deref, DerefMut};
use std::path::PathBuf;

use tempfile::TempDir;

use crate::{Certificates, Cluster, Http, Program, disk_dir, eventually, own_address, scratch_dir};

/// A service or an agent: its address, directory and, while it runs, its process.
pub struct Service {
    /// The address of the service's HTTP API.
    pub address: String,
    /// The flag that names the directory.
    dir_flag: &'static str,
    endpoints: String,
    flags: Vec<String>,
    /// The CA that the service's HTTP clients trust, if the service uses TLS.
    ca: Option<PathBuf>,
    program: Program,
    base: TempDir,
}

impl Service {
    /// Configures a service without starting it.
    ///
    /// # Panics
    /// If the temporary directory cannot be created.
    #[must_use]
    pub(crate) fn prepare(
        kind: (&'static str, u16, &'static str),
        cluster: &Cluster,
        flags: &[&str],
    ) -> Self {
        Self::for_endpoints(kind, &cluster.endpoints(), flags)
    }

    /// A service for the nodes at these HTTP addresses. It does not run yet.
    pub(crate) fn for_endpoints(
        (program, port, dir_flag): (&'static str, u16, &'static str),
        nodes: &[String],
        flags: &[&str],
    ) -> Self {
        let base = scratch_dir();
        Self {
            address: format!("{}:{port}", own_address()),
            dir_flag,
            endpoints: nodes.join(","),
            flags: flags.iter().map(|&flag| flag.to_owned()).collect(),
            ca: None,
            program: Program::new(program, base.path().join("data")),
            base,
        }
    }

    /// Puts the data in a [`disk_dir`]. Call it before the first start.
    pub fn use_disk(&mut self) {
        self.base = disk_dir();
        self.program.dir = self.base.path().join("data");
    }

    /// Uses the nodes at these HTTP addresses from the next start on.
    pub fn connect_to(&mut self, nodes: &[String]) {
        self.endpoints = nodes.join(",");
    }

    /// Returns an HTTP client of this service.
    #[must_use]
    pub fn http(&self) -> Http {
        match &self.ca {
            Some(ca) => Http::secure(&self.address, ca),
            None => Http::new(&self.address),
        }
    }

    /// Enables TLS from the next start on, and moves the service to `host`, for which the certificates must be valid.
    pub(crate) fn secure(&mut self, host: &str, certificates: &Certificates) {
        let port = self.address.rsplit_once(':').expect("an address has a port").1.to_owned();
        self.address = format!("{host}:{port}");
        self.flags.extend(certificates.service_flags());
        self.ca = Some(certificates.ca());
    }

    /// Starts the service without waiting for it to become ready.
    ///
    /// # Panics
    /// If the service is already running or cannot be spawned.
    pub fn run(&mut self) {
        let mut command = self.command();
        command.args(["--http", &self.address, "--endpoints", &self.endpoints, self.dir_flag]).arg(&self.dir);
        command
            .args(&self.flags)
            .env_remove(format!("{}_CONFIG", self.name.to_uppercase().replace('-', "_")));
        self.spawn(command);
    }

    /// Waits until `/readyz` responds with 200.
    pub async fn ready(&self) {
        let http = self.http();
        eventually(&format!("{} is ready", self.name), || async {
            (http.get("/readyz").await.status == 200).then_some(())
        })
        .await;
    }
}

impl Deref for Service {
    type Target = Program;

    fn deref(&self) -> &Program {
        &self.program
    }
}

impl DerefMut for Service {
    fn deref_mut(&mut self) -> &mut Program {
        &mut self.program
    }
}

impl Drop for Service {
    /// Prints the service's log if the test failed, because the log file is about to be deleted.
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{} wrote:\n{}", self.name, self.output());
        }
    }
}
