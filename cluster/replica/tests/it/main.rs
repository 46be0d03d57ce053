//! Integration tests of the replica: its log, and durability across crashes.

mod durability;
mod log;
mod memory_disk;
