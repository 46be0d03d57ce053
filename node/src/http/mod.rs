//! The node's HTTP API. `routes` holds the handlers, and the other modules hold what the handlers share: their state
//! ([`App`]), the read path, the write path and forwarding to the leader. Those modules do not import `routes`.

mod app;
mod forward;
mod limit_metrics;
mod metrics;
mod paging;
mod read_path;
mod reply;
pub mod routes;
mod search;
mod store_metrics;
mod write;

pub use app::App;
pub(crate) use app::limits::LoadLimits;
pub(crate) use write::{block_lots, carry_lots, close_periods, post_stocktakes};
