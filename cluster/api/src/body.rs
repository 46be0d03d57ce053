//! Response bodies for stock, holds, transfers, the audit and cluster status, and their conversion from the model's views.

use std::collections::BTreeMap;

use holdfast_model::{
    self as model, Config, HoldKind, HoldStatus, HoldView, RowView, Setting, TransferStatus, TransferView,
};

use crate::IncomingTransfer;
use crate::macros::bodies;
use crate::time::rfc3339;

bodies! {
    /// The stock of one item in one store.
    Row {
        /// The store that keeps this stock.
        store_id: String,
        /// The item that this row counts.
        item_id: String,
        /// The units on hand minus the units reserved.
        available: i64,
        /// The units reserved by open holds.
        reserved: u64,
        /// The units physically present according to the records. Negative when goods are owed.
        on_hand: i64,
        /// The units that a new hold could reserve now. It is 0 for a retired row.
        sellable: i64,
        /// The row's version, which increases with every change.
        version: u64,
        /// The sequence number of the row's last movement.
        last_seq: u64,
        /// The units that holds can never reserve.
        safety_stock: u64,
        /// The units that may be sold beyond the stock on hand.
        backorder_limit: u64,
        /// Whether more is reserved or sold than the stock and the backorder limit cover.
        oversold: bool,
        /// Whether the row is retired. A retired row accepts no new holds.
        retired: bool,
        /// The quantity on hand when the row was created.
        opening: u64,
        /// The total received from deliveries and returns.
        received: u64,
        /// The sum of all adjustments.
        adjusted: i64,
        /// The sum of all corrections made by stock counts.
        counted: i64,
        /// The total received from other stores.
        transferred_in: u64,
        /// The total shipped to other stores.
        transferred_out: u64,
        /// The total units sold since the row was created.
        sold: u64,
        /// The part of `reserved` that paid orders have yet to fulfil.
        #[serde(default)]
        committed: u64,
        /// The part of `reserved` that is blocked.
        #[serde(default)]
        blocked: u64,
        /// The quantity in transit to the row, from other stores and from suppliers.
        #[serde(default)]
        incoming: u64,
        /// The sellable quantity at or below which the row is low on stock, if one is set.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        low_stock_at: Option<u64>,
        /// In `GET /snapshot` only, from model version 5 on: the transfers that make up `incoming`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        incoming_transfers: Vec<IncomingTransfer>,
    }
    /// A page of stock rows.
    RowPage {
        /// The rows, in creation order.
        rows: Vec<Row>,
        /// The `after` value for the next page, or null on the last page.
        next: Option<u64>,
    }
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
        #[serde(default, skip_serializing_if = "Option::is_none")]
        written_off: Option<u64>,
        /// For an order, the part of `confirmed` that has come back. Absent if none has.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        returned: Option<u64>,
    }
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
        #[serde(default, skip_serializing_if = "Option::is_none")]
        order_id: Option<String>,
        /// The hold's quantities, one line per stock row.
        lines: Vec<HoldLine>,
        /// `COMMITTED` for a paid order with deferred fulfillment, or `BLOCK`. Absent for an ordinary reservation.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        kind: Option<String>,
        /// Why a block's units must not be sold.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
    }
    /// A shipment of one item from a store or a supplier to a store. received + shortfall + returned + inTransit = qty.
    Transfer {
        /// The id that identifies this transfer when it is received, closed or cancelled.
        transfer_id: String,
        /// `SHIPPED`, `RECEIVED` or `CANCELLED`.
        status: String,
        /// The item being transferred.
        item_id: String,
        /// The source store. It is empty for a supplier's delivery.
        from_store_id: String,
        /// The destination store.
        to_store_id: String,
        /// The quantity shipped.
        qty: u64,
        /// The quantity received so far.
        received: u64,
        /// The quantity still in transit.
        in_transit: u64,
        /// The quantity written off because it will never arrive.
        shortfall: u64,
        /// The quantity returned to the source store.
        returned: u64,
        /// `DELIVERY` for goods from a supplier, whose `fromStoreId` is empty. Absent for a transfer between stores.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        kind: Option<String>,
        /// The name of a delivery's supplier.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        supplier: Option<String>,
        /// When the goods are expected, in RFC 3339.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        expected_at: Option<String>,
        /// The block that the goods were shipped from. They are then not incoming.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        from_block_id: Option<String>,
        /// For goods from a block, the `holdId` of the block that their latest arrival created.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        block_id: Option<String>,
    }
    /// A digest of the replicated state. Members at the same applied index have equal digests.
    Digest {
        /// The digest of all parts together.
        total: String,
        /// The digest of the stock rows.
        stock: String,
        /// The digest of the holds.
        holds: String,
        /// The digest of the transfers.
        transfers: String,
        /// The digest of the orders.
        orders: String,
        /// The digest of the subscriptions and dead letters.
        registry: String,
        /// The digest of the idempotency keys and the deduplicated store events.
        keys: String,
        /// The digest of the clock and the settings.
        config: String,
    }
    /// A cluster member, as seen by the responding node.
    MemberState {
        /// The member's id.
        id: u64,
        /// The `host:port` for Raft traffic from peers.
        peer: String,
        /// The `host:port` for HTTP requests from clients.
        http: String,
        /// Whether the member counts towards the quorum.
        #[serde(default)]
        voter: bool,
        /// The last log index known to be durable on the member. Only the leader reports it.
        #[serde(default)]
        matched_index: Option<u64>,
    }
    /// The status of a node and its cluster.
    Status {
        /// The cluster id, or null if the node is not part of a cluster yet.
        cluster_id: Option<String>,
        /// The current epoch, which precedes the sequence number in a feed cursor.
        epoch: String,
        /// This node's id.
        node_id: u64,
        /// `LEADER`, `FOLLOWER`, `LEARNER`, `CANDIDATE`, `WAITING` or `STOPPED`.
        role: String,
        /// The current Raft term.
        term: u64,
        /// The leader, or null if none is known.
        leader: Option<MemberState>,
        /// All members of the cluster.
        members: Vec<MemberState>,
        /// The index up to which the log has been compacted. A member that is further behind is sent a snapshot.
        #[serde(default)]
        purged_index: u64,
        /// The index of the last entry in this node's Raft log.
        last_log_index: u64,
        /// The index of the last Raft log entry that this node has applied.
        applied_index: u64,
        /// The sequence number of the last movement applied.
        applied_seq: u64,
        /// The last Raft log index that this node's newest snapshot covers.
        snapshot_index: u64,
        /// The size of the Raft log in bytes.
        log_size_bytes: u64,
        /// The size of the newest snapshot in bytes.
        snapshot_size_bytes: u64,
        /// The size of the ledger in bytes.
        ledger_size_bytes: u64,
        /// The state's digest at `appliedIndex`.
        digest: Digest,
        /// The cluster's active model version, which selects the rules that the state machine applies.
        model_version: u32,
        /// The number of stock rows.
        rows: u64,
        /// The number of holds that still reserve stock.
        holds_open: u64,
        /// The number of open holds that are past their deadline but have not been expired yet.
        holds_due: u64,
        /// The number of orders awaiting payment.
        orders_placed: u64,
        /// The number of orders with a refund due.
        refunds_due: u64,
        /// The number of webhook subscriptions.
        subscriptions: u64,
        /// The number of dead letters.
        dead_letters: u64,
        /// The number of stored idempotency keys.
        keys: u64,
        /// The number of commands waiting to be proposed.
        queued: u64,
        /// Why the node has stopped, or null while it is running.
        stopped: Option<String>,
    }
    /// A violation of an invariant, found by an audit.
    Violation {
        /// The number of the violated invariant: 1 row totals, 2 reserved quantities, 3 how holds end, 4 the ledger, 5 keys,
        /// 6 orders, 0 the digest.
        invariant: u8,
        /// Where and how the invariant is violated.
        detail: String,
    }
    /// The result of an audit.
    Audit {
        /// The sequence number at which the state was audited.
        seq: u64,
        /// The number of rows checked.
        rows: u64,
        /// The number of holds checked.
        holds: u64,
        /// The number of orders checked.
        orders: u64,
        /// The number of ledger records that the audit replayed. It replays every record that the ledger retains.
        movements: u64,
        /// The digest of the state that was audited.
        digest: Digest,
        /// The violations found. Empty if the audit passed.
        violations: Vec<Violation>,
    }
}

/// The replicated settings by name.
pub type Settings = BTreeMap<String, u64>;

impl From<&RowView> for Row {
    fn from(row: &RowView) -> Self {
        Self {
            store_id: row.row.store.to_string(),
            item_id: row.row.item.to_string(),
            available: row.available,
            reserved: row.reserved,
            on_hand: row.on_hand(),
            sellable: row.sellable(),
            version: row.version,
            last_seq: row.last_seq.0,
            safety_stock: row.policy.safety_stock,
            backorder_limit: row.policy.backorder_limit,
            oversold: row.oversold(),
            retired: row.retired,
            opening: row.opening,
            received: row.received,
            adjusted: row.adjusted,
            counted: row.counted,
            transferred_in: row.transferred_in,
            transferred_out: row.transferred_out,
            sold: row.sold,
            committed: row.detail.committed,
            blocked: row.detail.blocked,
            incoming: row.detail.incoming,
            low_stock_at: row.detail.low_stock_at,
            incoming_transfers: Vec::new(),
        }
    }
}

/// Serialises a hold as the JSON of [`Hold`].
///
/// # Panics
/// Never: a hold has no field that JSON cannot represent.
#[must_use]
pub fn hold_json(hold: &HoldView) -> Vec<u8> {
    serde_json::to_vec(&Hold::from(hold)).expect("a hold always serialises")
}

impl From<&HoldView> for Hold {
    fn from(hold: &HoldView) -> Self {
        let is_block = hold.detail.kind == HoldKind::Block;
        let is_written_off = is_block && hold.status == HoldStatus::Confirmed;
        let lines = hold.lines.iter().map(|line| HoldLine {
            store_id: line.row.store.to_string(),
            item_id: line.row.item.to_string(),
            requested: line.requested,
            granted: line.granted,
            reserved: line.reserved,
            confirmed: if is_block { 0 } else { line.confirmed },
            written_off: is_block.then_some(line.confirmed),
            returned: None,
            released: line.released,
            expired: line.expired,
        });
        Self {
            hold_id: hold.hold.to_string(),
            status: if is_written_off { "WRITTEN_OFF" } else { status_name(hold.status) }.to_owned(),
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

impl From<&TransferView> for Transfer {
    fn from(transfer: &TransferView) -> Self {
        Self {
            transfer_id: transfer.transfer.to_string(),
            status: transfer_status_name(transfer.status).to_owned(),
            item_id: transfer.item.to_string(),
            from_store_id: if transfer.detail.is_delivery {
                String::new()
            } else {
                transfer.from.to_string()
            },
            to_store_id: transfer.to.to_string(),
            qty: transfer.qty,
            received: transfer.received,
            in_transit: transfer.in_transit(),
            shortfall: transfer.shortfall,
            returned: transfer.returned,
            kind: transfer.detail.is_delivery.then(|| "DELIVERY".to_owned()),
            supplier: transfer.detail.supplier.as_ref().map(ToString::to_string),
            expected_at: transfer.detail.expected_at.map(rfc3339),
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

impl From<&model::Digest> for Digest {
    fn from(digest: &model::Digest) -> Self {
        let hex = |part: u128| format!("{part:032x}");
        Self {
            total: hex(digest.total()),
            stock: hex(digest.stock),
            holds: hex(digest.holds),
            transfers: hex(digest.transfers),
            orders: hex(digest.orders),
            registry: hex(digest.registry),
            keys: hex(digest.keys),
            config: hex(digest.config),
        }
    }
}

/// Converts the model's configuration into settings keyed by their API names.
#[must_use]
pub fn settings(config: &Config) -> Settings {
    settings_at_version(config, holdfast_model::MODEL_VERSION)
}

/// Like [`settings`], but omits the settings that need a later model version. Writing the result back therefore does not raise
/// the version.
#[must_use]
pub fn settings_at_version(config: &Config, model_version: u32) -> Settings {
    let known = Setting::all().filter(|setting| setting.model_version() <= model_version);
    known.map(|setting| (setting.name().to_owned(), config.get(setting))).collect()
}

/// The API name of a hold's status.
#[must_use]
pub const fn status_name(status: HoldStatus) -> &'static str {
    match status {
        HoldStatus::Held => "HELD",
        HoldStatus::Confirmed => "CONFIRMED",
        HoldStatus::Released => "RELEASED",
        HoldStatus::Expired => "EXPIRED",
    }
}

/// The API name of a transfer's status.
#[must_use]
pub const fn transfer_status_name(status: TransferStatus) -> &'static str {
    match status {
        TransferStatus::Shipped => "SHIPPED",
        TransferStatus::Received => "RECEIVED",
        TransferStatus::Cancelled => "CANCELLED",
    }
}

/// The name of a hold's kind in JSON.
#[must_use]
pub const fn hold_kind_name(kind: HoldKind) -> &'static str {
    match kind {
        HoldKind::Committed => "COMMITTED",
        HoldKind::Block => "BLOCK",
        _ => "RESERVATION",
    }
}
