//! A machine's simulated storage, and the faults that it can suffer.

pub mod archive_index;
pub mod block_store;
pub mod disk;
pub mod log_file;
#[path = "../../../replica/tests/it/memory_disk.rs"]
pub mod memory_disk;
