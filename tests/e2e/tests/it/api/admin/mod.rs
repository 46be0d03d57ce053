//! Administration: devices, subscriptions, dead letters and exhausted limits.

pub mod enrolments;
pub mod limits;
pub mod registry;
