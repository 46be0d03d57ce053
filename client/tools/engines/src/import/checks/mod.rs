//! Looks for signs of a wrong or misread file before an import changes anything.

pub mod max_change;
pub mod new_stores;
pub mod renames;
