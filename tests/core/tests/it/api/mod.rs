//! The basics of a node's HTTP API.

mod atomic_batches;
mod basics;
mod fulfillment;
mod orders;
