//! The rules of every command, one file per family. `apply` calls [`Inventory::perform`] for each request that is not a duplicate,
//! and `expiry` at the start of each entry.
//!
//! `step`, `success`, `lines`, `content` and `dating` hold what the families share.

mod admin;
mod api_keys;
mod archive;
mod arrival_order;
mod block;
mod book;
mod cart;
mod catalog;
mod chargebacks;
mod dating;
mod edits;
mod expiry;
mod facts;
mod fulfillment;
mod groups;
mod guards;
mod heartbeats;
mod hold;
mod kits;
mod lines;
mod live_row;
mod op;
mod order;
mod order_lines;
mod payments;
mod perform;
mod picks;
mod preorders;
mod refunds;
mod registry;
mod reopening;
mod repair;
mod reserve;
mod retry;
mod returns;
mod reversal;
mod sourcing;
mod step;
mod stock;
mod stocktakes;
mod store_events;
mod success;
mod transfer;

pub use step::Step;
pub use success::Success;
