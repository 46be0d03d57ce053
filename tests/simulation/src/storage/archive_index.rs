//! A machine's archive index. A restart keeps all of its updates, a prefix of them or none. It can also be corrupt or unwritable.

use std::io;
use std::sync::Arc;

use holdfast_model::{ArchiveId, ArchivedRecord, OrderId, ReferenceKey, Seq};
use holdfast_replica::storage::archive::{Index, MemoryIndex};
use parking_lot::Mutex;

use crate::coverage::Fault;
use crate::scheduler::process::Process;
use crate::world::World;

/// A cheaply cloneable handle to the part of an index that outlives a process.
#[derive(Clone, Default)]
pub struct IndexDisk(Arc<Mutex<Stored>>);

#[derive(Default)]
struct Stored {
    /// The arguments of each [`Index::add`].
    updates: Vec<(Vec<ArchivedRecord>, Seq)>,
    is_corrupt: bool,
    is_unwritable: bool,
}

impl IndexDisk {
    /// Makes look-ups fail until the index is cleared.
    pub fn corrupt(&self) {
        self.0.lock().is_corrupt = true;
    }

    /// Makes additions fail, or succeed again.
    pub fn set_unwritable(&self, is_unwritable: bool) {
        self.0.lock().is_unwritable = is_unwritable;
    }

    /// Opens the index for a new process.
    pub fn open(&self, process: Arc<Process>, world: World) -> SimIndex {
        let (mut stored, memory) = (self.0.lock(), MemoryIndex::default());
        let all = stored.updates.len();
        let kept = world.draw(|rng| [0, rng.usize(..=all), all][rng.usize(..3)]);
        if kept < all {
            world.fault(if kept == 0 { Fault::IndexLost } else { Fault::IndexShortened });
        }
        stored.updates.truncate(kept);
        for (records, upto) in &stored.updates {
            memory.add(records, *upto).expect("the in-memory index cannot fail");
        }
        SimIndex { disk: self.clone(), memory, process, world }
    }
}

/// One process's handle to its machine's archive index.
pub struct SimIndex {
    disk: IndexDisk,
    memory: MemoryIndex,
    process: Arc<Process>,
    world: World,
}

impl SimIndex {
    fn check_alive(&self) -> io::Result<()> {
        if self.process.is_alive() { Ok(()) } else { Err(io::Error::other("the process was killed")) }
    }

    fn verify(&self) -> io::Result<()> {
        if self.disk.0.lock().is_corrupt {
            self.world.fault(Fault::IndexCorrupt);
            return Err(io::Error::new(io::ErrorKind::InvalidData, "checksum mismatch"));
        }
        Ok(())
    }
}

impl Index for SimIndex {
    fn indexed(&self) -> Seq {
        self.memory.indexed()
    }

    fn add(&self, records: &[ArchivedRecord], upto: Seq) -> io::Result<()> {
        self.check_alive()?;
        let mut stored = self.disk.0.lock();
        if stored.is_unwritable {
            self.world.fault(Fault::IndexWriteFailed);
            return Err(io::ErrorKind::StorageFull.into());
        }
        stored.updates.push((records.to_vec(), upto));
        self.memory.add(records, upto)
    }

    fn position(&self, id: ArchiveId) -> io::Result<Option<Seq>> {
        self.verify()?;
        self.memory.position(id)
    }

    fn orders(&self, after: ReferenceKey, limit: usize) -> io::Result<Vec<(u64, OrderId)>> {
        self.verify()?;
        self.memory.orders(after, limit)
    }

    fn trim(&self, start: Seq) {
        self.memory.trim(start);
    }

    fn clear(&self) -> io::Result<()> {
        self.check_alive()?;
        let mut stored = self.disk.0.lock();
        stored.updates.clear();
        stored.is_corrupt = false;
        self.memory.clear()
    }

    fn size_bytes(&self) -> u64 {
        self.memory.size_bytes()
    }
}
