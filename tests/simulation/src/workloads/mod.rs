//! The requests that clients send.

pub mod every_command;
pub mod storefront;
pub mod workload;
