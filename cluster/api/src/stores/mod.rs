//! Stores: their events and notices, their heartbeats, and whether they are silent.

mod bodies;
mod event;
mod notice;
pub(crate) mod routes;

pub use bodies::*;
pub use event::ReportedEvent;
