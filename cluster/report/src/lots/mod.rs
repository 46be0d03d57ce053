//! Derives each row's lots from the ledger.
//!
//! Most sales name no lot, so the units that are left of one are not known. A row has two figures for each lot instead. Say that 10
//! units of lot A arrive, then 10 of lot B, which expires later, and that a till then sells 12:
//!
//! | lot | likely | at most |
//! |---|---|---|
//! | A | 0 | 8 |
//! | B | 8 | 8 |
//!
//! *Likely* assumes that the earliest expiry left first. *At most* assumes nothing, so a recall blocks that many.
//!
//! A row keeps a *mark* for each movement that brought goods, shipped them or named a lot, in the order in which they occurred. A mark
//! has the stock on hand just before it, so the sales between two marks need no storage, and a late one only corrects the later marks.
//! Replaying the marks gives the row's [`Shelf`]. A shipment's *cargo* is the lots that it may have taken, and is copied to the marks
//! of its arrival whenever it changes. No figure therefore depends on the order in which reports arrive.
//!
//! | module | job |
//! |---|---|
//! | `shelf` | the figures of one row, and what each kind of movement does to them |
//! | `history` | a row's marks, and their replay |
//! | `marking` | which mark a movement makes, changes or withdraws |
//! | `book` | all rows, fed with the ledger's movements |
//! | `saving` | the book on disk, and in the ledger before a trim |
//! | `blocking` | the blocks that the leader must create or release |
//! | `lists` | the lists that people read |

mod blocking;
mod book;
mod history;
mod lists;
mod marking;
mod saving;
mod shelf;

pub use self::blocking::ItemRules;
pub use self::book::{LotBook, RowLots};
pub use self::lists::{Listing, stays};
pub use self::saving::{ROW_KEYS, Stay, stay_keys};
pub use self::shelf::{Portion, Shelf};

const DAY_MS: i64 = 86_400_000;

/// How late a report may be and still count as of its time, which is the default event window. A lot that is gone is remembered as
/// long, because a customer may bring it back.
const WINDOW_DAYS: i64 = 35;
