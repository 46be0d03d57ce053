//! The node's HTTP API. `routes` holds the handlers, and the other modules hold what the handlers share: their state
//! ([`App`]), the read path, the write path and forwarding to the leader. Those modules do not import `routes`.

mod app;
mod count_lookup;
mod forward;
mod metrics;
mod read_path;
mod reply;
pub mod routes;
mod write_path;

pub use app::App;
