//! The ledger's records: stock movements and order events, which share one sequence. `apply` emits them, and the replica stores
//! them.

use serde::{Deserialize, Serialize};

use crate::{
    Actor, Amount, ClusterTime, Description, HoldId, ItemId, Movement, OrderEventDetail, OrderId,
    OrderStatus, PaymentId, Reason, Reference, Seq, StoreId, UtcMillis,
};

/// The type of an order event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum OrderEventKind {
    /// The order and its hold were created.
    Placed,
    /// The order's lines were replaced, and a new hold reserves them.
    LinesReplaced,
    /// A payment was accepted. The goods are sold, or committed if fulfillment is deferred.
    Paid,
    /// A payment failed. The order's status did not change.
    PaymentFailed,
    /// The order was cancelled.
    Cancelled,
    /// The order's hold expired before the order was paid.
    Expired,
    /// A payment succeeded but the order's goods could not be sold, so the buyer must be refunded.
    RefundDue,
    /// A refund that was due has been paid.
    Refunded,
    /// Units of a paid order left their stores. The order's status tells whether any are still open.
    Fulfilled,
    /// Units of a paid order were cancelled, and a refund for them is due.
    LinesCancelled,
    /// The refund for cancelled units has been paid.
    LinesRefunded,
    /// Units that had left with the order came back.
    Returned,
    /// Units of a fulfillment or a return never moved. Those of a fulfillment are open again.
    Reversed,
    /// An expired order was cancelled. The API shows it as [`Self::Cancelled`]. The audit needs the difference, because it does not
    /// track expired orders.
    CancelledAfterExpiry,
    /// The order was committed without a payment, or by the authorization that the event names.
    Committed,
    /// A deposit was accepted.
    PartlyPaid,
    /// The order was edited. The event has its open units afterwards.
    Edited,
    /// The picked units changed. The event has all of them.
    Picked,
    /// A store has picked all of its open units, which the event has.
    Ready,
    /// The buyer's bank has taken a payment back.
    ChargedBack,
    /// A refund must not be paid: it is held or dismissed, a smaller one takes its place, or its payment is gone.
    RefundWithdrawn,
    /// A payment was authorized, and the order's status did not change.
    PaymentAuthorized,
    /// A payment has brought no money after all. The order's status tells whether it awaits payment again.
    PaymentRevoked,
    /// A refund has not reached the buyer. If it is still owed, the next event makes it due again.
    RefundFailed,
}

impl OrderEventKind {
    /// The order event kinds before model version 5. The array's length is part of the released API, so use [`Self::all`].
    pub const ALL: [Self; 8] = [
        Self::Placed,
        Self::LinesReplaced,
        Self::Paid,
        Self::PaymentFailed,
        Self::Cancelled,
        Self::Expired,
        Self::RefundDue,
        Self::Refunded,
    ];
    /// All order event kinds that have a name of their own in the API.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().chain([
            Self::Fulfilled,
            Self::LinesCancelled,
            Self::LinesRefunded,
            Self::Returned,
            Self::Reversed,
            Self::Committed,
            Self::PartlyPaid,
            Self::Edited,
            Self::Picked,
            Self::Ready,
            Self::ChargedBack,
            Self::RefundWithdrawn,
            Self::PaymentAuthorized,
            Self::PaymentRevoked,
            Self::RefundFailed,
        ])
    }
}

/// An immutable record of one change to one order. It directly follows the movements that the same change caused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderEvent {
    /// The event's position in the ledger.
    pub seq: Seq,
    /// The commit time, in cluster time.
    pub at: ClusterTime,
    /// The commit time in UTC.
    pub at_utc: UtcMillis,
    /// What happened to the order.
    pub kind: OrderEventKind,
    /// The order that changed.
    pub order: OrderId,
    /// The order's status after the event.
    pub status: OrderStatus,
    /// The order's hold after the event.
    pub hold: HoldId,
    /// The payment, if the event concerns one.
    pub payment: Option<PaymentId>,
    /// The amount of the payment, or of the refund for cancelled units, if it was reported.
    pub amount: Option<Amount>,
    /// The caller that made the request.
    pub actor: Option<Actor>,
    /// A free-text reason for the change.
    pub reason: Option<Reason>,
    /// The order's external reference. Only the `Placed` event carries it.
    pub reference: Option<Reference>,
    /// The fulfillment, refund or return, if the event concerns one.
    #[serde(skip)]
    pub detail: Option<Box<OrderEventDetail>>,
    /// From model version 7 on, the stores in which the order has a line, or had one before this event replaced its lines.
    #[serde(skip)]
    pub stores: Vec<StoreId>,
}

/// One record of the ledger. Each takes one sequence number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Record {
    /// A change of a stock row.
    Movement(Movement),
    /// A change of an order.
    Order(OrderEvent),
}

impl Record {
    /// The record's sequence number.
    #[must_use]
    pub const fn seq(&self) -> Seq {
        match self {
            Self::Movement(movement) => movement.seq,
            Self::Order(event) => event.seq,
        }
    }

    /// The commit time, in cluster time.
    #[must_use]
    pub const fn at(&self) -> ClusterTime {
        match self {
            Self::Movement(movement) => movement.at,
            Self::Order(event) => event.at,
        }
    }

    /// The commit time in UTC.
    #[must_use]
    pub const fn at_utc(&self) -> UtcMillis {
        match self {
            Self::Movement(movement) => movement.at_utc,
            Self::Order(event) => event.at_utc,
        }
    }

    /// The store of a movement. `None` for an order event, because an order can span several stores.
    #[must_use]
    pub const fn store(&self) -> Option<&StoreId> {
        if let Self::Movement(movement) = self { Some(&movement.store) } else { None }
    }

    /// The stores whose rows or open work the record can change: a movement's store and the destination of its transfer, or the
    /// stores of an order. They may repeat.
    pub fn concerned_stores(&self) -> impl Iterator<Item = &StoreId> {
        let (stores, destination, lines) = match self {
            Self::Movement(movement) => {
                (std::slice::from_ref(&movement.store), movement.destination(), &[][..])
            }
            Self::Order(event) => {
                (&event.stores[..], None, event.detail.as_ref().map_or(&[][..], |detail| &detail.lines))
            }
        };
        stores.iter().chain(destination).chain(lines.iter().map(|line| &line.store))
    }

    /// The order of an event, or the one whose units a movement reserves, releases, sells or takes back.
    #[must_use]
    pub fn order(&self) -> Option<OrderId> {
        match self {
            Self::Movement(Movement { cause: crate::Cause::Hold { order, .. }, .. }) => *order,
            Self::Movement(movement) => movement.detail.as_ref()?.returned_from,
            Self::Order(event) => Some(event.order),
        }
    }

    /// The caller whose command wrote the record.
    #[must_use]
    pub const fn actor(&self) -> Option<&Actor> {
        match self {
            Self::Movement(movement) => movement.actor.as_ref(),
            Self::Order(event) => event.actor.as_ref(),
        }
    }

    /// The person whom that caller named. Only a movement records one.
    #[must_use]
    pub fn staff(&self) -> Option<&Description> {
        self.movement()?.tagged()?.staff.as_ref()
    }

    /// The item of a movement. `None` for an order event.
    #[must_use]
    pub const fn item(&self) -> Option<&ItemId> {
        if let Self::Movement(movement) = self { Some(&movement.item) } else { None }
    }

    /// The movement, or `None` for an order event.
    #[must_use]
    pub const fn movement(&self) -> Option<&Movement> {
        if let Self::Movement(movement) = self { Some(movement) } else { None }
    }

    /// Converts the record into its movement, or `None` for an order event.
    #[must_use]
    pub fn into_movement(self) -> Option<Movement> {
        if let Self::Movement(movement) = self { Some(movement) } else { None }
    }
}
