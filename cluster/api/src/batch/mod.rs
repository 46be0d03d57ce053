//! Batches: many commands in one request. Each command succeeds or fails independently, unless the batch is atomic.
//!
//! In JSON, a command is an object with its name in `op`, the ids of the row, hold, transfer or order that it targets, and the body
//! members of its own route: `{"op": "adjust", "storeId": "S1", "itemId": "A", "delta": -1, "reason": "broken"}`.

mod calls;
mod explained;
pub(crate) mod operations;
mod requests;
mod responses;
pub(crate) mod routes;

pub use calls::*;
pub use explained::*;
pub use requests::*;
pub use responses::*;
