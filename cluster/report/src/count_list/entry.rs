//! The part of a movement that the list needs. The node journals these by store.

use holdfast_model::{Cause, ItemId, Movement, MovementKind, ReasonCode, ReceiptKind, Reporter};
use serde::{Deserialize, Serialize};

use super::clock::{Minute, minute_of};
use crate::day::occurred;

/// The reason of a count that was made from the list.
pub const LIST_REASON: &str = "count list";

/// A change of the books that a person may have got wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum BookingKind {
    Opening,
    Receipt {
        is_announced: bool,
        reporter: Option<Reporter>,
    },
    /// An adjustment that adds units.
    Addition,
    /// An announced delivery was closed without these units. The books stayed as they were.
    Shortfall,
    Count {
        is_from_list: bool,
    },
    /// Another system restated the books.
    Import,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    Sale {
        is_order: bool,
    },
    Booking(BookingKind, u64),
    /// The booking with this sequence number never happened.
    Reversal(u64),
    /// A late change explains part of the last count's difference.
    Late,
    ShortPick,
    /// The row has taken over another's stock.
    Merge,
}

/// One movement, as evidence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub(super) item: ItemId,
    pub(super) at: Minute,
    pub(super) change: Change,
    pub(super) qty: i64,
    /// The balance afterwards.
    pub(super) on_hand: i64,
}

impl Entry {
    /// `None` for a movement that says nothing about the shelf, such as a reservation.
    #[must_use]
    pub fn of(movement: &Movement) -> Option<Self> {
        Some(Self {
            change: change_of(movement)?,
            item: movement.item.clone(),
            at: minute_of(occurred(movement)),
            qty: movement.qty,
            on_hand: movement.on_hand(),
        })
    }
}

fn change_of(movement: &Movement) -> Option<Change> {
    use MovementKind as Kind;
    let booking = |kind| Some(Change::Booking(kind, movement.seq.0));
    let is_import = || movement.tagged().is_some_and(|it| it.book_entry);
    match movement.kind {
        Kind::Sold if movement.is_of_negative_balance() => None,
        Kind::Sold | Kind::Confirmed => Some(Change::Sale { is_order: movement.kind == Kind::Confirmed }),
        Kind::Created => booking(BookingKind::Opening),
        Kind::Received if movement.fact().is_some_and(|it| it.receipt_kind == Some(ReceiptKind::Return)) => {
            None
        }
        Kind::Received | Kind::TransferIn => booking(BookingKind::Receipt {
            is_announced: matches!(movement.cause, Cause::Transfer { .. }),
            reporter: movement.reporter(),
        }),
        Kind::Adjusted if movement.reason_code() == Some(ReasonCode::Merged) => Some(Change::Merge),
        Kind::Adjusted if movement.tagged().is_some_and(|it| it.run.is_some()) => {
            booking(BookingKind::Import)
        }
        Kind::Adjusted if movement.qty > 0 => booking(BookingKind::Addition),
        Kind::Shortfall if movement.qty > 0 => booking(BookingKind::Shortfall),
        Kind::Counted if movement.is_already_counted_correction() => Some(Change::Late),
        Kind::Counted if is_superseded(movement) => None,
        Kind::Counted if is_import() => booking(BookingKind::Import).filter(|_| movement.qty != 0),
        Kind::Counted => booking(BookingKind::Count {
            is_from_list: movement.reason.as_ref().is_some_and(|reason| reason.as_str() == LIST_REASON),
        }),
        Kind::Reversed => {
            let reversal =
                movement.reversal().filter(|it| !matches!(it.kind, Kind::Sold | Kind::Confirmed))?;
            Some(Change::Reversal(reversal.of.0))
        }
        Kind::Released => {
            let code = ReasonCode::of_reason(movement.reason.as_ref()?.as_str());
            matches!(code, Some(ReasonCode::ShortPick | ReasonCode::Substitute)).then_some(Change::ShortPick)
        }
        _ => None,
    }
}

fn is_superseded(movement: &Movement) -> bool {
    movement.tagged().and_then(|it| it.count).is_some_and(|count| count.is_superseded)
}
