//! nginx as a reverse proxy, with its default limits or as the manual configures it.

use std::process::{Child, Command};

use holdfast_kit::{Requirement, eventually, free_base_port, skip};
use tempfile::TempDir;
use tokio::net::TcpStream;

pub struct Nginx {
    pub origin: String,
    process: Child,
    _dir: TempDir,
}

impl Nginx {
    /// Starts nginx with its default limits, such as 1 MiB for the body of a request.
    pub async fn start(upstream_port: u16) -> Option<Self> {
        Self::start_with(&format!("location / {{ proxy_pass http://127.0.0.1:{upstream_port}; }}")).await
    }

    pub async fn start_as_documented(upstream: &str) -> Option<Self> {
        let manual = include_str!("../../../../../docs/operating/back-office.md");
        let (directives, _) = manual.split_once("```nginx").unwrap().1.split_once("```").unwrap();
        Self::start_with(&directives.replace("127.0.0.1:8086", upstream)).await
    }

    /// Reports a skip and returns `None` if nginx is not installed.
    async fn start_with(directives: &str) -> Option<Self> {
        let dir = TempDir::with_prefix("holdfast-nginx-").unwrap();
        let port = free_base_port();
        let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
            .map(|kind| format!("{kind}_temp_path {kind};"))
            .join(" ");
        let configuration = format!(
            "daemon off; master_process off; pid nginx.pid; events {{}}
            http {{
                access_log off; {temporary}
                server {{ listen 127.0.0.1:{port}; {directives} }}
            }}"
        );
        std::fs::write(dir.path().join("nginx.conf"), configuration).unwrap();
        let spawn = |program| {
            Command::new(program).args(["-e", "stderr", "-c", "nginx.conf", "-p"]).arg(dir.path()).spawn()
        };
        let process = spawn("nginx")
            .or_else(|_| spawn("/usr/sbin/nginx"))
            .map_err(|error| skip(Requirement::Nginx, &error.to_string()))
            .ok()?;
        let nginx = Self { origin: format!("http://localhost:{port}"), process, _dir: dir };
        eventually("nginx listens", || async { TcpStream::connect(("127.0.0.1", port)).await.ok() }).await;
        Some(nginx)
    }
}

impl Drop for Nginx {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
