//! Response bodies for transfers and expected deliveries.

use holdfast_model::{Incoming, TransferView};

use crate::ItemCost;
use crate::problem::transfer_status_name;
use crate::wire::macros::open_responses;
use crate::wire::reported::{ReportedTotals, add_report};
use crate::wire::time::rfc3339;

open_responses! {
    /// A shipment of one item from a store or a supplier to a store. received + shortfall + returned + inTransit = qty + excess.
    Transfer {
        /// The id that identifies this transfer when it is received, closed or cancelled.
        transfer_id: String,
        /// `SHIPPED`, `RECEIVED` or `CANCELLED`, or `REQUESTED` for an open request.
        status: String,
        /// The item being transferred.
        item_id: String,
        /// The source store. It is empty for a supplier's delivery.
        from_store_id: String,
        /// The destination store.
        to_store_id: String,
        /// The quantity shipped. For a request it is the quantity requested, of which nothing is in transit.
        qty: u64,
        /// The quantity received so far.
        received: u64,
        /// The quantity still in transit.
        in_transit: u64,
        /// The quantity written off because it did not arrive, less what has turned up since.
        shortfall: u64,
        /// The quantity returned to the source store.
        returned: u64,
        /// `DELIVERY` for goods from a supplier, whose `fromStoreId` is empty, and `REQUEST` for a request that has not been shipped.
        /// Absent for any other transfer between stores.
        kind?: Option<String>,
        /// The name of a delivery's supplier.
        supplier?: Option<String>,
        /// When the goods are expected, in RFC 3339.
        expected_at?: Option<String>,
        /// When the goods left the source store, in RFC 3339. Absent if that was before model version 11.
        shipped_at?: Option<String>,
        /// The block that the goods were shipped from. They are then not incoming.
        from_block_id?: Option<String>,
        /// For goods from a block, the `holdId` of the block that their latest arrival created.
        block_id?: Option<String>,
        /// The part of `received` that arrived beyond `qty`. Absent if there is none.
        excess?: Option<u64>,
        /// The reference with which it was created. If that was before release 0.4, it is present only in a list
        /// with `withReference`, while the ledger has it.
        reference?: Option<String>,
        /// A number that changes with the transfer, for `ifVersion`. Compare it only for equality. Absent on records from before release 0.5.
        version?: Option<u64>,
        /// The quantity that was requested, if the transfer began as a request.
        requested_qty?: Option<u64>,
        /// The units whose arrival `TILL`, `STAFF` and `SYSTEM` have each reported. Absent if there are none.
        #[serde(default, skip_serializing_if = "ReportedTotals::is_empty")]
        reported: ReportedTotals,
        /// When it was announced, requested or shipped, in RFC 3339. Only a search has it, while the ledger has that movement.
        created_at?: Option<String>,
        /// The cost at which a supplier's goods were ordered. Only reads have it, for the roles that see costs.
        cost?: Option<ItemCost>,
    }
}

open_responses! {
    /// The units of one transfer or expected delivery that are in transit.
    IncomingTransfer {
        /// The transfer.
        transfer_id: String,
        /// The destination store.
        to_store_id: String,
        /// The quantity that is still in transit.
        qty: u64,
        /// When the goods are expected, in RFC 3339.
        expected_at?: Option<String>,
    }

    /// One page of transfers and expected deliveries.
    TransferPage {
        /// The transfers, in creation order.
        transfers: Vec<Transfer>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<u64>,
    }
}

impl From<&TransferView> for Transfer {
    fn from(transfer: &TransferView) -> Self {
        let request = transfer.detail.tagged.requested.filter(|_| transfer.is_request());
        let is_open_request = request.is_some() && transfer.status == holdfast_model::TransferStatus::Shipped;
        let mut reported = ReportedTotals::default();
        for report in &transfer.detail.tagged.reported {
            add_report(&mut reported, report);
        }
        Self {
            transfer_id: transfer.transfer.to_string(),
            version: transfer.detail.tagged.version,
            requested_qty: transfer.detail.tagged.requested,
            reported,
            created_at: None,
            cost: None,
            status: if is_open_request { "REQUESTED" } else { transfer_status_name(transfer.status) }
                .to_owned(),
            item_id: transfer.item.to_string(),
            from_store_id: if transfer.detail.is_delivery {
                String::new()
            } else {
                transfer.from.to_string()
            },
            to_store_id: transfer.to.to_string(),
            qty: request.unwrap_or(transfer.qty - transfer.detail.excess),
            excess: Some(transfer.detail.excess).filter(|&qty| qty > 0),
            reference: transfer.detail.tagged.reference.as_ref().map(ToString::to_string),
            received: transfer.received,
            in_transit: transfer.in_transit(),
            shortfall: transfer.shortfall,
            returned: transfer.returned,
            kind: transfer
                .detail
                .is_delivery
                .then_some("DELIVERY")
                .or(request.map(|_| "REQUEST"))
                .map(str::to_owned),
            supplier: transfer.detail.supplier.as_ref().map(ToString::to_string),
            expected_at: transfer.detail.expected_at.map(rfc3339),
            shipped_at: transfer.detail.tagged.shipped_at.map(rfc3339),
            from_block_id: transfer.detail.blocked.as_ref().map(|goods| goods.from.to_string()),
            block_id: transfer
                .detail
                .blocked
                .as_ref()
                .and_then(|goods| goods.arrived_in)
                .map(|block| block.to_string()),
        }
    }
}

impl Transfer {
    /// Converts a transfer for a read. `From` leaves the cost out, so that nothing shows it by accident.
    #[must_use]
    pub fn of(transfer: &TransferView, shows_cost: bool) -> Self {
        let cost = transfer.detail.tagged.cost.as_deref().filter(|_| shows_cost);
        Self { cost: cost.map(|&cost| cost.into()), ..transfer.into() }
    }
}

impl From<&Incoming> for IncomingTransfer {
    fn from(incoming: &Incoming) -> Self {
        Self {
            transfer_id: incoming.transfer.to_string(),
            to_store_id: incoming.to.to_string(),
            qty: incoming.qty,
            expected_at: incoming.expected_at.map(rfc3339),
        }
    }
}

impl TransferPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(transfers: Vec<Transfer>, next: Option<u64>) -> Self {
        Self { transfers, next }
    }
}
