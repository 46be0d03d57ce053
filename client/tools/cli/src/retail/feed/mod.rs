//! The subcommands that deliver the change feed, to a terminal or to webhooks.

pub mod subscriptions;
pub mod watch;
