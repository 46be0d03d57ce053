//! Stores: their records, their events and notices, their heartbeats, and whether they are silent.

mod agent;
mod bodies;
mod event;
mod notice;
mod record;
pub(crate) mod routes;
pub(crate) mod writes;

pub use agent::*;
pub use bodies::*;
pub use event::ReportedEvent;
pub(crate) use notice::NewNotice;
pub use record::*;
