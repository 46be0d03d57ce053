//! An S3 bucket on a local mock server (moto).

use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use holdfast_kit::{Certificates, Requirement, skip};
use tokio::task::JoinHandle;

use crate::bucket_quota;

/// The exit code of `scripts/lib/tool moto` when the mock cannot be installed.
const MISSING: i32 = 3;

/// A bucket and its mock server. Dropping it kills the server.
pub struct Bucket {
    server: Child,
    url: String,
    proxy: Option<JoinHandle<()>>,
}

impl Bucket {
    /// Starts the mock and creates the bucket `backups`. Reports a skip and returns `None` if the mock is unavailable.
    ///
    /// # Panics
    /// If the mock is installed but fails to run.
    pub async fn start() -> Option<Self> {
        Self::launch(None).await
    }

    /// Like [`Self::start`], over TLS with the server certificate of `certificates`.
    pub async fn start_with_tls(certificates: &Certificates) -> Option<Self> {
        Self::launch(Some(certificates)).await
    }

    async fn launch(tls: Option<&Certificates>) -> Option<Self> {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let output =
            Command::new(root.join("scripts/lib/tool")).arg("moto").output().expect("the script runs");
        if output.status.code() == Some(MISSING) {
            skip(Requirement::S3Mock, &String::from_utf8_lossy(&output.stderr));
            return None;
        }
        let program = String::from_utf8(output.stdout).expect("a path");
        let (mut command, mut client) = (Command::new(program.trim()), reqwest::Client::builder().no_proxy());
        if let Some(tls) = tls {
            command.arg("--ssl-cert").arg(tls.server().join("tls.crt"));
            command.arg("--ssl-key").arg(tls.server().join("tls.key"));
            let ca = std::fs::read(tls.ca()).expect("the CA is readable");
            client = client.add_root_certificate(reqwest::Certificate::from_pem(&ca).expect("a certificate"));
        }
        let mut server = command
            .args(["--host", "127.0.0.1", "--port", "0"])
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the server starts");
        let mut stderr = BufReader::new(server.stderr.take().expect("stderr is piped"));
        let url = stderr
            .by_ref()
            .lines()
            .map_while(Result::ok)
            .find_map(|line| Some(line.split_once("Running on ")?.1.trim().to_owned()));
        let url = url.expect("the server prints its address");
        // The server logs every request, and would block on a full pipe if its stderr were not drained.
        std::thread::spawn(move || std::io::copy(&mut stderr, &mut std::io::sink()));
        let client = client.build().expect("a client");
        let created = client.put(format!("{url}/backups")).send().await.expect("a response");
        assert!(created.status().is_success(), "{created:?}");
        Some(Self { server, url, proxy: None })
    }

    /// Sets a quota that the bucket has just reached. It applies to clients that take their [`Self::variables`] afterwards.
    pub async fn limit_to_current_size(&mut self) {
        let (url, proxy) = bucket_quota::limit_to_current_size(self.url.clone()).await;
        (self.url, self.proxy) = (url, Some(proxy));
    }

    /// Starts a proxy that requires checksums, cuts downloads, and cannot read an object whose name ends with `archived`. Returns
    /// the variables that point a client at it, and its task.
    pub async fn with_faults(&self, archived: Option<&str>) -> (Vec<(&'static str, String)>, JoinHandle<()>) {
        let (url, proxy) = crate::bucket_faults::start(self.url.clone(), archived.map(str::to_owned)).await;
        let mut variables = self.variables();
        variables.retain(|(name, _)| *name != "AWS_ENDPOINT_URL");
        variables.push(("AWS_ENDPOINT_URL", url));
        (variables, proxy)
    }

    /// The environment variables that point an S3 client at the mock.
    #[must_use]
    pub fn variables(&self) -> Vec<(&'static str, String)> {
        vec![
            ("AWS_ENDPOINT_URL", self.url.clone()),
            ("AWS_ALLOW_HTTP", "true".to_owned()),
            ("AWS_REGION", "us-east-1".to_owned()),
            ("AWS_ACCESS_KEY_ID", "someone".to_owned()),
            ("AWS_SECRET_ACCESS_KEY", "anything".to_owned()),
        ]
    }
}

impl Drop for Bucket {
    fn drop(&mut self) {
        if let Some(proxy) = &self.proxy {
            proxy.abort();
        }
        // The server may have exited already.
        let _ = self.server.kill();
        let _ = self.server.wait();
    }
}
