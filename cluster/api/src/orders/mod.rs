//! Orders, from checkout to return.

mod progress;
mod requests;
mod responses;
pub(crate) mod routes;

pub use progress::*;
pub use requests::*;
pub use responses::*;
