//! Orders, from checkout to return.

mod filter;
mod money;
mod payments;
mod progress;
mod requests;
mod responses;
pub(crate) mod routes;
pub(crate) mod writes;

pub use filter::*;
pub use money::*;
pub use payments::*;
pub use progress::*;
pub use requests::*;
pub use responses::*;
