//! The page of release 0.4, as its node served it.
//!
//! The archive has the body of each response. Its `release.json` has the service worker's `version` and the `headers` of each path.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::path::Path;
use std::sync::Arc;
use std::{fs, io};

use holdfast_kit::compat::fixture::tar;
use serde_json::Value;
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

pub struct ReleasedPage {
    pub release: Value,
    /// Whole HTTP responses, by path.
    responses: Arc<BTreeMap<String, Vec<u8>>>,
}

impl ReleasedPage {
    pub fn unpack() -> Self {
        let dir = TempDir::with_prefix("holdfast-page-").unwrap();
        let archive = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/dc21c3a-pages.tar.gz");
        tar(dir.path(), "-xzf", &archive, &["--no-same-owner"]);
        let read = |file: &str| fs::read(dir.path().join(file)).unwrap();
        let release: Value = serde_json::from_slice(&read("release.json")).unwrap();
        let mut responses = BTreeMap::new();
        for (path, headers) in release["headers"].as_object().unwrap() {
            let body = read(if path == "/" { "index.html" } else { &path[1..] });
            let mut head =
                format!("HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: {}\r\n", body.len());
            for (name, value) in headers.as_object().unwrap() {
                head.extend([name.as_str(), ": ", value.as_str().unwrap(), "\r\n"]);
            }
            head.push_str("\r\n");
            responses.insert(path.clone(), [head.into_bytes(), body].concat());
        }
        Self { release, responses: Arc::new(responses) }
    }

    /// Serves the files, and no API. Dropping the future closes the listener and every connection.
    pub async fn serve(&self, listener: TcpListener) -> Infallible {
        let mut connections = JoinSet::new();
        loop {
            let (stream, _) = listener.accept().await.unwrap();
            connections.spawn(respond(stream, Arc::clone(&self.responses)));
        }
    }
}

async fn respond(mut stream: TcpStream, responses: Arc<BTreeMap<String, Vec<u8>>>) -> io::Result<()> {
    let mut lines = BufReader::new(&mut stream).lines();
    let request = lines.next_line().await?.unwrap_or_default();
    // Closing a connection with unread headers would reset it.
    while lines.next_line().await?.is_some_and(|header| !header.is_empty()) {}
    let path = request.split(' ').nth(1).unwrap_or_default();
    match responses.get(path) {
        Some(response) => stream.write_all(response).await,
        None => Ok(()),
    }
}
