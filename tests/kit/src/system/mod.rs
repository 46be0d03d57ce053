//! What tests need from the operating system: processes, namespaces, temporary directories, a wrong clock and a disk that can be filled.

pub mod fake_clock;
pub mod namespace;
pub mod process;
pub mod scratch;
pub mod small_disk;
