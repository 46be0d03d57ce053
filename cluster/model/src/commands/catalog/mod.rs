//! The rules for the catalog, and for the kits and codes in other commands.

mod entries;
mod kits;
mod launches;
pub mod stop_sales;
