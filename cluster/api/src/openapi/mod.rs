//! Builds the OpenAPI 3.1 documents. Schemas are derived from the request and response types, so they cannot drift from them.
//!
//! This folder is the builder. Each resource declares its operations' parameters and error codes in its `routes.rs` and
//! `writes.rs`, and each service assembles its document from the resources that it serves.

mod answers;
mod builder;
mod document;
#[cfg(test)]
mod generator_tests;
mod normalize;
mod operation;
mod problem;
pub(crate) mod schema;
mod write_route;

pub use answers::{Live, Ready, RowAt, SnapshotTaken};
pub use builder::OperationBuilder;
pub use document::Document;
pub use schema::{MAX_DELTA, MAX_TOTAL, MAX_TTL_SECONDS, base64, optional_utc, signals, utc};

// Callers find the descriptions here, beside the builder.
pub use crate::documents::*;

/// The content type of most bodies.
pub(crate) const JSON: &str = "application/json";
