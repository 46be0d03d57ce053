//! Gets a request to a node: the connection pool, the choice of node, and coalescing. Nothing here retries.

pub mod attempt;
pub mod coalescer;
pub mod coalescing_queue;
pub mod discovery;
pub mod fast_path;
pub mod nodes;
pub mod pool;
