//! A PID file that stays locked for as long as its process lives. The process inherits the locked file as its standard input, so
//! this needs no support from the program, and the kernel releases the lock however the process ends.

use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind, Write};
use std::path::Path;
use std::process::Stdio;

use rustix::process::{Pid, getpgid};

/// The locked file of a process that is being started.
pub struct NewPidFile(File);

impl NewPidFile {
    pub fn create(path: &Path) -> io::Result<Self> {
        // Each process gets a new inode, so that a lock never vouches for the PID of another.
        match fs::remove_file(path) {
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
            _ => {}
        }
        let file = File::create_new(path)?;
        file.lock()?;
        Ok(Self(file))
    }

    /// The standard input for the process. It shares this file's offset, so it reads as empty.
    pub fn stdin(&self) -> io::Result<Stdio> {
        self.0.try_clone().map(Stdio::from)
    }

    pub fn record(mut self, pid: u32) -> io::Result<()> {
        self.0.write_all(format!("{pid}\n").as_bytes())
    }
}

#[derive(Debug)]
pub struct PidFile {
    pub pid: Pid,
    file: File,
}

impl PidFile {
    pub fn open(path: &Path) -> Option<Self> {
        let file = File::open(path).ok()?;
        let pid = io::read_to_string(&file).ok()?.trim().parse().ok().filter(|pid| *pid > 0)?;
        Some(Self { pid: Pid::from_raw(pid)?, file })
    }

    /// Probes with a shared lock, so that concurrent commands do not mistake each other for the process.
    pub fn is_locked(&self) -> bool {
        matches!(self.file.try_lock_shared(), Err(TryLockError::WouldBlock))
    }

    /// Whether the process still leads the group in which it was started. Its children may keep the lock after it has exited, but
    /// the kernel does not reuse its PID while that group has a member.
    pub fn leads_group(&self) -> bool {
        getpgid(Some(self.pid)) == Ok(self.pid)
    }
}
