//! A small tmpfs in a private mount namespace, for tests of a full disk.

use std::path::{Path, PathBuf};

use tokio::process::Command;

use crate::{Namespace, Requirement, skip};

/// Mounts a tmpfs of `$2` MiB at `$1`. It verifies the size, because some kernels ignore the limit.
const SETUP: &str = r#"mount -t tmpfs -o size="$2"m holdfast-test "$1" || exit 1
size=$(stat -f -c '%b * %S' "$1")
[ $(($size)) -gt 0 ] && [ $(($size)) -le $(($2 << 20)) ] || { echo "its size is $size" >&2; exit 1; }"#;

/// A size-limited file system in its own mount namespace. It disappears when the last process in the namespace exits.
pub struct SmallDisk {
    namespace: Namespace,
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
        let namespace =
            Namespace::create("--mount", SETUP, &[&dir.to_string_lossy(), &mib.to_string()]).await;
        let namespace = namespace.inspect_err(|why| skip(Requirement::MountNamespace, why)).ok()?;
        Some(Self { namespace, dir: dir.to_owned() })
    }

    /// The command prefix that runs a program in the disk's mount namespace.
    #[must_use]
    pub fn inside(&self) -> Vec<String> {
        self.namespace.inside()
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
