//! How clients' connections are taken, by the node and by the services: so many, each for so long, and for so much memory.
//! Whoever holds on to one, sends without end, never reads or asks all the time costs a known amount, and keeps nobody else from
//! being served.
//!
//! It knows nothing of what is served, and no bound is anywhere but in `limits`.

mod answers;
mod arrival;
pub mod body;
mod converse;
mod descriptors;
mod door;
mod fallback;
#[cfg(test)]
mod fuzz;
mod limits;
mod pace;
mod plain;
pub mod query;
pub mod response;
mod room;
mod stall;
mod turned_away;

pub use arrival::Delayed;
pub use descriptors::{RESERVED_DESCRIPTORS, connections_within_reach};
pub use door::{listen, serve};
pub use fallback::with_problems;
pub use limits::{
    ANSWERS_BYTES, BODIES_BYTES, DEFAULT_CONNECTIONS, Limits, MAX_CONNECTIONS, MAX_HEAD_BYTES, STALL_TIMEOUT,
};
pub use pace::{Left, Pace};
pub use room::{Held, Room, Unread};
