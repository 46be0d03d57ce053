//! The chain's time zone, and closing its books.

mod bodies;
pub(crate) mod routes;
pub(crate) mod writes;

pub use bodies::*;
