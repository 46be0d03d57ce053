//! Tests snapshots, the identity file and whole members under crashes and network faults. A crash at any step must lose no
//! acknowledged write, and an interrupted operation must leave no partial files.

mod acknowledgements;
mod archive;
mod archive_backup;
mod archiving;
mod digests;
mod distance;
mod expiry;
mod identity;
mod member;
mod reads;
mod refusals;
mod restart;
mod snapshot_check;
mod snapshots;
mod transfer;
mod wired;

use holdfast_model::{Command, Entry, Inventory, ItemId, Request, StoreId};
use holdfast_replica::host::disk::Disk;

use crate::memory_disk::{Crash, MemoryDisk};
use crate::memory_host::{InMemory, NoNetwork};

/// Crashes that lose all, some or none of the unsynced data.
const CRASHES: [Crash; 4] = [
    Crash { kept: 0, zeros: false },
    Crash { kept: 0, zeros: true },
    Crash { kept: 128, zeros: false },
    Crash { kept: 255, zeros: false },
];

/// Builds a request that creates a stock row named after `number`.
fn create(number: u64) -> Request {
    let item = ItemId::new(format!("ITEM-{number}")).unwrap();
    let command = Command::CreateSku { store: StoreId::new("S1").unwrap(), item, opening: number };
    Request { command, key: None, actor: None }
}

/// Returns an inventory with `rows` stock rows.
fn inventory(rows: u64) -> Inventory {
    let mut inventory = Inventory::new();
    inventory.apply(&Entry { requests: (1..=rows).map(create).collect(), ..Entry::default() });
    inventory
}

/// Returns the names of the partially written files on a disk.
fn partial_files<D: Disk>(disk: &D) -> Vec<String> {
    disk.list().unwrap().into_iter().filter(|name| name.contains("partial")).collect()
}
