//! The handlers of the ledger: its records, the book entries that have no record, and the reports that sum it up.

mod agreements;
mod count_list;
mod item_orders;
mod lots;
mod movements;
mod periods;
mod report;
mod row_chain;
mod run_changes;
mod stock_reports;

use holdfast_http::Routes;

pub use self::item_orders::list as item_orders;
pub use self::movements::row_at;
use crate::http::App;

pub fn routes() -> Routes<App> {
    movements::routes()
        .merge(agreements::routes())
        .merge(run_changes::routes())
        .merge(count_list::routes())
        .merge(lots::routes())
        .merge(periods::routes())
        .merge(report::routes())
        .merge(stock_reports::routes())
}
