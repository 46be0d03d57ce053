//! The deferred-order workload: orders that are fulfilled some time after payment, and stock blocks, which withhold units from sale.
//! The administrator (head office) and two stores with store-scoped API keys work on them concurrently.
//!
//! An API key lists its stores, so this workload cannot use the main workload's shelves, each of which has new stores. It works on
//! *groups* of four rows instead: two items in each of two fixed stores. Every request leaves its ID in the ledger, so
//! `check::deferred` reads the order of the requests from the ledger and needs no linearizability search.
//!
//! `shop` adds orders in a third store, whose requests leave everything to the defaults.

mod clients;
mod model;
mod request;
pub mod shop;
pub mod wire;

pub(crate) use clients::UNIT_PRICE;
pub use clients::{DeferredClients, Workload};
pub use model::{Decision, Group};
pub use request::{Action, Attempt, Caller, FIRST_ID, RefundTerms, Request, Response, STORES, Units};
