//! Microbenchmarks of appending to the log and the ledger, and of writing and loading a snapshot. Files are on `/dev/shm` if it exists.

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
use super::{COMMANDS, Microbenchmark, Part, Work};

pub fn parts() -> Vec<Microbenchmark> {
    vec![
        Microbenchmark {
            name: "append an entry to the log",
            commands: COMMANDS,
            make: || Box::new(LogAppend::new()),
        },
        Microbenchmark {
            name: "append a block to the ledger",
            commands: COMMANDS,
            make: || Box::new(LedgerAppend::new()),
        },
        Microbenchmark { name: "write a snapshot", commands: ROWS, make: || Box::new(write_snapshot()) },
        Microbenchmark { name: "load a snapshot", commands: ROWS, make: || Box::new(load_snapshot()) },
        Microbenchmark { name: "read its chunks", commands: ROWS, make: || Box::new(read_chunks()) },
    ]
}

fn directory() -> TempDir {
    let memory = Path::new("/dev/shm");
    let made = if memory.is_dir() { TempDir::new_in(memory) } else { TempDir::new() };
    made.expect("a temporary directory can be created")
}

/// Appends and fsyncs one log entry per run.
struct LogAppend {
    log: Workbench,
    bytes: Bytes,
    _dir: TempDir,
}

impl LogAppend {
    fn new() -> Self {
        let dir = directory();
        let log = Workbench::open(dir.path()).expect("a new log opens");
        Self { log, bytes: codec::encode(&reservations()).into(), _dir: dir }
    }
}

impl Part for LogAppend {
    fn prepare(&mut self) {
        self.log.prepare(self.bytes.clone());
    }

    fn run(&mut self) {
        self.log.append().expect("the append succeeds");
    }
}

/// Appends the ledger records of one entry per run.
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
        let (ledger, _) = Ledger::open(dir.path()).expect("a new ledger opens");
        let mut inventory = Inventory::new();
        let mut records = Vec::new();
        for applied in super::apply::stocking().map(|entry| inventory.apply(&entry)) {
            records.extend(applied.records);
        }
        ledger.append(&records).expect("the write succeeds");
        Self { inventory, ledger, next: 0, records: Vec::new(), _dir: dir }
    }
}

impl Part for LedgerAppend {
    fn prepare(&mut self) {
        let numbers = self.next..self.next + COMMANDS;
        self.next = numbers.end;
        let entry: Entry = entry(self.inventory.now().0 + 1, numbers.map(reserve));
        self.records = self.inventory.apply(&entry).records;
    }

    fn run(&mut self) {
        self.ledger.append(black_box(&self.records)).expect("the write succeeds");
    }
}

/// An inventory and a directory for its snapshots.
struct SnapshotFixture {
    snapshots: Snapshots<FileDisk>,
    inventory: Inventory,
    head: SnapshotHead,
    dir: TempDir,
}

impl SnapshotFixture {
    fn new() -> Self {
        let dir = directory();
        let disk = FileDisk::open(dir.path()).expect("the directory opens");
        let inventory = stocked();
        let head = SnapshotHead {
            last: Some(LogIdRecord { term: 1, index: 1 }),
            membership: MembershipRecord::default(),
            seq: inventory.last_seq(),
            digest: inventory.digest(),
        };
        Self { snapshots: Snapshots::open(disk).expect("a new snapshot store opens"), inventory, head, dir }
    }
}

fn write_snapshot() -> impl Part {
    let fixture = SnapshotFixture::new();
    Work(move || {
        let SnapshotFixture { snapshots, inventory, head, dir } = &fixture;
        let _keep_dir = dir;
        black_box(snapshots.write(head.clone(), inventory.freeze()).expect("the write succeeds"));
    })
}

fn load_snapshot() -> impl Part {
    let fixture = SnapshotFixture::new();
    let file = fixture
        .snapshots
        .write(fixture.head.clone(), fixture.inventory.freeze())
        .expect("the write succeeds");
    let (snapshots, dir) = (Arc::new(fixture.snapshots), fixture.dir);
    Work(move || {
        let _keep_dir = &dir;
        black_box(snapshots.load(&file.name).expect("the snapshot is intact"));
    })
}

/// A snapshot load decodes chunks on a second thread. Valgrind counts only the calling thread, so decoding is measured separately.
fn read_chunks() -> impl Part {
    let chunks: Vec<Vec<u8>> = stocked().freeze().chunks().collect();
    Work(move || {
        for chunk in &chunks {
            drop(black_box(Piece::read(chunk).expect("the snapshot is intact")));
        }
    })
}
