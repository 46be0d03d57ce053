//! Replays dead letters.

pub mod replay;
pub mod requeued;
