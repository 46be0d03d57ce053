//! A standalone Raft log for the benchmarks; a running member never uses it. Its disk jobs run inline on the calling thread, so
//! that a benchmark measures all of the work.

use std::future::Future;
use std::io;
use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use openraft::EntryPayload;
use openraft::alias::EntryOf;
use openraft::entry::RaftEntry;
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use openraft_rt_tokio::TokioRuntime;

use crate::host::Host;
use crate::host::disk::{Disk, Job, Lane};
use crate::host::file_disk::FileDisk;
use crate::host::network::{Channel, Network};
use crate::storage::log::{Limits, Log};
use crate::types::{LogIdRecord, Proposal, Types, VoteRecord};

/// A log in a directory, to which a benchmark appends entries one at a time.
pub struct Workbench {
    log: Log<InlineHost>,
    next: u64,
    prepared: Option<EntryOf<Types<InlineHost>>>,
}

impl Workbench {
    /// Creates a log in an empty directory.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn open(dir: &Path) -> io::Result<Self> {
        let mut log = Log::open_with(InlineDisk(FileDisk::open(dir)?), Limits::default())?;
        expect_ready(log.save_vote(&VoteRecord { term: 1, node: 1, committed: true }.vote::<InlineHost>()))?;
        Ok(Self { log, next: 1, prepared: None })
    }

    /// Builds the next entry from `bytes`, so that this step is not part of the measured append.
    pub fn prepare(&mut self, bytes: Bytes) {
        let id = LogIdRecord { term: 1, index: self.next }.log_id::<InlineHost>();
        self.next += 1;
        self.prepared = Some(RaftEntry::new(id, EntryPayload::Normal(Proposal { bytes, entry: None })));
    }

    /// Appends the prepared entry, which is durable when this returns.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn append(&mut self) -> io::Result<()> {
        let (sender, receiver) = Types::<InlineHost>::oneshot();
        expect_ready(self.log.append(self.prepared.take(), IOFlushed::signal(sender)))?;
        expect_ready(receiver).map_err(io::Error::other)?
    }
}

/// Polls a future once and returns its output. Every future in this module is ready on its first poll, because disk jobs run inline.
fn expect_ready<T>(future: impl Future<Output = T>) -> T {
    future.now_or_never().expect("the lane does every job at once")
}

/// A real directory whose jobs run on the calling thread.
#[derive(Debug, Clone)]
struct InlineDisk(FileDisk);

struct InlineLane;

impl Lane for InlineLane {
    fn push(&self, job: Job) {
        job();
    }
}

impl Disk for InlineDisk {
    type File = <FileDisk as Disk>::File;
    type Lane = InlineLane;

    fn create(&self, name: &str) -> io::Result<Self::File> {
        self.0.create(name)
    }

    fn create_new(&self, name: &str) -> io::Result<Self::File> {
        self.0.create_new(name)
    }

    fn open(&self, name: &str) -> io::Result<Self::File> {
        self.0.open(name)
    }

    fn list(&self) -> io::Result<Vec<String>> {
        self.0.list()
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.0.remove(name)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.0.rename(from, to)
    }

    fn sync_dir(&self) -> io::Result<()> {
        self.0.sync_dir()
    }

    fn lane(&self) -> InlineLane {
        InlineLane
    }

    async fn run<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> T {
        work()
    }
}

/// A placeholder network. The log makes no RPCs.
#[derive(Clone)]
struct NoNetwork;

impl Network for NoNetwork {
    async fn call(&self, address: &str, _: Channel, _: Bytes, _: Duration) -> io::Result<Bytes> {
        Err(io::Error::new(io::ErrorKind::Unsupported, format!("{address} cannot be called")))
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct InlineHost;

impl Host for InlineHost {
    type Runtime = TokioRuntime;
    type Disk = InlineDisk;
    type Network = NoNetwork;
}
