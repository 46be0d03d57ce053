//! The subcommands that generate load and check its outcome.

pub mod bench;
pub mod lag;
pub mod replay;
