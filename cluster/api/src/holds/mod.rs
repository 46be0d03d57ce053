//! Holds, carts and blocks.

mod requests;
mod responses;
pub(crate) mod routes;

pub use requests::*;
pub use responses::*;
