//! Gets a request to a node: the connection pool, the choice of node, and coalescing. The retry loop is in `client`.

pub mod attempt;
pub mod backoff;
pub mod binary_batch;
pub mod cluster;
pub mod coalescer;
pub mod coalescing_queue;
pub mod endpoint;
pub mod exchange;
pub mod fast_path;
pub mod nodes;
pub mod pool;
pub mod survey;
pub mod url;
