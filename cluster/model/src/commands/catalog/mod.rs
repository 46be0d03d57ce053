//! The rules for the catalog, and for the kits and codes in other commands.

pub mod delete;
pub mod end_launch;
mod entries;
mod kits;
pub mod put;
pub mod set_launch;
pub mod set_scale_labels;
pub mod set_stop_sale;
pub mod stopped_sales;
