//! Whole clusters of Holdfast in one thread, in virtual time, on a network and on disks that fail as a seed says.
//!
//! The members are the real ones: consensus, log, snapshots, ledger, archive, model. Below them is what is simulated:
//! tasks and clocks (`process`, `runtime`), files (`disk`, `block_store`, `archive_index`) and messages (`network`). `nemesis`
//! injects faults, `client`, `returning_client` and `consumer` do the work, and `oracle` watches; none of these knows of the
//! others' plans. The same seed is the same run, step by step.

mod archive_index;
mod block_store;
mod client;
mod cluster;
mod consumer;
mod coverage;
mod disk;
mod feed_text;
mod host;
mod log_file;
mod many;
#[path = "../../../cluster/replica/tests/it/memory_disk.rs"]
mod memory_disk;
mod nemesis;
mod network;
mod oracle;
mod process;
mod retention;
mod returning_client;
mod run;
mod runtime;
mod storefront;
mod workload;
mod world;

pub use coverage::{Coverage, Fault};
pub use many::{Plan, Summary, run_many};
pub use run::{Outcome, run};
pub use world::Finding;

/// Of all that links this crate: a sixth of the time would be the C library's allocator's.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
