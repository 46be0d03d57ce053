//! Request bodies that create a row or record a count, a sale or a receipt, and their conversion into commands.

use holdfast_model::{
    Command, Event, EventId, Fact, FactKind, ItemId, LotCode, Occurred, QtyCounts, Quantity, Reason,
    ReceiptKind, Reference, Reporter, RunId, Seq, StoreId, UtcMillis,
};

use crate::ItemCost;
use crate::lots::{Date, LotUnits, NamedLots};
use crate::wire::macros::open_requests;
use crate::wire::time::Timestamp;

/// The name of [`NewRow`] in the HTTP API.
pub type NewSku = NewRow;
/// The name of [`NewCount`] in the HTTP API.
pub type Count = NewCount;
/// The name of [`NewSale`] in the HTTP API.
pub type Sale = NewSale;
/// The name of [`NewReceipt`] in the HTTP API.
pub type Receive = NewReceipt;

open_requests! {
    /// Creates a stock row.
    #[cfg_attr(feature = "openapi", schemars(rename = "NewSku"))]
    NewRow {
        /// The store in which to create the row.
        store_id: StoreId,
        /// The item that the new row counts.
        item_id: ItemId,
        /// The opening quantity on hand, 0 or more.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        available: u64,
        ;
        /// The import that this request belongs to. A retry may name another.
        run_id?: Option<RunId>,
    }

    /// Records a physical stock count.
    #[cfg_attr(feature = "openapi", schemars(rename = "Count"))]
    NewCount {
        /// The quantity that was counted.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        counted: u64,
        ;
        /// The sequence number of the last movement that the count reflects. Later movements without their own `occurredAt` are
        /// treated as happening after the count.
        as_of_seq?: Option<u64>,
        /// A free-text reason.
        reason?: Option<Reason>,
        /// An external reference, such as a document number.
        reference?: Option<Reference>,
        /// The id that the store assigned to this count. A retry must reuse it to be deduplicated. It requires `occurredAt`.
        event_id?: Option<EventId>,
        /// When the count was taken, in RFC 3339 with any offset. If absent or in the future, the commit time is used.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        occurred_at?: Option<String>,
        /// The import that this request belongs to. A retry may name another.
        run_id?: Option<RunId>,
        /// Whether the count only restates the books. Reports and planning do not take it for an observation of the shelf.
        book_entry?: bool,
        /// In place of `asOfSeq`: how far the sender had read the ledger. The count also includes goods that moved after that record
        /// and before `occurredAt`, but not confirms and `IMMEDIATE` payments, whose goods may still be on the shelf.
        last_seen_seq?: Option<u64>,
        /// How far the books are below 0, so that 40 states an on hand of -40. It needs `bookEntry`, a `counted` of 0 and no `eventId`.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        deficit?: u64,
        /// The counted units by lot, which makes the count a date check. Units that it leaves out are of unknown lots.
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_LOTS)))]
        lots?: Vec<LotUnits>,
    }

    /// Records a sale that has already happened.
    #[cfg_attr(feature = "openapi", schemars(rename = "Sale"))]
    NewSale {
        /// The quantity sold.
        qty: Quantity,
        ;
        /// A free-text note, such as why or where the sale happened.
        reason?: Option<Reason>,
        /// An external reference, such as a document number.
        reference?: Option<Reference>,
        /// The id that the store assigned to this sale. A retry must reuse it to be deduplicated. It requires `occurredAt`.
        event_id?: Option<EventId>,
        /// When the sale happened, in RFC 3339 with any offset. If absent or in the future, the commit time is used.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        occurred_at?: Option<String>,
        /// The reporting system. Goods that several of them report count once.
        reporter?: Option<Reporter>,
        /// The reference or id of the order whose goods were rung up. It need not exist yet.
        order_reference?: Option<Reference>,
        /// If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams.
        qty_counts?: Option<QtyCounts>,
        /// The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date.
        lot?: Option<LotCode>,
        /// The last day on which the goods may be sold.
        expires_on?: Option<Date>,
    }

    /// Records a receipt of goods.
    #[cfg_attr(feature = "openapi", schemars(rename = "Receive"))]
    NewReceipt {
        /// The quantity received.
        qty: Quantity,
        ;
        /// `DELIVERY` (the default) or `RETURN`.
        #[serde(default = "delivery")]
        #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["DELIVERY", "RETURN"])))]
        kind: String = delivery(),
        /// A free-text reason.
        reason?: Option<Reason>,
        /// An external reference, such as a document number.
        reference?: Option<Reference>,
        /// The id that the store assigned to this receipt. A retry must reuse it to be deduplicated. It requires `occurredAt`.
        event_id?: Option<EventId>,
        /// When the goods arrived, in RFC 3339 with any offset. If absent or in the future, the commit time is used.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        occurred_at?: Option<String>,
        /// The import that this request belongs to. A retry may name another.
        run_id?: Option<RunId>,
        /// The reporting system. Goods that several of them report count once.
        reporter?: Option<Reporter>,
        /// If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams.
        qty_counts?: Option<QtyCounts>,
        /// The invoice cost of a `DELIVERY`. Defaults to that of the expected delivery that has its `reference`.
        cost?: Option<ItemCost>,
        /// The goods' lot. If the item is named by a GS1 label, that supplies the lot and the date.
        lot?: Option<LotCode>,
        /// The last day on which the goods may be sold.
        expires_on?: Option<Date>,
        /// In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot.
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_LOTS)))]
        lots?: Vec<LotUnits>,
    }
}

impl NewRow {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self) -> Command {
        Command::CreateSku { store: self.store_id, item: self.item_id, opening: self.available }
            .with_tagged(|tagged| tagged.run = self.run_id)
    }
}

impl NewCount {
    /// Converts the body into its command. If the count was taken in the past, the leader later attaches the row's history from the
    /// ledger.
    ///
    /// # Errors
    /// If `occurredAt` is not RFC 3339, `eventId` is given without it, or the body has fields that exclude each other.
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        if self.as_of_seq.is_some() && self.last_seen_seq.is_some() {
            return Err("a count takes either asOfSeq or lastSeenSeq, not both".to_owned());
        }
        if self.deficit > 0 && (!self.book_entry || self.counted > 0 || self.event_id.is_some()) {
            return Err("a deficit needs bookEntry, a counted of 0 and no eventId".to_owned());
        }
        let as_of_seq = self.as_of_seq.or(self.last_seen_seq).map(Seq);
        let occurred = occurred(self.event_id, self.occurred_at.as_deref())?;
        let fact = Fact::new(store, item, FactKind::Count { counted: self.counted, as_of_seq }, occurred);
        let lots = NamedLots::counted(&self.lots, Some(self.counted))?;
        Ok(lots.add_to(fact_command(fact, self.reason, self.reference)).with_tagged(|tagged| {
            (tagged.run, tagged.book_entry) = (self.run_id, self.book_entry);
            tagged.seq_is_last_seen = self.last_seen_seq.is_some();
            tagged.deficit = self.deficit;
        }))
    }
}

impl NewSale {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If `occurredAt` is not RFC 3339, or `eventId` is given without it.
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        let occurred = occurred(self.event_id, self.occurred_at.as_deref())?;
        let fact = Fact::new(store, item, FactKind::Sale(self.qty), occurred);
        let lots = NamedLots::one(self.lot.as_ref(), self.expires_on);
        Ok(lots.add_to(fact_command(fact, self.reason, self.reference)).with_tagged(|tagged| {
            tagged.reporter = self.reporter;
            tagged.qty_counts = self.qty_counts;
            tagged.order_reference = self.order_reference;
        }))
    }
}

impl NewReceipt {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If the kind is unknown, a return has a cost, `occurredAt` is not RFC 3339, or `eventId` is given without it.
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        let kind = match self.kind.as_str() {
            "DELIVERY" => ReceiptKind::Delivery,
            "RETURN" => ReceiptKind::Return,
            other => return Err(format!("kind must be DELIVERY or RETURN, got {other:?}")),
        };
        if kind == ReceiptKind::Return && self.cost.is_some() {
            return Err("only a DELIVERY has a cost; leave it out of a RETURN".to_owned());
        }
        // With an event id, the command is otherwise that of a store's event.
        let may_pair = kind == ReceiptKind::Delivery && self.event_id.is_some() && self.reference.is_some();
        let occurred = occurred(self.event_id, self.occurred_at.as_deref())?;
        let fact = Fact::new(store, item, FactKind::Receipt(self.qty, kind), occurred);
        let lots = NamedLots::one(self.lot.as_ref(), self.expires_on)
            .or_several(&self.lots, Some(self.qty.get()))?;
        Ok(lots.add_to(fact_command(fact, self.reason, self.reference)).with_tagged(|tagged| {
            tagged.row_receipt = may_pair;
            tagged.cost = self.cost.map(Into::into);
            tagged.run = self.run_id;
            tagged.reporter = self.reporter;
            tagged.qty_counts = self.qty_counts;
        }))
    }
}

fn delivery() -> String {
    "DELIVERY".to_owned()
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
    text.parse().map(Timestamp::get)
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
