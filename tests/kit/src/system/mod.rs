//! What tests need from the operating system: processes, namespaces, a wrong clock and a disk that can be filled.

pub mod fake_clock;
pub mod namespace;
pub mod process;
pub mod small_disk;
