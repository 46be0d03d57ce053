//! Cluster membership: bootstrap and join, changes by an operator, and forcing a new cluster after quorum loss.

pub mod bootstrap;
pub mod change;
mod discarded_entries;
pub mod discovery;
pub mod force_new_cluster;
pub mod handover;
