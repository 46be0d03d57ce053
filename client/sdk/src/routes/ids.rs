//! Generates the IDs and idempotency keys that make a write safe to retry.

use holdfast_model::{DeadLetterId, HoldId, OrderId, RefundId, SubscriptionId, TransferId};
use uuid::Uuid;

/// Generates an idempotency key.
pub fn new_key() -> String {
    Uuid::new_v4().to_string()
}

pub fn new_hold_id() -> HoldId {
    HoldId::from_uuid(Uuid::now_v7())
}

pub fn new_transfer_id() -> TransferId {
    TransferId::from_uuid(Uuid::now_v7())
}

pub fn new_order_id() -> OrderId {
    OrderId::from_uuid(Uuid::now_v7())
}

pub fn new_subscription_id() -> SubscriptionId {
    SubscriptionId::from_uuid(Uuid::now_v7())
}

pub fn new_dead_letter_id() -> DeadLetterId {
    DeadLetterId::from_uuid(Uuid::now_v7())
}

pub fn new_refund_id() -> RefundId {
    RefundId::new(format!("R-{}", Uuid::now_v7())).expect("a UUID is short and printable")
}
