//! Tests the state machine against oracles that simulate the physical goods on store shelves.

mod admission;
mod agreements;
mod checkouts;
mod commands;
mod launches;
mod lots;
mod mixed;
mod payments;
#[cfg(feature = "planted-bugs")]
mod planted;
mod recordings;
mod shelves;
mod stories;
mod unlogged;

use holdfast_test_allocator as _;
