//! Booking, sourcing and listing stock.

pub mod late_facts;
pub mod lists;
pub mod merges;
pub mod sourcing;
pub mod worklists;
