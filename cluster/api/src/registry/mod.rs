//! Webhook subscriptions and dead letters.

mod bodies;
mod groups;
mod hidden_costs;
mod post_url;
pub(crate) mod routes;
#[cfg(feature = "openapi")]
pub(crate) mod webhooks;
pub(crate) mod writes;

pub use bodies::*;
pub use groups::*;
pub use post_url::*;
