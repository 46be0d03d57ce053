//! The parts of rows, holds, transfers and movements that model versions 5 and 7 add.
//!
//! Earlier releases fixed the binary encoding of those types, so each keeps its additions in a `detail` field that its own
//! encoding omits. A ledger [`crate::Record`] and [`crate::encode_replies`] write a detail separately, and only if it is not empty.
//! The encoding of the details is fixed too, so it omits the fields of version 7 in the same way.

use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::types::stores::reporter::PackedReports;
use crate::{
    FactCause, HoldId, OrderId, Reason, Reference, Reported, Reversal, SignalBasis, Signals, StoreId,
    TaggedMovement, TransferId, UtcMillis,
};

/// The parts of a row's reserved quantity, its incoming stock and its low-stock level.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RowDetail {
    /// The part of the reserved quantity that paid orders have yet to fulfil.
    pub committed: u64,
    /// The part of the reserved quantity that is blocked.
    pub blocked: u64,
    /// The quantity in transit to the row, from other stores and from suppliers, capped at [`crate::MAX_TOTAL`].
    pub incoming: u64,
    /// The sellable quantity at or below which the row is low on stock.
    pub low_stock_at: Option<u64>,
    /// The promised units that rest on dated incoming stock.
    #[serde(skip)]
    pub preordered: u64,
    /// The quantity that the row's signals follow.
    #[serde(skip)]
    pub signal_basis: SignalBasis,
    /// The part of the safety stock that planning has added.
    #[serde(skip)]
    pub planned_buffer: u64,
    /// The units that sourcing treats as doubtful when it ranks stores. They stay sellable.
    #[serde(skip)]
    pub ranking_buffer: u64,
    /// Whether the item is under a stop-sale, so that nothing is sellable.
    #[serde(skip)]
    pub sale_stopped: bool,
}

/// Why a hold reserves its units.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum HoldKind {
    /// For a buyer who has not paid yet.
    #[default]
    Reservation,
    /// For a paid order with deferred fulfillment. The hold has no deadline.
    Committed,
    /// Because the units must not be sold. The hold has no deadline, and its `confirmed` units were written off.
    Block,
}

/// A hold's kind, and the reason of a block.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct HoldDetail {
    /// Why the hold reserves its units.
    pub kind: HoldKind,
    /// Why the units are blocked, such as "damaged". Only a block has a reason.
    pub reason: Option<Reason>,
}

/// Where a shipment comes from.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    /// Another store, whose stock the shipment takes.
    Store(StoreId),
    /// A supplier, with an optional name. The shipment is an *expected delivery*.
    Supplier(Option<Reference>),
}

/// A transfer's expected arrival, and its supplier if it is an expected delivery.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TransferDetail {
    /// Whether the goods come from a supplier. The transfer's source store is then meaningless, and equals its destination.
    pub is_delivery: bool,
    /// The supplier's name, if the caller gave one.
    pub supplier: Option<Reference>,
    /// When the goods are expected. Passing this time changes nothing.
    pub expected_at: Option<UtcMillis>,
    /// Set if the goods were shipped from a block.
    #[serde(skip)]
    pub blocked: Option<Box<BlockedGoods>>,
    /// The units that arrived beyond those shipped. The transfer's quantity and its received units both include them.
    #[serde(skip)]
    pub excess: u64,
    /// The fields from model version 8 on. Only a view has them here.
    #[serde(skip)]
    pub tagged: TaggedTransfer,
}

/// The fields that a transfer gains in model version 7: its blocked goods and its excess.
pub(crate) type TransferExtension = (Option<Box<BlockedGoods>>, u64);

impl TransferDetail {
    /// The fields that are encoded separately from the rest (blocked goods and excess units), or `None` if neither is set.
    pub(crate) fn extension(&self) -> Option<TransferExtension> {
        (self.blocked.is_some() || self.excess > 0).then(|| (self.blocked.clone(), self.excess))
    }

    pub(crate) fn with_extension(self, (blocked, excess): TransferExtension) -> Self {
        Self { blocked, excess, ..self }
    }
}

/// The goods of a transfer that travel blocked. They are not incoming, and arrive in a new block.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct BlockedGoods {
    /// The block that the goods were shipped from.
    pub from: HoldId,
    /// The reason of that block, which the new blocks repeat.
    pub reason: Reason,
    /// The block of the latest arrival. If the transfer was cancelled, it is in the source store.
    pub arrived_in: Option<HoldId>,
}

/// The units of one transfer that are in transit to a row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Incoming {
    /// The transfer or expected delivery.
    pub transfer: TransferId,
    /// The destination store.
    pub to: StoreId,
    /// The quantity that is still in transit.
    pub qty: u64,
    /// When the goods are expected, if the sender stated it.
    pub expected_at: Option<UtcMillis>,
}

/// The additional facts that a movement records from model version 5 on.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct MovementDetail {
    /// The row's committed quantity after the movement.
    pub committed: u64,
    /// The row's blocked quantity after the movement.
    pub blocked: u64,
    /// The row's low-stock level after the movement.
    pub low_stock_at: Option<u64>,
    /// The thresholds that the movement's command took the row across. A command that crosses one and returns has no signal.
    pub signals: Signals,
    /// For a movement of a transfer, what is in transit after it. The destination may be another row of the same item.
    pub incoming: Option<Incoming>,
    /// For the receipt of returned units, the order that they left with.
    pub returned_from: Option<OrderId>,
    #[serde(skip)]
    pub(crate) extension: Option<Box<MovementExtension>>,
    #[serde(skip)]
    pub(crate) tagged: Option<Box<TaggedMovement>>,
}

/// The fields that a movement gains in model version 7.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct MovementExtension {
    /// The event and time of a movement whose cause is a hold or a transfer.
    pub fact: Option<FactCause>,
    pub reversal: Option<Reversal>,
    /// The row's pre-ordered units and signal basis after the movement.
    pub promises: (u64, SignalBasis),
    /// The units that ceased to be pre-ordered through this movement. Undoing its goods makes them pre-ordered again.
    pub supplied: u64,
    /// The planned part of the row's safety stock after the movement.
    pub planned_buffer: u64,
}

tagged! {
    /// The fields of a transfer from model version 8 on.
    pub struct TaggedTransfer {
        /// The document that announced the goods, such as a purchase order. A receipt can name it instead of the transfer.
        1 => pub reference: Option<Reference>,
        /// The totals of receipts with which a report that names its reporter is paired.
        2 => pub reported: Vec<Reported>,
        /// The receipts themselves. A view does not have them.
        3 => pub(crate) reports: PackedReports,
        /// The value for a conditional write, from model version 9 on. Only a view has it.
        4 => pub version: Option<u64>,
        /// The units that were requested, if it began as a request. Its quantity is 0 until it is shipped.
        5 => pub requested: Option<u64>,
        /// When the goods left their store, from model version 11 on.
        6 => pub shipped_at: Option<UtcMillis>,
        /// The cost at which a supplier's goods were ordered. A command's reply does not have it.
        7 => pub cost: Option<Box<crate::Cost>>,
        /// When the latest shortfall of a transfer between stores occurred, from model version 11 on. A view does not have it.
        8 => pub(crate) lost_at: Option<UtcMillis>,
    }
}

impl crate::TransferView {
    /// The view for a command's reply, which roles that may not see costs get too.
    pub(crate) fn without_cost(mut self) -> Self {
        self.detail.tagged.cost = None;
        self
    }
}
