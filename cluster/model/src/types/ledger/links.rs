//! What a movement says about its place among the others, so that no reader has to infer that from its neighbours.

use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::{CountTime, Description, Movement, MovementKind, Reporter, RunId, Seq, StoreId};

tagged! {
    /// The fields of a movement from model version 8 on.
    pub struct TaggedMovement {
        /// The first record of the same command. It is unset on that record, and on movements that only reserve or release.
        1 => pub first_seq: Option<Seq>,
        /// The movement that this one reverses or cancels. In a merge, it is the one that emptied the old row.
        2 => pub corrects: Option<Seq>,
        /// Why Holdfast booked the movement.
        3 => pub reason_code: Option<ReasonCode>,
        /// The import or the stocktake that booked it.
        4 => pub run: Option<RunId>,
        /// Whether a count only restates the books, or a merge has kept its target's balance.
        5 => pub book_entry: bool,
        /// What a count said.
        6 => pub count: Option<StatedCount>,
        /// Whether this is the last movement of a fact about a kit. It stands for all of them in a reversal.
        7 => pub ends_kit: bool,
        /// The destination of a transfer of blocked goods, which are never incoming.
        8 => pub blocked_to: Option<StoreId>,
        /// For the creation of a renamed item's row, the movement of the old row after which it continues that history.
        9 => pub continues: Option<Seq>,
        /// Whether a reversal's original is on a row that was merged into this one. Its units are part of `adjusted` here.
        10 => pub corrects_merged_row: bool,
        /// The row's ranking buffer after the movement.
        11 => pub ranking_buffer: u64,
        /// For a book entry that agreed with the records and got its movement only later, when it occurred. It has no `count`.
        12 => pub agreed: Option<CountTime>,
        /// Whether a store's adjustment event has booked the movement. It corrects the books, so it is no loss.
        13 => pub corrects_books: bool,
        /// Whether the row's item is under a stop-sale after the movement.
        14 => pub sale_stopped: bool,
        /// Takes the place of `reason_code` for a code that release 0.4 cannot decode.
        15 => pub(crate) later_reason_code: Option<ReasonCode>,
        /// How far a book entry was below 0. Its `count` then has 0.
        16 => pub deficit: u64,
        /// The name that the person at the actor's device gave.
        20 => pub staff: Option<Description>,
        /// The row's sellable quantity after the movement, if that differs from its available one.
        21 => pub sellable: Option<i64>,
        /// Who reported the goods, if the report said so.
        22 => pub reporter: Option<Reporter>,
        /// The invoice cost of a receipt.
        23 => pub cost: Option<crate::Cost>,
        /// Whether a receipt is the excess of a transfer between stores, which nobody has bought.
        24 => pub is_excess: bool,
        /// The units in transit from another store that a merge has moved to this row.
        25 => pub merged_in_transit: u64,
        /// The lots that the request has named.
        26 => pub lots: Option<Box<crate::LotNote>>,
    }
}

/// Why Holdfast booked a movement. Programs read this, and people the reason.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ReasonCode {
    /// It cancels a late change that the row's latest count includes.
    AlreadyCounted,
    /// Committed units left the store.
    HandOver,
    /// It takes back a provisional booking, which the same command books again on its document.
    Matched,
    /// A store voided its event.
    Voided,
    /// A store threw the units away.
    Waste,
    /// A stocktake was posted.
    Stocktake,
    /// The lines of a cart or an order were replaced.
    LinesReplaced,
    /// An order moved to another store.
    Rerouted,
    /// It repairs a fault of an older model version.
    Repair,
    /// One item was merged into another. No goods moved.
    Merged,
    /// A picker did not find the units.
    ShortPick,
    /// A picker took another item.
    Substitute,
    /// Staff counted one item.
    ShelfCount,
    /// The units were damaged in the store.
    Damaged,
    /// The units arrived damaged.
    DamagedOnDelivery,
    /// A customer returned the units damaged.
    ReturnedDamaged,
    /// The units are past their date.
    OutOfDate,
    /// The store used the units itself.
    StoreUse,
    /// The units were missing from a delivery.
    DidNotArrive,
    /// Staff undid their entry.
    Mistake,
    /// A picker counted what was left after a pick.
    PickCheck,
    /// Staff found a shelf empty, and counted the rest of the store.
    EmptyShelf,
    /// The units went back to their supplier. They are no loss.
    SupplierReturn,
    /// The item must not be sold from now on.
    SaleStopped,
    /// The item's stop-sale has ended.
    SaleResumed,
    /// The movement's store takes carts and orders again. Like the next two codes, it concerns every row of the store.
    StoreOpened,
    /// The store takes no new carts or orders for now.
    StorePaused,
    /// The store has closed.
    StoreClosed,
    /// The units are reserved for a requested transfer, or are no longer.
    TransferRequest,
    /// Another system's books were below 0. No goods moved.
    NegativeBalance,
}

/// The reason of the sale with which an import books a negative balance below model version 9. Readers find such sales by it.
pub const NEGATIVE_BALANCE: &str = "import: negative balance";

/// The reason of an adjustment, a write-off or waste whose units went back to their supplier. A colon and more text may follow.
pub const SUPPLIER_RETURN: &str = "supplier return";

impl ReasonCode {
    /// The code that a caller's reason stands for. The store view sends these phrases in every language, and older ledgers have them.
    #[must_use]
    pub fn of_reason(reason: &str) -> Option<Self> {
        let starts_with =
            |start: &str| reason.get(..start.len()).is_some_and(|found| found.eq_ignore_ascii_case(start));
        Some(match reason {
            "shelf count" => Self::ShelfCount,
            "pick check" => Self::PickCheck,
            "empty shelf" => Self::EmptyShelf,
            "Damaged" => Self::Damaged,
            "Damaged on delivery" => Self::DamagedOnDelivery,
            "Returned damaged" => Self::ReturnedDamaged,
            "Out of date" => Self::OutOfDate,
            "Store use" => Self::StoreUse,
            "did not arrive" => Self::DidNotArrive,
            "entered by mistake" => Self::Mistake,
            NEGATIVE_BALANCE => Self::NegativeBalance,
            _ if starts_with("waste: ") => Self::Waste,
            _ if starts_with(SUPPLIER_RETURN)
                && matches!(reason.as_bytes().get(SUPPLIER_RETURN.len()), None | Some(b':')) =>
            {
                Self::SupplierReturn
            }
            _ if starts_with("short pick") => Self::ShortPick,
            _ if starts_with("substitute") => Self::Substitute,
            _ => return None,
        })
    }

    /// The name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::AlreadyCounted => "ALREADY_COUNTED",
            Self::HandOver => "HAND_OVER",
            Self::Matched => "MATCHED",
            Self::Voided => "VOIDED",
            Self::Waste => "WASTE",
            Self::Stocktake => "STOCKTAKE",
            Self::LinesReplaced => "LINES_REPLACED",
            Self::Rerouted => "REROUTED",
            Self::Repair => "REPAIR",
            Self::Merged => "MERGED",
            Self::ShortPick => "SHORT_PICK",
            Self::Substitute => "SUBSTITUTE",
            Self::ShelfCount => "SHELF_COUNT",
            Self::Damaged => "DAMAGED",
            Self::DamagedOnDelivery => "DAMAGED_ON_DELIVERY",
            Self::ReturnedDamaged => "RETURNED_DAMAGED",
            Self::OutOfDate => "OUT_OF_DATE",
            Self::StoreUse => "STORE_USE",
            Self::DidNotArrive => "DID_NOT_ARRIVE",
            Self::Mistake => "MISTAKE",
            Self::PickCheck => "PICK_CHECK",
            Self::EmptyShelf => "EMPTY_SHELF",
            Self::SupplierReturn => "SUPPLIER_RETURN",
            Self::SaleStopped => "SALE_STOPPED",
            Self::SaleResumed => "SALE_RESUMED",
            Self::StoreOpened => "STORE_OPENED",
            Self::StorePaused => "STORE_PAUSED",
            Self::StoreClosed => "STORE_CLOSED",
            Self::TransferRequest => "TRANSFER_REQUEST",
            Self::NegativeBalance => "NEGATIVE_BALANCE",
        }
    }
}

impl TaggedMovement {
    /// Stores `code`. Codes after `EmptyShelf` go into a field of their own, which older readers skip instead of failing to decode it.
    pub(crate) const fn set_reason_code(&mut self, code: ReasonCode) {
        if code as u8 > ReasonCode::EmptyShelf as u8 {
            self.later_reason_code = Some(code);
        } else {
            self.reason_code = Some(code);
        }
    }
}

/// A count as it was stated. It takes effect again if every later count of its row is withdrawn.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StatedCount {
    /// The units that were counted.
    pub counted: u64,
    /// When they were counted.
    pub time: CountTime,
    /// Whether the row had a later count already, so that this one changed nothing.
    pub is_superseded: bool,
}

impl Movement {
    /// The fields from model version 8 on, if any is set.
    #[must_use]
    pub fn tagged(&self) -> Option<&TaggedMovement> {
        self.detail.as_ref()?.tagged.as_deref()
    }

    /// The fields from model version 8 on, for setting one.
    pub fn tagged_mut(&mut self) -> &mut TaggedMovement {
        self.detail.get_or_insert_default().tagged.get_or_insert_default()
    }

    /// Why Holdfast booked the movement, from model version 8 on.
    #[must_use]
    pub fn reason_code(&self) -> Option<ReasonCode> {
        let tagged = self.tagged()?;
        tagged.reason_code.or(tagged.later_reason_code)
    }

    /// Who reported the goods, if the report said so, from model version 10 on.
    #[must_use]
    pub fn reporter(&self) -> Option<Reporter> {
        self.tagged()?.reporter
    }

    /// What the movement records about lots, from model version 11 on.
    #[must_use]
    pub fn lot_note(&self) -> Option<&crate::LotNote> {
        self.tagged()?.lots.as_deref()
    }

    /// Whether the units left for their supplier.
    #[must_use]
    pub fn is_supplier_return(&self) -> bool {
        let stated = || ReasonCode::of_reason(self.reason.as_ref()?.as_str());
        matches!(self.kind, MovementKind::Adjusted | MovementKind::WrittenOff)
            && self.goods_moved() < 0
            && stated() == Some(ReasonCode::SupplierReturn)
    }

    /// How far below 0 the imported balance was, for a book entry that counted the row as 0. It is 0 for any other movement.
    #[must_use]
    pub fn deficit(&self) -> u64 {
        self.tagged().map_or(0, |tagged| tagged.deficit)
    }

    /// Whether the movement comes from importing a negative balance: as a book entry with a deficit, or with the reason for that.
    #[must_use]
    pub fn is_of_negative_balance(&self) -> bool {
        self.deficit() > 0 || self.reason.as_ref().is_some_and(|reason| reason.as_str() == NEGATIVE_BALANCE)
    }

    /// The row's sellable quantity after the movement. It is unknown for a movement from before model version 10, so pass
    /// [`crate::Inventory::version_10_after`].
    #[must_use]
    pub fn sellable(&self, version_10_after: Option<Seq>) -> Option<i64> {
        let recorded = self.tagged().and_then(|tagged| tagged.sellable);
        // A movement records the sellable quantity only if it differs from the available one.
        (self.seq > version_10_after?).then(|| recorded.unwrap_or(self.available))
    }

    /// Whether the row's item is under a stop-sale after the movement.
    #[must_use]
    pub fn is_sale_stopped(&self) -> bool {
        self.tagged().is_some_and(|tagged| tagged.sale_stopped)
    }

    /// Whether this is a book entry that matched the row's balance. It does not belong to the command whose movements surround it.
    #[must_use]
    pub fn has_agreed(&self) -> bool {
        self.tagged().is_some_and(|tagged| tagged.agreed.is_some())
    }

    /// Whether this books the goods of a cancelled transfer back into the store that sent them.
    #[must_use]
    pub fn cancels_transfer(&self) -> bool {
        self.kind == MovementKind::TransferIn && self.destination().is_some_and(|to| *to != self.store)
    }

    /// The store that the movement's transfer is bound for.
    pub(crate) fn destination(&self) -> Option<&StoreId> {
        let incoming = self.detail.as_ref()?.incoming.as_ref();
        incoming.map(|incoming| &incoming.to).or_else(|| self.tagged()?.blocked_to.as_ref())
    }

    /// Whether the movement sold units that may still be on the shelf, as a confirm or an immediate order's payment does.
    pub(crate) fn is_sale_on_books(&self) -> bool {
        self.kind == MovementKind::Confirmed && self.reason_code() != Some(ReasonCode::HandOver)
    }
}
