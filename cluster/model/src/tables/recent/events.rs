//! Tracked events: store events whose movements may have to be reversed or booked again. Such an event waits for its *document* (the order,
//! transfer or block that it names), is voided, or is a void. For any other event, the state keeps only the id.

use serde::{Deserialize, Serialize};

use crate::tables::RowSlot;
use crate::{
    Actor, ArchiveId, Cost, DeadLetterId, EventId, HoldId, ItemId, OrderId, Original, Quantity, Reason,
    Reference, Seq, StoreId, TransferId, UtcMillis, notice_id,
};

/// The longest chain of voids in which each voids the previous one. The limit bounds the work of a void, and ends a cycle.
pub const MAX_VOID_CHAIN: usize = 16;

/// What a store has reported, with its codes and kits resolved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub store: StoreId,
    pub event: Option<EventId>,
    pub occurred_at: Option<UtcMillis>,
    pub what: EventKind,
    pub goods: Vec<(ItemId, Quantity)>,
    pub actor: Option<Actor>,
    pub reason: Option<Reason>,
    pub reference: Option<Reference>,
    pub reporter: Sender,
    pub particulars: Particulars,
}

/// The fields that are specific to one kind of report. Release 0.6 stored a boolean here, whose two encodings are those of the first two variants.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Particulars {
    None,
    /// The report's store is only where the units of a return had left, because the shop did not say where they came back.
    StoreAssumed,
    /// The invoice cost that a receipt states.
    Cost(Cost),
    /// The invoice cost of another report of the same goods, for a receipt that states none.
    PairedCost(Cost),
}

impl Particulars {
    pub fn of_cost(cost: Option<&Cost>) -> Self {
        cost.map_or(Self::None, |cost| Self::Cost(*cost))
    }

    pub const fn stated_cost(self) -> Option<Cost> {
        if let Self::Cost(cost) = self { Some(cost) } else { None }
    }

    pub const fn paired_cost(self) -> Option<Cost> {
        if let Self::PairedCost(cost) = self { Some(cost) } else { None }
    }

    /// The cost at which the receipt is booked.
    pub const fn cost(&self) -> Option<&Cost> {
        if let Self::Cost(cost) | Self::PairedCost(cost) = self { Some(cost) } else { None }
    }
}

impl Report {
    pub fn stated_store(&self) -> Option<&StoreId> {
        (self.particulars != Particulars::StoreAssumed).then_some(&self.store)
    }

    /// Whether a till sent the report.
    pub fn is_rung_up(&self) -> bool {
        self.reporter == Sender::Till
    }
}

/// Who has linked goods to an order. Different reporters may describe the same goods.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Sender {
    /// A caller that names its document, if any, by id.
    Document,
    /// A till, whose sale or return has the order's reference.
    Till,
    /// See [`crate::StoreEventKind::TakeBack`].
    Staff,
    /// A caller that has named its reporter.
    Stated(crate::Reporter),
    /// A caller that has received a delivery on a row's route without naming its reporter, as an ERP does.
    Row,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum EventKind {
    /// With an order, a hand-over.
    Sale(Option<OrderId>),
    Delivery(Option<TransferId>),
    Return(Option<OrderId>),
    Waste(Option<HoldId>),
    Count {
        item: ItemId,
        counted: u64,
        as_of_seq: Option<Seq>,
        seq_is_last_seen: bool,
    },
    /// The voided event, and the order to which the void has left returns without their hand-over.
    Void(u128, Option<OrderId>),
    /// A sale for an order with this reference, which does not exist yet.
    NamedSale(Reference),
    Adjustment {
        is_gain: bool,
    },
}

impl EventKind {
    /// The order, transfer or block that the event names, if any.
    pub fn document(&self) -> Option<ArchiveId> {
        match *self {
            Self::Sale(order) | Self::Return(order) | Self::Void(_, order) => order.map(ArchiveId::Order),
            Self::Delivery(transfer) => transfer.map(ArchiveId::Transfer),
            Self::Waste(block) => block.map(ArchiveId::Hold),
            Self::Count { .. } | Self::NamedSale(_) | Self::Adjustment { .. } => None,
        }
    }
}

/// Units that were handed over, and that the payment of their immediate order has sold.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PrepaidLine {
    pub row: RowSlot,
    pub qty: u64,
    /// The payment's movement on the row.
    pub paid_seq: Seq,
    pub paid_at: Option<UtcMillis>,
    /// Whether the payment stated when it occurred.
    pub is_dated: bool,
    /// The sale at the time of the hand-over, once it has replaced that of the payment.
    pub sale: Option<Original>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrackedEvent {
    /// `None` until an event arrives that has been voided already.
    pub report: Option<Report>,
    /// The number of its voids that are not voided themselves. It is booked while there is none.
    pub voids: u32,
    /// The movements of its latest booking.
    #[serde(with = "crate::types::ledger::reversal::with_tags")]
    pub booked: Vec<Original>,
    /// The records of its first booking, by which callers know it. One without an item stands for all.
    pub first_booked: Vec<(Seq, Option<ItemId>)>,
    /// What it has handed over for an immediate order.
    pub handed_over: Vec<PrepaidLine>,
    /// By row, the units of an order that it has not booked, because another [`Sender`] has.
    pub paired: Vec<(RowSlot, u64)>,
    /// For a void, the id that it names.
    pub voided_id: Option<EventId>,
    pub is_pending: bool,
    /// Whether its conflict is over, so that a notice which is still on its way is not stored.
    pub is_settled: bool,
}

impl TrackedEvent {
    /// Saves the current movements as `first_booked`, so that the caller can still name the event by them after it is booked again. `last`
    /// is the sequence number that the response gave, which stands for the whole event.
    pub fn with_first_booking(mut self, last: Seq) -> Self {
        let others = self.booked.iter().filter(|movement| movement.seq < last);
        self.first_booked = others.map(|movement| (movement.seq, Some(movement.row.item.clone()))).collect();
        // The entry without an item stands for the whole event. An event that has booked nothing gets none.
        self.first_booked.extend(self.booked.first().map(|_| (last, None)));
        self
    }

    /// Whether this is a placeholder for an event whose void has arrived before the event itself.
    pub fn is_awaited(&self) -> bool {
        self.report.is_none() && self.booked.is_empty()
    }

    /// The event's store, unless only its voids have arrived.
    pub fn store(&self) -> Option<&StoreId> {
        let reported = self.report.as_ref().map(|report| &report.store);
        reported.or_else(|| self.booked.first().map(|movement| &movement.row.store))
    }

    /// The event's weight against the limit of its class: its number of lines, and at least 1.
    pub fn lines(&self) -> usize {
        self.report.as_ref().map_or(0, |report| report.goods.len()).max(1)
    }

    pub fn document(&self) -> Option<ArchiveId> {
        self.report.as_ref()?.what.document()
    }

    /// Under model version 8, the order whose other reports may describe the same goods as this sale or return.
    pub fn pairing_order(&self) -> Option<OrderId> {
        let report = self.report.as_ref()?;
        match report.what {
            EventKind::Sale(order) if report.is_rung_up() || !self.paired.is_empty() => order,
            EventKind::Return(order) => order,
            _ => None,
        }
    }

    /// The event's movements that have not been reversed.
    pub fn standing(&self) -> impl Iterator<Item = &Original> {
        self.booked.iter().filter(|original| !original.is_reversed)
    }

    /// If this event is a void, the id of the event that it takes back.
    pub fn voided_event(&self) -> Option<u128> {
        if let EventKind::Void(id, _) = self.report.as_ref()?.what { Some(id) } else { None }
    }

    /// The id of the notice (a dead letter) that reports a conflict of this event. `None` if the event has no id.
    pub fn notice(&self) -> Option<DeadLetterId> {
        let report = self.report.as_ref()?;
        Some(notice_id(report.store.as_str(), report.event.as_ref()?.as_str()))
    }

    /// The notice id for a conflict that arises when the event is booked again. It differs from `notice`, which may still be in flight.
    pub fn reinstated_notice(&self) -> Option<DeadLetterId> {
        Some(notice_id("reinstated_conflict", &self.notice()?.to_string()))
    }

    /// The unreversed movements that no order, transfer or block accounts for.
    pub fn uncovered(&self) -> impl Iterator<Item = &Original> {
        self.standing().filter(|original| original.document.is_none())
    }
}

#[cfg(test)]
mod tests {
    use super::Particulars;
    use crate::codec::encode;

    #[test]
    fn particulars_without_a_cost_are_stored_as_the_released_boolean() {
        assert_eq!(encode(&[Particulars::None, Particulars::StoreAssumed]), encode(&[false, true]));
    }
}
