//! The rules for stock rows.

mod agreements;
pub mod facts;
pub mod future_counts;
pub mod lifecycle;
pub mod repair;
pub mod stock;
pub mod store_records;
