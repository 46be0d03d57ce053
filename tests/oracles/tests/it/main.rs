//! Tests the state machine against oracles that simulate the physical goods on store shelves.

mod admission;
mod commands;
#[cfg(feature = "planted-bugs")]
mod planted;
mod recordings;
mod shelves;
mod stories;

/// The oracles allocate heavily, and this allocator is faster than the C library's.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
