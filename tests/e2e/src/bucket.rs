//! An S3 bucket on a local mock server (moto).

use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use crate::{Requirement, skip};

/// The exit code of `scripts/moto` when the mock cannot be installed.
const MISSING: i32 = 3;

/// A bucket and its mock server. Dropping it kills the server.
pub struct Bucket {
    server: Child,
    address: String,
}

impl Bucket {
    /// Starts the mock and creates the bucket `backups`. Reports a skip and returns `None` if the mock is unavailable.
    ///
    /// # Panics
    /// If the mock is installed but fails to run.
    pub async fn start() -> Option<Self> {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let output = Command::new(root.join("scripts/moto")).output().expect("the script runs");
        if output.status.code() == Some(MISSING) {
            skip(Requirement::S3Mock, &String::from_utf8_lossy(&output.stderr));
            return None;
        }
        let program = String::from_utf8(output.stdout).expect("a path");
        let mut server = Command::new(program.trim())
            .args(["--host", "127.0.0.1", "--port", "0"])
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the server starts");
        let mut stderr = BufReader::new(server.stderr.take().expect("stderr is piped"));
        let address = stderr
            .by_ref()
            .lines()
            .map_while(Result::ok)
            .find_map(|line| Some(line.split_once("Running on http://")?.1.trim().to_owned()));
        let address = address.expect("the server prints its address");
        // The server logs every request, and would block on a full pipe if its stderr were not drained.
        std::thread::spawn(move || std::io::copy(&mut stderr, &mut std::io::sink()));
        let client = reqwest::Client::builder().no_proxy().build().expect("a client");
        let created = client.put(format!("http://{address}/backups")).send().await.expect("a response");
        assert!(created.status().is_success(), "{created:?}");
        Some(Self { server, address })
    }

    /// The environment variables that point an S3 client at the mock.
    #[must_use]
    pub fn variables(&self) -> Vec<(&'static str, String)> {
        vec![
            ("AWS_ENDPOINT_URL", format!("http://{}", self.address)),
            ("AWS_ALLOW_HTTP", "true".to_owned()),
            ("AWS_REGION", "us-east-1".to_owned()),
            ("AWS_ACCESS_KEY_ID", "someone".to_owned()),
            ("AWS_SECRET_ACCESS_KEY", "anything".to_owned()),
        ]
    }
}

impl Drop for Bucket {
    fn drop(&mut self) {
        // The server may have exited already.
        let _ = self.server.kill();
        let _ = self.server.wait();
    }
}
