//! The kinds of day. They differ in how often each act happens, so that the acts which interact meet often enough.

use self::OrderTopic as O;
use self::StockTopic as S;
use crate::shop::situations::{self, Required};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StockTopic {
    /// A sale, a delivery or a return at the till.
    Till,
    /// A kit sale, waste or a reported adjustment.
    BackRoom,
    /// A sale that reaches Holdfast at once.
    Scan,
    Adjust,
    CountedDelivery,
    Shrink,
    Count,
    Group,
    Level,
    Catalog,
    Merge,
    Damage,
    DamagedDelivery,
    Unblock,
    Expect,
    Transfer,
    Arrive,
    ChangeDelivery,
    /// A store is paused, closed or opened.
    Trading,
    Recall,
    MistypeStore,
    Request,
    SettleRequest,
    SupplierReturn,
    NoticeMistake,
    /// One store delivers some of its reports.
    Deliver,
    /// All stores deliver all of theirs.
    CatchUp,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OrderTopic {
    Cart,
    ChangeCart,
    Pickup,
    Place,
    PlaceAndPay,
    Extend,
    ReplaceLines,
    Reroute,
    Commit,
    Deposit,
    Pay,
    /// A payment of which only the provider's webhooks tell.
    StartCharge,
    ContinueCharge,
    FailCapture,
    StaffRefund,
    FailRefund,
    Webhook,
    Cancel,
    CancelUnpriced,
    Edit,
    Substitute,
    Pick,
    HandOver,
    Return,
    Refund,
    Chargeback,
    SendRefund,
    RecordRefund,
    DecideHeldRefund,
    PassDeadline,
}

/// How the acts on documents reach Holdfast.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Discipline {
    /// They are requested.
    Requests,
    /// Most are reported, each once. Head office does not wait for the reports, and stores miss its changes.
    OneReporter,
    /// Likewise, but any of the three reporters may tell of each act.
    AnyReporters,
    /// Each reporter of a document tells everything, late but in order, and nobody acts on outdated knowledge.
    Orderly,
}

#[derive(Clone, Copy)]
pub struct Day {
    pub acts: u32,
    /// The longest time between two acts.
    pub max_gap_ms: u64,
    /// The least and the most opening stock of a shelf.
    pub opening: (u64, u64),
    pub stock: &'static [(StockTopic, usize)],
    pub orders: &'static [(OrderTopic, usize)],
    /// The day begins with one of these, to take an order to its later states.
    pub prologues: &'static [&'static [OrderTopic]],
    pub discipline: Discipline,
    /// One report in this many is a mistake, and one order in this many is immediate. 0 means none.
    pub mistakes: usize,
    pub immediate_orders: usize,
    /// One request in this many is for any order, whatever its stage.
    pub strays: usize,
    /// The cluster's default time to live for carts and unpaid orders, unless it is that of a new cluster.
    pub ttl_ms: Option<u64>,
    /// The latest due time of a delivery, from now. Without it, nobody pre-orders or orders a kit.
    pub horizon_ms: Option<u64>,
    /// Whether some counts have a sequence number instead of a time. The sync service does not accept those.
    pub has_undated_counts: bool,
    /// Whether requests are drawn from an outdated state, and overtake each other.
    pub is_concurrent: bool,
    /// Whether the ERP's nightly file tells of some counts, as book entries that may agree with the records.
    pub has_nightly_files: bool,
    pub required: Required,
}

#[rustfmt::skip]
impl Day {
    /// Twelve hours of sales and counts.
    pub const TILLS: Self = Self {
        acts: 300,
        max_gap_ms: 300_000,
        opening: (0, 30),
        stock: &[(S::Till, 42), (S::Shrink, 6), (S::Count, 14), (S::Transfer, 5), (S::Arrive, 5), (S::Adjust, 4), (S::Deliver, 16)],
        orders: &[(O::PlaceAndPay, 10)],
        prologues: &[],
        discipline: Discipline::Requests,
        mistakes: 0,
        immediate_orders: 1,
        strays: 12,
        ttl_ms: None,
        horizon_ms: None,
        has_undated_counts: true,
        is_concurrent: false,
        has_nightly_files: false,
        required: situations::TILLS,
    };

    /// An hour in which most of the trade is online.
    pub const ONLINE: Self = Self {
        max_gap_ms: 20_000,
        stock: &[
            (S::Till, 28), (S::Shrink, 4), (S::Count, 10), (S::Adjust, 3), (S::Deliver, 8), (S::CatchUp, 25), (S::Group, 2),
            (S::Level, 3), (S::Damage, 2), (S::DamagedDelivery, 2), (S::Unblock, 5), (S::Expect, 4), (S::Transfer, 3),
            (S::Arrive, 7), (S::ChangeDelivery, 1),
        ],
        orders: &[
            (O::Cart, 6), (O::ChangeCart, 9), (O::Place, 7), (O::PlaceAndPay, 5), (O::Extend, 3), (O::ReplaceLines, 10), (O::Pay, 9),
            (O::CancelUnpriced, 4), (O::HandOver, 13), (O::Return, 10), (O::SendRefund, 6), (O::RecordRefund, 5),
        ],
        immediate_orders: 5,
        required: situations::ONLINE,
        ..Self::TILLS
    };

    /// The same with cards, whose provider tells of each step by webhook, while the tills sell the last units.
    pub const CARDS: Self = Self {
        opening: (0, 20),
        orders: &[
            (O::Cart, 6), (O::ChangeCart, 9), (O::Place, 12), (O::PlaceAndPay, 4), (O::Extend, 3), (O::ReplaceLines, 10), (O::Pay, 4),
            (O::Commit, 2), (O::Cancel, 4), (O::CancelUnpriced, 4), (O::Pick, 2), (O::HandOver, 14), (O::Return, 10), (O::SendRefund, 9),
            (O::RecordRefund, 6), (O::StartCharge, 12), (O::ContinueCharge, 8), (O::FailCapture, 3), (O::StaffRefund, 3),
            (O::FailRefund, 3), (O::Webhook, 14),
        ],
        has_undated_counts: false,
        required: situations::CARDS,
        ..Self::ONLINE
    };

    /// Online trade for concurrent clients. Nothing on a shelf is lost or damaged, because a request in flight may have picked it.
    pub const STOREFRONT: Self = Self {
        opening: (5, 40),
        stock: &[
            (S::Group, 2), (S::Level, 3), (S::DamagedDelivery, 4), (S::Unblock, 5), (S::Expect, 3), (S::Transfer, 2), (S::Arrive, 5),
            (S::ChangeDelivery, 1),
        ],
        max_gap_ms: 200,
        ttl_ms: Some(5_000),
        is_concurrent: true,
        required: situations::STOREFRONT,
        ..Self::CARDS
    };

    /// Scarce goods and concurrent clients, for about as long as a simulated cluster runs.
    pub const PREORDERS: Self = Self {
        acts: 200,
        max_gap_ms: 400,
        opening: (0, 9),
        stock: &[(S::Expect, 9), (S::Scan, 4), (S::CountedDelivery, 2), (S::Catalog, 3), (S::Arrive, 4), (S::ChangeDelivery, 6)],
        orders: &[
            (O::Place, 18), (O::Commit, 6), (O::Deposit, 6), (O::Pay, 9), (O::Cancel, 10), (O::Edit, 10), (O::Pick, 8), (O::HandOver, 6),
            (O::StartCharge, 4), (O::ContinueCharge, 2), (O::FailCapture, 1), (O::Webhook, 4),
        ],
        immediate_orders: 0,
        strays: 4,
        horizon_ms: Some(30_000),
        required: situations::PREORDERS,
        ..Self::STOREFRONT
    };

    /// Two hours in which every act that moves goods is reported late, and some reports are mistakes.
    pub const MISTAKES: Self = Self {
        max_gap_ms: 50_000,
        opening: (0, 40),
        stock: &[
            (S::Till, 9), (S::BackRoom, 6), (S::Shrink, 2), (S::Count, 8), (S::Damage, 3), (S::Unblock, 4), (S::Expect, 2),
            (S::Transfer, 4), (S::Arrive, 7), (S::NoticeMistake, 5), (S::Deliver, 16),
        ],
        orders: &[
            (O::Cart, 3), (O::Pickup, 4), (O::Place, 4), (O::PlaceAndPay, 3), (O::Commit, 3), (O::Deposit, 1), (O::Pay, 3),
            (O::ReplaceLines, 3), (O::Cancel, 4), (O::Pick, 2), (O::HandOver, 8), (O::Return, 4), (O::SendRefund, 2),
            (O::RecordRefund, 1), (O::FailCapture, 1),
        ],
        discipline: Discipline::OneReporter,
        mistakes: 6,
        immediate_orders: 0,
        strays: 5,
        horizon_ms: Some(86_400_000),
        has_undated_counts: false,
        required: situations::MISTAKES,
        ..Self::TILLS
    };

    /// Everything at once, told by any of the till, the staff and the shop's system.
    pub const REPORTERS: Self = Self {
        acts: 150,
        max_gap_ms: 400_000,
        opening: (4, 30),
        stock: &[
            (S::Till, 4), (S::BackRoom, 2), (S::Shrink, 1), (S::Count, 7), (S::Damage, 1), (S::Unblock, 1), (S::Expect, 4),
            (S::Transfer, 2), (S::Arrive, 9), (S::ChangeDelivery, 1), (S::Merge, 1), (S::NoticeMistake, 5), (S::Deliver, 16),
            (S::CatchUp, 2),
        ],
        orders: &[
            (O::Place, 4), (O::PlaceAndPay, 6), (O::Commit, 1), (O::Deposit, 3), (O::Pay, 2), (O::ReplaceLines, 2), (O::Reroute, 4),
            (O::Cancel, 4), (O::Edit, 1), (O::Substitute, 3), (O::Pick, 2), (O::HandOver, 14), (O::Return, 5), (O::Chargeback, 1),
            (O::SendRefund, 1), (O::RecordRefund, 1), (O::DecideHeldRefund, 1), (O::FailCapture, 1),
        ],
        discipline: Discipline::AnyReporters,
        mistakes: 8,
        immediate_orders: 6,
        strays: 12,
        ttl_ms: Some(7_200_000),
        required: situations::REPORTERS,
        ..Self::MISTAKES
    };

    /// A day on which nothing goes wrong, although several reporters tell of each act.
    pub const ORDINARY: Self = Self {
        orders: &[
            (O::Place, 4), (O::PlaceAndPay, 6), (O::Commit, 1), (O::Deposit, 2), (O::Pay, 4), (O::ReplaceLines, 2), (O::Cancel, 3),
            (O::Edit, 1), (O::Substitute, 3), (O::Pick, 2), (O::HandOver, 14), (O::Return, 5), (O::SendRefund, 2), (O::RecordRefund, 2),
        ],
        discipline: Discipline::Orderly,
        mistakes: 0,
        strays: 0,
        required: situations::ORDINARY,
        ..Self::REPORTERS
    };

    /// Head office pauses and closes stores, recalls items and requests transfers, while the stores report late.
    pub const HEAD_OFFICE: Self = Self {
        acts: 200,
        opening: (4, 30),
        stock: &[
            (S::Trading, 6), (S::Recall, 5), (S::MistypeStore, 1), (S::Request, 7), (S::SettleRequest, 9), (S::SupplierReturn, 3),
            (S::Till, 5), (S::Shrink, 1), (S::Count, 7), (S::Level, 1), (S::Expect, 2), (S::Transfer, 1), (S::Arrive, 7), (S::Merge, 1),
            (S::NoticeMistake, 3), (S::Deliver, 12), (S::CatchUp, 5),
        ],
        orders: &[
            (O::Cart, 3), (O::ChangeCart, 4), (O::Place, 3), (O::PlaceAndPay, 8), (O::Pay, 2), (O::ReplaceLines, 2), (O::Reroute, 7),
            (O::Cancel, 1), (O::Pick, 1), (O::HandOver, 6), (O::Return, 2),
        ],
        mistakes: 12,
        required: situations::HEAD_OFFICE,
        ..Self::MISTAKES
    };

    /// A single order, on which every request is tried in every state.
    pub const MONEY: Self = Self {
        acts: 28,
        max_gap_ms: 0,
        opening: (20, 20),
        stock: &[],
        orders: &[
            (O::Deposit, 2), (O::Pay, 2), (O::Commit, 2), (O::Extend, 2), (O::Pick, 2), (O::HandOver, 2), (O::Return, 2), (O::Edit, 2),
            (O::Cancel, 7), (O::Refund, 3), (O::Chargeback, 1), (O::SendRefund, 8), (O::RecordRefund, 3), (O::DecideHeldRefund, 2),
            (O::PassDeadline, 2),
        ],
        prologues: &[
            &[O::Place],
            &[O::Place, O::Deposit],
            &[O::Place, O::Extend, O::Deposit, O::PassDeadline],
            &[O::Place, O::Deposit, O::Refund, O::SendRefund, O::RecordRefund],
            &[O::Place, O::Deposit, O::Refund, O::SendRefund, O::Chargeback],
            &[O::Place, O::Deposit, O::Commit, O::HandOver],
            &[O::Place, O::Deposit, O::Commit, O::Refund, O::SendRefund, O::HandOver],
            &[O::Place, O::Deposit, O::Pay],
            &[O::Place, O::Deposit, O::Commit, O::Refund, O::SendRefund, O::Chargeback],
            &[O::Place, O::Pay, O::CancelUnpriced, O::SendRefund, O::RecordRefund, O::RecordRefund],
            &[O::Place, O::Pay],
            &[O::Place, O::Pay, O::CancelUnpriced, O::SendRefund, O::Refund, O::Refund],
            &[O::Place, O::Pay, O::CancelUnpriced, O::Deposit],
        ],
        immediate_orders: 8,
        strays: 1,
        ttl_ms: Some(1_000),
        has_undated_counts: false,
        required: situations::MONEY,
        ..Self::TILLS
    };

    /// A single order, whose payments and refunds take every turn at the provider.
    pub const PROVIDER: Self = Self {
        acts: 40,
        orders: &[
            (O::Deposit, 1), (O::Pay, 1), (O::Commit, 1), (O::Extend, 1), (O::Pick, 1), (O::HandOver, 2), (O::Return, 1), (O::Edit, 1),
            (O::Cancel, 4), (O::Refund, 3), (O::Chargeback, 1), (O::SendRefund, 8), (O::RecordRefund, 4), (O::DecideHeldRefund, 2),
            (O::PassDeadline, 1), (O::StartCharge, 3), (O::ContinueCharge, 4), (O::FailCapture, 1), (O::StaffRefund, 3),
            (O::FailRefund, 3), (O::Webhook, 10),
        ],
        prologues: &[
            &[O::Place],
            &[O::Place, O::Pay],
            &[O::Place, O::Deposit, O::Pay],
            &[O::Place, O::StartCharge, O::Webhook],
            &[O::Place, O::StartCharge, O::Webhook, O::Cancel],
            &[O::Place, O::StartCharge, O::Webhook, O::HandOver],
            &[O::Place, O::Pay, O::HandOver, O::FailCapture, O::Webhook, O::HandOver],
            &[O::Place, O::Pay, O::StaffRefund, O::CancelUnpriced, O::SendRefund],
        ],
        required: situations::PROVIDER,
        ..Self::MONEY
    };
}

impl Day {
    pub fn draws(&self, topic: StockTopic) -> bool {
        self.stock.iter().any(|&(other, _)| other == topic)
    }

    pub fn draws_on_orders(&self, topic: OrderTopic) -> bool {
        self.orders.iter().any(|&(other, _)| other == topic)
    }

    pub const fn has_one_order(&self) -> bool {
        !self.prologues.is_empty()
    }

    /// Whether people act on documents whose state they do not know.
    pub const fn has_races(&self) -> bool {
        matches!(self.discipline, Discipline::OneReporter | Discipline::AnyReporters)
    }
}
