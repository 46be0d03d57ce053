//! Connects the shop to the state machine. [`Judge`] follows any committed log, and [`run`] plays whole days against the model.

mod checkout;
mod driver;
mod events;
mod judge;
mod names;
mod requests;
mod versions;
mod views;

pub use driver::{Findings, run, trace};
pub use judge::Judge;
pub use names::line;
