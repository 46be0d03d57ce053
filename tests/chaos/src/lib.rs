//! The chaos harness: it runs a cluster of real `holdfast-node` processes under faults, records every request and response in a
//! history, and checks that history.
//!
//! `wire` and `web` talk to the nodes, and `clients` and `consumer` generate the workload. `site` and `namespaces` run the
//! cluster and its network, and `faults` and `damage` inject the faults. `check` sees only the history and the ledger, so it can be
//! rerun on the files of a failed round. `probes` adds light traffic through the SDK, the order service and the sync service,
//! bots on a launch, and lots that the leader must block. `deferred` adds deferred orders, blocks, store-scoped clients and a web shop
//! with its payment provider.
//! `agents` adds store agents, with tills and faults of their own.
//! `conditions` draws the slow disks, slow links and wrong clocks of a whole round, and `doctor` checks that faults are diagnosed.

mod agents;
mod archive;
mod auth;
pub mod check;
mod clients;
mod conditions;
pub mod consumer;
mod damage;
pub mod deferred;
pub mod disk;
mod doctor;
mod faults;
pub mod history;
mod kills;
mod namespaces;
pub mod op;
mod probes;
mod round;
pub mod shelf;
mod site;
mod tally;
mod web;
pub mod wire;
mod write;

pub use check::CountsByKind;
pub use conditions::{Conditions, NodeConditions};
pub use doctor::drills::diagnose;
pub use faults::{Fault, FaultCounts};
pub use round::{HISTORY, LEDGER, Outcome, Plan, recheck, run};
pub use site::Environment;
pub use tally::{Load, Tally};
pub use web::ApiClient;
