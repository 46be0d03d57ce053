//! The `holdfast` command.

pub mod arguments;
pub mod catalog;
pub mod commands;
pub mod deferred_replay;
pub mod destructive;
pub mod dev;
pub mod endpoints;
pub mod fulfillment;
pub mod import_catalog;
pub mod import_export;
pub mod order_progress;
pub mod pipes;
pub mod silent_stores;
pub mod support;
pub mod webhooks;
