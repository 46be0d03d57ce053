//! Reads back the events of the outbox.

use holdfast_api::Date;
use holdfast_api::time::Timestamp;
use holdfast_sdk::model::{EventId, ItemId, LotCode, QtyCounts, QtyRule};
use serde::Deserialize;

/// The members of a valid event that decide its effect on the shelf, and its warnings.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    #[serde(rename = "type")]
    pub(super) kind: String,
    pub occurred_at: Timestamp,
    pub(super) item_id: Option<ItemId>,
    pub(super) code: Option<String>,
    /// An adjustment's is signed.
    #[serde(alias = "delta")]
    pub(super) qty: Option<i64>,
    pub(super) counted: Option<i64>,
    as_of_seq: Option<u64>,
    last_seen_seq: Option<u64>,
    pub(super) lines: Option<Vec<Units>>,
    pub(super) block_id: Option<String>,
    order_id: Option<String>,
    transfer_id: Option<String>,
    reference: Option<String>,
    order_reference: Option<String>,
    qty_counts: Option<QtyCounts>,
    pub(super) lot: Option<LotCode>,
    pub(super) expires_on: Option<Date>,
    pub(super) voids_event_id: Option<EventId>,
}

#[derive(Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Units {
    pub(super) item_id: Option<ItemId>,
    pub(super) code: Option<String>,
    pub(super) qty: i64,
}

impl Report {
    pub fn of(event: &str) -> Option<Self> {
        serde_json::from_str(event).ok()
    }

    /// The id or code by which the event names its item. It is empty for an event without one.
    pub(super) fn item(&self) -> String {
        self.item_id.as_ref().map(ItemId::to_string).or_else(|| self.code.clone()).unwrap_or_default()
    }

    pub fn voids(&self, event_id: &str) -> bool {
        self.voids_event_id.as_ref().is_some_and(|voided| voided.as_str() == event_id)
    }

    pub const fn is_void(&self) -> bool {
        self.voids_event_id.is_some()
    }

    pub fn is_sale(&self) -> bool {
        self.kind == "SALE"
    }

    /// Whether the event only adds or takes units, so that its result does not depend on the order of arrival.
    pub const fn is_plain(&self) -> bool {
        self.qty.is_some() && self.order_id.is_none() && self.transfer_id.is_none() && self.block_id.is_none()
    }

    /// Whether the event may name an order or a delivery, whose goods others report too.
    pub fn can_pair(&self) -> bool {
        let names = [&self.reference, &self.order_reference, &self.order_id, &self.transfer_id];
        matches!(self.kind.as_str(), "SALE" | "RETURN" | "RECEIPT" | "FULFILLMENT")
            && names.iter().any(|name| name.is_some())
    }

    /// Whether only the cluster can tell the event's effect.
    pub fn is_estimated(&self) -> bool {
        !self.is_plain() || self.can_pair()
    }

    /// How the cluster reads the quantity beside a code.
    pub(super) fn qty_rule(&self) -> QtyRule {
        match (self.qty_counts, self.kind.as_str()) {
            (Some(stated), _) => QtyRule::Stated(stated),
            (None, "RECEIPT") => QtyRule::Delivery,
            (None, "WASTE" | "ADJUSTMENT") => QtyRule::Waste,
            (None, _) => QtyRule::Till,
        }
    }

    pub fn is_count_without_basis(&self) -> bool {
        self.counted.is_some() && self.as_of_seq.is_none() && self.last_seen_seq.is_none()
    }
}
