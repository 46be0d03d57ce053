//! The order service forwards order requests to the cluster, processes the refunds that are due, and reroutes orders.
//!
//! The service is stateless. An order and its hold change atomically in the replicated state, so a crash leaves nothing half
//! done, and concurrent instances cannot make conflicting decisions.

mod app;
mod config;
mod metrics;
mod refund_message;
mod refunds;
mod relay;
mod rerouting;
mod routes;
mod run;

pub use config::{Config, LatePayments, RefundSettings};
pub use run::run;
