//! The inventory service of one member: HTTP in front of a replica.
//!
//! It decides nothing about stock: it turns requests into commands, hands them to the replica or to the leader, and
//! turns what comes back into answers.

mod app;
mod archive;
mod auth;
mod command;
mod config;
mod count_lookup;
pub mod feed;
mod forward;
mod mutate;
mod numbers;
mod read;
mod reply;
mod routes;
mod run;
mod storage;

pub use app::{App, app};
pub use auth::{Auth, AuthSettings, TokenSettings};
pub use command::Command;
pub use config::{Config, Parsed, command_line};
pub use feed::FeedOptions;
pub use run::run;
pub use storage::Quota;

/// Inner parts of the feed, for benchmarks alone: no promise.
#[doc(hidden)]
pub mod feed_parts {
    pub use crate::feed::{Block, Filter, Format, Ring, Taken};
}
