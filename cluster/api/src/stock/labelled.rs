//! New rows, counts, sales and receipts with a run or a reporter. Each extends a released body, which cannot gain a field.

use holdfast_model::{
    Command, EventId, ItemId, QtyCounts, Quantity, Reason, Reference, Reporter, RunId, StoreId,
};

use super::requests::{Count, NewSku, Receive, Sale, delivery};
use crate::wire::macros::open_requests;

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
        #[serde(default, skip_serializing_if = "Option::is_none")]
        run_id: Option<RunId>,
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
        /// The import that this request belongs to. A retry may name another.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        run_id: Option<RunId>,
        /// Whether the count only restates the books. Reports and planning do not take it for an observation of the shelf.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        book_entry: bool,
        /// In place of `asOfSeq`: how far the sender had read the ledger. The count also includes goods that moved after that record
        /// and before `occurredAt`, but not confirms and `IMMEDIATE` payments, whose goods may still be on the shelf.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        last_seen_seq: Option<u64>,
        /// How far the books are below 0, so that 40 states an on hand of -40. It needs `bookEntry`, a `counted` of 0 and no `eventId`.
        #[serde(default, skip_serializing_if = "crate::wire::is_zero")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        deficit: u64,
    }

    /// Records a sale that has already happened.
    #[cfg_attr(feature = "openapi", schemars(rename = "Sale"))]
    NewSale {
        /// The quantity sold.
        qty: Quantity,
        ;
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
        /// The reporting system. Goods that several of them report count once.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reporter: Option<Reporter>,
        /// The reference or id of the order whose goods were rung up. It need not exist yet.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        order_reference: Option<Reference>,
        /// If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty_counts: Option<QtyCounts>,
    }

    /// Records a receipt of goods.
    #[cfg_attr(feature = "openapi", schemars(rename = "Receive"))]
    NewReceipt {
        /// The quantity received.
        qty: Quantity,
        /// `DELIVERY` (the default) or `RETURN`.
        #[serde(default = "delivery")]
        #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["DELIVERY", "RETURN"])))]
        kind: String,
        ;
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
        /// The import that this request belongs to. A retry may name another.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        run_id: Option<RunId>,
        /// The reporting system. Goods that several of them report count once.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reporter: Option<Reporter>,
        /// If the item is named by a barcode, whether `qty` counts `LABELS`, or `UNITS` such as grams.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty_counts: Option<QtyCounts>,
    }
}

impl NewRow {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self) -> Command {
        NewSku::new(self.store_id, self.item_id, self.available)
            .into_command()
            .with_tagged(|tagged| tagged.run = self.run_id)
    }
}

impl NewCount {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// As [`Count::into_command`], or if it has fields that exclude each other.
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        if self.as_of_seq.is_some() && self.last_seen_seq.is_some() {
            return Err("a count takes either asOfSeq or lastSeenSeq, not both".to_owned());
        }
        if self.deficit > 0 && (!self.book_entry || self.counted > 0 || self.event_id.is_some()) {
            return Err("a deficit needs bookEntry, a counted of 0 and no eventId".to_owned());
        }
        let Self { counted, reason, reference, event_id, occurred_at, .. } = self;
        let as_of_seq = self.as_of_seq.or(self.last_seen_seq);
        let count = Count { counted, as_of_seq, reason, reference, event_id, occurred_at };
        Ok(count.into_command(store, item)?.with_tagged(|tagged| {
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
    /// As [`Sale::into_command`].
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        let Self { qty, reason, reference, event_id, occurred_at, reporter, order_reference, qty_counts } =
            self;
        let sale = Sale { qty, reason, reference, event_id, occurred_at };
        Ok(sale.into_command(store, item)?.with_tagged(|tagged| {
            tagged.reporter = reporter;
            tagged.qty_counts = qty_counts;
            tagged.order_reference = order_reference;
        }))
    }
}

impl NewReceipt {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// As [`Receive::into_command`].
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        let Self { qty, kind, reason, reference, event_id, occurred_at, run_id, reporter, qty_counts } = self;
        let receipt = Receive { qty, kind, reason, reference, event_id, occurred_at };
        Ok(receipt.into_command(store, item)?.with_tagged(|tagged| {
            tagged.run = run_id;
            tagged.reporter = reporter;
            tagged.qty_counts = qty_counts;
        }))
    }
}
