//! The rules for stock rows.

pub mod adjust;
pub mod agree;
pub mod create;
pub mod facts;
mod future_counts;
pub mod reactivate;
mod repair;
pub mod retire;
pub mod set_policy;
pub mod withdraw_agreement;
