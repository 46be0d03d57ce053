//! The `Disk` implementation on real files, which [`crate::ProductionHost`] uses. Its callers decide what to write and when to
//! fsync.

use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};
use std::thread::JoinHandle;

use tokio::sync::oneshot;

use crate::host::disk::{Disk, DiskFile, Job, Lane};

/// How far a background thread's nice value is raised. Against one busy thread it then gets a quarter of a core.
#[cfg(target_os = "linux")]
const BACKGROUND_NICENESS: i32 = 5;

/// A directory in the real file system.
#[derive(Debug, Clone)]
pub struct FileDisk {
    dir: Arc<Path>,
}

/// An open file, with its path for error messages.
#[derive(Debug)]
pub struct OpenFile {
    file: File,
    path: PathBuf,
}

/// A dedicated thread that runs jobs in order. Dropping the lane drains its queue and joins the thread, so that nothing touches
/// the directory afterwards.
#[derive(Debug)]
pub struct FileLane {
    jobs: Option<Sender<Job>>,
    thread: Option<JoinHandle<()>>,
}

/// Adds the operation and the path to an error. The error kind is preserved, so that callers can still detect a full disk.
fn with_context<'a>(doing: &'a str, path: &'a Path) -> impl Fn(io::Error) -> io::Error + use<'a> {
    move |error| io::Error::new(error.kind(), format!("cannot {doing} {}: {error}", path.display()))
}

impl FileDisk {
    /// Opens `dir`, which must exist.
    ///
    /// # Errors
    /// Fails if it is not a readable directory.
    pub fn open(dir: &Path) -> io::Result<Self> {
        std::fs::read_dir(dir).map_err(with_context("read directory", dir))?;
        Ok(Self { dir: dir.into() })
    }

    fn open_with(&self, name: &str, options: &OpenOptions) -> io::Result<OpenFile> {
        let path = self.dir.join(name);
        let file = options.open(&path).map_err(with_context("open", &path))?;
        // It keeps a removal from truncating the file. Without it, as on some network file systems, nothing is truncated anyway.
        let _ = file.try_lock_shared();
        Ok(OpenFile { file, path })
    }
}

impl Disk for FileDisk {
    type File = OpenFile;
    type Lane = FileLane;

    fn create(&self, name: &str) -> io::Result<OpenFile> {
        // `OpenOptions` does not allow truncate and append together, so truncate first and then reopen.
        drop(self.open_with(name, OpenOptions::new().write(true).create(true).truncate(true))?);
        self.open(name)
    }

    fn create_new(&self, name: &str) -> io::Result<OpenFile> {
        self.open_with(name, OpenOptions::new().read(true).append(true).create_new(true))
    }

    fn open(&self, name: &str) -> io::Result<OpenFile> {
        self.open_with(name, OpenOptions::new().read(true).append(true))
    }

    fn list(&self) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in std::fs::read_dir(&self.dir).map_err(with_context("read directory", &self.dir))? {
            let entry = entry.map_err(with_context("read directory", &self.dir))?;
            if entry.file_type().is_ok_and(|kind| kind.is_file())
                && let Ok(name) = entry.file_name().into_string()
            {
                names.push(name);
            }
        }
        names.sort_unstable();
        Ok(names)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        let path = self.dir.join(name);
        super::reclaim::remove_file(&path).map_err(with_context("remove", &path))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let path = self.dir.join(from);
        std::fs::rename(&path, self.dir.join(to)).map_err(with_context("rename", &path))
    }

    fn sync_dir(&self) -> io::Result<()> {
        let dir = File::open(&self.dir).map_err(with_context("open", &self.dir))?;
        dir.sync_all().map_err(with_context("sync", &self.dir))
    }

    fn sync_both(&self, first: &mut OpenFile, second: &mut OpenFile) -> io::Result<()> {
        let concurrent = std::thread::scope(|scope| {
            let other = std::thread::Builder::new().spawn_scoped(scope, || second.sync()).ok()?;
            Some(first.sync().and(other.join().expect("an fsync does not panic")))
        });
        // The process may be at its limit of threads.
        concurrent.unwrap_or_else(|| first.sync().and_then(|()| second.sync()))
    }

    fn lane(&self) -> FileLane {
        FileLane::spawn()
    }

    async fn run<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> T {
        match holdfast_task::spawn_blocking(work).await {
            Ok(done) => done,
            Err(error) => match error.try_into_panic() {
                Ok(panic) => std::panic::resume_unwind(panic),
                // The runtime is shutting down and will drop this future.
                Err(_) => std::future::pending().await,
            },
        }
    }

    /// Runs `work` on a thread of its own, which the process does not wait for when it exits. The thread has a lower priority than
    /// requests, but not idle priority: it would starve under load, and a snapshot meanwhile keeps every changed page in memory twice.
    async fn run_in_background<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> T {
        let (jobs, handed) = channel::<Job>();
        let builder = std::thread::Builder::new().name("holdfast-aside".to_owned());
        let run = move || {
            // Other systems would lower the priority of the whole process.
            #[cfg(target_os = "linux")]
            let _ = rustix::process::nice(BACKGROUND_NICENESS);
            handed.recv().map(|job| job())
        };
        let Ok(thread) = builder.spawn(run) else {
            return self.run(work).await;
        };
        let (sender, receiver) = oneshot::channel();
        drop(jobs.send(Box::new(move || drop(sender.send(work())))));
        match receiver.await {
            Ok(done) => done,
            Err(_) => match thread.join() {
                Err(panic) => std::panic::resume_unwind(panic),
                Ok(_) => unreachable!("work that has ended has sent what it made"),
            },
        }
    }
}

impl FileLane {
    pub(super) fn spawn() -> Self {
        let (jobs, queue) = channel::<Job>();
        let work = move || {
            for job in queue {
                job();
            }
        };
        let builder = std::thread::Builder::new().name("holdfast-disk".to_owned());
        let thread = builder.spawn(work).expect("the operating system gives a thread at start");
        Self { jobs: Some(jobs), thread: Some(thread) }
    }
}

impl Lane for FileLane {
    fn push(&self, job: Job) {
        if let Some(jobs) = &self.jobs {
            // The thread runs until this sender is dropped, so the send fails only if a job has panicked.
            let _ = jobs.send(job);
        }
    }
}

impl Drop for FileLane {
    fn drop(&mut self) {
        drop(self.jobs.take());
        // A job that drops its own lane must not join its own thread.
        let is_elsewhere = |thread: &JoinHandle<()>| thread.thread().id() != std::thread::current().id();
        if let Some(thread) = self.thread.take().filter(is_elsewhere) {
            // The panic hook has already reported any panic in a job.
            let _ = thread.join();
        }
    }
}

impl DiskFile for OpenFile {
    fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.file.write_all(bytes).map_err(with_context("write", &self.path))
    }

    fn sync(&mut self) -> io::Result<()> {
        // Files are append-only, and fdatasync also persists a changed size, so a full fsync is not needed.
        self.file.sync_data().map_err(with_context("sync", &self.path))
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        let mut filled = 0;
        while filled < buffer.len() {
            let read = self.file.read_at(&mut buffer[filled..], offset + filled as u64);
            match read.map_err(with_context("read", &self.path))? {
                0 => break,
                count => filled += count,
            }
        }
        Ok(filled)
    }

    fn size(&self) -> io::Result<u64> {
        self.file.metadata().map(|metadata| metadata.len()).map_err(with_context("stat", &self.path))
    }
}
