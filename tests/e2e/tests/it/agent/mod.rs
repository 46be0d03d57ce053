//! The store agent's sources and its disk.

mod databases;
mod disk;
mod folders;
