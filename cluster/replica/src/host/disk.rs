//! The file system interface used by the log, the snapshots and the identity file. Production uses real files, and the
//! simulator substitutes a disk that loses, tears and corrupts writes that were not fsynced.
//!
//! Every name is a plain file name in one data directory. There are no subdirectories.

use std::future::Future;
use std::io;

/// The most bytes that background work leaves unsynced. The log's fsync waits for the data that the device is writing, so a large
/// file must not reach it all at once.
pub(crate) const PACED_WRITE_BYTES: usize = 2 << 20;

/// A blocking closure that runs off the async executor, in order with the other jobs in its serial queue ([`Lane`]).
pub type Job = Box<dyn FnOnce() + Send>;

/// The files of one directory, and ways to run blocking work on them.
pub trait Disk: Clone + Send + Sync + 'static {
    /// The handle to an open file in this directory.
    type File: DiskFile;
    /// A serial queue for blocking jobs.
    type Lane: Lane;

    /// Creates an empty file, truncating any existing one.
    ///
    /// # Errors
    /// Returns any I/O error, with the file name in its message.
    fn create(&self, name: &str) -> io::Result<Self::File>;

    /// Creates an empty file that must not exist yet. If two callers race, one of them fails.
    ///
    /// # Errors
    /// Returns [`io::ErrorKind::AlreadyExists`] if the file exists, or any other I/O error, with the file name in its message.
    fn create_new(&self, name: &str) -> io::Result<Self::File>;

    /// Opens an existing file.
    ///
    /// # Errors
    /// Returns any I/O error, with the file name in its message.
    fn open(&self, name: &str) -> io::Result<Self::File>;

    /// Returns the names of all files, sorted.
    ///
    /// # Errors
    /// Returns any I/O error.
    fn list(&self) -> io::Result<Vec<String>>;

    /// Removes a file.
    ///
    /// # Errors
    /// Returns any I/O error, with the file name in its message.
    fn remove(&self, name: &str) -> io::Result<()>;

    /// Renames a file, replacing any existing file named `to`.
    ///
    /// # Errors
    /// Returns any I/O error, with the file name in its message.
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;

    /// Fsyncs the directory, which makes earlier creations, renames and removals durable.
    ///
    /// # Errors
    /// Returns any I/O error. After an error it is unknown which changes are durable.
    fn sync_dir(&self) -> io::Result<()>;

    /// Fsyncs two files, concurrently where that is possible.
    ///
    /// # Errors
    /// See [`DiskFile::sync`].
    fn sync_both(&self, first: &mut Self::File, second: &mut Self::File) -> io::Result<()> {
        first.sync()?;
        second.sync()
    }

    /// Creates a lane: a queue whose jobs run in order, off the async executor.
    fn lane(&self) -> Self::Lane;

    /// Runs blocking work off the async executor, concurrently with other work.
    fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> impl Future<Output = T> + Send;

    /// Like `run`, for long work that holds no lock, and that an exit may cut short.
    fn run_in_background<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> impl Future<Output = T> + Send {
        self.run(work)
    }
}

/// An open file. Its methods may block, so call them in a [`Lane`], in [`Disk::run`], or before serving starts.
pub trait DiskFile: Send + Sync + 'static {
    /// Appends to the file.
    ///
    /// # Errors
    /// Returns any I/O error. Some of the bytes may have been written.
    fn append(&mut self, bytes: &[u8]) -> io::Result<()>;

    /// Fsyncs the file, which makes all earlier writes durable.
    ///
    /// # Errors
    /// Returns any I/O error. Never retry a failed fsync, because the kernel may have dropped the dirty pages.
    fn sync(&mut self) -> io::Result<()>;

    /// Fills `buffer` from `offset` and returns the number of bytes read, which is smaller only at the end of the file.
    ///
    /// # Errors
    /// Returns any I/O error.
    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize>;

    /// Returns the size of the file in bytes.
    ///
    /// # Errors
    /// Returns any I/O error.
    fn size(&self) -> io::Result<u64>;
}

/// A serial queue that runs blocking jobs one at a time, off the async executor.
pub trait Lane: Send + Sync + 'static {
    /// Queues `job` to run after all earlier jobs.
    fn push(&self, job: Job);
}

/// Reads a whole file.
///
/// # Errors
/// Returns any I/O error.
pub fn read_whole<D: Disk>(disk: &D, name: &str) -> io::Result<Vec<u8>> {
    let file = disk.open(name)?;
    let size = usize::try_from(file.size()?).map_err(io::Error::other)?;
    let mut bytes = vec![0; size];
    let read = file.read_at(0, &mut bytes)?;
    bytes.truncate(read);
    Ok(bytes)
}

/// Atomically and durably replaces a small file. After a crash it has either its old or its new contents.
///
/// # Errors
/// Returns any I/O error. The file is never left partly written.
pub fn replace<D: Disk>(disk: &D, name: &str, bytes: &[u8]) -> io::Result<()> {
    let (temporary, mut file) = write_temporary(disk, name, bytes)?;
    file.sync()?;
    drop(file);
    disk.rename(&temporary, name)?;
    disk.sync_dir()
}

/// Like [`replace`] for two copies, in the time of one. A crash may leave one old and one new copy.
///
/// # Errors
/// Returns any I/O error. Neither file is ever left partly written.
pub fn replace_both<D: Disk>(disk: &D, names: [&str; 2], bytes: &[u8]) -> io::Result<()> {
    let (first_temporary, mut first) = write_temporary(disk, names[0], bytes)?;
    let (second_temporary, mut second) = write_temporary(disk, names[1], bytes)?;
    disk.sync_both(&mut first, &mut second)?;
    drop((first, second));
    disk.rename(&first_temporary, names[0])?;
    disk.rename(&second_temporary, names[1])?;
    disk.sync_dir()
}

fn write_temporary<D: Disk>(disk: &D, name: &str, bytes: &[u8]) -> io::Result<(String, D::File)> {
    let temporary = format!("{name}.partial");
    let mut file = disk.create(&temporary)?;
    file.append(bytes)?;
    Ok((temporary, file))
}
