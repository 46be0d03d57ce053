//! The benchmarks of a large state: its memory, disk space, snapshots and restarts.

pub mod backup;
pub mod catalog;
pub mod disk;
pub mod expiry;
pub mod growth;
pub mod large_state;
pub mod ledger;
pub mod office;
pub mod planning;
pub mod restart;
pub mod single_node;
