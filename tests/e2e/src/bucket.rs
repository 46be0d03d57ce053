//! A bucket of a server that speaks the protocol of S3.

use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use crate::{Requirement, skip};

/// What `scripts/moto` ends with when the server cannot be had.
const MISSING: i32 = 3;

/// A bucket, and its server, which ends with it.
pub struct Bucket {
    server: Child,
    address: String,
}

impl Bucket {
    /// A bucket named `backups`; none, with a line that says so, when the server cannot be had.
    ///
    /// # Panics
    /// When it is there and does not work.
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
        let mut said = BufReader::new(server.stderr.take().expect("it was asked for"));
        let address = said
            .by_ref()
            .lines()
            .map_while(Result::ok)
            .find_map(|line| Some(line.split_once("Running on http://")?.1.trim().to_owned()));
        let address = address.expect("the server says where it listens");
        // It tells of each request, and waits when nobody listens.
        std::thread::spawn(move || std::io::copy(&mut said, &mut std::io::sink()));
        let client = reqwest::Client::builder().no_proxy().build().expect("a client");
        let made = client.put(format!("http://{address}/backups")).send().await.expect("an answer");
        assert!(made.status().is_success(), "{made:?}");
        Some(Self { server, address })
    }

    /// How programs are told of it.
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
        // It may be gone already.
        let _ = self.server.kill();
        let _ = self.server.wait();
    }
}
