//! The ways in which a browser gets a credential for the cluster, besides a key that somebody types.

pub mod link;
pub mod oidc;
