//! Checks `scripts/cluster`, and that `holdfast dev` behind it waits until a process has released its ports. `slow_exit.c` stands
//! in for the nodes and services.

use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Output};

use holdfast_kit::{binary, eventually};
use tempfile::TempDir;

use holdfast_kit::free_base_port;

use crate::cli::dev::is_open;

struct Script {
    dir: TempDir,
    base_port: u16,
}

impl Script {
    fn new() -> Self {
        let dir = TempDir::with_prefix("holdfast-script-").unwrap();
        let node = dir.path().join("holdfast-node");
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/it/operations/slow_exit.c");
        let compiled = Command::new("cc").arg("-pthread").arg(source).arg("-o").arg(&node).status();
        assert!(compiled.expect("a C compiler is installed").success());
        std::fs::hard_link(&node, dir.path().join("holdfast-sync")).unwrap();
        // This stub simulates the `holdfast` binary of release 42a3f96, which has no `dev` command. The script must fall back to the
        // binary of another Cargo profile.
        symlink("/bin/false", dir.path().join("holdfast")).unwrap();
        std::fs::create_dir_all(dir.path().join("target/other")).unwrap();
        symlink(binary("holdfast"), dir.path().join("target/other/holdfast")).unwrap();
        // `cargo` is replaced by a stub that fails, so that the script cannot build anything.
        symlink("/bin/false", dir.path().join("cargo")).unwrap();
        std::fs::write(dir.path().join("env"), "").unwrap();
        Self { dir, base_port: free_base_port() }
    }

    fn command(&self, args: &[&str]) -> Command {
        let mut command = Command::new(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scripts/cluster"));
        command
            .args(["--nodes", "1", "--base-port", &self.base_port.to_string(), "--dir"])
            .arg(self.dir.path())
            .args(args)
            .env("HOLDFAST_BIN", self.dir.path())
            .env("CARGO_TARGET_DIR", self.dir.path().join("target"))
            .env("PATH", format!("{}:{}", self.dir.path().display(), std::env::var("PATH").unwrap()));
        command
    }

    fn output(&self, args: &[&str]) -> Output {
        self.command(args).output().unwrap()
    }

    fn run(&self, args: &[&str]) -> String {
        let output = self.output(args);
        assert!(output.status.success(), "{args:?}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    }

    async fn start(&self, name: &str, port: u16) {
        let printed = self.run(&["start", name]);
        assert!(printed.contains("started"), "{printed}");
        eventually("the process listens", || async { is_open(port).then_some(()) }).await;
    }

    /// Ends a process without the script, and returns when its main thread has exited.
    async fn end_externally(&self, data_dir: &str) {
        let pid = std::fs::read_to_string(self.dir.path().join(data_dir).join("pid")).unwrap();
        assert!(Command::new("kill").args(["-TERM", pid.trim()]).status().unwrap().success());
        let command_line = format!("/proc/{}/cmdline", pid.trim());
        eventually("the main thread exits", || async {
            std::fs::read(&command_line).unwrap_or_default().is_empty().then_some(())
        })
        .await;
    }
}

impl Drop for Script {
    fn drop(&mut self) {
        self.output(&["down"]);
    }
}

#[tokio::test]
async fn kill_start_and_down_wait_for_a_process_that_exits_slowly() {
    let script = Script::new();
    for (name, data_dir, port) in [("1", "node-1", script.base_port), ("sync", "sync", script.base_port + 1)]
    {
        script.start(name, port).await;
        script.run(&["kill", name]);
        assert!(!is_open(port), "kill {name} returned early");

        script.start(name, port).await;
        script.end_externally(data_dir).await;
        script.start(name, port).await;
        script.run(&["down"]);
        assert!(!is_open(port), "down returned before {name} had stopped");

        script.start(name, port).await;
        script.end_externally(data_dir).await;
        script.run(&["down"]);
        assert!(!is_open(port), "down ignored {name}, which was exiting");
    }
}

#[test]
fn the_script_keeps_its_exit_codes_and_builds_only_to_start_something() {
    let script = Script::new();
    for (args, code, cause) in [
        (&[][..], 2, "usage:"),
        (&["--help"], 0, ""),
        (&["restart"], 1, "unknown command"),
        (&["up", "--fast"], 1, "unknown option"),
        (&["down", "--nodes", "0"], 1, "--nodes"),
        (&["kill", "1"], 1, "node 1 does not run"),
        (&["logs", "2"], 1, "there is no node 2"),
        (&["logs", "1", "--no-follow", "--nodes=1"], 1, "node 1 has no log"),
        (&["status"], 3, "no node is running"),
        (&["down"], 0, ""),
        (&["wipe"], 0, ""),
    ] {
        let output = script.command(args).env_remove("HOLDFAST_BIN").output().unwrap();
        assert_eq!(output.status.code(), Some(code), "{args:?}: {output:?}");
        assert!(String::from_utf8_lossy(&output.stderr).contains(cause), "{args:?}: {output:?}");
    }
}
