//! Orders, from checkout to return.

mod requests;
mod responses;
pub(crate) mod routes;

pub use requests::*;
pub use responses::*;
