//! The rules of every command. A request whose idempotency key is new takes one path, in [`super::Inventory::perform`]:
//!
//! ```text
//! guards -> op -> limits -> retry -> rule -> booking
//! ```
//!
//! The other folders have the rules, by subject. `legacy` has those that a later model version has replaced.
//!
//! A method is visible only in the smallest folder that has all of its callers. `pub(super)` thus marks a subject's own helper, and
//! `pub(in crate::inventory::commands)` what it offers to `perform` and to the other subjects.
//!
//! The rules state their invariants with `debug_assert!`, because no entry may stop a released node. An assertion must also hold under
//! the earlier model versions, or else name the rule that it depends on.

// These replace the standard macros in the modules below, only so that `crate::assertions` can suspend them.
macro_rules! debug_assert {
    ($($arguments:tt)*) => { if crate::assertions::are_checked() { std::debug_assert!($($arguments)*); } };
}
macro_rules! debug_assert_eq {
    ($($arguments:tt)*) => { if crate::assertions::are_checked() { std::debug_assert_eq!($($arguments)*); } };
}

mod booking;
mod catalog;
mod cluster;
mod events;
mod guards;
mod holds;
mod legacy;
mod merging;
mod money;
mod op;
mod orders;
mod pairing;
mod perform;
mod receipt_notices;
mod retry;
mod rows;
mod stocktakes;
mod transfers;

pub use booking::step::Step;
pub use booking::success::Success;
pub use catalog::stop_sales::STOPPED_ITEM_SOLD;
