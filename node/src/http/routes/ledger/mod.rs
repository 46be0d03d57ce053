//! The handlers of the ledger: its records, the book entries that have no record, and the report that sums it up.

mod agreements;
mod movements;
mod report;

use holdfast_http::Routes;

pub use self::movements::row_at;
use crate::http::App;

pub fn routes() -> Routes<App> {
    movements::routes().merge(agreements::routes()).merge(report::routes())
}
