//! The deferred workload: deferred orders and stock blocks, on which head office and two stores with scoped API keys work
//! concurrently.
//!
//! An API key names its stores, so this workload cannot use the shelves, each of which has stores of its own. It works on *groups* of
//! four rows instead: two items in each of two fixed stores. Every request leaves its id in the ledger, so `check::deferred` takes
//! the order of the requests from there and needs no search.

mod clients;
mod model;
mod request;
pub mod wire;

pub(crate) use clients::DeferredClients;
pub use model::{Decision, Group};
pub use request::{Action, Attempt, Caller, FIRST_ID, RefundTerms, Request, Response, STORES, Units};
