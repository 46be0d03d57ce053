//! End-to-end tests with real processes.

mod agent;
mod api;
mod cli;
mod compatibility;
mod dashboard;
mod docs;
mod failures;
mod operations;
mod order;
mod security;
mod sync;
