//! The warnings that a till gets with the result of an event.

use holdfast_api::StoppedLot;
use holdfast_sdk::model::Lot;
use serde::Serialize;

/// Something that the person at the till should know. The event is accepted all the same.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Warning {
    code: &'static str,
    item_id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    qty: Option<u64>,
    detail: String,
}

impl Warning {
    pub const fn is_about_promise(&self) -> bool {
        self.qty.is_some()
    }

    pub(super) fn promised(item_id: String, qty: u64) -> Self {
        let detail = format!("{qty} of these units of {item_id} are promised to an order");
        Self { code: "promised_to_order", item_id, qty: Some(qty), detail }
    }

    pub(super) fn unknown(item_id: String) -> Self {
        let detail = format!("the store has no row for {item_id}, so the event may become a dead letter");
        Self { code: "unknown_item", item_id, qty: None, detail }
    }

    pub(super) fn sale_stopped(item_id: String, reason: &str) -> Self {
        let detail = format!("the sale of {item_id} is stopped: {reason}");
        Self { code: "sale_stopped", item_id, qty: None, detail }
    }

    pub(super) fn lot_stopped(item_id: String, stop: &StoppedLot) -> Self {
        let detail = format!("the lot {} of {item_id} is recalled: {}", stop.lot, stop.reason);
        Self { code: "lot_stopped", item_id, qty: None, detail }
    }

    pub(super) fn lot_expired(item_id: String, lot: &Lot) -> Self {
        let detail = format!("the lot {lot} of {item_id} is past its date");
        Self { code: "lot_expired", item_id, qty: None, detail }
    }

    pub(super) fn weight_required(item_id: String) -> Self {
        let detail = "the label does not give the item's quantity, so the event will become a dead letter; send the weight as qty";
        Self { code: "weight_required", item_id, qty: None, detail: detail.to_owned() }
    }

    pub(super) fn reused_id(item_id: String, event_id: &str) -> Self {
        let detail = format!(
            "another event has the id {event_id}, so this one will become a dead letter; give each event its own id"
        );
        Self { code: "event_id_reused", item_id, qty: None, detail }
    }

    pub(super) fn too_old(item_id: String) -> Self {
        let detail = "the event is dated more than 30 days ago, so it may become a dead letter; set the till's clock, or send sentAt";
        Self { code: "event_too_old", item_id, qty: None, detail: detail.to_owned() }
    }
}
