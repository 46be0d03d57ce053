//! Follows the cluster's feed into the view, and tells the rest of the service how far it has come.

pub mod follow;
pub mod pending;
pub mod progress;
pub mod source;
pub mod wakers;
