//! The subcommands that read and move the stock of rows.

pub mod availability;
mod documents;
pub mod movements;
pub mod sku;
pub mod transfers;
