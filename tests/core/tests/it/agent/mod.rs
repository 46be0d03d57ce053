//! The store agent, behind a link that can be cut.

mod clocks;
mod delivery;
mod following;
mod heartbeats;
mod lookups;
mod reinstalls;
mod restores;
mod security;
