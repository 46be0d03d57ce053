//! Stock rows, availability and groups of stores.

mod availability;
mod labelled;
mod requests;
mod responses;
pub(crate) mod routes;

pub use availability::*;
pub use labelled::*;
pub use requests::*;
pub use responses::*;
