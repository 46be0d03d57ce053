//! Outbound webhooks, for the sync service's stock messages and the order service's refunds: which destinations are allowed,
//! how requests reach them, and how long a receiver asks the sender to wait.

mod client;
mod egress;
mod guard;
mod hosts;
mod retry_after;

pub use client::{WebhookClient, describe_error};
pub use egress::Egress;
pub use retry_after::retry_after;
