//! Stores: their heartbeats, and whether they are silent.

mod bodies;
pub(crate) mod routes;

pub use bodies::*;
