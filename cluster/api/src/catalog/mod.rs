//! The catalog: names, barcodes and kits.

mod bodies;
pub(crate) mod routes;

pub use bodies::*;
