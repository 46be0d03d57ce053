//! The `holdfast` command.

pub mod admin;
pub mod arguments;
pub mod commands;
pub mod dev;
pub mod endpoints;
pub mod files;
pub mod long_jobs;
pub mod pipes;
pub mod planning;
pub mod retail;
pub mod support;
