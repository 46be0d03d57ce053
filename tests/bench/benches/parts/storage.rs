//! What goes to disk: an entry to the log, records to the ledger, a state to a snapshot and back. Files are in memory
//! where `/dev/shm` is there.

use std::hint::black_box;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_replica::host::file_disk::FileDisk;
use holdfast_replica::storage::ledger::Ledger;
use holdfast_replica::storage::snapshot::{SnapshotHead, Snapshots};
use holdfast_replica::types::{LogIdRecord, MembershipRecord};
use holdfast_replica::workbench::Workbench;
use holdfast_sdk::model::{Entry, Inventory, Piece, Record, codec};
use tempfile::TempDir;

use super::apply::{ROWS, entry, reserve, stocked};
use super::codec::reservations;
use super::{COMMANDS, Named, Part, Work};

pub fn parts() -> Vec<Named> {
    vec![
        Named { name: "append an entry to the log", commands: COMMANDS, make: || Box::new(LogAppend::new()) },
        Named {
            name: "append a block to the ledger",
            commands: COMMANDS,
            make: || Box::new(LedgerAppend::new()),
        },
        Named { name: "write a snapshot", commands: ROWS, make: || Box::new(write_snapshot()) },
        Named { name: "load a snapshot", commands: ROWS, make: || Box::new(load_snapshot()) },
        Named { name: "read its chunks", commands: ROWS, make: || Box::new(read_chunks()) },
    ]
}

fn directory() -> TempDir {
    let memory = Path::new("/dev/shm");
    let made = if memory.is_dir() { TempDir::new_in(memory) } else { TempDir::new() };
    made.expect("room for a directory")
}

/// One entry after another, each written and synced.
struct LogAppend {
    log: Workbench,
    bytes: Bytes,
    _dir: TempDir,
}

impl LogAppend {
    fn new() -> Self {
        let dir = directory();
        let log = Workbench::open(dir.path()).expect("an empty log");
        Self { log, bytes: codec::encode(&reservations()).into(), _dir: dir }
    }
}

impl Part for LogAppend {
    fn ready(&mut self) {
        self.log.prepare(self.bytes.clone());
    }

    fn run(&mut self) {
        self.log.append().expect("it is durable");
    }
}

/// The records of one entry after another.
struct LedgerAppend {
    inventory: Inventory,
    ledger: Ledger,
    next: u64,
    records: Vec<Record>,
    _dir: TempDir,
}

impl LedgerAppend {
    fn new() -> Self {
        let dir = directory();
        let (ledger, _) = Ledger::open(dir.path()).expect("an empty ledger");
        let mut inventory = Inventory::new();
        let mut records = Vec::new();
        for applied in super::apply::stocking().map(|entry| inventory.apply(&entry)) {
            records.extend(applied.records);
        }
        ledger.append(&records).expect("room");
        Self { inventory, ledger, next: 0, records: Vec::new(), _dir: dir }
    }
}

impl Part for LedgerAppend {
    fn ready(&mut self) {
        let numbers = self.next..self.next + COMMANDS;
        self.next = numbers.end;
        let entry: Entry = entry(self.inventory.now().0 + 1, numbers.map(reserve));
        self.records = self.inventory.apply(&entry).records;
    }

    fn run(&mut self) {
        self.ledger.append(black_box(&self.records)).expect("room");
    }
}

/// A state, and where its snapshots go.
struct Kept {
    snapshots: Snapshots<FileDisk>,
    inventory: Inventory,
    head: SnapshotHead,
    dir: TempDir,
}

impl Kept {
    fn new() -> Self {
        let dir = directory();
        let disk = FileDisk::open(dir.path()).expect("a directory");
        let inventory = stocked();
        let head = SnapshotHead {
            last: Some(LogIdRecord { term: 1, index: 1 }),
            membership: MembershipRecord::default(),
            seq: inventory.last_seq(),
            digest: inventory.digest(),
        };
        Self { snapshots: Snapshots::open(disk).expect("an empty directory"), inventory, head, dir }
    }
}

fn write_snapshot() -> impl Part {
    let kept = Kept::new();
    Work(move || {
        let Kept { snapshots, inventory, head, dir } = &kept;
        let _stays = dir;
        black_box(snapshots.write(head.clone(), &inventory.freeze()).expect("room"));
    })
}

fn load_snapshot() -> impl Part {
    let kept = Kept::new();
    let file = kept.snapshots.write(kept.head.clone(), &kept.inventory.freeze()).expect("room");
    let (snapshots, dir) = (Arc::new(kept.snapshots), kept.dir);
    Work(move || {
        let _stays = &dir;
        black_box(snapshots.load(&file.name).expect("it is whole"));
    })
}

/// What another thread does while a snapshot is loaded: valgrind counts one thread of a part.
fn read_chunks() -> impl Part {
    let chunks: Vec<Vec<u8>> = stocked().freeze().chunks().collect();
    Work(move || {
        for chunk in &chunks {
            drop(black_box(Piece::read(chunk).expect("it is whole")));
        }
    })
}
