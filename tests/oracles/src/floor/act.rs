//! The vocabulary that the shop floor shares with its driver. Shelves are indexes, and documents are numbers.

/// A physical movement of goods, a count, or the retraction of a mistaken report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Act {
    Sale,
    Delivery,
    WalkInReturn,
    Waste,
    Found,
    Lost,
    /// The report's quantity is what was on the shelf.
    Count,
    /// A customer collects a reservation.
    Pickup {
        hold: u64,
    },
    Handover {
        order: u64,
    },
    /// `origin` is the shelf that the units left from.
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
    /// The name under which the act is counted.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Sale => "sale",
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

    /// Whether a store event can report the act. Waste has no other form.
    pub const fn has_event(self) -> bool {
        !matches!(self, Self::Found | Self::Lost | Self::Pickup { .. } | Self::Shipment { .. })
    }
}

/// A store's report of an act. It reaches the centre late, in any order, and possibly several times.
#[derive(Debug, Clone, Copy)]
pub struct Report {
    pub id: u64,
    pub shelf: usize,
    pub act: Act,
    pub qty: u64,
    pub at_ms: i64,
    /// Whether it is a store event. Otherwise it is a command with `occurredAt`, which its document may refuse.
    pub is_event: bool,
    /// Whether the act never happened.
    pub is_mistake: bool,
    /// The order, block or transfer whose open units it needs.
    pub document: Option<u64>,
    /// The number of times that it was refused. Each attempt has its own idempotency key.
    pub attempt: u32,
    /// The sequence number in the response, once it is booked.
    pub booked: Option<u64>,
}

/// A request to the centre that takes effect at once, or not at all. What it creates has the id `id`.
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
        is_paid: bool,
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
    /// Head office moves the open units of an order. With `racing`, that shelf's store has passed the node's scope check for a
    /// fulfillment without lines, which is applied right after the move.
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
    },
    /// A payment that buys nothing: a second one, or one after the unpaid order was cancelled.
    SurplusPayment {
        order: u64,
        amount: u64,
        cancels_first: bool,
    },
}

/// The centre's response to a [`Decision`].
#[derive(Debug, Clone, Copy)]
pub enum Verdict {
    Refused,
    Accepted,
    /// `is_total` says that none of the order's units is open or fulfilled now.
    Cancelled {
        qty: u64,
        is_total: bool,
    },
    Raced {
        has_moved: bool,
        has_fulfilled: bool,
    },
}

/// What the driver must do next.
#[derive(Debug)]
pub enum Step {
    /// Send these reports, all from one store, as one batch.
    Deliver(Vec<Report>),
    Decide(Decision),
    /// Pay the refunds that are due, as the order service does.
    PayRefunds,
}
