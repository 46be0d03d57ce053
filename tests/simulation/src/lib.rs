//! Deterministic simulation of a whole Holdfast cluster, in one thread and virtual time, with seeded network and disk faults.
//!
//! The members run the production consensus, log, snapshots, ledger, archive and model. The layers below them are simulated: tasks and
//! clocks (`executor`, `process`, `runtime`), storage (`disk`, `block_store`, `archive_index`) and messages (`network`). `nemesis` injects faults,
//! `client`, `returning_client` and `consumer` generate load, and `oracle` checks the results. A seed determines every step of a run.

mod archive_index;
mod block_store;
mod client;
mod cluster;
mod conditions;
mod consumer;
mod coverage;
mod disk;
mod every_command;
mod executor;
mod feed_text;
mod host;
mod liveness;
mod log_file;
mod many;
#[path = "../../replica/tests/it/memory_disk.rs"]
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
mod watch;
mod workload;
mod world;

pub use coverage::{Coverage, Fault};
pub use many::{Plan, Summary, run_many};
pub use run::{Outcome, run};
pub use runtime::Simulated;
pub use world::Finding;

/// With the system allocator, a simulation spends a sixth of its time allocating. This applies to every binary that links the crate.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
