//! The subcommands on stock, holds, orders, transfers, stocktakes and webhooks, and the arguments that they share.

pub mod args;
pub mod batch;
pub mod catalog;
pub mod dead_letters;
pub mod feed;
pub mod holds;
pub mod lots;
pub mod orders;
pub mod periods;
pub mod report;
pub mod stock;
pub mod stocktakes;
pub mod stores;
