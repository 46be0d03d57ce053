//! The store agent. It runs in one store, acknowledges the tills' events once they are on its disk, delivers them to the cluster, and
//! answers stock look-ups from a local view. It makes no promises and never refuses a sale.
//!
//! | module | job |
//! |---|---|
//! | `routes` | the HTTP API for tills |
//! | `write_back` | gives the store's own system its current balances |
//! | `sources` | polls the tills' folders and databases, and remembers how far it has read |
//! | `link` | everything that talks to the cluster: delivery, heartbeats, the feed and the catalog |
//! | `intake` | corrects an event's time and stores it |
//! | `status` | what `GET /status` and `GET /metrics` report |
//! | `app` | the state that the modules above share |
//! | `config` | the settings |
//! | `enrolment` | redeems a one-time code for the store's key |
//! | `till_keys` | the keys that tills may present |
//! | `tills` | reads rows from the tills' files and databases, and maps them to events |
//! | `storage` | the outbox, and the view that is derived from it and from the feed |
//!
//! Each module uses only those below it.

mod app;
mod clock;
mod config;
mod enrolment;
mod hours;
mod input;
mod intake;
mod link;
mod metrics;
mod routes;
mod run;
mod sources;
mod status;
mod storage;
#[cfg(test)]
mod tests;
mod till_keys;
mod tills;
mod write_back;

pub use config::{Config, Invocation};
pub use link::{BatchSize, is_backlog};
pub use run::{run, run_command, run_setup};
