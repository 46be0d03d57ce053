//! Lots and expiry dates: what requests state, the figures that the node derives, and recalls.

mod requests;
mod responses;
pub(crate) mod routes;
pub(crate) mod writes;

pub use requests::*;
pub use responses::*;
