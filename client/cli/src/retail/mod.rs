//! The subcommands on stock, holds, orders, transfers, stocktakes and webhooks, and the arguments that they share.

pub mod availability;
pub mod batch;
pub mod blocks;
pub mod catalog;
pub mod dead_letters;
pub mod groups;
pub mod holds;
pub mod line_args;
mod merge;
pub mod movements;
pub mod occurred;
pub mod order_list;
pub mod order_money;
pub mod order_output;
pub mod orders;
pub mod paging;
pub mod row_args;
pub mod sku;
pub mod sourcing;
pub mod stocktakes;
pub mod store_status;
pub mod stores;
pub mod subscriptions;
pub mod transfers;
pub mod watch;
