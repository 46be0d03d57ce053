//! End-to-end tests that need Chromium.

mod compatibility;
mod dashboard;
mod office;
mod scanner;
mod security;
