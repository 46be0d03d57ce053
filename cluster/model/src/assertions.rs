//! Lets a test of corrupt input suspend the rules' assertions.
//!
//! The rules' invariants hold for every record that a node has written. They need not hold for a corrupt one, which must still not stop
//! a released node. A test of that turns them off, so that it runs the code as a release build does.

use std::cell::Cell;

thread_local! {
    static ARE_SUSPENDED: Cell<bool> = const { Cell::new(false) };
}

/// Stops checking the rules' invariants on this thread. A release build never checks them.
#[doc(hidden)]
pub fn suspend_assertions() {
    ARE_SUSPENDED.set(true);
}

pub fn are_checked() -> bool {
    cfg!(debug_assertions) && !ARE_SUSPENDED.get()
}

// These replace the standard macros in the whole crate, only so that they can be suspended.
macro_rules! debug_assert {
    ($($arguments:tt)*) => { if crate::assertions::are_checked() { std::debug_assert!($($arguments)*); } };
}
macro_rules! debug_assert_eq {
    ($($arguments:tt)*) => { if crate::assertions::are_checked() { std::debug_assert_eq!($($arguments)*); } };
}
