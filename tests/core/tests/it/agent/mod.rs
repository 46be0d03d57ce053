//! The store agent, behind a link that can be cut.

mod clocks;
mod delivery;
mod heartbeats;
mod lookups;
mod security;
