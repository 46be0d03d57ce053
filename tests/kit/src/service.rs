//! Process management shared by the order service, the sync service and the store agent.

use std::path::{Path, PathBuf};
use std::process::Stdio;

use tempfile::TempDir;
use tokio::process::{Child, Command};

use crate::node::{own_address, peak_memory_bytes};
use crate::{Certificates, Cluster, Http, WAIT_LIMIT, binary, eventually};

/// A service or an agent: its address, directory and, while it runs, its process.
pub struct Service {
    /// The address of the service's HTTP API.
    pub address: String,
    /// The data directory, or the log directory of a stateless service.
    pub dir: PathBuf,
    program: &'static str,
    /// Overrides the executable of this build.
    executable: Option<PathBuf>,
    /// The flag that names the directory.
    dir_flag: &'static str,
    /// A command prefix, such as `nsenter`, under which the service runs.
    wrapper: Vec<String>,
    endpoints: String,
    flags: Vec<String>,
    /// The CA that the service's HTTP clients trust, if the service uses TLS.
    ca: Option<PathBuf>,
    child: Option<Child>,
    _base: TempDir,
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
        let base = TempDir::with_prefix(format!("{program}-e2e-")).expect("a temporary directory");
        Self {
            address: format!("{}:{port}", own_address()),
            dir: base.path().join("data"),
            program,
            executable: None,
            dir_flag,
            wrapper: Vec::new(),
            endpoints: nodes.join(","),
            flags: flags.iter().map(|&flag| flag.to_owned()).collect(),
            ca: None,
            child: None,
            _base: base,
        }
    }

    /// Uses the executable in the directory `bin`, such as a released one, from the next start on.
    pub fn run_from(&mut self, bin: &Path) {
        self.executable = Some(bin.join(self.program));
    }

    /// Prefixes the service's command line with `wrapper`, from its next start on. The wrapper must exec the service.
    pub fn run_inside(&mut self, wrapper: Vec<String>) {
        self.wrapper = wrapper;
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

    /// Returns the peak resident memory of the service's process.
    ///
    /// # Panics
    /// If the service is not running, or /proc does not report it.
    #[must_use]
    pub fn peak_memory_bytes(&self) -> u64 {
        peak_memory_bytes(self.child.as_ref().and_then(Child::id).expect("the service runs"))
    }

    /// Starts the service without waiting for it to become ready.
    ///
    /// # Panics
    /// If the service is already running or cannot be spawned.
    pub fn run(&mut self) {
        assert!(self.child.is_none(), "the service is already running");
        let output = std::fs::File::options().create(true).append(true).open(self.output_path());
        let file_setting = format!("{}_CONFIG", self.program.to_uppercase().replace('-', "_"));
        let executable = self.executable.clone().unwrap_or_else(|| binary(self.program));
        let mut line = self.wrapper.iter().map(PathBuf::from).chain([executable]);
        let child = Command::new(line.next().expect("a program"))
            .args(line)
            .args(["--http", &self.address, "--endpoints", &self.endpoints, self.dir_flag])
            .arg(&self.dir)
            .arg("--stop-when-stdin-closes")
            .args(&self.flags)
            .env_remove(file_setting)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(output.expect("the service's log file opens"))
            .kill_on_drop(true)
            .spawn()
            .expect("the service starts");
        self.child = Some(child);
    }

    /// Waits until `/readyz` responds with 200.
    pub async fn ready(&self) {
        let http = self.http();
        eventually(&format!("{} is ready", self.program), || async {
            (http.get("/readyz").await.status == 200).then_some(())
        })
        .await;
    }

    /// Returns what the service has written to standard error, across all its starts.
    #[must_use]
    pub fn output(&self) -> String {
        std::fs::read_to_string(self.output_path()).unwrap_or_default()
    }

    fn output_path(&self) -> PathBuf {
        self.dir.with_extension("output")
    }

    /// Kills the service with SIGKILL.
    ///
    /// # Panics
    /// If the service is not running.
    pub async fn kill(&mut self) {
        let mut child = self.child.take().expect("the service runs");
        child.kill().await.expect("the child process is killed");
    }

    /// Sends SIGTERM, waits until the service exits, and returns its exit code.
    ///
    /// # Panics
    /// If the service is not running, does not exit within [`WAIT_LIMIT`], or is terminated by a signal.
    pub async fn stop(&mut self) -> i32 {
        self.signal("TERM").await;
        self.wait().await
    }

    /// Sends the service a signal by name, such as STOP.
    ///
    /// # Panics
    /// If the service is not running.
    pub async fn signal(&self, name: &str) {
        let pid = self.child.as_ref().and_then(Child::id).expect("the service runs");
        let sent = Command::new("kill").args([format!("-{name}"), pid.to_string()]).status().await;
        assert!(sent.expect("kill runs").success(), "kill -{name} {pid}");
    }

    /// Waits until the service exits, and returns its exit code.
    ///
    /// # Panics
    /// If the service was not started, does not exit within [`WAIT_LIMIT`], or is terminated by a signal.
    pub async fn wait(&mut self) -> i32 {
        let mut child = self.child.take().expect("the service was started");
        // Standard input is kept open, because closing it would itself make the service exit.
        let stdin = child.stdin.take();
        let status = tokio::time::timeout(WAIT_LIMIT, child.wait()).await;
        drop(stdin);
        let status = status.unwrap_or_else(|_| panic!("the service did not exit: {}", self.output()));
        status.expect("a child can be waited for").code().expect("the process was not killed by a signal")
    }
}

impl Drop for Service {
    /// Prints the service's log if the test failed, because the log file is about to be deleted.
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{} wrote:\n{}", self.program, self.output());
        }
    }
}
