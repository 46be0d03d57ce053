//! Stocktakes: their tallies, their lines and their posting.

mod requests;
mod responses;
pub(crate) mod routes;
pub(crate) mod writes;

pub use requests::*;
pub use responses::*;
