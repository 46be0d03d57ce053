//! Integration tests of the replica: its log, durability across crashes, and the thread that Raft runs on.

mod durability;
mod log;
mod memory_disk;
mod memory_host;
mod raft_thread;
