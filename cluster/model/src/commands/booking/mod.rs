//! What every rule uses to change the state and to report its result.

mod agreed_counts;
mod book;
mod dating;
mod list_upkeep;
pub mod live_row;
pub mod notices;
mod recent;
mod run_changes;
pub mod step;
pub mod success;
