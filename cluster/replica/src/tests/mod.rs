//! Tests that need the crate's internals: snapshots, the ledger, the archive, the identity file, peer connections, and openraft's
//! storage conformance suite.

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

/// Builds an entry that creates one stock row, named after `index`.
pub(crate) fn entry(index: u64) -> Entry {
    let command = Command::CreateSku {
        store: StoreId::new("S1").unwrap(),
        item: ItemId::new(format!("ITEM-{index}")).unwrap(),
        opening: index,
    };
    Entry { requests: vec![Request { command, key: None, actor: None }], ..Entry::default() }
}

/// Returns an inventory with `count` stock rows and, for each row, the ledger records that its creation produced.
pub(crate) fn inventory(count: u64) -> (Inventory, Vec<Vec<holdfast_model::Record>>) {
    let mut inventory = Inventory::new();
    let records = (1..=count).map(|index| inventory.apply(&entry(index)).records).collect();
    (inventory, records)
}
