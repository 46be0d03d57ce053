//! A store event in JSON, as the sync service, an agent and a batch take it, and its conversion into a command.

use holdfast_model::{
    self as model, Code, Command, Event, EventId, FactKind, HoldId, ItemId, ItemRef, LotCode, OrderId,
    QtyCounts, Quantity, Reason, ReceiptKind, Reference, Reporter, RunId, Seq, StoreEventKind, StoreId,
    TransferId,
};
use serde::Deserialize;

use crate::ItemCost;
use crate::lots::{Date, LotUnits, NamedLots};
use crate::stock::{Count, Receive, Sale};
use crate::wire::time::{self, Timestamp};

/// The most lines of a fulfillment that are read. The cluster's `maxHoldLines` is usually lower.
const MAX_LINES: usize = 10_000;

/// Each type of event, with the members that it may have besides those of every event.
const TYPES: [(&str, &[&str]); 9] = [
    ("SALE", &["itemId", "code", "qty", "orderReference", "lot", "expiresOn"]),
    ("RECEIPT", &["itemId", "code", "qty", "transferId", "runId", "cost", "lot", "expiresOn", "lots"]),
    ("RETURN", &["itemId", "code", "qty", "orderId", "orderReference", "lot", "expiresOn"]),
    ("COUNT", &["itemId", "code", "counted", "asOfSeq", "lastSeenSeq", "runId", "bookEntry", "lots"]),
    ("FULFILLMENT", &["orderId", "lines"]),
    ("WASTE", &["itemId", "code", "qty", "blockId", "toSupplier", "lot", "expiresOn"]),
    ("VOID", &["voidsEventId"]),
    (
        "SUBSTITUTION",
        &["orderId", "replacesItemId", "replacesQty", "itemId", "code", "qty", "lot", "expiresOn"],
    ),
    ("ADJUSTMENT", &["itemId", "code", "delta", "lot", "expiresOn"]),
];

/// An event reported by a store.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[cfg_attr(feature = "openapi", schemars(rename = "StoreEvent"))]
#[non_exhaustive]
pub struct ReportedEvent {
    event_id: EventId,
    #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::utc"))]
    occurred_at: String,
    /// A store's agent corrects `occurredAt` by it and removes it. It is a member only so that the error can say so.
    #[cfg_attr(feature = "openapi", schemars(skip))]
    sent_at: Option<String>,
    #[serde(rename = "type")]
    #[cfg_attr(feature = "openapi", schemars(extend("enum" = TYPES.map(|(name, _)| name))))]
    kind: String,
    /// The item. Every type but `FULFILLMENT` and `VOID` needs it or `code`.
    item_id: Option<ItemId>,
    /// A barcode from the catalog, in place of `itemId`. `qty` and `counted` are then multiplied by the code's quantity.
    code: Option<Code>,
    qty: Option<Quantity>,
    #[cfg_attr(feature = "openapi", schemars(range(max = crate::openapi::MAX_TOTAL)))]
    counted: Option<u64>,
    /// The units that an `ADJUSTMENT` adds, or removes if it is negative. It must not be 0.
    #[cfg_attr(feature = "openapi", schemars(range(min = -crate::openapi::MAX_TOTAL.cast_signed(), max = crate::openapi::MAX_TOTAL)))]
    delta: Option<i64>,
    as_of_seq: Option<u64>,
    /// In place of `asOfSeq`: how far the sender of a `COUNT` had read the ledger. The count also includes goods that moved after that
    /// record and before `occurredAt`, but not confirms and `IMMEDIATE` payments.
    last_seen_seq: Option<u64>,
    /// The import that a `COUNT` or a `RECEIPT` belongs to.
    run_id: Option<RunId>,
    /// Whether a `COUNT` only restates the books.
    book_entry: Option<bool>,
    reason: Option<Reason>,
    reference: Option<Reference>,
    /// The order of a `FULFILLMENT` or a `SUBSTITUTION`, or the order that the units of a `RETURN` left with.
    order_id: Option<OrderId>,
    /// The reference or id of the order whose goods a `SALE` rings up. For a `RETURN` that staff have
    /// taken, it stands in place of `orderId`. The units are booked once, even if others report them too.
    order_reference: Option<Reference>,
    /// The ordered item that a `SUBSTITUTION` replaces. If it is the packed item, `qty` is the real weight of its line.
    replaces_item_id: Option<ItemId>,
    /// The open units that a `SUBSTITUTION` replaces.
    replaces_qty: Option<Quantity>,
    /// The units that left in a `FULFILLMENT`.
    #[serde(default, deserialize_with = "some_lines")]
    lines: Option<Vec<EventLine>>,
    /// The transfer or expected delivery that a `RECEIPT` settles.
    transfer_id: Option<TransferId>,
    /// The invoice cost of a `RECEIPT`. Its `per` counts pieces or whole units, even if `code` stands for a case.
    cost: Option<ItemCost>,
    /// The block that has the units of a `WASTE`.
    block_id: Option<HoldId>,
    /// Whether the units of a `WASTE` went back to their supplier, which is no loss.
    to_supplier: Option<bool>,
    /// The event that a `VOID` takes back. It need not have arrived yet.
    voids_event_id: Option<EventId>,
    /// Who reports the event. Goods that several reporters tell of are booked once.
    reporter: Option<Reporter>,
    /// Whether the quantities of barcodes count `LABELS`, or `UNITS` of the item such as grams.
    qty_counts: Option<QtyCounts>,
    /// The goods' lot. A GS1 label in `code` supplies the lot and the date, except to a `COUNT`.
    lot: Option<LotCode>,
    /// The last day on which the goods may be sold.
    expires_on: Option<Date>,
    /// The units of a `RECEIPT` or a `COUNT` by lot. Such a count is a date check.
    #[cfg_attr(feature = "openapi", schemars(length(max = model::MAX_LOTS)))]
    lots: Option<Vec<LotUnits>>,
}

/// Units of one item that the store handed over.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct EventLine {
    /// If given, it must be the reporting store.
    store_id: Option<StoreId>,
    /// The item. A line needs it or `code`.
    item_id: Option<ItemId>,
    /// A barcode from the catalog, in place of `itemId`. `qty` is then multiplied by the code's quantity.
    code: Option<Code>,
    qty: Quantity,
}

/// How an event or a line, which `what` describes, names its goods.
fn item_ref(item: Option<&ItemId>, code: Option<&Code>, what: &str) -> Result<ItemRef, String> {
    match (item, code) {
        (Some(item), None) => Ok(ItemRef::Id(item.clone())),
        (None, Some(code)) => Ok(ItemRef::Code(code.clone())),
        (Some(_), Some(_)) => Err(format!("a {what} has both itemId and code; send only one of them")),
        (None, None) => Err(format!("a {what} needs itemId or code")),
    }
}

fn some_lines<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Option<Vec<EventLine>>, D::Error> {
    #[derive(Deserialize)]
    struct Lines(#[serde(deserialize_with = "model::codec::at_most::<MAX_LINES, _, _>")] Vec<EventLine>);
    Ok(Option::<Lines>::deserialize(deserializer)?.map(|lines| lines.0))
}

impl ReportedEvent {
    /// Builds the command. Its encoding feeds stored fingerprints, so it is the oldest that can hold the members.
    ///
    /// # Errors
    /// Returns a description of what is wrong with the event.
    pub fn into_command(mut self, store: &StoreId) -> Result<Command, String> {
        if time::parse_member("sentAt", self.sent_at.as_deref())?.is_some() {
            self.occurred_at.parse::<Timestamp>()?;
            return Err(
                "sentAt is for a store's agent; send the event to one, or leave sentAt out".to_owned()
            );
        }
        self.check_members()?;
        if self.kind == "VOID" && self.qty_counts.is_some() {
            return Err("a VOID has no quantity, so leave qtyCounts out".to_owned());
        }
        let Self { last_seen_seq, run_id, book_entry, reporter, qty_counts, .. } = self;
        let lots = self.named_lots()?;
        let cost = self.cost.take().map(Into::into);
        let order_of_sale = self.order_reference.take_if(|_| self.kind == "SALE");
        if self.as_of_seq.is_some() && last_seen_seq.is_some() {
            return Err("a COUNT takes either asOfSeq or lastSeenSeq, not both".to_owned());
        }
        self.as_of_seq = self.as_of_seq.or(last_seen_seq);
        if self.to_supplier == Some(true) {
            self.reason = Some(crate::wire::parameters::supplier_return(self.reason.as_ref()));
        }
        let command = match self.store_event_kind(store)? {
            Some(kind) => {
                let occurred_at = self.occurred_at.parse::<Timestamp>()?.get();
                let mut reported =
                    model::StoreEvent::new(store.clone(), Event { id: self.event_id, occurred_at }, kind);
                (reported.reason, reported.reference) = (self.reason, self.reference);
                reported.into_command()
            }
            None => self.into_row_command(store.clone())?,
        };
        Ok(lots.add_to(command).with_tagged(|tagged| {
            (tagged.run, tagged.book_entry) = (run_id, book_entry == Some(true));
            tagged.seq_is_last_seen = last_seen_seq.is_some();
            tagged.reporter = reporter;
            tagged.row_receipt = false;
            tagged.order_reference = order_of_sale;
            tagged.qty_counts = qty_counts;
            tagged.cost = cost;
        }))
    }

    /// A code multiplies its quantity, so only that of an item limits the lots here.
    fn named_lots(&self) -> Result<NamedLots, String> {
        let lots = self.lots.as_deref().unwrap_or_default();
        let units = self.counted.or(self.qty.map(Quantity::get)).filter(|_| self.code.is_none());
        if self.kind == "COUNT" {
            return NamedLots::counted(lots, units);
        }
        NamedLots::one(self.lot.as_ref(), self.expires_on).or_several(lots, units)
    }

    /// The items and codes that the event names.
    #[must_use]
    pub fn goods(&self) -> Vec<ItemRef> {
        let lines =
            self.lines.iter().flatten().map(|it| item_ref(it.item_id.as_ref(), it.code.as_ref(), "line"));
        lines.chain([self.item()]).flatten().collect()
    }

    /// Refuses an unknown type, and a member that belongs to other types.
    fn check_members(&self) -> Result<(), String> {
        let kind = self.kind.as_str();
        let Some((_, allowed)) = TYPES.iter().find(|(name, _)| *name == kind) else {
            return Err(format!(
                "type must be one of {}, got {kind:?}",
                TYPES.map(|(name, _)| name).join(", ")
            ));
        };
        let members = [
            ("itemId", self.item_id.is_some()),
            ("code", self.code.is_some()),
            ("qty", self.qty.is_some()),
            ("counted", self.counted.is_some()),
            ("delta", self.delta.is_some()),
            ("asOfSeq", self.as_of_seq.is_some()),
            ("lastSeenSeq", self.last_seen_seq.is_some()),
            ("runId", self.run_id.is_some()),
            ("bookEntry", self.book_entry.is_some()),
            ("orderId", self.order_id.is_some()),
            ("orderReference", self.order_reference.is_some()),
            ("replacesItemId", self.replaces_item_id.is_some()),
            ("replacesQty", self.replaces_qty.is_some()),
            ("lines", self.lines.is_some()),
            ("transferId", self.transfer_id.is_some()),
            ("cost", self.cost.is_some()),
            ("blockId", self.block_id.is_some()),
            ("toSupplier", self.to_supplier.is_some()),
            ("lot", self.lot.is_some()),
            ("expiresOn", self.expires_on.is_some()),
            ("lots", self.lots.is_some()),
            ("voidsEventId", self.voids_event_id.is_some()),
        ];
        let Some((member, _)) = members.iter().find(|(member, is_set)| *is_set && !allowed.contains(member))
        else {
            return Ok(());
        };
        let owners: Vec<&str> =
            TYPES.iter().filter(|(_, allowed)| allowed.contains(member)).map(|(name, _)| *name).collect();
        Err(format!(
            "{member} belongs to a {}, not to a {kind}, which has {}",
            owners.join(" or "),
            allowed.join(", ")
        ))
    }

    fn required<T: Clone>(&self, value: Option<&T>, member: &str) -> Result<T, String> {
        value.cloned().ok_or_else(|| format!("a {} needs {member}", self.kind))
    }

    fn item(&self) -> Result<ItemRef, String> {
        item_ref(self.item_id.as_ref(), self.code.as_ref(), &self.kind)
    }

    fn units(&self) -> Result<(ItemRef, Quantity), String> {
        Ok((self.item()?, self.required(self.qty.as_ref(), "qty")?))
    }

    /// What a sale, receipt, return or count without a document reports.
    fn fact_kind(&self) -> Result<FactKind, String> {
        let qty = || self.required(self.qty.as_ref(), "qty");
        Ok(match self.kind.as_str() {
            "SALE" => FactKind::Sale(qty()?),
            "COUNT" => FactKind::Count {
                counted: self.required(self.counted.as_ref(), "counted")?,
                as_of_seq: self.as_of_seq.map(Seq),
            },
            "RETURN" => FactKind::Receipt(qty()?, ReceiptKind::Return),
            _ => FactKind::Receipt(qty()?, ReceiptKind::Delivery),
        })
    }

    /// The kind of an event that needs model version 7, or `None` for one that concerns only a row and names its item by id.
    fn store_event_kind(&self, store: &StoreId) -> Result<Option<StoreEventKind>, String> {
        Ok(Some(match (self.kind.as_str(), self.order_id, self.transfer_id) {
            ("FULFILLMENT", order, _) => StoreEventKind::Fulfillment {
                order: self.required(order.as_ref(), "orderId")?,
                items: self.items(store)?,
            },
            ("RECEIPT", _, Some(transfer)) => {
                self.units().map(|(item, qty)| StoreEventKind::Receipt { transfer, item, qty })?
            }
            ("SUBSTITUTION", order, _) => {
                let order = self.required(order.as_ref(), "orderId")?;
                let replaced = (
                    self.required(self.replaces_item_id.as_ref(), "replacesItemId")?,
                    self.required(self.replaces_qty.as_ref(), "replacesQty")?,
                );
                self.units().map(|(item, qty)| StoreEventKind::Substitution { order, replaced, item, qty })?
            }
            ("RETURN", id, _) if self.order_reference.is_some() => {
                let order = self.order_reference.clone().filter(|_| id.is_none());
                let order = order.ok_or("a RETURN takes either orderId or orderReference, not both")?;
                self.units().map(|(item, qty)| StoreEventKind::TakeBack { order, item, qty })?
            }
            ("RETURN", Some(order), _) => {
                self.units().map(|(item, qty)| StoreEventKind::Return { order, item, qty })?
            }
            ("WASTE", ..) => {
                self.units().map(|(item, qty)| StoreEventKind::Waste { block: self.block_id, item, qty })?
            }
            ("ADJUSTMENT", ..) => {
                let delta = self.required(self.delta.as_ref(), "delta")?;
                let qty = Quantity::new(delta.unsigned_abs()).map_err(|_| {
                    format!("delta must not be 0, and at most {} either way, got {delta}", model::MAX_TOTAL)
                })?;
                StoreEventKind::Adjustment { item: self.item()?, qty, is_gain: delta > 0 }
            }
            ("VOID", ..) => match self.required(self.voids_event_id.as_ref(), "voidsEventId")? {
                event if event == self.event_id => {
                    return Err("a VOID needs an eventId of its own".to_owned());
                }
                event => StoreEventKind::Void { event },
            },
            _ => match self.item()? {
                ItemRef::Code(code) => StoreEventKind::Scan { code, kind: self.fact_kind()? },
                ItemRef::Id(_) => return Ok(None),
            },
        }))
    }

    /// The lines of a fulfillment, sorted so that a retry may list them in another order.
    fn items(&self, store: &StoreId) -> Result<Vec<(ItemRef, Quantity)>, String> {
        let lines = self.lines.as_deref().filter(|lines| !lines.is_empty());
        let lines = lines.ok_or("a FULFILLMENT needs lines with the units that left")?;
        if let Some(other) =
            lines.iter().filter_map(|line| line.store_id.as_ref()).find(|named| *named != store)
        {
            return Err(format!("{store} cannot report a line of store {other}"));
        }
        let mut lines: Vec<&EventLine> = lines.iter().collect();
        lines.sort_unstable_by_key(|&line| (&line.item_id, line.code.as_ref().map(Code::as_str), line.qty));
        let units =
            |line: &EventLine| Ok((item_ref(line.item_id.as_ref(), line.code.as_ref(), "line")?, line.qty));
        lines.into_iter().map(units).collect()
    }

    fn into_row_command(self, store: StoreId) -> Result<Command, String> {
        let item = self.required(self.item_id.as_ref(), "itemId")?;
        let (qty, counted) =
            (self.required(self.qty.as_ref(), "qty"), self.required(self.counted.as_ref(), "counted"));
        let Self { event_id, occurred_at, kind, as_of_seq, reason, reference, .. } = self;
        let (event_id, occurred_at) = (Some(event_id), Some(occurred_at));
        match kind.as_str() {
            "SALE" => {
                Sale { reason, reference, event_id, occurred_at, ..Sale::new(qty?) }.into_command(store, item)
            }
            "COUNT" => Count { as_of_seq, reason, reference, event_id, occurred_at, ..Count::new(counted?) }
                .into_command(store, item),
            _ => {
                let kind = if kind == "RETURN" { kind } else { "DELIVERY".to_owned() };
                Receive { kind, reason, reference, event_id, occurred_at, ..Receive::new(qty?) }
                    .into_command(store, item)
            }
        }
    }
}
