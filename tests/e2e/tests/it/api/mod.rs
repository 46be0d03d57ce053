//! The HTTP API of a node, as a client without an SDK sees it.

pub mod admin_limits;
pub mod archive;
pub mod audit;
pub mod calls;
pub mod client_ids;
pub mod enrolments;
pub mod extreme_values;
pub mod feed;
pub mod feed_orders;
pub mod generated_ids;
pub mod heartbeats;
pub mod json_bodies;
pub mod late_facts;
pub mod lists;
mod merges;
pub mod quoted_keys;
pub mod registry;
pub mod retention;
pub mod shop_floor;
pub mod sourcing;
pub mod stocktakes;
pub mod store_copy;
pub mod unicode_ids;
pub mod worklists;
