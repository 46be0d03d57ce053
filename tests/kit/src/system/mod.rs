//! What tests need from the operating system: processes, namespaces and a disk that can be filled.

pub mod namespace;
pub mod process;
pub mod small_disk;
