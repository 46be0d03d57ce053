//! The subcommands that inspect and administer a cluster and its sync service.

pub mod admin;
pub mod archive;
pub mod cert;
pub mod doctor;
pub mod enrolment;
pub mod key;
pub mod ledger;
pub mod ledger_extent;
mod members;
mod raise_plan;
pub mod setting_change;
pub mod setting_loss;
pub mod settings;
pub mod sink;
mod snapshot;
pub mod status;
pub mod top;
