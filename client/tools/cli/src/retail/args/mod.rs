//! The arguments that several subcommands share.

pub mod checkout;
pub mod cost;
pub mod line_args;
pub mod lot;
pub mod occurred;
pub mod paging;
pub mod reporting;
pub mod row_args;
pub mod search;
pub mod sourcing;
