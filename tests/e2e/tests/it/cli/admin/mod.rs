//! The commands that administer a cluster, its stores and its subscriptions.

pub mod dead_letters;
pub mod destructive;
pub mod enrolment;
pub mod membership;
pub mod model_version;
pub mod silent_stores;
pub mod webhooks;
