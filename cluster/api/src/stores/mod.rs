//! Stores: their events and notices, their heartbeats, and whether they are silent.

mod agent;
mod bodies;
mod event;
mod notice;
pub(crate) mod routes;

pub use agent::*;
pub use bodies::*;
pub use event::ReportedEvent;
