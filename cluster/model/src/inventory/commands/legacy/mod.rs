//! Superseded rules. Log entries replay under the model version that they were logged with, so the results of these rules must not
//! change, even where they are wrong. A current rule chooses its predecessor here once, at its top.

pub mod cancellation;
pub mod settled_parts;
