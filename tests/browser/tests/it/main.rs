//! End-to-end tests that need Chromium.

mod compatibility;
mod dashboard;
mod note_date;
mod office;
mod scanner;
mod screen_guard;
mod security;
