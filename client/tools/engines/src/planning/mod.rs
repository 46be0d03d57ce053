//! `holdfast plan`: feeds the ledger to `holdfast-planner`, and shows or applies its plans.

mod cohorts;
mod count_lists;
mod counts;
mod documents;
mod input;
mod left_out;
mod listing;
mod ordered;
mod past_sales;
mod replenishment;
mod requests;
mod safety_stock;
mod spool;

pub use self::counts::CountsOptions;
pub use self::input::{DAY_SECONDS, Input};
pub use self::listing::Listing;
pub use self::past_sales::SalesOptions;
pub use self::replenishment::ReplenishmentOptions;
pub use self::safety_stock::SafetyStockOptions;
