//! The arguments of the commands that `holdfast-engines` and `holdfast-dev` run, and their conversion to those crates' options.

pub mod backup;
pub mod bench;
pub mod checks;
pub mod dev;
pub mod export;
pub mod import;
pub mod lists;
pub mod plan;
pub mod replay;
pub mod undo;
