//! Bodies of requests. A field that is not named here is an error: a misspelt one must not be dropped in silence.

use holdfast_model::{
    Command, Event, EventId, Fact, FactKind, HoldId, ItemId, Line, Occurred, Owner, Quantity, Reason,
    ReceiptKind, Reference, Seq, StoreId, TransferId, UtcMillis,
};
use serde::{Deserialize, Serialize};

use crate::time;

/// One line: so many of an item in a store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LineBody {
    /// The store.
    pub store_id: StoreId,
    /// The item.
    pub item_id: ItemId,
    /// How many.
    pub qty: Quantity,
}

/// The lines as the model takes them.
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
    /// A new row.
    NewSku {
        /// The store.
        store_id: StoreId,
        /// The item.
        item_id: ItemId,
        /// What is on hand at the start, 0 or more.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        available: u64,
    }
    /// A hold of one line; store and item are in the path.
    Reserve {
        /// How many.
        qty: Quantity,
        /// How long the hold lasts, in seconds; no end when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: Option<u64>,
        /// The hold's id; made when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold_id: Option<HoldId>,
        /// Whom it is for.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        owner: Option<Owner>,
        /// Take what there is instead of refusing.
        #[serde(default)]
        allow_partial: bool,
    }
    /// A hold of many lines.
    NewHold {
        /// What to hold; lines of the same row are added up.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<LineBody>,
        /// How long the hold lasts, in seconds; no end when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: Option<u64>,
        /// The hold's id; made when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold_id: Option<HoldId>,
        /// Whom it is for.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        owner: Option<Owner>,
        /// Take what there is of each line instead of refusing.
        #[serde(default)]
        allow_partial: bool,
    }
    /// Sells a hold's line; store and item are in the path.
    Confirm {
        /// The hold.
        hold_id: HoldId,
        /// How many of the line; the whole hold when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
        /// When the hold has expired, take the stock again.
        #[serde(default)]
        reacquire: bool,
    }
    /// Gives back a hold's line; store and item are in the path.
    Release {
        /// The hold.
        hold_id: HoldId,
        /// How many of the line; the whole hold when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
        /// Why.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
    }
    /// Sells a hold, or lines of it.
    ConfirmHold {
        /// What to sell; everything that is reserved when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Option<Vec<LineBody>>,
        /// When the hold has expired, take the stock again.
        #[serde(default)]
        reacquire: bool,
    }
    /// Gives back a hold, or lines of it.
    ReleaseHold {
        /// What to give back; everything that is reserved when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Option<Vec<LineBody>>,
        /// Why.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
    }
    /// Lets a hold last longer.
    Extend {
        /// Seconds from now; an earlier end than the present one changes nothing.
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: u64,
    }
    /// Corrects what is available.
    Adjust {
        /// By how much, up or down; not 0.
        #[cfg_attr(feature = "openapi", schemars(range(min = -crate::openapi::MAX_DELTA, max = crate::openapi::MAX_DELTA), extend("not" = {"const": 0})))]
        delta: i64,
        /// Why.
        reason: Reason,
        /// What it belongs to.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// Refuse unless the row is at this version.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        expected_version: Option<u64>,
    }
    /// A stocktake.
    Count {
        /// What was physically there.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        counted: u64,
        /// The last movement booked at the centre that the count had seen. Later ones without their own `occurredAt` are after it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        as_of_seq: Option<u64>,
        /// Why.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// What it belongs to.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// The store's own id of this event; needs `occurredAt`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        event_id: Option<EventId>,
        /// When it happened, in RFC 3339 with any offset. If absent or in the future, it happens when it is committed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        occurred_at: Option<String>,
    }
    /// A sale that has happened.
    Sale {
        /// How many were sold.
        qty: Quantity,
        /// Why, or where.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// What it belongs to.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// The store's own id of this event; needs `occurredAt`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        event_id: Option<EventId>,
        /// When it happened, in RFC 3339 with any offset. If absent or in the future, it happens when it is committed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        occurred_at: Option<String>,
    }
    /// Goods that have arrived.
    Receive {
        /// How many arrived.
        qty: Quantity,
        /// `DELIVERY` or `RETURN`; a delivery when absent.
        #[serde(default = "delivery")]
        #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["DELIVERY", "RETURN"])))]
        kind: String,
        /// Why.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// What it belongs to.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// The store's own id of this event; needs `occurredAt`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        event_id: Option<EventId>,
        /// When it happened, in RFC 3339 with any offset. If absent or in the future, it happens when it is committed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        occurred_at: Option<String>,
    }
    /// What may be sold of a row.
    Policy {
        /// Units that are never sold to holds; unchanged when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        safety_stock: Option<u64>,
        /// Units that may be sold before they are there; unchanged when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        backorder_limit: Option<u64>,
        /// Refuse unless the row is at this version.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        expected_version: Option<u64>,
    }
    /// Retires a row; nothing to say.
    Retire {
    }
    /// Goods from one store to another.
    NewTransfer {
        /// The item.
        item_id: ItemId,
        /// The store that gives.
        from_store_id: StoreId,
        /// The store that gets.
        to_store_id: StoreId,
        /// How many.
        qty: Quantity,
        /// Book the arrival in the same step.
        #[serde(default)]
        at_once: bool,
        /// The transfer's id; made when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transfer_id: Option<TransferId>,
        /// Why.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// What it belongs to.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
    }
    /// Books an arrival.
    ReceiveTransfer {
        /// How many arrived; all that is under way when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
    }
    /// Ends a transfer whose rest will not arrive.
    Close {
        /// Why it fell short.
        reason: Reason,
    }
    /// Takes a transfer back.
    Cancel {
        /// Why.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
    }
    /// Drops the beginning of the ledger.
    TrimLedger {
        /// The oldest sequence to keep.
        before: u64,
    }
    /// A member to be admitted.
    AddMember {
        /// Its number, never used before.
        id: u64,
        /// `host:port` that peers speak to.
        peer: String,
        /// `host:port` that clients speak to.
        http: String,
        /// Make it a voter once it has caught up.
        #[serde(default = "yes")]
        voter: bool,
    }
    /// Who is to lead.
    TransferLeadership {
        /// The member; the most up-to-date voter when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<u64>,
    }
    /// Which rules the cluster is to follow from now on.
    RaiseModelVersion {
        /// Their version; the highest that the leader knows when absent.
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

/// The event that a body names by an id and a time.
///
/// # Errors
/// When only one of the two is given, or the time is not RFC 3339.
pub fn event(id: Option<EventId>, occurred_at: Option<&str>) -> Result<Option<Event>, String> {
    match (id, occurred_at) {
        (None, None) => Ok(None),
        (Some(id), Some(text)) => Ok(Some(Event { id, occurred_at: parse_occurred_at(text)? })),
        _ => Err("eventId and occurredAt go together".to_owned()),
    }
}

fn parse_occurred_at(text: &str) -> Result<UtcMillis, String> {
    time::parse(text).ok_or_else(|| {
        format!("occurredAt must be RFC 3339, such as 2026-11-24T13:05:00Z or 2026-11-24T14:05:00+01:00, got {text:?}")
    })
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

/// Milliseconds of a time to live in seconds; one that is too large stays too large.
#[must_use]
pub fn ttl_ms(seconds: Option<u64>) -> Option<u64> {
    seconds.map(|seconds| seconds.saturating_mul(1000))
}

impl NewHold {
    /// The command; a nil id stands for one that is still to be made.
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
    /// The command for a row; a nil id stands for one that is still to be made.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let Self { qty, ttl_seconds, hold_id, owner, allow_partial } = self;
        let lines = vec![LineBody { store_id: store, item_id: item, qty }];
        NewHold { lines, ttl_seconds, hold_id, owner, allow_partial }.into_command()
    }
}

impl ConfirmHold {
    /// The command for a hold.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        Command::Confirm { hold, lines: self.lines.map(lines_of), reacquire: self.reacquire }
    }
}

impl ReleaseHold {
    /// The command for a hold.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        Command::Release { hold, lines: self.lines.map(lines_of), reason: self.reason }
    }
}

impl Extend {
    /// The command for a hold.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        Command::Extend { hold, ttl_ms: ttl_ms(Some(self.ttl_seconds)).unwrap_or_default() }
    }
}

impl Sale {
    /// The command for a row.
    ///
    /// # Errors
    /// When `occurredAt` is not RFC 3339, or `eventId` is given without it.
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
    /// The command for a row.
    ///
    /// # Errors
    /// When the kind is unknown, `occurredAt` is not RFC 3339, or `eventId` is given without it.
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
    /// The command for a row. The leader adds the ledger look-up that a late count needs.
    ///
    /// # Errors
    /// When `occurredAt` is not RFC 3339, or `eventId` is given without it.
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        let occurred = occurred(self.event_id, self.occurred_at.as_deref())?;
        let kind = FactKind::Count { counted: self.counted, as_of_seq: self.as_of_seq.map(Seq) };
        Ok(fact_command(Fact::new(store, item, kind, occurred), self.reason, self.reference))
    }
}

impl NewTransfer {
    /// The command; a nil id stands for one that is still to be made.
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
