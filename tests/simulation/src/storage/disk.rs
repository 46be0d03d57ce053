//! A machine's simulated disk. It wraps the in-memory disk of the log's own tests, and adds latency and injected I/O errors.

use std::collections::VecDeque;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use holdfast_replica::host::disk::{Disk, DiskFile, Job, Lane};
use openraft_rt::AsyncRuntime;
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::coverage::Fault;
use crate::scheduler::executor;
use crate::scheduler::process::Process;
use crate::scheduler::runtime::Simulated;
use crate::storage::memory_disk::{Crash, MemoryDisk, MemoryFile};
use crate::world::{World, hash};

/// The minimum and maximum latency of a disk operation, in microseconds.
const USUAL_MICROS: (u64, u64) = (30, 800);

/// The minimum and maximum latency of a stalled disk, in microseconds.
const STALLED_MICROS: (u64, u64) = (300_000, 4_000_000);

/// The faults that are scheduled for a machine's disk.
#[derive(Debug, Clone, Copy, Default)]
pub struct DiskFaults {
    /// Number of mutating operations that succeed before a power loss, and how much unsynced data survives it.
    pub die_after: Option<(u64, Crash)>,
    /// Number of I/O operations that succeed before an injected error.
    pub fail_after: Option<u64>,
    /// Whether operations take [`STALLED_MICROS`] instead of the usual latency.
    pub is_stalled: bool,
}

/// A cheaply cloneable handle to a machine's disk, which outlives the processes that use it.
#[derive(Clone, Default)]
pub struct Machine {
    /// The disk's contents.
    pub files: MemoryDisk,
    /// The faults that are scheduled for this disk.
    pub injected: Arc<Mutex<DiskFaults>>,
}

impl Machine {
    /// Simulates a power loss, and counts what it did to unsynced data.
    pub fn lose_power(&self, crash: Crash, world: &World) {
        let lost = self.files.crash(crash);
        let faults = [
            (lost.is_any, Fault::UnsyncedLost),
            (lost.is_torn, Fault::TornTail),
            (lost.is_zeroed, Fault::ZeroedTail),
        ];
        faults.into_iter().filter(|(is_so, _)| *is_so).for_each(|(_, fault)| world.fault(fault));
    }
}

/// One process's handle to its machine's simulated disk.
#[derive(Clone)]
pub struct SimDisk {
    machine: Machine,
    /// The lasting latency of each fsync.
    fsync: Duration,
    cost: Arc<Mutex<JobCost>>,
    process: Arc<Process>,
    world: World,
}

/// What the running job has done. A job cannot sleep, so its fsyncs are charged when it ends.
#[derive(Default)]
struct JobCost {
    serial_fsyncs: u32,
    has_renamed: bool,
}

impl SimDisk {
    /// Creates the handle through which `process` accesses the disk of `machine`.
    pub fn new(machine: Machine, fsync: Duration, process: Arc<Process>, world: World) -> Self {
        Self { machine, fsync, cost: Arc::default(), process, world }
    }

    fn with_cost<T>(&self, job: impl FnOnce() -> T) -> (T, JobCost) {
        *self.cost.lock() = JobCost::default();
        let result = job();
        (result, std::mem::take(&mut *self.cost.lock()))
    }

    fn check(&self) -> io::Result<()> {
        if self.process.is_alive() { Ok(()) } else { Err(io::Error::other("the process was killed")) }
    }

    /// Precedes each read or write, and returns the injected I/O error when it is due.
    fn access(&self) -> io::Result<()> {
        self.check()?;
        let mut injected = self.machine.injected.lock();
        match &mut injected.fail_after {
            Some(0) => {
                injected.fail_after = None;
                drop(injected);
                self.world.fault(Fault::ReadOrWriteError);
                self.world.trace(&[self.process.number], || format!("p{} EIO", self.process.number));
                Err(io::Error::other("input/output error"))
            }
            Some(left) => {
                *left -= 1;
                Ok(())
            }
            None => Ok(()),
        }
    }

    /// Precedes each mutating operation, and cuts the power when a scheduled power loss is due.
    fn change(&self, what: &str, name: &str) -> io::Result<()> {
        self.access()?;
        let number = self.process.number;
        self.world.trace(&[number, hash(what.as_bytes()), hash(name.as_bytes())], || {
            format!("p{number} disk {what} {name}")
        });
        let mut injected = self.machine.injected.lock();
        match &mut injected.die_after {
            Some((0, crash)) => {
                let crash = *crash;
                *injected = DiskFaults::default();
                drop(injected);
                self.world.fault(Fault::PowerLossAtDiskStep);
                self.world.trace(&[number], || format!("p{number} loses power"));
                self.process.kill();
                self.machine.lose_power(crash, &self.world);
                self.check()
            }
            Some((left, _)) => {
                *left -= 1;
                Ok(())
            }
            None => Ok(()),
        }
    }

    fn pause(&self) -> Duration {
        let is_stalled = self.machine.injected.lock().is_stalled;
        if is_stalled {
            self.world.fault(Fault::SyncStalled);
        }
        let (from, to) = if is_stalled { STALLED_MICROS } else { USUAL_MICROS };
        self.world.micros(from, to)
    }
}

/// An open file.
pub struct SimFile {
    disk: SimDisk,
    file: MemoryFile,
    name: String,
}

impl SimDisk {
    fn file(&self, name: &str, file: MemoryFile) -> SimFile {
        SimFile { disk: self.clone(), file, name: name.to_owned() }
    }
}

impl Disk for SimDisk {
    type File = SimFile;
    type Lane = SimLane;

    fn create(&self, name: &str) -> io::Result<SimFile> {
        self.change("create", name)?;
        Ok(self.file(name, self.machine.files.create(name)?))
    }

    fn create_new(&self, name: &str) -> io::Result<SimFile> {
        self.change("create", name)?;
        Ok(self.file(name, self.machine.files.create_new(name)?))
    }

    fn open(&self, name: &str) -> io::Result<SimFile> {
        self.access()?;
        Ok(self.file(name, self.machine.files.open(name)?))
    }

    fn list(&self) -> io::Result<Vec<String>> {
        self.check()?;
        self.machine.files.list()
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.change("remove", name)?;
        self.machine.files.remove(name)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.change("rename to", to)?;
        self.cost.lock().has_renamed = true;
        self.machine.files.rename(from, to)
    }

    fn sync_dir(&self) -> io::Result<()> {
        self.change("sync", "the directory")?;
        self.cost.lock().serial_fsyncs += 1;
        self.machine.files.sync_dir()
    }

    fn sync_both(&self, first: &mut SimFile, second: &mut SimFile) -> io::Result<()> {
        first.sync()?;
        self.cost.lock().serial_fsyncs -= 1;
        second.sync()
    }

    fn lane(&self) -> SimLane {
        let lane = Arc::new(Queue::default());
        drop(Simulated::spawn(work(lane.clone(), self.clone())));
        SimLane(lane)
    }

    async fn run<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> T {
        World::sleep(self.pause()).await;
        let (result, cost) = self.with_cost(work);
        World::sleep(self.fsync * cost.serial_fsyncs).await;
        result
    }
}

impl DiskFile for SimFile {
    fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.disk.change("append to", &self.name)?;
        self.disk.world.trace(&[hash(bytes)], || format!("  {} bytes", bytes.len()));
        let appended = self.file.append(bytes);
        if appended.as_ref().is_err_and(|error| error.kind() == io::ErrorKind::StorageFull) {
            self.disk.world.fault(Fault::DiskFull);
        }
        appended
    }

    fn sync(&mut self) -> io::Result<()> {
        self.disk.change("sync", &self.name)?;
        self.disk.cost.lock().serial_fsyncs += 1;
        let synced = self.file.sync();
        if synced.is_err() {
            self.disk.world.fault(Fault::SyncFailed);
        }
        synced
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        self.disk.access()?;
        self.file.read_at(offset, buffer)
    }

    fn size(&self) -> io::Result<u64> {
        self.disk.check()?;
        self.file.size()
    }
}

/// A simulated disk job queue. It runs the jobs in order, each after a simulated latency.
pub struct SimLane(Arc<Queue>);

#[derive(Default)]
struct Queue {
    jobs: Mutex<VecDeque<Job>>,
    is_closed: Mutex<bool>,
    arrived: Notify,
}

impl Lane for SimLane {
    fn push(&self, job: Job) {
        self.0.jobs.lock().push_back(job);
        self.0.arrived.notify_one();
    }
}

impl Drop for SimLane {
    fn drop(&mut self) {
        *self.0.is_closed.lock() = true;
        self.0.arrived.notify_one();
    }
}

async fn work(queue: Arc<Queue>, disk: SimDisk) {
    loop {
        let next = queue.jobs.lock().pop_front();
        match next {
            Some(job) => {
                // The first fsync is charged in advance, so that a crash meanwhile loses the job's writes.
                World::sleep(disk.pause() + disk.fsync).await;
                let mut rest = Duration::ZERO;
                executor::delay_woken(|| {
                    let ((), cost) = disk.with_cost(job);
                    rest = disk.fsync * cost.serial_fsyncs.saturating_sub(1);
                    // Consensus blocks on a vote, which replaces files, but goes on during an append.
                    if cost.has_renamed { rest } else { Duration::ZERO }
                });
                World::sleep(rest).await;
            }
            None if *queue.is_closed.lock() => return,
            None => queue.arrived.notified().await,
        }
    }
}
