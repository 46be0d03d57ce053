//! Request bodies for stock, holds, transfers and cluster administration, and their conversion into commands. Unknown fields are
//! rejected, so that a misspelt field is never silently ignored.

use holdfast_model::{
    Command, Event, EventId, Fact, FactKind, HoldId, ItemId, Line, Occurred, Owner, Quantity, Reason,
    ReceiptKind, Reference, Seq, StoreId, TransferId, UtcMillis,
};
use serde::{Deserialize, Serialize};

use crate::time;

/// A quantity of one item in one store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LineBody {
    /// The store whose stock this line refers to.
    pub store_id: StoreId,
    /// The item that this line refers to.
    pub item_id: ItemId,
    /// The number of units of the item.
    pub qty: Quantity,
}

/// Converts request lines into the model's lines.
#[must_use]
pub fn lines_of(lines: Vec<LineBody>) -> Vec<Line> {
    lines.into_iter().map(|line| Line { store: line.store_id, item: line.item_id, qty: line.qty }).collect()
}

macro_rules! bodies {
    ($($(#[$doc:meta])* $name:ident { $($(#[$field_doc:meta])* $field:ident: $type:ty,)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
            #[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
            #[serde(rename_all = "camelCase", deny_unknown_fields)]
            pub struct $name {
                $($(#[$field_doc])* pub $field: $type,)*
            }
        )*
    };
}

bodies! {
    /// Creates a stock row.
    NewSku {
        /// The store in which to create the row.
        store_id: StoreId,
        /// The item that the new row counts.
        item_id: ItemId,
        /// The opening quantity on hand, 0 or more.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        available: u64,
    }
    /// Creates a single-line hold. The store and item are in the path.
    Reserve {
        /// The number of units to reserve.
        qty: Quantity,
        /// The time to live in seconds. If absent, the hold never expires.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: Option<u64>,
        /// The hold id. Generated if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold_id: Option<HoldId>,
        /// The owner that the stock is reserved for.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        owner: Option<Owner>,
        /// If stock is insufficient, reserve what is available instead of refusing.
        #[serde(default)]
        allow_partial: bool,
    }
    /// Creates a hold with one or more lines.
    NewHold {
        /// The lines to reserve. Lines for the same row are summed.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<LineBody>,
        /// The time to live in seconds. If absent, the hold never expires.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: Option<u64>,
        /// The hold id. Generated if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold_id: Option<HoldId>,
        /// The owner that the stock is reserved for.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        owner: Option<Owner>,
        /// If stock is insufficient, reserve what is available for each line instead of refusing.
        #[serde(default)]
        allow_partial: bool,
    }
    /// Confirms a hold's line as sold. The store and item are in the path.
    Confirm {
        /// The hold to confirm.
        hold_id: HoldId,
        /// The quantity to confirm. If absent, the whole hold is confirmed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
        /// If the hold has expired, try to reserve its stock again.
        #[serde(default)]
        reacquire: bool,
    }
    /// Releases a hold's line. The store and item are in the path.
    Release {
        /// The hold to release.
        hold_id: HoldId,
        /// The quantity to release. If absent, the whole hold is released.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
    }
    /// Confirms all or part of a hold as sold.
    ConfirmHold {
        /// The lines to confirm. If absent, everything still reserved is confirmed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Option<Vec<LineBody>>,
        /// If the hold has expired, try to reserve its stock again.
        #[serde(default)]
        reacquire: bool,
    }
    /// Releases all or part of a hold.
    ReleaseHold {
        /// The lines to release. If absent, everything still reserved is released.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Option<Vec<LineBody>>,
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
    }
    /// Extends a hold's deadline.
    Extend {
        /// The new deadline, in seconds from now. It has no effect if the current deadline is later.
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: u64,
    }
    /// Adjusts a row's available stock.
    Adjust {
        /// The number of units to add, or to remove if negative. It must not be 0.
        #[cfg_attr(feature = "openapi", schemars(range(min = -crate::openapi::MAX_DELTA, max = crate::openapi::MAX_DELTA), extend("not" = {"const": 0})))]
        delta: i64,
        /// A free-text reason.
        reason: Reason,
        /// An external reference, such as a document number.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// If given, the request is refused unless the row is at this version.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        expected_version: Option<u64>,
    }
    /// Records a physical stock count.
    Count {
        /// The quantity that was counted.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        counted: u64,
        /// The sequence number of the last movement that the count reflects. Later movements without their own `occurredAt` are
        /// treated as happening after the count.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        as_of_seq: Option<u64>,
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// An external reference, such as a document number.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// The id that the store assigned to this count. A retry must reuse it to be deduplicated. It requires `occurredAt`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        event_id: Option<EventId>,
        /// When the count was taken, in RFC 3339 with any offset. If absent or in the future, the commit time is used.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        occurred_at: Option<String>,
    }
    /// Records a sale that has already happened.
    Sale {
        /// The quantity sold.
        qty: Quantity,
        /// A free-text note, such as why or where the sale happened.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// An external reference, such as a document number.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// The id that the store assigned to this sale. A retry must reuse it to be deduplicated. It requires `occurredAt`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        event_id: Option<EventId>,
        /// When the sale happened, in RFC 3339 with any offset. If absent or in the future, the commit time is used.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        occurred_at: Option<String>,
    }
    /// Records a receipt of goods.
    Receive {
        /// The quantity received.
        qty: Quantity,
        /// `DELIVERY` (the default) or `RETURN`.
        #[serde(default = "delivery")]
        #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["DELIVERY", "RETURN"])))]
        kind: String,
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// An external reference, such as a document number.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// The id that the store assigned to this receipt. A retry must reuse it to be deduplicated. It requires `occurredAt`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        event_id: Option<EventId>,
        /// When the goods arrived, in RFC 3339 with any offset. If absent or in the future, the commit time is used.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        occurred_at: Option<String>,
    }
    /// Sets a row's safety stock and backorder limit.
    Policy {
        /// The units that holds can never reserve. Unchanged if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        safety_stock: Option<u64>,
        /// The units that may be sold beyond the stock on hand. Unchanged if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        backorder_limit: Option<u64>,
        /// If given, the request is refused unless the row is at this version.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        expected_version: Option<u64>,
    }
    /// The empty body of a request without parameters, such as retiring a row.
    Retire {
    }
    /// Creates a transfer of goods between two stores.
    NewTransfer {
        /// The item to transfer.
        item_id: ItemId,
        /// The source store.
        from_store_id: StoreId,
        /// The destination store.
        to_store_id: StoreId,
        /// The number of units to ship.
        qty: Quantity,
        /// Also record the receipt at the destination, in the same command.
        #[serde(default)]
        at_once: bool,
        /// The transfer id. Generated if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transfer_id: Option<TransferId>,
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// An external reference, such as a document number.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
    }
    /// Records the receipt of a transfer at its destination.
    ReceiveTransfer {
        /// The quantity received. Defaults to everything still in transit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
    }
    /// Closes a transfer whose remaining units will not arrive.
    Close {
        /// The reason for the shortfall.
        reason: Reason,
    }
    /// Cancels a transfer.
    Cancel {
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
    }
    /// Deletes the oldest records of the ledger.
    TrimLedger {
        /// The oldest sequence number to keep.
        before: u64,
    }
    /// Adds a member to the cluster.
    AddMember {
        /// The member's id, which must never have been used before.
        id: u64,
        /// The `host:port` for Raft traffic from peers.
        peer: String,
        /// The `host:port` for HTTP requests from clients.
        http: String,
        /// Promote the member to voter once it has caught up.
        #[serde(default = "yes")]
        voter: bool,
    }
    /// Transfers leadership to another member.
    TransferLeadership {
        /// The new leader's id. Defaults to the most up-to-date voter.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<u64>,
    }
    /// Raises the cluster's model version, which selects the rules that the state machine applies.
    RaiseModelVersion {
        /// The new version. Defaults to the highest that the leader supports.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<u32>,
    }
}

fn delivery() -> String {
    "DELIVERY".to_owned()
}

const fn yes() -> bool {
    true
}

/// Builds an event from a body's `eventId` and `occurredAt`, or returns `None` if both are absent.
///
/// # Errors
/// Fails if only one of the two is given, or if the time is not RFC 3339.
pub fn event(id: Option<EventId>, occurred_at: Option<&str>) -> Result<Option<Event>, String> {
    match (id, occurred_at) {
        (None, None) => Ok(None),
        (Some(id), Some(text)) => Ok(Some(Event { id, occurred_at: parse_occurred_at(text)? })),
        _ => Err("eventId and occurredAt go together".to_owned()),
    }
}

fn parse_occurred_at(text: &str) -> Result<UtcMillis, String> {
    text.parse().map(time::Timestamp::get)
}

fn occurred(id: Option<EventId>, occurred_at: Option<&str>) -> Result<Occurred, String> {
    match (id, occurred_at.map(parse_occurred_at).transpose()?) {
        (None, None) => Ok(Occurred::Unstated),
        (None, Some(at)) => Ok(Occurred::At(at)),
        (Some(id), Some(occurred_at)) => Ok(Occurred::Event(Event { id, occurred_at })),
        (Some(_), None) => Err("eventId needs occurredAt".to_owned()),
    }
}

fn fact_command(mut fact: Fact, reason: Option<Reason>, reference: Option<Reference>) -> Command {
    (fact.reason, fact.reference) = (reason, reference);
    fact.into_command()
}

/// Converts a time to live from seconds to milliseconds. It saturates, so that an overflowing value is still out of range.
#[must_use]
pub fn ttl_ms(seconds: Option<u64>) -> Option<u64> {
    seconds.map(|seconds| seconds.saturating_mul(1000))
}

impl NewHold {
    /// Builds the command. An absent id becomes the nil id, which is replaced with a generated one later.
    #[must_use]
    pub fn into_command(self) -> Command {
        Command::Reserve {
            hold: self.hold_id.unwrap_or(HoldId::from_uuid(uuid::Uuid::nil())),
            lines: lines_of(self.lines),
            ttl_ms: ttl_ms(self.ttl_seconds),
            allow_partial: self.allow_partial,
            owner: self.owner,
        }
    }
}

impl Reserve {
    /// Builds the command for the given row. An absent id becomes the nil id, which is replaced with a generated one later.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let Self { qty, ttl_seconds, hold_id, owner, allow_partial } = self;
        let lines = vec![LineBody { store_id: store, item_id: item, qty }];
        NewHold { lines, ttl_seconds, hold_id, owner, allow_partial }.into_command()
    }
}

impl ConfirmHold {
    /// Builds the command that confirms `hold`.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        Command::Confirm { hold, lines: self.lines.map(lines_of), reacquire: self.reacquire }
    }
}

impl ReleaseHold {
    /// Builds the command that releases `hold`.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        Command::Release { hold, lines: self.lines.map(lines_of), reason: self.reason }
    }
}

impl Extend {
    /// Builds the command for the given hold.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        Command::Extend { hold, ttl_ms: ttl_ms(Some(self.ttl_seconds)).unwrap_or_default() }
    }
}

impl Sale {
    /// Builds the command for the given row.
    ///
    /// # Errors
    /// Fails if `occurredAt` is not RFC 3339, or `eventId` is given without it.
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        let occurred = occurred(self.event_id, self.occurred_at.as_deref())?;
        Ok(fact_command(
            Fact::new(store, item, FactKind::Sale(self.qty), occurred),
            self.reason,
            self.reference,
        ))
    }
}

impl Receive {
    /// Builds the command for the given row.
    ///
    /// # Errors
    /// Fails if the kind is unknown, `occurredAt` is not RFC 3339, or `eventId` is given without it.
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        let kind = match self.kind.as_str() {
            "DELIVERY" => ReceiptKind::Delivery,
            "RETURN" => ReceiptKind::Return,
            other => return Err(format!("kind must be DELIVERY or RETURN, got {other:?}")),
        };
        let occurred = occurred(self.event_id, self.occurred_at.as_deref())?;
        let fact = Fact::new(store, item, FactKind::Receipt(self.qty, kind), occurred);
        Ok(fact_command(fact, self.reason, self.reference))
    }
}

impl Count {
    /// Builds the command that records this stock count on the given row. If the count was taken in the past, the leader later
    /// attaches the row's history from the ledger.
    ///
    /// # Errors
    /// Fails if `occurredAt` is not RFC 3339, or `eventId` is given without it.
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        let occurred = occurred(self.event_id, self.occurred_at.as_deref())?;
        let kind = FactKind::Count { counted: self.counted, as_of_seq: self.as_of_seq.map(Seq) };
        Ok(fact_command(Fact::new(store, item, kind, occurred), self.reason, self.reference))
    }
}

impl NewTransfer {
    /// Builds the command. An absent id becomes the nil id, which is replaced with a generated one later.
    #[must_use]
    pub fn into_command(self) -> Command {
        Command::Transfer {
            transfer: self.transfer_id.unwrap_or(TransferId::from_uuid(uuid::Uuid::nil())),
            item: self.item_id,
            from: self.from_store_id,
            to: self.to_store_id,
            qty: self.qty,
            at_once: self.at_once,
            reason: self.reason,
            reference: self.reference,
        }
    }
}
