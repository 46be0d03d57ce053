//! Chaos with real processes: a cluster of `holdfast-node`s under faults, clients that write down all that they ask and
//! are told, and checks of what they wrote.
//!
//! `wire` and `web` speak to the nodes, `clients` and `consumer` are the load, `site`, `proxy` and `namespaces` the
//! cluster and its network, `faults` and `damage` what is done to it. `history` is the only thing that passes from there
//! to `check`, which can be run again on the files of a round that failed. `probes` adds light traffic through the SDK, the
//! order service and the sync service, and `deferred` adds deferred orders, blocks and store-scoped clients.

mod archive;
mod auth;
pub mod check;
mod clients;
pub mod consumer;
mod damage;
pub mod deferred;
pub mod disk;
mod faults;
pub mod history;
mod kills;
mod namespaces;
pub mod op;
mod probes;
mod proxy;
mod round;
pub mod shelf;
mod site;
mod tally;
mod web;
pub mod wire;
mod write;

pub use check::Kinds;
pub use faults::{Fault, Made};
pub use round::{HISTORY, LEDGER, Outcome, Plan, recheck, run};
pub use site::Ground;
pub use tally::{Load, Tally};
