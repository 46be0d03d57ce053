//! A small tmpfs in a private mount namespace, for tests of a full disk.

use std::path::{Path, PathBuf};
use std::process::{Output, Stdio};

use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

use crate::{Requirement, skip};

/// A script that mounts a tmpfs of `$2` MiB at `$1`, prints `mounted`, and keeps the namespace alive until its standard input closes.
/// It verifies the size, because some kernels ignore the limit.
const KEEPER: &str = r#"mount -t tmpfs -o size="$2"m holdfast-test "$1" || exit 1
size=$(stat -f -c '%b * %S' "$1")
[ $(($size)) -gt 0 ] && [ $(($size)) -le $(($2 << 20)) ] || { echo "its size is $size" >&2; exit 1; }
echo mounted && read -r _"#;

/// A size-limited file system in its own mount namespace. It disappears when the last process in the namespace exits.
pub struct SmallDisk {
    keeper: Child,
    dir: PathBuf,
}

impl SmallDisk {
    /// Mounts a file system of `mib` MiB at `dir`. Reports a skip and returns `None` if the user may not mount or namespaces are
    /// unavailable.
    ///
    /// # Panics
    /// If `dir` cannot be created.
    pub async fn mount(dir: &Path, mib: u32) -> Option<Self> {
        std::fs::create_dir_all(dir).expect("a directory to mount at");
        let keeper = Command::new("unshare")
            .args(["--mount", "--propagation", "private", "sh", "-c", KEEPER, "sh"])
            .arg(dir)
            .arg(mib.to_string())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn();
        let skipped = |why: &str| {
            skip(Requirement::MountNamespace, why);
            None
        };
        let mut keeper = match keeper {
            Ok(keeper) => keeper,
            Err(error) => return skipped(&format!("unshare: {error}")),
        };
        let stdout = keeper.stdout.take().expect("stdout is piped");
        let mut line = String::new();
        let read = BufReader::new(stdout).read_line(&mut line).await;
        if read.is_ok() && line.trim() == "mounted" {
            return Some(Self { keeper, dir: dir.to_owned() });
        }
        drop(keeper.stdin.take());
        match keeper.wait_with_output().await {
            Ok(Output { stderr, .. }) => skipped(&String::from_utf8_lossy(&stderr)),
            Err(error) => skipped(&error.to_string()),
        }
    }

    /// The command prefix that runs a program in the disk's mount namespace.
    ///
    /// # Panics
    /// If the process that holds the namespace has exited.
    #[must_use]
    pub fn inside(&self) -> Vec<String> {
        let keeper = self.keeper.id().expect("the keeper runs");
        vec!["nsenter".to_owned(), format!("--mount=/proc/{keeper}/ns/mnt"), "--".to_owned()]
    }

    /// Changes the size of the file system to `mib` MiB.
    ///
    /// # Panics
    /// If the remount fails.
    pub async fn resize(&self, mib: u32) {
        let inside = self.inside();
        let status = Command::new(&inside[0])
            .args(&inside[1..])
            .args(["mount", "-o", &format!("remount,size={mib}m")])
            .arg(&self.dir)
            .status()
            .await;
        assert!(status.expect("nsenter runs").success(), "{} cannot be resized", self.dir.display());
    }
}
