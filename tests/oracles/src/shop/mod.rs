//! The shelf oracle: a simulated shop with three stores, which knows where its goods and its money really are.
//!
//! Everything that happens is an [`world::act::Act`]. A *requested* act takes effect if Holdfast accepts it. A *reported* act takes
//! effect at once, and the till, the staff and the shop's system tell of it later: in any order, twice, in parts, or by mistake.
//!
//! The checkout sets no option, so it gets the API's defaults. Its payment provider authorizes, captures, revokes and fails refunds, and
//! tells of that by webhook: late, twice and in any order.
//!
//! [`world`] has the goods and the checks, and [`traffic`] draws the acts of a day. Neither imports anything from Holdfast, and neither
//! has a rule about counts or about pairing reports. [`harness`] connects them to the state machine.
//!
//! A shelf or a document is compared after every entry, unless one of its reports is outstanding:
//!
//! - Stock: Balances, totals, availability and signals match the shelf. Promises that have lost their goods are flagged.
//! - Promises: No unit is promised twice, or from quarantine or a late delivery. Shelves go first, and a kit comes whole from one store.
//! - Checkout: No money is kept for units that Holdfast knew to be gone, and none is refunded while its units are there. The same
//!   holds for a checkout and a commit. No goods leave for money that is known to be revoked. What is abandoned expires.
//! - Trading: Nothing more is promised from a store that is not open, or of a stopped item, which no request hands over either.
//!   Requested goods stay on their shelf until they are shipped.
//! - Responses: A request is accepted if the goods, the money and the document allow it, and refused if they forbid it. A retry is
//!   replayed. No event is refused, and a report has a conflict only if its document can contradict it.
//! - Documents: Open, picked and waiting units match. If no reporter has told everything, the untold units stay open.
//! - Money: Buyers get what they are owed, once, although all orders use the same payment and refund ids. No refund exceeds the
//!   money that has arrived, follows a chargeback or stays stuck at the provider. None is due for goods that have left until a person
//!   releases it.
//! - Notices: An ordinary day raises none, except about a deposit whose order is never paid.
//!
//! The shop avoids what no reader of the reports could decide:
//!
//! - Without `reporter`, staff and the system telling of the same part of a line, or each of other parts of an order that loses units,
//!   or of a delivery with an excess.
//! - Two returns of one item, each of which has another reporter.
//! - A hand-over of open units within an hour of a return or of its replacement, which looks like an exchange.

pub mod harness;
pub mod situations;
pub mod traffic;
pub mod world;
