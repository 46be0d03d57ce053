//! Keeps `import` and `replay` from overwriting their input, or one output with another.

use std::ffi::OsString;
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::Path;

use crate::output::failure::{CliResult, Failure};

/// The longest chain of symbolic links that Linux follows.
const MAX_SYMLINKS: usize = 40;

/// Identifies a file independently of how its path is spelled.
#[derive(PartialEq, Eq)]
struct FileIdentity {
    device: u64,
    inode: u64,
    /// The name of a file that does not exist yet. The device and inode are then those of its directory.
    new_name: Option<OsString>,
}

/// Checks that no output is the input or another output, under any spelling, symbolic link or hard link. Creates nothing.
///
/// # Errors
/// Returns a usage error that names both paths.
pub fn check_outputs(input: &Path, outputs: &[&Path]) -> CliResult {
    let mut taken = vec![(identify(input), "the input file", input)];
    for &output in outputs {
        let identity = identify(output);
        if identity.is_some()
            && let Some((_, role, other)) = taken.iter().find(|(known, ..)| *known == identity)
        {
            let reason = format!("an output file must be different from {role}, {}", other.display());
            return Err(Failure::file(output, &reason));
        }
        taken.push((identity, "the other output file", output));
    }
    Ok(())
}

/// Returns `None` if writing to `path` cannot destroy anything: it is a device such as `/dev/null`, or it cannot be created.
fn identify(path: &Path) -> Option<FileIdentity> {
    if let Ok(file) = path.metadata() {
        let identity = FileIdentity { device: file.dev(), inode: file.ino(), new_name: None };
        return (!file.file_type().is_char_device()).then_some(identity);
    }
    // Creating a file through a dangling symbolic link creates the link's target.
    let mut path = Path::new(".").join(path);
    for _ in 0..MAX_SYMLINKS {
        let Ok(target) = path.read_link() else { break };
        path = path.parent()?.join(target);
    }
    let directory = path.parent()?.metadata().ok()?;
    let new_name = Some(path.file_name()?.to_owned());
    Some(FileIdentity { device: directory.dev(), inode: directory.ino(), new_name })
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn the_same_file_is_recognised_under_any_name() {
        let dir = tempfile::tempdir().unwrap();
        let path = |name: &str| dir.path().join(name);
        let input = path("input");
        std::fs::write(&input, "rows").unwrap();
        std::fs::create_dir(path("sub")).unwrap();
        std::fs::hard_link(&input, path("hard")).unwrap();
        symlink("input", path("soft")).unwrap();
        symlink("new", path("dangling")).unwrap();
        for name in ["input", "./input", "sub/../input", "hard", "soft"] {
            assert_eq!(check_outputs(&input, &[&path(name)]).unwrap_err().exit_code(), 2, "{name}");
        }
        for name in ["new", "sub/../new", "dangling"] {
            assert!(check_outputs(&input, &[&path("new"), &path(name)]).is_err(), "{name}");
        }
        let null = Path::new("/dev/null");
        check_outputs(&input, &[&path("new"), &path("sub/new"), null, null]).unwrap();
        assert!(!path("new").exists());
    }
}
