//! The store agent, with real processes, a link that can be cut, and real databases.

mod clocks;
mod databases;
mod delivery;
mod disk;
mod folders;
mod heartbeats;
mod lookups;
mod security;
mod store;
