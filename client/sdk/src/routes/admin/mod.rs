//! The methods with which operators administer a cluster.

pub mod archive;
pub mod cluster;
pub mod enrolments;
pub mod health;
pub mod registry;
