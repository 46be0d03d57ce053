//! The ledger: its records, reversals and the change feed.

pub(crate) mod agreement;
pub(crate) mod count_list;
mod cursor;
mod feed;
mod movement;
mod record;
mod report;
mod requests;
pub(crate) mod routes;
mod run;
pub(crate) mod run_change;
mod stock_report;
mod store_copy;
pub mod ticket;
pub(crate) mod writes;

pub use agreement::{
    AgreedRow, AgreedRowPage, Agreement, AgreementList, AgreementResult, AgreementWithdrawal, BookEntries,
    BookEntry,
};
pub use count_list::{CountList, CountListReason, CountListResults, CountListRow, RankBy};
pub use cursor::*;
pub use feed::*;
pub use movement::*;
pub use record::*;
pub use report::*;
pub use requests::*;
pub use run::*;
pub use run_change::{RecordedValues, RowSettings, RunChange, RunChangePage};
pub use stock_report::*;
pub use store_copy::*;
