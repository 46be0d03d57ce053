//! What can happen in the shop. An order, a cart, a block or a delivery has the number of the act that created it.

use super::units::{Product, Units};

#[derive(Debug, Clone)]
pub enum Act {
    SetGroup {
        group: usize,
        stores: Vec<usize>,
    },
    SetLevel {
        shelf: usize,
        level: Option<u64>,
    },
    /// Puts the catalog entry of an item that no store has.
    PutSpare {
        takes_used_code: bool,
    },
    DeleteSpare,
    Rename {
        item: usize,
    },
    /// Goods of a shelf's item are entered under a second id.
    Duplicate {
        shelf: usize,
        qty: u64,
    },
    Merge {
        duplicate: u64,
        shelf: usize,
        qty: u64,
    },
    Move {
        flow: Flow,
        shelf: usize,
        qty: u64,
    },
    Count {
        shelf: usize,
        units: u64,
        as_of_seq: Option<u64>,
        is_dated: bool,
    },
    Block {
        shelf: usize,
        qty: u64,
    },
    Unblock {
        block: u64,
        shelf: usize,
        qty: u64,
        write_off: bool,
    },
    /// Without a `state`, the store's record is deleted.
    SetTrading {
        store: usize,
        state: Option<Trading>,
    },
    StopSale {
        item: usize,
        is_stopped: bool,
    },
    RequireKnownStores,
    /// A unit is sent to a store that does not exist.
    ShipAstray {
        shelf: usize,
    },
    Request(Shipment),
    /// A `qty` of 0 cancels the request.
    ShipRequest {
        request: u64,
        qty: u64,
    },
    Ship(Shipment),
    OnDelivery(u64, DeliveryAct),
    Place(Purchase),
    OnOrder(u64, OrderAct),
    /// Retracts a mistaken report.
    Undo {
        report: u64,
    },
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Trading {
    #[default]
    Open,
    Paused,
    Closed,
}

/// A movement of goods that changes no document.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flow {
    Sale,
    /// Kits are sold in the shelf's store.
    KitSale,
    /// The second half of an exchange, which the till rings up under the order's number.
    Replacement {
        order: u64,
    },
    Delivery,
    /// Goods that arrived before the opening count, and so are on the shelf already.
    CountedDelivery,
    WalkInReturn,
    Waste,
    SupplierReturn,
    Found,
    Lost,
}

#[derive(Debug, Clone, Copy)]
pub struct Shipment {
    /// The shelf that the goods leave, or `None` for a supplier.
    pub from: Option<usize>,
    pub block: Option<u64>,
    pub to: usize,
    pub qty: u64,
    pub due_ms: Option<i64>,
    /// The number of the first delivery that has this one's reference.
    pub reference: u64,
    pub reporting: Reporting,
}

#[derive(Debug, Clone, Copy)]
pub enum DeliveryAct {
    /// Without `qty`, everything in transit arrives.
    Arrive {
        qty: Option<u64>,
        allows_excess: bool,
    },
    Redate(Option<i64>),
    /// The rest will not come.
    Close,
    Cancel,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Supply {
    Store(usize),
    Group { group: usize, may_split: bool },
}

/// A line of a cart or an order. No two lines of one request have an item in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Wanted {
    pub product: Product,
    pub from: Supply,
    pub qty: u64,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum PurchaseKind {
    #[default]
    Cart,
    Immediate,
    Deferred,
}

#[derive(Debug, Clone, Default)]
pub struct Purchase {
    pub kind: PurchaseKind,
    pub lines: Vec<Wanted>,
    /// The latest delivery that the customer will wait for.
    pub accept_until_ms: Option<i64>,
    pub may_reroute: bool,
    /// Whether payments may be reported without amounts. Holdfast cannot check a refund then, so the shop must.
    pub hides_amounts: bool,
    pub reporting: Reporting,
}

/// Where units are optional, `None` means all that are open. Payments and refunds are numbered within their order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OrderAct {
    EditCart(Vec<Wanted>),
    DropCart,
    CheckOut,
    /// The customer collects a cart's goods.
    Pickup(Units),
    Extend {
        ttl_ms: u64,
    },
    ReplaceLines(Vec<Wanted>),
    Reroute,
    Commit,
    Pay(Tender),
    Cancel(Cancellation),
    Edit {
        open: Units,
        forced: Option<usize>,
        accept_until_ms: Option<i64>,
        refund: Option<u64>,
        /// The number of changes that the order had had when the edit was prepared.
        seen_changes: u64,
        /// The order's version at that time, if Holdfast demands it.
        version: Option<u64>,
    },
    /// Staff pack other goods of their store, or state a line's real weight. Each side is a shelf and a quantity.
    Substitute {
        ordered: (usize, u64),
        packed: (usize, u64),
    },
    Pick(Option<(usize, u64)>),
    /// `scope` is the only store in which the caller may act.
    HandOver {
        units: Option<Units>,
        scope: Option<usize>,
    },
    /// Units that left shelf `origin` come back to shelf `to`.
    Return {
        origin: usize,
        to: usize,
        qty: u64,
        is_damaged: bool,
    },
    Refund {
        refund: u64,
        amount: u64,
        payment: Option<u64>,
        /// Whether staff have made it at the provider's dashboard.
        is_paid: bool,
    },
    Chargeback {
        payment: u64,
    },
    RecordRefund {
        debt: Debt,
        key: Option<String>,
        amount: Option<u64>,
    },
    FailRefund {
        debt: Debt,
        key: Option<String>,
    },
    ReleaseRefund {
        debt: Debt,
        amount: Option<u64>,
    },
    DismissRefund(Debt),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PaymentStatus {
    Pending,
    Declined,
    Authorized,
    Captured,
    /// An authorization has lapsed or was voided, or a capture has failed.
    Revoked,
}

/// A payment at one step of its life.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tender {
    pub payment: u64,
    pub status: PaymentStatus,
    pub amount: u64,
    pub is_deposit: bool,
    pub hides_amount: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cancellation {
    pub units: Option<Units>,
    pub refund: Option<u64>,
    pub terms: RefundTerms,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RefundTerms {
    Priced(u64),
    Unpriced,
    Waived,
    ChargedBack { payment: u64 },
}

/// Holdfast's id for money that must go back.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Debt {
    Payment(u64),
    Refund(String),
}

impl Debt {
    /// The id that the shop gives to a refund of an order.
    pub fn refund_id(number: u64) -> String {
        format!("R{number}")
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reporter {
    Till,
    Staff,
    System,
}

impl Reporter {
    pub const ALL: [Self; 3] = [Self::Till, Self::Staff, Self::System];
}

/// How often a reporter tells of a document's acts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Diligence {
    Never,
    Sometimes,
    Always,
}

/// Who tells Holdfast of a document's hand-overs, returns or arrivals.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Reporting {
    /// Each act is requested, or reported once without a `reporter`.
    #[default]
    Once,
    /// `diligence` is in the order of [`Reporter::ALL`].
    Several { diligence: [Diligence; 3], states_reporter: bool },
}

impl Reporting {
    pub fn has_till(self) -> bool {
        matches!(self, Self::Several { diligence: [till, ..], .. } if till != Diligence::Never)
    }

    /// Whether there may be no reporter who tells everything.
    pub fn may_have_gaps(self) -> bool {
        matches!(self, Self::Several { diligence, .. } if !diligence.contains(&Diligence::Always))
    }
}

/// A requested act.
#[derive(Debug, Clone)]
pub struct Operation {
    pub id: u64,
    pub act: Act,
}

/// Holdfast's response to an [`Operation`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// For a cart or an order, `open` has the units that are now reserved for it.
    Applied {
        open: Units,
        seq: u64,
    },
    /// A payment is recorded, and is due for a refund because its goods are gone or their sale is stopped.
    LacksGoods,
    Replayed,
    Refused,
}

impl Act {
    /// The subject of a report in the coverage counters.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Move { flow, .. } => match flow {
                Flow::Sale | Flow::Replacement { .. } => "sale",
                Flow::KitSale => "kit sale",
                Flow::Delivery | Flow::CountedDelivery => "delivery",
                Flow::WalkInReturn => "walk-in return",
                Flow::Waste => "waste",
                Flow::SupplierReturn => "supplier return",
                Flow::Found | Flow::Lost => "adjustment",
            },
            Self::Count { .. } => "count",
            Self::Unblock { .. } => "write-off",
            Self::Ship(_) => "shipment",
            Self::ShipRequest { .. } => "requested shipment",
            Self::OnDelivery(..) => "arrival",
            Self::OnOrder(_, OrderAct::Pickup(_)) => "pickup",
            Self::OnOrder(_, OrderAct::HandOver { .. }) => "handover",
            Self::OnOrder(_, OrderAct::Return { .. }) => "order return",
            Self::Undo { .. } => "undo",
            _ => "other",
        }
    }
}

impl OrderAct {
    /// The coverage cases for trying this act, and for applying it.
    pub const fn names(&self) -> [&'static str; 2] {
        match self {
            Self::Pay(Tender { is_deposit: true, .. }) => ["Deposit", "Deposit applied"],
            Self::Pay(_) => ["Pay", "Pay applied"],
            Self::Commit => ["Commit", "Commit applied"],
            Self::Extend { .. } => ["Extend", "Extend applied"],
            Self::Pick(_) => ["Pick", "Pick applied"],
            Self::HandOver { .. } => ["HandOver", "HandOver applied"],
            Self::Return { .. } => ["Return", "Return applied"],
            Self::Edit { .. } => ["Edit", "Edit applied"],
            Self::Cancel(cancellation) => match cancellation.terms {
                RefundTerms::Priced(_) => ["CancelPriced", "CancelPriced applied"],
                RefundTerms::Unpriced => ["CancelUnpriced", "CancelUnpriced applied"],
                RefundTerms::Waived => ["CancelWaived", "CancelWaived applied"],
                RefundTerms::ChargedBack { .. } => ["CancelChargedBack", "CancelChargedBack applied"],
            },
            Self::Refund { .. } => ["Refund", "Refund applied"],
            Self::Chargeback { .. } => ["Chargeback", "Chargeback applied"],
            Self::RecordRefund { .. } => ["RecordRefund", "RecordRefund applied"],
            _ => ["Other", "Other applied"],
        }
    }
}
