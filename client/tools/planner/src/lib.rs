//! Plans safety stock, counts and replenishment from the ledger, and works out past stock. `holdfast plan`, `holdfast export --at` and the
//! simulation of promises use it.
//!
//! It does no I/O. A [`History`] takes the ledger one record at a time and keeps a few sums for each row. A [`Planner`] turns that
//! into estimates, and those into plans.

mod counts;
mod distribution;
mod estimates;
mod history;
mod past_stock;
mod replenishment;
mod row_history;
mod row_table;
mod safety_stock;
mod sales;
mod stockouts;
#[cfg(test)]
mod tests;
mod trading;

pub use counts::{CountReason, PlannedCount};
pub use estimates::Planner;
pub use history::{History, PastSale};
pub use past_stock::{LateCounts, PastRow, PastStock};
pub use replenishment::{Cover, Position, Suggestion, allocate};
pub use safety_stock::{Buffer, DEFAULT_MAX_WITHHELD, DEFAULT_RISK, RiskPolicy, Withheld};
