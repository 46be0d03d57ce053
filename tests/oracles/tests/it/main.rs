//! Runs the shelf oracles against the state machine.

#[cfg(feature = "planted-bugs")]
mod planted;
mod shelves;
