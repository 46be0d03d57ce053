//! The rules for stock rows.

mod agreements;
pub mod facts;
mod future_counts;
mod lifecycle;
mod repair;
mod stock;
mod store_records;
