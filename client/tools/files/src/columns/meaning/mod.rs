//! The one classifier of the columns that change what a line means, for stock files, count sheets, sales logs, lists of transfers
//! and tills' exports.
//!
//! A column's name gives it a [`Role`]. A [`Survey`] of the lines then shows whether leaving the column unread would change the
//! result, which is a [`Doubt`]. A reader refuses a file in doubt until the column is used, or dismissed by a [`Selection`].

mod dates;
pub(super) mod review;
mod roles;
mod selection;
mod states;
mod survey;

pub(super) use self::dates::split_date;
pub use self::dates::{possible_dates, proves_order, with_iso_date};
pub(crate) use self::roles::lot_subject;
pub use self::roles::{FileKind, Role};
pub(super) use self::selection::Filter;
pub use self::selection::Selection;
pub use self::states::LineState;
pub use self::survey::{Doubt, Finding, Survey, SurveyedLine};
