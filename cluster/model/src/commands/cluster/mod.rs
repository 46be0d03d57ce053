//! The commands that administer the cluster. None of them moves stock.

pub mod begin_batch;
pub mod configure;
pub mod raise_model_version;
pub mod tick;
pub mod trim_archive;
pub mod trim_ledger;
