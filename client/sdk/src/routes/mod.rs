//! The typed methods of `Client`, one file for each resource. `write` sends their writes.

pub mod archive;
pub mod availability;
pub mod batch;
pub mod catalog;
pub mod cluster;
pub mod enrolments;
pub mod health;
pub mod holds;
pub mod ids;
pub mod orders;
pub mod queries;
pub mod registry;
pub mod relay;
pub mod scoped_hold;
pub mod stock;
pub mod stocktakes;
pub mod stores;
pub mod sync_service;
pub mod transfers;
pub mod write;
