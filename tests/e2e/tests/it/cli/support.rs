//! A one-node cluster with authentication, and helpers with which the CLI tests run command lines against it.

use holdfast_kit::compat::current_bin;
use holdfast_kit::{ADMIN_KEY, Cli, Cluster, Http, Sync, WAIT_LIMIT};
use serde_json::Value;
use tempfile::TempDir;
use tokio::process::Command;

pub struct Shell {
    pub cluster: Cluster,
    cli: Cli,
    pub dir: TempDir,
}

impl Shell {
    pub async fn start() -> Self {
        let (cluster, dir) = (Cluster::start_with_auth(1, &[]).await, TempDir::new().unwrap());
        std::fs::write(dir.path().join("admin-key"), ADMIN_KEY).unwrap();
        Self { cli: Cli::new(&current_bin(), &cluster, dir.path()), cluster, dir }
    }

    /// Starts a sync service that polls often and does not retry a failed webhook. Returns the service and an administrator's HTTP
    /// client.
    pub async fn start_sync(&self, more: &[&str]) -> (Sync, Http) {
        let key = self.dir.path().join("admin-key");
        let key = key.to_str().unwrap();
        let flags = ["--api-key-file", key, "--subscriptions-every-ms", "20", "--webhook-attempts", "1"];
        let sync = Sync::start(&self.cluster, &[&flags, more].concat()).await;
        let http = sync.http().with_key(Some(ADMIN_KEY));
        (sync, http)
    }

    /// An administrator's HTTP client of the node.
    pub fn node(&self) -> Http {
        self.cluster.http(0)
    }

    /// Builds a command from a line, which is split at spaces.
    pub fn command(&self, line: &str) -> Command {
        self.cli.command(&Vec::from_iter(line.split(' ')))
    }

    /// Runs a command line with `-o json`, asserts that it succeeds, and returns the parsed output.
    pub async fn json(&self, line: &str) -> Value {
        self.cli.json(&Vec::from_iter(line.split(' '))).await
    }

    /// Runs a list command, and returns the JSON field `member` of each entry.
    pub async fn listed(&self, line: &str, member: &str) -> Vec<String> {
        self.json(line).await.as_array().expect(line).iter().map(|entry| text_of(entry, member)).collect()
    }

    /// Runs a command line, checks its exit code and that its output contains each of `parts`, and returns the output.
    pub async fn shows(&self, line: &str, code: i32, parts: &[&str]) -> String {
        let text = output(&mut self.command(line), code).await;
        for part in parts {
            assert!(text.contains(part), "{line}: {part:?} is not in {text:?}");
        }
        text
    }
}

/// Runs the `sh` blocks of a guide unchanged, in one shell. Returns their output like [`output`].
pub async fn run_guide(shell: &Shell, name: &str) -> String {
    let guide = crate::docs::read(&format!("guides/{name}"));
    let script: String =
        guide.split("```sh\n").skip(1).map(|rest| rest.split_once("```").unwrap().0).collect();
    let path = format!("{}:{}", current_bin().display(), std::env::var("PATH").unwrap());
    let mut bash = Command::new("bash");
    bash.args(["-euc", &script]).current_dir(shell.dir.path()).kill_on_drop(true);
    bash.env_clear().env("PATH", path).env("HOLDFAST_API_KEY", ADMIN_KEY);
    output(bash.env("HOLDFAST_ENDPOINTS", shell.cluster.endpoints().join(",")), 0).await
}

/// Runs a command and checks its exit code. Returns all its output, with runs of whitespace reduced to one space.
pub async fn output(command: &mut Command, code: i32) -> String {
    let output =
        tokio::time::timeout(WAIT_LIMIT, command.output()).await.expect("the command exits in time").unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{:?}: {text}", command.as_std().get_args());
    Vec::from_iter(text.split_whitespace()).join(" ")
}

pub fn text_of(value: &Value, member: &str) -> String {
    value[member].as_str().unwrap_or_else(|| panic!("no {member} in {value}")).to_owned()
}
