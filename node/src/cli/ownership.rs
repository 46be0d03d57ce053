//! Gives the files that `recover` and `restore` create as root to the user who owns the data, so that the node can open them.
//!
//! The owner is changed afterwards, because that user may be unable to reach the directory from outside its service, as under
//! systemd's `DynamicUser`. The user controls the tree, so the walk uses descriptors and follows no link to what others own.

use std::ffi::{CStr, CString};
use std::fs::{self, Metadata};
use std::io;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use rustix::fs::{AtFlags, CWD, Dir, FileType, Gid, Mode, OFlags, Uid, fchown, fstat, openat, statat};
use rustix::process::geteuid;

/// A directory at the root of a volume that belongs to the file system.
const LOST_AND_FOUND: &CStr = c"lost+found";

/// A user other than root, with the group that its files get.
#[derive(Debug, Clone, Copy)]
pub struct Owner {
    uid: u32,
    gid: u32,
}

impl Owner {
    /// Returns the owner of the data directory `dir`. If that is root, as for many volumes, it is the owner of the files in it.
    /// Returns `None` if no file needs to change hands, or if this process is not root and cannot give files away.
    pub fn of_data(dir: &Path) -> Option<Self> {
        let entries = fs::read_dir(dir).ok()?.filter_map(|entry| entry.ok()?.metadata().ok());
        fs::metadata(dir).into_iter().chain(entries).find_map(|metadata| Self::of(&metadata))
    }

    /// Like [`Self::of_data`], for `path` itself or else the nearest directory above it that exists.
    pub fn of_nearest(path: &Path) -> Option<Self> {
        let path = std::path::absolute(path).ok()?;
        Self::of(&path.ancestors().find_map(|dir| fs::metadata(dir).ok())?)
    }

    fn of(metadata: &Metadata) -> Option<Self> {
        (geteuid().is_root() && metadata.uid() != 0)
            .then(|| Self { uid: metadata.uid(), gid: metadata.gid() })
    }

    /// Takes over what root owns below the existing directory `dir`.
    pub fn adopt_contents(self, dir: &Path) -> Result<(), String> {
        let adopted = open_directory(dir).and_then(|fd| self.walk(fd.as_fd()));
        adopted.and_then(|()| self.adopt_linked(dir)).map_err(|error| self.failed(dir, &error))
    }

    /// Does the same in the owner's directories that `dir` links to, such as a ledger on another disk.
    fn adopt_linked(self, dir: &Path) -> io::Result<()> {
        for entry in fs::read_dir(dir)? {
            let entry = entry?;
            if entry.file_type()?.is_symlink()
                && let Ok(fd) = open_directory(&entry.path())
                && fstat(&fd)?.st_uid == self.uid
            {
                self.walk(fd.as_fd())?;
            }
        }
        Ok(())
    }

    /// Takes over the directories `created`, with their contents. Those that do not exist are skipped.
    pub fn adopt_created(self, created: &[PathBuf]) -> Result<(), String> {
        created.iter().try_for_each(|dir| match open_entry(CWD, dir.as_path(), OFlags::DIRECTORY) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            opened => opened.and_then(|fd| self.adopt(&fd)).map_err(|error| self.failed(dir, &error)),
        })
    }

    fn adopt(self, fd: &OwnedFd) -> io::Result<()> {
        let stat = fstat(fd)?;
        let is_dir = FileType::from_raw_mode(stat.st_mode) == FileType::Directory;
        if is_dir {
            self.walk(fd.as_fd())?;
        }
        // A file with a second name may be a hard link to one of root's own files.
        if stat.st_uid == 0 && (is_dir || stat.st_nlink == 1) {
            fchown(fd, Some(Uid::from_raw(self.uid)), Some(Gid::from_raw(self.gid)))?;
        }
        Ok(())
    }

    fn walk(self, dir: BorrowedFd<'_>) -> io::Result<()> {
        let names = Dir::read_from(dir)?.map(|entry| entry.map(|entry| entry.file_name().to_owned()));
        let names: Vec<CString> = names.collect::<Result<_, _>>()?;
        for name in
            names.iter().map(CString::as_c_str).filter(|name| ![c".", c"..", LOST_AND_FOUND].contains(name))
        {
            let kind = FileType::from_raw_mode(statat(dir, name, AtFlags::SYMLINK_NOFOLLOW)?.st_mode);
            if kind == FileType::Directory || kind == FileType::RegularFile {
                self.adopt(&open_entry(dir, name, OFlags::empty())?)?;
            }
        }
        Ok(())
    }

    fn failed(self, dir: &Path, error: &io::Error) -> String {
        let (Self { uid, gid }, dir) = (self, dir.display());
        format!(
            "cannot give the files in {dir} to user {uid}: {error}; run `chown -R {uid}:{gid} {dir}` before starting the node"
        )
    }
}

fn open_directory(path: &Path) -> io::Result<OwnedFd> {
    Ok(openat(CWD, path, OFlags::RDONLY | OFlags::DIRECTORY | OFlags::CLOEXEC, Mode::empty())?)
}

/// Opens `name` unless it is a symbolic link.
fn open_entry(dir: BorrowedFd<'_>, name: impl rustix::path::Arg, flags: OFlags) -> io::Result<OwnedFd> {
    let flags = flags | OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    Ok(openat(dir, name, flags, Mode::empty())?)
}

/// Combines the result of a command with that of handing over its files, which is attempted even if the command failed.
pub fn with_handover<T>(done: Result<T, String>, handover: Result<(), String>) -> Result<T, String> {
    match (done, handover) {
        (done, Ok(())) => done,
        (Ok(_), Err(error)) => Err(format!("the data is complete, but {error}")),
        (Err(first), Err(second)) => Err(format!("{first}; also, {second}")),
    }
}
