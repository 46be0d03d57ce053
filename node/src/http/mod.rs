//! The node's HTTP API. `routes` holds the handlers, and the other modules hold what the handlers share: their state
//! ([`App`]), the read path, the write path and forwarding to the leader. Those modules do not import `routes`.

mod admin;
mod app;
mod body_budgets;
mod count_lookup;
mod dead_letter_share;
mod forward;
mod guards;
mod idempotency;
pub(crate) mod limit_metrics;
mod metrics;
mod paging;
mod read_path;
mod reply;
pub mod routes;
mod unicode_ids;
mod withheld;
mod write_path;

pub use app::App;
