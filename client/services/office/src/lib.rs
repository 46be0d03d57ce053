//! The back office: web pages for head office, and the server behind them. `holdfast office` runs it.
//!
//! The server stores no data and has no credentials of its own. A viewer's key or token stays in the browser and comes with every
//! request, so the cluster decides what each viewer may do. Any number of instances can run side by side.

mod app;
mod assets;
mod config;
mod jobs;
mod relay;
mod run;
mod sign_in;

pub use config::{Cluster, Settings};
pub use run::run;
pub use sign_in::link::link_file;
