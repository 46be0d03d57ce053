//! The `holdfast` command.

pub mod arguments;
pub mod attention_lists;
pub mod catalog;
pub mod commands;
pub mod dead_letters;
pub mod deferred_replay;
pub mod destructive;
pub mod dev;
pub mod endpoints;
pub mod enrolment;
pub mod export_columns;
pub mod fulfillment;
pub mod import_absent;
pub mod import_catalog;
pub mod import_export;
pub mod import_items;
pub mod long_jobs;
pub mod model_version;
pub mod order_progress;
pub mod pipes;
pub mod planning;
pub mod silent_stores;
pub mod stocktakes;
pub mod support;
pub mod undo;
pub mod webhooks;
