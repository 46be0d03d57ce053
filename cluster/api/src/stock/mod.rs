//! Stock rows, availability and groups of stores.

mod availability;
mod facts;
mod requests;
mod responses;
pub(crate) mod routes;
pub(crate) mod writes;

pub use availability::*;
pub use facts::*;
pub use requests::*;
pub use responses::*;
