//! Pairing books one act once, however many systems report it.
//!
//! When a customer collects an order, up to three *reporters* may say so: the staff's phone, the till and the shop's own system. Their
//! reports share no id, arrive in any order, and may each cover only a part of the goods. So an order or a transfer, here called a
//! *document*, keeps every report of its hand-overs, returns and receipts in a *file*, and what is booked is a function of that file.
//!
//! - A *hand-over* is goods leaving with an order. To *book* goods is to write their stock movements.
//! - A report's *share* is the units that no earlier report accounts for. Its other units are *paired* with earlier ones and not booked.
//! - The document *covers* as much of a share as it has units for. The rest is booked as a *plain* movement, without the document.
//! - A report is *stated* if the request named its reporter, and *dated* if it said when the act occurred.
//! - To *reconcile* a document is to recompute all shares, and to rebook the reports whose shares have changed.
//!
//! # Example
//!
//! An order has five mugs in Leeds. Staff hand over three, and forget to scan the other two. The customer takes a sixth from the shelf,
//! and the till rings up all six under the order's number. Half an hour later the shop marks the order as fulfilled. Each reporter
//! names itself, so together they stand for the largest of their totals:
//!
//! | occurred | reporter | reported | largest total so far | share | covered by the order | plain sale |
//! |---|---|---|---|---|---|---|
//! | 10:00 | staff | 3 | 3 | 3 | 3 | 0 |
//! | 10:02 | till | 6 | 6 | 3 | 2 | 1 |
//! | 10:30 | shop | 5 | 6 | 0 | 0 | 0 |
//!
//! Fourteen mugs were reported, and six leave the books: five with the order, and one as a plain sale.
//!
//! The reports count in the order in which they occurred. If the till's arrives first, its share is 6, of which the order covers 5.
//! When the staff's arrives, the till's booking is reversed and both are booked as in the table. A void only takes a report out of
//! the file: without the till's, the staff keep their 3 and the shop's share becomes 2. `shares/tests.rs` runs this example.
//!
//! # The steps
//!
//! | step | modules | job |
//! |---|---|---|
//! | file | [`events`], [`requests`], [`retraction`], [`waiting`] | add a report to the document's [`mod@file`], or remove one |
//! | decide | [`shares`] | compute every report's share, without reading the state |
//! | book | [`booking`] | reverse and book again each report whose share has changed |
//! | notify | [`notices`], [`doubts`] | raise a notice where the reports may not describe the same goods |
//!
//! Receipts that cannot be paired all stay booked. If they were one delivery, a count corrects the row.

pub mod booking;
mod condensed;
mod doubts;
pub mod events;
pub mod file;
pub mod fulfil;
pub mod notices;
pub mod receive;
mod references;
mod requests;
mod retraction;
mod shares;
pub mod take_back;
mod totals;
mod waiting;
