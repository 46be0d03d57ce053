//! Reads and checks a running cluster: its members, catalog, stores, transfers, snapshots and ledger.

pub mod audit;
pub mod compare;
pub mod known_items;
pub mod known_stores;
pub(crate) mod ledger_scan;
pub mod members;
pub mod open_stocktakes;
pub(crate) mod snapshot_retry;
pub mod time_zone;
pub mod transfers;
