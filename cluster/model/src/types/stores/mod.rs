//! What stores report, and the catalog by which they name goods.

pub mod agent_report;
pub mod agreement;
pub mod catalog;
pub mod costs;
pub mod fact;
pub mod heartbeat;
pub mod item_patch;
pub mod launch;
mod legacy_letter;
pub mod letter;
pub mod lot;
pub mod merge;
pub mod period;
pub mod record;
pub mod reporter;
pub mod stocktake;
pub mod store_event;
