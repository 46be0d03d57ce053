//! The typed methods of `Client`, one file for each resource.

pub mod archive;
pub mod availability;
pub mod batch;
pub mod calls;
pub mod carts;
pub mod fulfillment;
pub mod goods;
pub mod queries;
pub mod relay;
pub mod scoped_hold;
pub mod supply;
pub mod sync_service;
