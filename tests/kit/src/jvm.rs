//! What the harnesses of Kafka and Keycloak share: installing them, and running Java with a small footprint.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use tokio::net::TcpStream;
use tokio::process::{Child, Command};

use crate::external::program;

/// The time limit for a Java server to start and be set up. Keycloak needs about half a minute of processor time.
pub const START_LIMIT: Duration = Duration::from_secs(300);

/// Runs `scripts/lib/tool NAME`, which installs a server if necessary, and returns the directory that it prints.
pub async fn install(name: &str) -> PathBuf {
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scripts/lib/tool");
    let output = Command::new(script).arg(name).output().await.expect("the script runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("a UTF-8 path").trim_end().into()
}

/// Builds a `java` command that keeps its temporary files in `dir`, and appends its output to `log`.
pub fn java(dir: &Path, log: &Path) -> Command {
    let log = File::options().create(true).append(true).open(log).expect("the log file opens");
    let mut command = program("java");
    command.args(["-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"]);
    command.arg(format!("-Djava.io.tmpdir={}", dir.display())).current_dir(dir);
    command.stdout(log.try_clone().expect("a second handle")).stderr(log);
    command
}

/// Waits until `server` accepts connections at `address`.
pub async fn wait_until_listening(server: &mut Child, address: &str) {
    let started = Instant::now();
    while TcpStream::connect(address).await.is_err() {
        assert_eq!(server.try_wait().expect("a child"), None, "the server for {address} has exited");
        assert!(started.elapsed() < START_LIMIT, "nothing listens at {address}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// Prints `log` if the test failed, because the file is about to be deleted.
pub fn print_log_on_failure(log: &Path) {
    if std::thread::panicking() {
        eprintln!("{}:\n{}", log.display(), std::fs::read_to_string(log).unwrap_or_default());
    }
}
