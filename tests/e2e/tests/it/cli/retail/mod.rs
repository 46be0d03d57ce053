//! The commands for the catalog, stock and orders.

pub mod attention_lists;
pub mod catalog;
pub mod deferred_replay;
pub mod fulfillment;
pub mod head_office;
pub mod order_progress;
pub mod payments;
pub mod stocktakes;
