//! Response bodies for holds and blocks.

use holdfast_model::{HoldKind, HoldStatus, HoldView};
use serde::{Deserialize, Serialize};

use crate::problem::{hold_kind_name, status_name};
use crate::wire::macros::open_responses;
use crate::wire::reported::ReportedTotals;
use crate::wire::time::rfc3339;

open_responses! {
    /// The part of a hold that concerns one stock row. reserved + confirmed + released + expired = granted.
    HoldLine {
        /// The store in which this line reserves stock.
        store_id: String,
        /// The item that this line reserves.
        item_id: String,
        /// The quantity that the client asked to reserve.
        requested: u64,
        /// The quantity that was actually reserved. It is less than `requested` if the hold was only partly filled.
        granted: u64,
        /// The quantity still reserved.
        reserved: u64,
        /// The quantity confirmed as sold.
        confirmed: u64,
        /// The quantity released.
        released: u64,
        /// The quantity freed when the hold expired.
        expired: u64,
        /// For a block, the quantity that was written off.
        written_off?: Option<u64>,
        /// For an order, the part of `confirmed` that has come back. Absent if none has.
        returned?: Option<u64>,
        /// For an order, the part of `reserved` for which there are no goods yet. Absent if there are goods for all of it.
        backordered?: Option<u64>,
        /// When the delivery that brings the last backordered unit is expected, in RFC 3339. Absent unless dated deliveries cover them.
        expected_at?: Option<String>,
        /// For an order, the part of `reserved` that is set aside. Absent if none is.
        picked?: Option<u64>,
        /// For an order, the units whose hand-over `TILL`, `STAFF` and `SYSTEM` have each reported. Absent if there are none.
        #[serde(default, skip_serializing_if = "ReportedTotals::is_empty")]
        reported: ReportedTotals,
        /// For an order, the units whose sale is stopped. Absent if there are none.
        stopped?: Option<StoppedUnits>,
    }

    /// The units of an order's line that a stop-sale affects. A stopped kit affects only its share of a component's line.
    StoppedUnits {
        /// The stopped item: the line's own, or a kit.
        item_id: String,
        /// The part of `reserved` that cannot be handed over.
        reserved: u64,
        /// The part of `confirmed` that has not come back.
        with_buyer: u64,
    }
}

open_responses! {
    /// A reservation of stock on one or more rows, which lasts until it is confirmed, released or expires.
    Hold {
        /// The id that identifies this hold when it is confirmed, released or extended.
        hold_id: String,
        /// `HELD`, `CONFIRMED`, `RELEASED`, `EXPIRED` or, for a block, `WRITTEN_OFF`.
        status: String,
        /// The deadline in RFC 3339, or null if the hold never expires.
        expires_at: Option<String>,
        /// Milliseconds until the deadline. This is exact, whereas `expiresAt` is approximate.
        expires_in_ms: Option<u64>,
        /// The owner that the stock is reserved for.
        owner: Option<String>,
        /// The order that the hold belongs to. Such a hold can only be ended through its order.
        order_id?: Option<String>,
        /// The hold's quantities, one line per stock row.
        lines: Vec<HoldLine>,
        /// `COMMITTED` for a paid order with deferred fulfillment, or `BLOCK`. Absent for an ordinary reservation.
        kind?: Option<String>,
        /// Why a block's units must not be sold.
        reason?: Option<String>,
    }
}

/// The name of a hold's status. The model counts a written-off block as confirmed.
pub(crate) fn status_of_kind(kind: HoldKind, status: HoldStatus) -> &'static str {
    if (kind, status) == (HoldKind::Block, HoldStatus::Confirmed) {
        "WRITTEN_OFF"
    } else {
        status_name(status)
    }
}

impl From<&HoldView> for Hold {
    fn from(hold: &HoldView) -> Self {
        let is_block = hold.detail.kind == HoldKind::Block;
        let lines = hold.lines.iter().map(|line| HoldLine {
            store_id: line.row.store.to_string(),
            item_id: line.row.item.to_string(),
            requested: line.requested,
            granted: line.granted,
            reserved: line.reserved,
            confirmed: if is_block { 0 } else { line.confirmed },
            written_off: is_block.then_some(line.confirmed),
            returned: None,
            backordered: None,
            expected_at: None,
            picked: None,
            stopped: None,
            reported: ReportedTotals::default(),
            released: line.released,
            expired: line.expired,
        });
        Self {
            hold_id: hold.hold.to_string(),
            status: status_of_kind(hold.detail.kind, hold.status).to_owned(),
            kind: (hold.detail.kind != HoldKind::Reservation)
                .then(|| hold_kind_name(hold.detail.kind).to_owned()),
            reason: hold.detail.reason.as_ref().map(ToString::to_string),
            expires_at: hold.expires_at_utc.map(rfc3339),
            expires_in_ms: hold.expires_in_ms,
            owner: hold.owner.as_ref().map(ToString::to_string),
            order_id: hold.order.as_ref().map(ToString::to_string),
            lines: lines.collect(),
        }
    }
}

/// One page of holds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct HoldList {
    /// The holds. Open ones are ordered by deadline, with undated ones last, and ended ones by when they ended.
    pub holds: Vec<Hold>,
    /// The number of matching holds on all pages.
    pub total: u64,
    /// The value of `after` for the next page, or null on the last page.
    #[serde(default)]
    pub next: Option<String>,
}
