//! The compatibility tests and the core end-to-end tests. They are part of the default test command, so they may need only
//! the five Holdfast programs and standard Unix tools.

mod agent;
mod api;
mod compatibility;
mod failures;
mod operations;
mod order;
mod sync;
