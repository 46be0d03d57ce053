//! The mutations and result types that all commands share. To *book* a movement is to apply it to its row and append it to the ledger.

mod agreed_counts;
pub mod book;
pub mod content;
mod dating;
pub mod letters;
pub mod lines;
mod list_upkeep;
pub mod live_row;
mod merged_records;
pub mod notices;
mod orders;
pub mod originals;
mod recent;
mod run_changes;
pub mod step;
pub mod success;
pub mod terms;
pub mod units;
