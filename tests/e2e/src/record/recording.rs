//! The steps that all fixtures share while they are recorded: a released node in a work directory, and the files that are written.

use std::path::Path;
use std::process::Command;

use holdfast_kit::compat::fixture::{ARCHIVE, EXPECTED, prepare_cluster, prepare_sync, tar, work_dir};
use holdfast_kit::{Cli, Cluster, Http, Sync};
use serde_json::{Value, json};
use tempfile::TempDir;

/// A running one-node cluster of a release.
pub struct Recording<'a> {
    /// The directory of the released programs.
    pub bin: &'a Path,
    pub cluster: Cluster,
    pub node: Http,
    pub cli: Cli,
    work: TempDir,
}

impl<'a> Recording<'a> {
    pub async fn start(bin: &'a Path) -> Self {
        let work = work_dir();
        let mut cluster = prepare_cluster(1, work.path(), true);
        cluster.nodes[0].run_program(Some(bin.join("holdfast-node")));
        cluster.start_node(0);
        let node = cluster.leader_http().await;
        let cli = Cli::new(bin, &cluster, work.path());
        Self { bin, cluster, node, cli, work }
    }

    pub fn dir(&self) -> &Path {
        self.work.path()
    }

    pub async fn start_sync(&self) -> Sync {
        let mut sync = prepare_sync(self.dir(), &self.cluster, true);
        sync.run_from(self.bin);
        sync.run();
        sync.ready().await;
        sync
    }

    /// Copies a directory into the work directory.
    pub fn keep(&self, source: &Path, name: &str) {
        let copied = Command::new("cp").arg("-a").arg(source).arg(self.dir().join(name)).status();
        assert!(copied.expect("cp runs").success(), "{} cannot be copied", source.display());
    }

    /// Copies the data directory to `node`. The node is killed first, because a clean shutdown might replace the log tail with a
    /// snapshot.
    pub async fn kill_and_keep_node(&mut self) {
        self.cluster.nodes[0].kill().await;
        self.keep(&self.cluster.nodes[0].dir, "node");
    }

    pub async fn restart_node(&mut self) {
        self.cluster.start_node(0);
        self.cluster.leader().await;
    }

    /// Writes a fixture with these `files` of the work directory into the directory `out`.
    pub fn write(&self, out: &Path, files: &[&str], mut expected: Value) {
        std::fs::create_dir_all(out).expect("a directory for the record");
        let options = ["--sort=name", "--owner=0", "--group=0", "--numeric-owner"];
        tar(self.dir(), "-czf", &out.join(ARCHIVE), &[&options, files].concat());
        expected["authenticated"] = json!(true);
        std::fs::write(out.join(EXPECTED), lines_of_json(&expected, 0) + "\n")
            .expect("the record is written");
    }
}

/// Formats JSON with one record per line, which keeps the file both small and searchable.
fn lines_of_json(value: &Value, depth: usize) -> String {
    let (open, members, close): (_, Vec<String>, _) = match value {
        Value::Array(items) if !items.is_empty() => ('[', items.iter().map(Value::to_string).collect(), ']'),
        Value::Object(fields)
            if depth < 2 || fields.contains_key("next") || fields.contains_key("/orders") =>
        {
            let field = |(name, value)| format!("{}: {}", json!(name), lines_of_json(value, depth + 1));
            ('{', fields.iter().map(field).collect(), '}')
        }
        _ => return value.to_string(),
    };
    let indent = " ".repeat(depth);
    format!("{open}\n{indent} {}\n{indent}{close}", members.join(&format!(",\n{indent} ")))
}
