//! What `apply` and the read accessors return.

pub mod detail;
pub mod outcome;
pub mod refusal;
pub mod view;
