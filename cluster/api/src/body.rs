//! Response bodies for stock, holds, transfers, the ledger and cluster status, and their conversion from the model's views.

use holdfast_model::{
    self as model, Cause, Config, HoldKind, HoldStatus, HoldView, MovementKind, ReceiptKind, RowView,
    Setting, Signals, TransferStatus, TransferView,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

use crate::record::Record;
use crate::time::rfc3339;

use crate::IncomingTransfer;

macro_rules! bodies {
    ($($(#[$doc:meta])* $name:ident { $($(#[$field_doc:meta])* $field:ident: $type:ty,)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
            #[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
            #[serde(rename_all = "camelCase")]
            pub struct $name {
                $($(#[$field_doc])* pub $field: $type,)*
            }
        )*
    };
}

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
    }
    /// A ledger record of one change to one stock row.
    Movement {
        /// The record's sequence number in the ledger.
        seq: u64,
        /// When it was committed, in RFC 3339. `seq` gives the order.
        at: String,
        /// `CREATED`, `RESERVED`, `CONFIRMED`, `RELEASED`, `EXPIRED`, `EXTENDED`, `SOLD`, `RECEIVED`, `ADJUSTED`, `COUNTED`,
        /// `TRANSFER_OUT`, `TRANSFER_IN`, `SHORTFALL`, `POLICY`, `RETIRED`, `REACTIVATED`, `COMMITTED`, `BLOCKED`,
        /// `WRITTEN_OFF` or `EXPECTED`.
        kind: String,
        /// The store of the row that changed.
        store_id: String,
        /// The item of the row that changed.
        item_id: String,
        /// The number of units that the movement concerns. Its meaning depends on `kind`.
        qty: i64,
        /// The row's available quantity after the movement.
        available: i64,
        /// The row's reserved quantity after the movement.
        reserved: u64,
        /// The row's quantity on hand after the movement.
        on_hand: i64,
        /// The row's version after the movement.
        version: u64,
        /// The sequence number of the row's previous movement, or 0 if this is the first.
        prev_seq: u64,
        /// The hold that caused the movement.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold_id: Option<String>,
        /// The order that the hold belongs to, or that the units were returned from.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        order_id: Option<String>,
        /// The transfer that caused the movement.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transfer_id: Option<String>,
        /// The id that the store assigned to the sale, receipt or count that caused the movement.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        event_id: Option<String>,
        /// The safety stock that a policy change set.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        safety_stock: Option<u64>,
        /// The backorder limit that a policy change set.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        backorder_limit: Option<u64>,
        /// The actor that sent the command.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        actor: Option<String>,
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
        /// An external reference, such as a document number.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<String>,
        /// When the sale, receipt or count happened, in UTC. Absent if the request gave no time or a future one, in which case
        /// `at` applies.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        occurred_at: Option<String>,
        /// For `RECEIVED`: `DELIVERY` or `RETURN`. Absent on movements booked before model version 3.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        receipt_kind: Option<String>,
        /// The row's committed quantity after the movement. Absent if it is 0.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        committed: Option<u64>,
        /// The row's blocked quantity after the movement. Absent if it is 0.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        blocked: Option<u64>,
        /// The row's low-stock level after the movement. Absent if it has none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        low_stock_at: Option<u64>,
        /// The thresholds that the command took the row's sellable quantity across: `LOW_STOCK`, `OUT_OF_STOCK`, `BACK_IN_STOCK` or
        /// `LOW_STOCK_CLEARED`. Absent if there are none.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        signals: Vec<String>,
        /// For a movement of a transfer, what is still in transit, and to which store.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        incoming: Option<Box<IncomingTransfer>>,
    }
    /// A page of ledger records.
    MovementPage {
        /// The movements, and also order events unless the request filters by store or item. The ledger is listed oldest first,
        /// and an item's history newest first.
        movements: Vec<Record>,
        /// The `after` value for the next page (`before` for an item's history), or null if there are no more records yet.
        next: Option<u64>,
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
        }
    }
}

impl From<&model::Movement> for Movement {
    fn from(movement: &model::Movement) -> Self {
        let mut body = Self {
            seq: movement.seq.0,
            at: rfc3339(movement.at_utc),
            kind: kind_name(movement.kind).to_owned(),
            store_id: movement.store.to_string(),
            item_id: movement.item.to_string(),
            qty: movement.qty,
            available: movement.available,
            reserved: movement.reserved,
            on_hand: movement.on_hand(),
            version: movement.version,
            prev_seq: movement.prev_seq.0,
            hold_id: None,
            order_id: None,
            transfer_id: None,
            event_id: None,
            safety_stock: None,
            backorder_limit: None,
            actor: movement.actor.as_ref().map(ToString::to_string),
            reason: movement.reason.as_ref().map(ToString::to_string),
            reference: movement.reference.as_ref().map(ToString::to_string),
            occurred_at: None,
            receipt_kind: None,
            committed: None,
            blocked: None,
            low_stock_at: None,
            signals: Vec::new(),
            incoming: None,
        };
        if let Some(detail) = &movement.detail {
            [body.committed, body.blocked] =
                [detail.committed, detail.blocked].map(|qty| (qty > 0).then_some(qty));
            body.low_stock_at = detail.low_stock_at;
            body.signals = signal_names(detail.signals);
            body.incoming = detail.incoming.as_ref().map(|incoming| Box::new(incoming.into()));
            body.order_id = detail.returned_from.as_ref().map(ToString::to_string);
        }
        match &movement.cause {
            Cause::Row => {}
            Cause::Hold { hold, order, .. } => {
                body.hold_id = Some(hold.to_string());
                body.order_id = order.as_ref().map(ToString::to_string);
            }
            Cause::Transfer { transfer } => {
                body.transfer_id = Some(transfer.to_string());
                let is_delivery = movement.kind == MovementKind::Received;
                body.receipt_kind = is_delivery.then(|| receipt_kind_name(ReceiptKind::Delivery).to_owned());
            }
            Cause::Event { event } => body.event_id = Some(event.to_string()),
            Cause::Fact(fact) => {
                body.event_id = fact.event.as_ref().map(ToString::to_string);
                body.occurred_at = fact.occurred_at.map(rfc3339);
                body.receipt_kind = fact.receipt_kind.map(|kind| receipt_kind_name(kind).to_owned());
            }
            Cause::Policy(policy) => {
                body.safety_stock = Some(policy.safety_stock);
                body.backorder_limit = Some(policy.backorder_limit);
            }
        }
        body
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
    Setting::ALL.iter().map(|&setting| (setting.name().to_owned(), config.get(setting))).collect()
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

/// The names of `signals` in JSON.
#[must_use]
pub fn signal_names(signals: Signals) -> Vec<String> {
    signals.iter().map(|signal| signal.name().to_owned()).collect()
}

const fn receipt_kind_name(kind: ReceiptKind) -> &'static str {
    match kind {
        ReceiptKind::Delivery => "DELIVERY",
        ReceiptKind::Return => "RETURN",
    }
}

/// The API name of a movement's kind.
#[must_use]
pub const fn kind_name(kind: MovementKind) -> &'static str {
    match kind {
        MovementKind::Created => "CREATED",
        MovementKind::Reserved => "RESERVED",
        MovementKind::Confirmed => "CONFIRMED",
        MovementKind::Released => "RELEASED",
        MovementKind::Expired => "EXPIRED",
        MovementKind::Extended => "EXTENDED",
        MovementKind::Sold => "SOLD",
        MovementKind::Received => "RECEIVED",
        MovementKind::Adjusted => "ADJUSTED",
        MovementKind::Counted => "COUNTED",
        MovementKind::TransferOut => "TRANSFER_OUT",
        MovementKind::TransferIn => "TRANSFER_IN",
        MovementKind::Shortfall => "SHORTFALL",
        MovementKind::Policy => "POLICY",
        MovementKind::Retired => "RETIRED",
        MovementKind::Reactivated => "REACTIVATED",
        MovementKind::Committed => "COMMITTED",
        MovementKind::Blocked => "BLOCKED",
        MovementKind::WrittenOff => "WRITTEN_OFF",
        MovementKind::Expected => "EXPECTED",
    }
}
