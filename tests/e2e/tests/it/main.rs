//! End-to-end tests with real processes, beyond those in `tests/core`, `tests/browser` and `tests/brokers`.

mod agent;
mod api;
mod books;
mod cli;
mod docs;
mod failures;
mod office;
mod operations;
mod order;
mod security;
mod sync;
