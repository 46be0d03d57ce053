//! The typed methods of `Client`, one file for each resource. `write` sends their writes.

pub mod admin;
pub mod agreements;
pub mod availability;
pub mod batch;
pub mod catalog;
pub mod holds;
pub mod ids;
pub mod lots;
pub mod orders;
pub mod queries;
pub mod relay;
pub mod scoped_hold;
pub mod stock;
pub mod stock_reports;
pub mod stocktakes;
pub mod stores;
pub mod sync_service;
pub mod transfers;
pub mod write;
