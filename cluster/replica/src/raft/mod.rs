//! Consensus: drives openraft with proposals and linearizable reads, applies committed entries, and serves peers' RPCs.

mod admission;
pub mod archive_indexer;
pub mod archive_lookup;
pub mod clock;
pub mod compaction;
pub mod consistency_check;
pub mod election_backoff;
pub mod forks;
pub mod gap_repair;
mod node;
pub mod peer_monitor;
pub mod peer_service;
pub mod proposal_queue;
pub mod proposer;
pub mod read_index;
pub mod retention;
pub mod state_machine;
mod unlogged;
pub mod versions;

pub use self::node::{LEADER_POLL, RaftNode};
