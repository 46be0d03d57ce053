//! The store events of model version 7: those that refer to an order, a transfer, a block or another event.
//!
//! Such an event can contradict its document, because the store may have been offline while the document changed. The goods have
//! moved all the same, so they are booked, and the outcome names the conflict.

use serde::{Deserialize, Serialize};

use crate::{
    ArchiveId, Code, Command, CountLookup, Event, EventId, FactKind, HoldId, ItemId, ItemRef, OrderId,
    OrderStatus, QtyRule, Quantity, Reason, Reference, ReversalLookup, Seq, StoreId, TransferId,
};

/// Something that has happened in a store. [`crate::Fact`] has the events that concern only a row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StoreEvent {
    /// The store in which it happened.
    pub store: StoreId,
    /// The store's id for the event, and when it occurred.
    pub event: Event,
    /// What happened.
    pub kind: StoreEventKind,
    /// A free-text reason.
    pub reason: Option<Reason>,
    /// A related document, such as a receipt or a delivery note.
    pub reference: Option<Reference>,
    /// For a void, what the leader found in the ledger. The leader replaces any value that a client sends.
    pub(crate) lookup: Option<ReversalLookup>,
    /// The leader's ledger look-up for a scanned count.
    pub(crate) count_lookup: Option<CountLookup>,
}

/// The type of a [`StoreEvent`], with its goods.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum StoreEventKind {
    /// The store handed over units of a paid order.
    Fulfillment {
        /// The order.
        order: OrderId,
        /// The units that left.
        items: Vec<(ItemRef, Quantity)>,
    },
    /// Units of a transfer or an expected delivery arrived.
    Receipt {
        /// The transfer or delivery.
        transfer: TransferId,
        /// The item that arrived.
        item: ItemRef,
        /// The number of units.
        qty: Quantity,
    },
    /// Units of an order came back, whichever store they left from.
    Return {
        /// The order.
        order: OrderId,
        /// The item that came back.
        item: ItemRef,
        /// The number of units.
        qty: Quantity,
    },
    /// Units were thrown away.
    Waste {
        /// The block that has the units, if they were blocked.
        block: Option<HoldId>,
        /// The item that was thrown away.
        item: ItemRef,
        /// The number of units.
        qty: Quantity,
    },
    /// Another event of the store never happened.
    Void {
        /// The id of that event, which need not have arrived yet.
        event: EventId,
    },
    /// A sale, receipt or count that refers to no record, and names its item by a code.
    Scan {
        /// The code that was scanned. The quantities of `kind` count scans of it.
        code: Code,
        /// What happened.
        kind: FactKind,
    },
    /// The store packed other goods in place of open units of an order. It needs model version 8.
    Substitution {
        /// The order.
        order: OrderId,
        /// The units that were ordered.
        replaced: (ItemId, Quantity),
        /// The item that was packed. The ordered item itself states the real weight of its whole line.
        item: ItemRef,
        /// The number of units.
        qty: Quantity,
    },
    /// Staff took back units of an order, which a till and the shop may report too. It needs model version 8.
    TakeBack {
        /// The order's reference, or its id.
        order: Reference,
        /// The item that came back.
        item: ItemRef,
        /// The number of units.
        qty: Quantity,
    },
    /// The store corrected its books, as when it undid a delivery. It is no sale, delivery or loss. It needs model version 9.
    Adjustment {
        /// The item that was corrected.
        item: ItemRef,
        /// The number of units.
        qty: Quantity,
        /// Whether the units are added to the stock, instead of removed.
        is_gain: bool,
    },
}

impl StoreEventKind {
    /// The default rule for whether a quantity beside a barcode counts labels or units.
    pub(crate) const fn qty_rule(&self) -> QtyRule {
        match self {
            Self::Scan { kind, .. } => kind.qty_rule(),
            Self::Receipt { .. } => QtyRule::Delivery,
            Self::Waste { .. } | Self::Adjustment { .. } => QtyRule::Waste,
            Self::Fulfillment { .. }
            | Self::Return { .. }
            | Self::Substitution { .. }
            | Self::TakeBack { .. }
            | Self::Void { .. } => QtyRule::Till,
        }
    }
}

/// The outcome of a [`StoreEvent`].
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Booked {
    /// The sequence number of the first ledger record that the event wrote, or 0 if it wrote none.
    pub first_seq: Seq,
    /// How the event contradicts its document, if it does. A person should look at it.
    pub conflict: Option<Conflict>,
}

/// How a store event contradicts its document. Unless stated otherwise, the units that the document does not cover were booked
/// without it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Conflict {
    /// The order does not exist.
    UnknownOrder,
    /// The order is in this status, and does not await fulfillment.
    OrderStatus(OrderStatus),
    /// The order is immediate, so its payment has already taken the units off the books. They were not booked again.
    SoldAtPayment,
    /// The order has fewer open units in the store, for example because it was moved.
    ExceedsOrder,
    /// More came back than has left with the order.
    OverReturn,
    /// The transfer does not exist.
    UnknownTransfer,
    /// The transfer has another item or destination.
    OtherRow,
    /// The transfer has fewer units in transit, or has ended.
    OverReceipt,
    /// The block does not exist, or has fewer units.
    ExceedsBlock,
    /// A fulfillment was voided after its units were returned. The goods were put back, and the order was left as it is.
    VoidedAfterReturn,
}

impl StoreEvent {
    /// An event without a reason or a reference.
    #[must_use]
    pub const fn new(store: StoreId, event: Event, kind: StoreEventKind) -> Self {
        Self { store, event, kind, reason: None, reference: None, lookup: None, count_lookup: None }
    }

    /// Converts the event into its command.
    #[must_use]
    pub fn into_command(self) -> Command {
        Command::StoreEvent(Box::new(self))
    }

    /// The first model version that supports this kind of event.
    pub(crate) const fn model_version(&self) -> u32 {
        match self.kind {
            StoreEventKind::Adjustment { .. } => 9,
            StoreEventKind::Substitution { .. } | StoreEventKind::TakeBack { .. } => 8,
            _ => 7,
        }
    }

    /// The items that the event moves.
    pub(crate) fn items(&self) -> impl Iterator<Item = (&ItemRef, Quantity)> {
        let (several, one) = match &self.kind {
            StoreEventKind::Fulfillment { items, .. } => (&items[..], None),
            StoreEventKind::Receipt { item, qty, .. }
            | StoreEventKind::Return { item, qty, .. }
            | StoreEventKind::Substitution { item, qty, .. }
            | StoreEventKind::TakeBack { item, qty, .. }
            | StoreEventKind::Adjustment { item, qty, .. }
            | StoreEventKind::Waste { item, qty, .. } => (&[][..], Some((item, *qty))),
            StoreEventKind::Void { .. } | StoreEventKind::Scan { .. } => (&[][..], None),
        };
        several.iter().map(|(item, qty)| (item, *qty)).chain(one)
    }

    /// The order, transfer or block that the event names.
    pub(crate) fn document(&self) -> Option<ArchiveId> {
        match self.kind {
            StoreEventKind::Fulfillment { order, .. }
            | StoreEventKind::Return { order, .. }
            | StoreEventKind::Substitution { order, .. } => Some(ArchiveId::Order(order)),
            StoreEventKind::Receipt { transfer, .. } => Some(ArchiveId::Transfer(transfer)),
            StoreEventKind::Waste { block, .. } => block.map(ArchiveId::Hold),
            StoreEventKind::Void { .. }
            | StoreEventKind::Scan { .. }
            | StoreEventKind::TakeBack { .. }
            | StoreEventKind::Adjustment { .. } => None,
        }
    }
}

impl Command {
    /// For a void, the id under which the state remembers the voided event.
    pub(crate) fn voided_event(&self) -> Option<u128> {
        let Self::StoreEvent(void) = self.plain() else { return None };
        let StoreEventKind::Void { event } = &void.kind else { return None };
        Some(crate::wire::key::event_id(&void.store, event))
    }
}
