//! Checks that `scripts/cluster` waits until a process has released its ports. `slow_exit.c` stands in for the programs.

use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Command, Output};

use holdfast_e2e::eventually;
use tempfile::TempDir;

/// Replaces the script's SIGKILL with SIGTERM, on which the stand-in behaves like a large process after SIGKILL.
const SLOW_KILL: &str = r#"kill() { [ "$1" != -KILL ] || set -- -TERM "$2"; builtin kill "$@"; }"#;

struct Script {
    dir: TempDir,
    base_port: u16,
}

impl Script {
    fn new() -> Self {
        let dir = TempDir::with_prefix("holdfast-script-").unwrap();
        let node = dir.path().join("holdfast-node");
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/it/slow_exit.c");
        let compiled = Command::new("cc").arg("-pthread").arg(source).arg("-o").arg(&node).status();
        assert!(compiled.expect("a C compiler is installed").success());
        std::fs::hard_link(&node, dir.path().join("holdfast-sync")).unwrap();
        std::fs::write(dir.path().join("bash-env"), SLOW_KILL).unwrap();
        std::fs::write(dir.path().join("env"), "").unwrap();
        // Below the ephemeral range, so that no outgoing connection takes one of the ports.
        let base_port = std::iter::repeat_with(|| fastrand::u16(10_000..20_000))
            .find(|base| {
                [0, 1, 5].iter().all(|offset| TcpListener::bind(("127.0.0.1", base + offset)).is_ok())
            })
            .unwrap();
        Self { dir, base_port }
    }

    fn output(&self, args: &[&str]) -> Output {
        Command::new(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scripts/cluster"))
            .args(args)
            .args(["--nodes", "1", "--base-port", &self.base_port.to_string(), "--dir"])
            .arg(self.dir.path())
            .env("HOLDFAST_BIN", self.dir.path())
            .env("BASH_ENV", self.dir.path().join("bash-env"))
            .output()
            .unwrap()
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

fn is_open(port: u16) -> bool {
    TcpStream::connect(("127.0.0.1", port)).is_ok()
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
