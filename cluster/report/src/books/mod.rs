//! The books: a store's stock at any past time, and its changes in a period by cause, as quantities and in money.
//!
//! A [`Poster`] turns each movement into *postings*, which say how many units an account has gained or lost, when, and why. A posting
//! never changes, and late news only adds others. Say that a shelf of 100 is counted as 90 on 3 January, and that a count of 90 for
//! 31 December arrives afterwards:
//!
//! | movement | postings |
//! |---|---|
//! | the count of 3 January | 10 lost on 3 January |
//! | the count of 31 December | 10 lost on 31 December, and −10 lost on 3 January |
//!
//! A balance is therefore the current one less the postings that follow it in time, whatever their order of arrival. That is also the
//! quantity which `export rows --at` computes from the ledger.
//!
//! Postings are kept by store and [`Block`] of time. A [`StoreFlow`] reads the blocks of its period whole, and each later one in its
//! [`Condensed`] form, which has about one posting for each item. So an old period costs little more than a recent one.

mod average;
mod blocks;
mod opening;
mod postings;
mod row_books;
mod store_flow;

pub use self::average::Averages;
pub use self::blocks::{Block, Condensed, PostingSource};
pub(crate) use self::postings::is_return;
pub use self::postings::{Poster, Posting};
pub use self::row_books::RowPeriod;
pub use self::store_flow::{PeriodQuery, StoreFlow, item_lines, store_period, valued_entry};
