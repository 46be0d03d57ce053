//! Tests of what is on disk beside the log: snapshots, ledger, identity; the consensus library's own of all of it; and of
//! connections between members.

mod archive;
mod files;
pub(crate) mod fuzz;
mod ledger;
mod migration;
mod recover;
mod segments;
mod suite;
mod tcp;

use holdfast_model::{Command, Entry, Inventory, ItemId, Request, StoreId};

/// An entry that makes a row named after its index.
pub(crate) fn entry(index: u64) -> Entry {
    let command = Command::CreateSku {
        store: StoreId::new("S1").unwrap(),
        item: ItemId::new(format!("ITEM-{index}")).unwrap(),
        opening: index,
    };
    Entry { requests: vec![Request { command, key: None, actor: None }], ..Entry::default() }
}

/// A state with `count` rows, and the records that tell how they were made.
pub(crate) fn inventory(count: u64) -> (Inventory, Vec<Vec<holdfast_model::Record>>) {
    let mut inventory = Inventory::new();
    let records = (1..=count).map(|index| inventory.apply(&entry(index)).records).collect();
    (inventory, records)
}
