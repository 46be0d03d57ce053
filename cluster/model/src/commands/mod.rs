//! The rules of every command. A request whose idempotency key is new takes one path, in [`super::Inventory::perform`]:
//!
//! ```text
//! guards -> op -> limits -> retry -> rule -> booking
//! ```
//!
//! The other folders have the rules, by subject. `legacy` has those that a later model version has replaced.
//!
//! A method is visible only in the smallest folder that has all of its callers. `pub(crate)` thus marks a subject's own helper, and
//! `pub(crate)` what it offers to `perform` and to the other subjects.
//!
//! The rules state their invariants with `debug_assert!`, because no entry may stop a released node. An assertion must also hold under
//! the earlier model versions, or else name the rule that it depends on.

pub mod booking;
pub mod catalog;
mod cluster;
pub mod events;
mod guards;
mod holds;
mod merging;
pub mod op;
pub mod orders;
mod pairing;
mod payments;
mod perform;
pub mod receipt_notices;
pub mod refunds;
mod retry;
pub mod reversals;
mod rows;
mod stocktakes;
mod transfers;

pub use booking::step::{Attribution, RowName, Step};
pub use booking::success::{Decision, OutcomeRef, Success};
