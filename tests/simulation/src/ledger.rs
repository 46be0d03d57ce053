//! The database of a machine's ledger, in memory. As sled does, it keeps what was written in order: a crash takes the
//! newest of what was not flushed. Damage is noticed when it is opened, or when a block is read, and then it is not opened
//! again; or it takes the newest of what was there.

use std::collections::BTreeMap;
use std::io;
use std::ops::RangeInclusive;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_model::Seq;
use holdfast_replica::storage::ledger::{Blocks, Store, StoreLocation};
use parking_lot::Mutex;

use crate::coverage::Fault;
use crate::process::Process;
use crate::world::World;

/// A change of the database.
#[derive(Debug, Clone)]
enum Change {
    Insert(Seq, Bytes),
    Remove(Seq),
    Notes(Vec<(String, Bytes)>),
}

#[derive(Debug, Clone, Default)]
struct Content {
    blocks: BTreeMap<Seq, Bytes>,
    notes: BTreeMap<String, Bytes>,
}

impl Content {
    fn make(&mut self, change: &Change) {
        match change {
            Change::Insert(seq, block) => drop(self.blocks.insert(*seq, block.clone())),
            Change::Remove(seq) => drop(self.blocks.remove(seq)),
            Change::Notes(notes) => self.notes.extend(notes.iter().cloned()),
        }
    }
}

#[derive(Default)]
struct Inner {
    now: Content,
    /// All changes since the database was made, of which the first `flushed` are durable.
    changes: Vec<Change>,
    flushed: usize,
    /// It was found to be damaged, or will be when it is opened.
    is_broken: bool,
    /// The block that begins here cannot be read.
    spoiled: Option<Seq>,
    /// Something was ever wrong with it, or with one before it on this machine.
    was_damaged: bool,
    set_aside: u32,
    ills: LedgerIlls,
}

/// What the disk does to those who write to a ledger.
#[derive(Debug, Clone, Copy, Default)]
pub struct LedgerIlls {
    /// So many bytes fit; all when none.
    pub room: Option<usize>,
    /// So many more writes go well, then one fails.
    pub fail_write_after: Option<u64>,
    /// So many more flushes go well, then one fails.
    pub fail_flush_after: Option<u64>,
}

/// Whether this is the time that fails.
fn fails(left: &mut Option<u64>) -> bool {
    let is_last = *left == Some(0);
    *left = left.and_then(|left| left.checked_sub(1));
    is_last
}

/// The database of one machine. Cheap to clone: a handle.
#[derive(Clone, Default)]
pub struct LedgerDisk(Arc<Mutex<Inner>>);

impl LedgerDisk {
    /// The process that had it open is gone: of what was not flushed, `kept` of 256 parts stay.
    pub fn crash(&self, kept: u8) {
        let mut inner = self.0.lock();
        let open = inner.changes.len() - inner.flushed;
        let length = inner.flushed + open * usize::from(kept) / 256;
        inner.ills = LedgerIlls { room: inner.ills.room, ..LedgerIlls::default() };
        inner.cut(length);
    }

    /// The next time that it is opened it is found to be damaged.
    pub fn break_it(&self) {
        let mut inner = self.0.lock();
        (inner.is_broken, inner.was_damaged) = (true, true);
    }

    /// The block with so many after it cannot be read from now on; false when there is none.
    pub fn spoil(&self, after: usize) -> bool {
        let mut inner = self.0.lock();
        inner.spoiled = inner.now.blocks.keys().rev().nth(after).copied();
        inner.was_damaged |= inner.spoiled.is_some();
        inner.spoiled.is_some()
    }

    /// Whether something is wrong with it that was found, or will be when it is opened.
    pub fn is_broken(&self) -> bool {
        self.0.lock().is_broken
    }

    /// Whether something is wrong with it, known or not.
    pub fn is_damaged(&self) -> bool {
        let inner = self.0.lock();
        inner.is_broken || inner.spoiled.is_some()
    }

    /// Whether something ever was.
    pub fn was_damaged(&self) -> bool {
        self.0.lock().was_damaged
    }

    /// It has lost the newest part of what was flushed: `kept` of 256 parts stay.
    pub fn shorten(&self, kept: u8) {
        let mut inner = self.0.lock();
        let length = inner.changes.len() * usize::from(kept) / 256;
        inner.cut(length);
    }

    /// Changes what the disk does to those who write.
    pub fn ail(&self, change: impl FnOnce(&mut LedgerIlls)) {
        change(&mut self.0.lock().ills);
    }

    /// Nothing is there any more.
    pub fn wipe(&self) {
        self.0.lock().renew();
    }
}

impl Inner {
    /// Puts an empty database in place of this one.
    fn renew(&mut self) {
        let Self { was_damaged, set_aside, ills, .. } = *self;
        *self = Self { was_damaged, set_aside, ills, ..Self::default() };
    }

    fn cut(&mut self, length: usize) {
        self.changes.truncate(length);
        self.flushed = length;
        self.now = Content::default();
        for change in &self.changes {
            self.now.make(change);
        }
        self.spoiled = self.spoiled.filter(|seq| self.now.blocks.contains_key(seq));
    }

    /// What a block says, or that it cannot be read: then it is known that the database is damaged.
    fn read(&mut self, found: Option<(Seq, Bytes)>, world: &World) -> io::Result<Option<(Seq, Bytes)>> {
        match found {
            Some((seq, _)) if self.spoiled == Some(seq) => {
                self.is_broken = true;
                world.fault(Fault::LedgerBlockDamaged);
                world.trace(&[seq.0], || format!("the block of the ledger at {seq} cannot be read"));
                Err(io::Error::new(io::ErrorKind::InvalidData, "a block is damaged"))
            }
            found => Ok(found),
        }
    }

    fn change(&mut self, change: Change, world: &World) -> io::Result<()> {
        if let Change::Insert(seq, _) | Change::Remove(seq) = change {
            let there = self.now.blocks.get_key_value(&seq).map(|(seq, block)| (*seq, block.clone()));
            self.read(there, world)?;
        }
        if fails(&mut self.ills.fail_write_after) {
            world.fault(Fault::LedgerWriteFailed);
            return Err(io::Error::other("input/output error"));
        }
        if let (Change::Insert(_, block), Some(room)) = (&change, &mut self.ills.room) {
            let Some(left) = room.checked_sub(block.len()) else {
                world.fault(Fault::LedgerFull);
                return Err(io::ErrorKind::StorageFull.into());
            };
            *room = left;
        }
        self.now.make(&change);
        self.changes.push(change);
        Ok(())
    }
}

/// The database as one process finds it.
pub struct LedgerLocation {
    /// The machine's.
    pub disk: LedgerDisk,
    /// Who opens it.
    pub process: Arc<Process>,
    /// Who counts what goes wrong.
    pub world: World,
}

impl StoreLocation for LedgerLocation {
    fn open(&self) -> io::Result<Arc<dyn Store>> {
        if self.disk.0.lock().is_broken {
            return Err(io::Error::new(io::ErrorKind::InvalidData, "a checksum is wrong"));
        }
        let (disk, process, world) = (self.disk.clone(), self.process.clone(), self.world.clone());
        Ok(Arc::new(Open { disk, process, world }))
    }

    fn set_aside(&self) -> io::Result<String> {
        let mut inner = self.disk.0.lock();
        inner.set_aside += 1;
        inner.renew();
        Ok(format!("ledger.damaged-{}", inner.set_aside))
    }
}

#[derive(Clone)]
struct Open {
    disk: LedgerDisk,
    process: Arc<Process>,
    world: World,
}

impl Open {
    fn read(
        &self,
        find: impl FnOnce(&BTreeMap<Seq, Bytes>) -> Option<(&Seq, &Bytes)>,
    ) -> io::Result<Option<(Seq, Bytes)>> {
        let mut inner = self.disk.0.lock();
        let found = find(&inner.now.blocks).map(|(seq, block)| (*seq, block.clone()));
        inner.read(found, &self.world)
    }

    fn change(&self, change: Change) -> io::Result<()> {
        self.check()?;
        self.disk.0.lock().change(change, &self.world)
    }

    fn check(&self) -> io::Result<()> {
        if self.process.is_alive() { Ok(()) } else { Err(io::Error::other("the process has gone")) }
    }
}

impl Store for Open {
    fn first(&self) -> io::Result<Option<(Seq, Bytes)>> {
        self.read(BTreeMap::first_key_value)
    }

    fn upto(&self, seq: Seq) -> io::Result<Option<(Seq, Bytes)>> {
        self.read(|blocks| blocks.range(..=seq).next_back())
    }

    fn from(&self, seq: Seq) -> Blocks {
        let (open, mut next) = (self.clone(), Some(seq));
        Box::new(std::iter::from_fn(move || {
            let from = next.take()?;
            let found = open.read(|blocks| blocks.range(from..).next()).transpose()?;
            next = found.as_ref().ok().map(|(seq, _)| seq.next());
            Some(found)
        }))
    }

    fn insert(&self, first: Seq, block: &[u8]) -> io::Result<()> {
        self.change(Change::Insert(first, Bytes::copy_from_slice(block)))
    }

    fn remove(&self, firsts: RangeInclusive<Seq>) -> io::Result<()> {
        let there: Vec<Seq> = self.disk.0.lock().now.blocks.range(firsts).map(|(first, _)| *first).collect();
        there.into_iter().rev().try_for_each(|first| self.change(Change::Remove(first)))
    }

    fn note(&self, name: &str) -> io::Result<Option<Bytes>> {
        Ok(self.disk.0.lock().now.notes.get(name).cloned())
    }

    fn put_notes(&self, notes: &[(&str, Vec<u8>)]) -> io::Result<()> {
        let notes = notes.iter().map(|(name, bytes)| ((*name).to_owned(), Bytes::copy_from_slice(bytes)));
        self.change(Change::Notes(notes.collect()))
    }

    fn flush(&self) -> io::Result<()> {
        self.check()?;
        let mut inner = self.disk.0.lock();
        if fails(&mut inner.ills.fail_flush_after) {
            self.world.fault(Fault::LedgerFlushFailed);
            return Err(io::Error::other("the disk did not take it"));
        }
        inner.flushed = inner.changes.len();
        Ok(())
    }

    fn size_bytes(&self) -> u64 {
        self.disk.0.lock().now.blocks.values().map(|block| block.len() as u64).sum()
    }
}
