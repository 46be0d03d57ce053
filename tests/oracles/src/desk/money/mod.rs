//! Follows the money of single orders: a buyer who knows the prices, and a payment provider that knows what each payment brought.
//! `buyer` and `provider` import nothing from Holdfast, and have no rule about which payment a refund draws on.
//!
//! Every operation is tried in every state of an order. The checks are:
//!
//! - Payments: None gives back more than it brought, and none has a refund due after its chargeback.
//! - Buyer: In the end the buyer has what is owed. Less is accepted only after a refund without an amount, with an open notice.
//!   A payment that was both refunded and charged back has a notice too.
//! - Refusals: A chargeback, a refund that the payments cover and a cancellation of all open units are accepted. So is whatever
//!   model version 7 accepts of the same order.
//! - Version: It rises exactly when the order's view changes, which no refusal, retry or write from an outdated read does.

mod buyer;
mod provider;
mod requests;
mod story;

use std::collections::BTreeMap;

use buyer::Operation;
use story::Story;

const STATES: [&str; 8] = [
    "Placed",
    "Committed",
    "Paid",
    "Paid and immediate",
    "Fulfilled",
    "Fulfilled and unpaid",
    "Cancelled",
    "Expired",
];

/// What must take effect in every state. The other operations must be tried in each.
const IN_EVERY_STATE: [&str; 7] = [
    "Deposit applied",
    "Pay applied",
    "Chargeback applied",
    "RecordRefund applied",
    "refund withdrawn",
    "chargeback with a refund in flight",
    "outdated write refused",
];

/// An expired order has given everything back, so it can only refuse a refund.
const SITUATIONS: [&str; 17] = [
    "Placed: Refund applied",
    "Committed: Refund applied",
    "Paid: Refund applied",
    "Paid and immediate: Refund applied",
    "Fulfilled: Refund applied",
    "Fulfilled and unpaid: Refund applied",
    "Cancelled: Refund applied",
    "Placed: CancelChargedBack applied",
    "Committed: CancelChargedBack applied",
    "Paid: CancelChargedBack applied",
    "Paid: CancelUnpriced applied",
    "Cancelled: rest of a payment sent",
    "Paid: amount recorded afterwards",
    "Paid: compared with version 7",
    "ends Exact",
    "ends WithinBounds",
    "ends ShortWithNotice",
];

/// The coverage counters and the failures of a run.
#[derive(Debug, Default)]
pub struct Findings {
    /// The first violation of each order.
    pub violations: Vec<String>,
    pub situations: BTreeMap<String, u64>,
}

impl Findings {
    /// The required coverage cases that never occurred.
    pub fn missing(&self) -> Vec<String> {
        let tried = Operation::ALL.map(|operation| format!("{operation:?} tried"));
        let cases = tried.iter().map(String::as_str).chain(IN_EVERY_STATE);
        let required = cases.flat_map(|case| STATES.map(|state| format!("{state}: {case}")));
        required
            .chain(SITUATIONS.map(str::to_owned))
            .filter(|name| !self.situations.contains_key(name))
            .collect()
    }
}

/// Simulates one order per seed.
pub fn run(seeds: impl Iterator<Item = u64>) -> Findings {
    let mut findings = Findings::default();
    for seed in seeds {
        let mut story = Story::new(seed, &mut findings.situations);
        if let Err(violation) = story.run() {
            findings.violations.push(format!("seed {seed}: {violation}, after {:?}", story.applied));
        }
    }
    findings
}
