//! The coverage cases that a run of many seeds must reach, because a check that never applies proves nothing.

use std::collections::BTreeMap;

/// A subject, such as an order's state or a kind of report, and what happened to it. Most cases have an empty subject.
pub type Situation = (&'static str, &'static str);

/// How often each case has occurred.
#[derive(Debug, Default)]
pub struct Situations(pub BTreeMap<Situation, u64>);

impl Situations {
    pub fn note(&mut self, case: &'static str, has_occurred: bool) {
        self.note_of("", case, has_occurred);
    }

    pub fn note_of(&mut self, subject: &'static str, case: &'static str, has_occurred: bool) {
        if has_occurred {
            *self.0.entry((subject, case)).or_default() += 1;
        }
    }

    pub fn times(&self, case: &'static str) -> u64 {
        self.0.get(&("", case)).copied().unwrap_or(0)
    }

    pub fn missing(&self, required: Required) -> Vec<Situation> {
        let mut missing = Vec::new();
        for &(subjects, cases) in required {
            for &subject in subjects {
                missing
                    .extend(cases.iter().map(|&case| (subject, case)).filter(|it| !self.0.contains_key(it)));
            }
        }
        missing
    }
}

/// Lists of subjects, each with the cases that all of its subjects must reach.
pub type Required = &'static [(&'static [&'static str], &'static [&'static str])];

/// The cases of online trade that the cluster simulation must reach too.
pub const COMMON_ONLINE: &[&str] = &[
    "promise checked against the shelf",
    "line split between stores",
    "cart checked out",
    "reservation expired",
    "outdated payment",
    "paid order moved",
    "partial fulfillment",
    "paid units cancelled",
    "return",
    "damaged return",
    "over-return refused",
    "write-off",
    "shipment arrived",
    "signal",
];

/// The cases of pre-orders that the cluster simulation must reach too.
pub const COMMON_PREORDERS: &[&str] = &[
    "pre-order",
    "kit from a group",
    "delivery re-dated",
    "delivery cancelled",
    "delivery short",
    "delivery with excess",
    "receipt that a count includes",
    "case scanned",
    "kit scanned",
    "deposit",
    "handover before payment",
    "payment after a commit",
    "cancellation without a refund",
    "refund",
    "substitution",
    "forced edit",
    "order ready",
    "order waits for a delivery",
    "catalog changed",
];

/// Both sides of the check of a payment's goods.
const PAYMENTS: &[&str] = &["payment for gone goods refunded", "first buyer gets oversold goods"];

/// The turns that a payment and its refunds take at the provider, and the ways in which its webhooks arrive.
const LIFE_CYCLE: &[&str] = &[
    "authorization buys goods",
    "immediate order authorized",
    "authorization voided",
    "authorization lapsed",
    "capture",
    "capture for less",
    "smaller capture settles a refund",
    "capture overtakes a void",
    "capture failed",
    "revocation arrives first",
    "order unpaid again",
    "remaining units withheld",
    "handover after a revocation refused",
    "payment after a revocation",
    "expired order gets its goods again",
    "refund by staff",
    "refund refused by the provider",
    "due refund paid beside one by staff",
    "recorded refund failed",
    "refund failed before its record",
    "failed refund paid again",
    "webhook twice",
    "webhook overtakes another",
];

pub const TILLS: Required =
    &[(&["sale", "delivery", "walk-in return", "count"], &["twice", "after a later count"])];

pub const ONLINE: Required = &[
    (&[""], COMMON_ONLINE),
    (&[""], PAYMENTS),
    (&[""], &["short pick", "short checkout refused", "aborted batch", "retry"]),
];

pub const CARDS: Required =
    &[(&[""], PAYMENTS), (&[""], LIFE_CYCLE), (&[""], &["authorization for gone goods given back"])];

pub const STOREFRONT: Required = &[(&[""], COMMON_ONLINE), (&[""], LIFE_CYCLE)];

pub const PROVIDER: Required = &[(&[""], LIFE_CYCLE), (&[""], &["refunds exact", "refunds within bounds"])];

pub const PREORDERS: Required = &[
    (&[""], COMMON_PREORDERS),
    (&[""], PAYMENTS),
    (
        &[""],
        &[
            "pre-sold delivery refused",
            "pre-orders at risk",
            "pre-order on a late delivery",
            "kit pre-ordered",
            "deposit refunded",
            "outdated edit refused",
            "payment after the last handover",
            "refund from several payments",
            "excessive refund refused",
            "edit with a refund",
            "pick put back",
            "short commit refused",
            "gone goods bought by force",
        ],
    ),
];

pub const MISTAKES: Required = &[
    (
        &[
            "sale",
            "kit sale",
            "scan",
            "case scan",
            "delivery",
            "walk-in return",
            "waste",
            "adjustment",
            "pickup",
            "handover",
            "order return",
            "write-off",
            "shipment",
            "arrival",
        ],
        &["twice", "after a later count", "undone after a later count"],
    ),
    (&["count"], &["after a later count"]),
    (&["undo"], &["twice"]),
    (
        &[""],
        &[
            "void before its event",
            "conflict",
            "fulfillment overtaken by a move",
            "refund with an amount",
            "refund without an amount",
            "second payment",
            "payment after a cancellation",
            "document compared",
            "deposit",
            "cash after a handover",
            "cancellation before the cash",
            "order unpaid again",
            "remaining units withheld",
            "cancellation without a refund",
            "pick",
            "pick compared",
            "pre-order",
        ],
    ),
];

const SHARED_ACTS: &[&str] = &["handover", "order return", "arrival"];

pub const ORDINARY: Required = &[
    (SHARED_ACTS, &["told by all three", "told in parts", "told by several without a reporter"]),
    (&[""], &["exchange", "substitute packed", "weight stated", "shared reference", "archived"]),
];

pub const REPORTERS: Required = &[
    ORDINARY[0],
    ORDINARY[1],
    (
        &[""],
        &[
            "ring-up before payment",
            "refund held",
            "deposit held",
            "held refund released",
            "held refund dismissed",
            "handover of moved units",
            "rerouted",
            "short order moved",
            "item renamed",
            "items merged",
            "untold units stay open",
            "chargeback",
        ],
    ),
];

pub const HEAD_OFFICE: Required = &[
    (&["requested shipment", "supplier return"], &["twice", "after a later count"]),
    (
        &[""],
        &[
            "stopped goods on a shelf",
            "stopped handover refused",
            "checkout off sale refused",
            "payment for stopped goods refunded",
            "payment in a closed store refunded",
            "order leaves a closed store",
            "order stays in a closed store",
            "unknown store refused",
            "request shipped short",
            "request cancelled",
            "cancelled request shipped",
            "cancellation of a request overtakes its shipment",
        ],
    ),
];

pub const MONEY: Required = &[
    (
        &[
            "Placed",
            "Committed",
            "Paid",
            "Paid and immediate",
            "Fulfilled",
            "Fulfilled and unpaid",
            "Cancelled",
            "Expired",
        ],
        &[
            "Deposit",
            "Pay",
            "Commit",
            "Extend",
            "Pick",
            "HandOver",
            "Return",
            "Edit",
            "CancelPriced",
            "CancelUnpriced",
            "CancelWaived",
            "CancelChargedBack",
            "Refund",
            "Chargeback",
            "RecordRefund",
            "Deposit applied",
            "Pay applied",
            "Chargeback applied",
            "RecordRefund applied",
            "refund withdrawn",
            "chargeback with a refund in flight",
            "outdated write refused",
        ],
    ),
    // An expired order has given everything back, so it can only refuse a refund.
    (
        &[
            "Placed",
            "Committed",
            "Paid",
            "Paid and immediate",
            "Fulfilled",
            "Fulfilled and unpaid",
            "Cancelled",
        ],
        &["Refund applied"],
    ),
    (&["Placed", "Committed", "Paid"], &["CancelChargedBack applied"]),
    (&["Paid"], &["CancelUnpriced applied", "amount recorded afterwards"]),
    (&["Cancelled"], &["rest of a payment sent"]),
    (
        &[""],
        &[
            "refunds exact",
            "refunds within bounds",
            "refunds short with a notice",
            "refund held for its amount",
            "deposit of an expired order",
        ],
    ),
];
