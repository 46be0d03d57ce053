//! What a cluster keeps of its past: the archive, retention and the audit.

pub mod agreements;
pub mod archive;
pub mod audit;
pub mod restarts;
pub mod retention;
