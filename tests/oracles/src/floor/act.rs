//! The types that the simulated stores share with their test driver. Shelves are identified by index, and holds, orders and transfers
//! by number.

/// A physical movement of goods, a count, or the retraction of a mistaken report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Act {
    Sale,
    /// Kits are sold at a till. The report has the first shelf of the store.
    KitSale,
    Delivery,
    WalkInReturn,
    Waste,
    Found,
    Lost,
    /// A stock count. The report's quantity is the number of units found on the shelf.
    Count,
    /// A customer collects a reservation.
    Pickup {
        hold: u64,
    },
    Handover {
        order: u64,
    },
    /// A customer returns units of an order. `origin` is the shelf that they were taken from.
    OrderReturn {
        order: u64,
        origin: usize,
    },
    WriteOff {
        block: u64,
    },
    Shipment {
        transfer: u64,
        to: usize,
        block: Option<u64>,
    },
    Arrival {
        transfer: u64,
    },
    Undo {
        report: u64,
    },
}

impl Act {
    /// The name of this action in the coverage counters.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Sale => "sale",
            Self::KitSale => "kit sale",
            Self::Delivery => "delivery",
            Self::WalkInReturn => "walk-in return",
            Self::Waste => "waste",
            Self::Found | Self::Lost => "adjustment",
            Self::Count => "count",
            Self::Pickup { .. } => "pickup",
            Self::Handover { .. } => "handover",
            Self::OrderReturn { .. } => "order return",
            Self::WriteOff { .. } => "write-off",
            Self::Shipment { .. } => "shipment",
            Self::Arrival { .. } => "arrival",
            Self::Undo { .. } => "undo",
        }
    }

    /// Whether this action can be reported as a store event, rather than only as a command. Waste and the sale of a kit can be reported only as events.
    pub const fn has_event(self) -> bool {
        !matches!(self, Self::Found | Self::Lost | Self::Pickup { .. } | Self::Shipment { .. })
    }
}

/// How a store event names its goods.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Label {
    Id,
    /// The barcode of one unit or one kit.
    Barcode,
    CaseCode,
}

/// A store's report of an action, such as a sale. Reports reach Holdfast late, in any order, and possibly several times.
#[derive(Debug, Clone, Copy)]
pub struct Report {
    pub id: u64,
    pub shelf: usize,
    pub act: Act,
    pub qty: u64,
    pub at_ms: i64,
    /// Whether the report is sent as a store event. Otherwise it is sent as a command with `occurredAt`, which can be refused if it
    /// conflicts with the state of its hold, order or transfer.
    pub is_event: bool,
    pub label: Label,
    /// Whether the report is a mistake: the reported action never happened.
    pub is_mistake: bool,
    /// The hold, order, stock block or transfer whose outstanding units the action uses.
    pub document: Option<u64>,
    /// The number of times that the report was refused. Each attempt has its own idempotency key.
    pub attempt: u32,
    /// The ledger sequence number that Holdfast returned, once it has accepted the report.
    pub booked: Option<u64>,
}

impl Report {
    /// The names of this report in the coverage counters: its action, and its label if it was scanned.
    pub fn names(&self) -> impl Iterator<Item = &'static str> + use<> {
        let is_scanned = self.is_event && self.label != Label::Id;
        let label = if self.label == Label::CaseCode { "case scan" } else { "scan" };
        std::iter::once(self.act.name()).chain(is_scanned.then_some(label))
    }
}

/// How an order is paid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Terms {
    Unpaid,
    Prepaid { deposit: u64 },
    OnDelivery { deposit: u64 },
}

/// A request from a customer or head office, which takes effect at once or is refused. `id` is the id of the record that it creates.
#[derive(Debug, Clone, Copy)]
pub enum Decision {
    Reserve {
        id: u64,
        shelf: usize,
        qty: u64,
    },
    Order {
        id: u64,
        shelf: usize,
        qty: u64,
        terms: Terms,
        /// Whether the customer will wait for expected deliveries.
        is_patient: bool,
    },
    Block {
        id: u64,
        shelf: usize,
        qty: u64,
    },
    Expect {
        id: u64,
        shelf: usize,
        qty: u64,
    },
    /// Head office moves an order's unfulfilled units to another store. `racing` simulates a race: that shelf's store has already been
    /// authorized to fulfill the whole order, and its request is applied right after the move.
    Move {
        id: u64,
        order: u64,
        to: usize,
        racing: Option<usize>,
    },
    /// Cancels one unit, or all that are open. `refund` numbers the cancellations of each order from 1.
    Cancel {
        id: u64,
        order: u64,
        is_whole: bool,
        refund: Option<u64>,
        amount: Option<u64>,
        /// Whether nothing is owed, as after a chargeback.
        is_waived: bool,
    },
    /// The customer pays the rest of an order that is cash on delivery.
    Collect {
        order: u64,
        amount: u64,
    },
    /// The store sets aside all open units of an order.
    Pick {
        order: u64,
    },
    /// A payment that buys nothing: a second one, or one after the unpaid order was cancelled.
    SurplusPayment {
        order: u64,
        amount: u64,
        cancels_first: bool,
    },
}

/// Holdfast's response to a [`Decision`].
#[derive(Debug, Clone, Copy)]
pub enum Verdict {
    Refused,
    Accepted,
    /// `qty` units were cancelled. `is_total` means that the order now has no outstanding or fulfilled units.
    Cancelled {
        qty: u64,
        is_total: bool,
    },
    Raced {
        has_moved: bool,
        has_fulfilled: bool,
    },
}

/// The next action that the test driver must perform against the system under test.
#[derive(Debug)]
pub enum Step {
    /// Send these reports, all from one store, as one batch.
    Deliver(Vec<Report>),
    Decide(Decision),
    /// Pay the refunds that are due, as the order service does.
    PayRefunds,
}
