//! Turns what a store has sent, or what the ledger has of it, into a [`Report`] that can be booked again later.

use crate::commands::prelude::*;
use crate::commands::reversals::tracking::standing_goods;
use crate::tables::recent::events::{EventKind, Particulars, Report, Sender};
use crate::types::ledger::reversal::Document;
use crate::types::stores::fact::FactRef;
use crate::wire::key::event_id;
use crate::{Code, Event, EventId, FactKind, ItemRef, ReceiptKind, StatedCount, StoreEvent, StoreEventKind};

impl Report {
    pub fn new(store: &StoreId, event: Option<&Event>, by: Attribution<'_>, what: EventKind) -> Self {
        Self {
            store: store.clone(),
            event: event.map(|event| event.id.clone()),
            occurred_at: event.map(|event| event.occurred_at),
            what,
            goods: Vec::new(),
            actor: by.actor.cloned(),
            reason: by.reason.cloned(),
            reference: by.reference.cloned(),
            reporter: by.reporter.map_or(Sender::Document, Sender::Stated),
            particulars: Particulars::of_cost(by.cost),
        }
    }

    /// Reconstructs an event's report from its movements in the ledger. Returns `None` if they do not identify its kind.
    pub(super) fn of_originals(
        event: &EventId,
        actor: Option<&Actor>,
        originals: &[Original],
    ) -> Option<Self> {
        let first = originals.first()?;
        let mut occurred_at = first.occurred_at.or(Some(first.committed_at));
        let kind = match (first.kind, first.document) {
            (MovementKind::Confirmed, Some(Document::Order(order))) => EventKind::Sale(Some(order)),
            (MovementKind::Received, Some(Document::Order(order))) => EventKind::Return(Some(order)),
            (MovementKind::Received | MovementKind::TransferIn, Some(Document::Transfer(id))) => {
                EventKind::Delivery(Some(id))
            }
            (MovementKind::WrittenOff, Some(Document::Hold(block))) => EventKind::Waste(Some(block)),
            (MovementKind::Sold, _) => EventKind::Sale(None),
            (MovementKind::Received, _) if first.tagged.is_return => EventKind::Return(None),
            (MovementKind::Received, _) => EventKind::Delivery(None),
            (MovementKind::Adjusted, _) if first.tagged.corrects_books => {
                EventKind::Adjustment { is_gain: first.delta > 0 }
            }
            (MovementKind::Adjusted, _) => EventKind::Waste(None),
            (MovementKind::Counted, _) => {
                let StatedCount { counted, time, .. } = first.tagged.count?;
                let (stated, as_of_seq, seq_is_last_seen) = time.as_stated();
                occurred_at = stated;
                EventKind::Count { item: first.row.item.clone(), counted, as_of_seq, seq_is_last_seen }
            }
            _ => return None,
        };
        Some(Self {
            store: first.row.store.clone(),
            event: Some(event.clone()),
            occurred_at,
            what: kind,
            goods: standing_goods(originals),
            actor: actor.cloned(),
            reason: first.tagged.reason.clone(),
            reference: first.tagged.reference.clone(),
            reporter: Sender::Document,
            particulars: Particulars::of_cost(first.tagged.cost.as_deref()),
        })
    }

    pub fn by(&self) -> Attribution<'_> {
        let code = matches!(self.what, EventKind::Waste(_)).then_some(ReasonCode::Waste);
        Attribution {
            actor: self.actor.as_ref(),
            reason: self.reason.as_ref(),
            reference: self.reference.as_ref(),
            code,
            recorded_reporter: if let Sender::Stated(it) = self.reporter { Some(it) } else { None },
            cost: self.particulars.cost(),
            ..Attribution::default()
        }
    }

    pub fn lines(&self) -> Vec<Line> {
        let goods = self.goods.iter();
        goods.map(|(item, qty)| Line { store: self.store.clone(), item: item.clone(), qty: *qty }).collect()
    }
}

impl Inventory {
    /// Builds the report of a fact: converts its quantity to stock units, drops untracked goods, and links it to the order that it names.
    pub(crate) fn report_of_fact(
        &self,
        by: Attribution<'_>,
        fact: &FactRef<'_>,
        seq_is_last_seen: bool,
    ) -> Result<Report, Refusal> {
        self.check_fact_cost(by, fact)?;
        let rule = self.qty_rule(by.qty_counts, fact.kind.qty_rule());
        let (what, qty) = match fact.kind {
            FactKind::Sale(qty) => (EventKind::Sale(None), Some(qty)),
            FactKind::Receipt(qty, ReceiptKind::Delivery) => (EventKind::Delivery(None), Some(qty)),
            FactKind::Receipt(qty, ReceiptKind::Return) => (EventKind::Return(None), Some(qty)),
            FactKind::Count { counted, as_of_seq } => {
                let (item, counted) = self.units_of(self.counted_item(fact), counted, rule)?;
                (EventKind::Count { item, counted, as_of_seq, seq_is_last_seen }, None)
            }
        };
        let goods = qty.map_or(Ok(Vec::new()), |qty| {
            self.goods_of(&fact.item.clone().into(), qty, rule, fact.occurred_at, None)
        })?;
        let for_document = false;
        let goods = self.tracked_goods(fact.store, goods, for_document);
        let mut report = Report::new(fact.store, fact.event, by, what);
        // A receipt on the row's own route that names no reporter gets a separate total in pairing.
        let is_unnamed_receipt =
            report.what == EventKind::Delivery(None) && report.reporter == Sender::Document;
        if self.rules().row_receipts_pair && is_unnamed_receipt && (fact.event.is_none() || by.is_row_receipt)
        {
            report.reporter = Sender::Row;
        }
        Ok(self.with_named_order(by, Report { goods, occurred_at: fact.occurred_at, ..report }))
    }

    /// Builds the report of a store event, with its codes and kits resolved to stocked items.
    pub(crate) fn report_of_event(
        &self,
        by: Attribution<'_>,
        event: &StoreEvent,
        seq_is_last_seen: bool,
    ) -> Result<Report, Refusal> {
        let (what, order) = match event.kind {
            StoreEventKind::Fulfillment { order, .. } => (EventKind::Sale(Some(order)), Some(order)),
            StoreEventKind::Return { order, .. } => (EventKind::Return(Some(order)), Some(order)),
            StoreEventKind::TakeBack { .. } => (EventKind::Return(None), None),
            StoreEventKind::Substitution { .. } => (EventKind::Sale(None), None),
            StoreEventKind::Receipt { transfer, ref item, .. } => {
                if let Some(cost) = by.cost {
                    self.check_cost(item, Some(event.event.occurred_at), cost)?;
                    self.transfers.find(transfer).map_or(Ok(()), |ix| self.check_delivery_cost(ix, cost))?;
                }
                (EventKind::Delivery(Some(transfer)), None)
            }
            StoreEventKind::Waste { block, .. } => (EventKind::Waste(block), None),
            StoreEventKind::Adjustment { is_gain, .. } => (EventKind::Adjustment { is_gain }, None),
            StoreEventKind::Void { event: ref voided } => {
                (EventKind::Void(event_id(&event.store, voided), None), None)
            }
            StoreEventKind::Scan { ref code, kind } => {
                let (item, kind) = self.resolve_scan(by, event, code, kind)?;
                return self.report_of_fact(by, &scanned_fact(event, &item, kind), seq_is_last_seen);
            }
        };
        let mut report = Report::new(&event.store, Some(&event.event), by, what);
        let rule = self.qty_rule(by.qty_counts, event.kind.qty_rule());
        for (named, qty) in event.items() {
            let goods = self.goods_of(named, qty, rule, report.occurred_at, order)?;
            report.goods.extend(self.tracked_goods(&event.store, goods, event.document().is_some()));
        }
        if let StoreEventKind::TakeBack { order, .. } = &event.kind {
            let found = self.find_return_order(&report, order);
            report.what = EventKind::Return(found);
            // Without an order there is nothing to pair with, and `Sender::Staff` makes the return an `UnknownOrder` conflict.
            report.reporter = found.and(by.reporter).map_or(Sender::Staff, Sender::Stated);
            report.reference.get_or_insert_with(|| order.clone());
        }
        Ok(report)
    }

    /// Resolves a scanned code to its item, and converts the scanned quantity to units of that item.
    pub(super) fn resolve_scan(
        &self,
        by: Attribution<'_>,
        event: &StoreEvent,
        code: &Code,
        kind: FactKind,
    ) -> Result<(ItemId, FactKind), Refusal> {
        let found = self.resolve(&ItemRef::Code(code.clone()), Some(event.event.occurred_at))?;
        let rule = self.qty_rule(by.qty_counts, kind.qty_rule());
        let units = |stated| self.units_of(found.clone(), stated, rule).map(|(_, units)| units);
        let times = |qty: Quantity| {
            Quantity::new(units(qty.get())?).map_err(|_| Refusal::QuantityOutOfRange { row: None })
        };
        let kind = match kind {
            FactKind::Sale(qty) => FactKind::Sale(times(qty)?),
            FactKind::Receipt(qty, kind) => FactKind::Receipt(times(qty)?, kind),
            FactKind::Count { counted, as_of_seq } => FactKind::Count { counted: units(counted)?, as_of_seq },
        };
        Ok((found.item, kind))
    }
}

/// Presents a scan event as a fact about `item`, to which its code has been resolved.
pub(super) fn scanned_fact<'a>(event: &'a StoreEvent, item: &'a ItemId, kind: FactKind) -> FactRef<'a> {
    FactRef {
        store: &event.store,
        item,
        kind,
        occurred_at: Some(event.event.occurred_at),
        event: Some(&event.event),
        reason: event.reason.as_ref(),
        reference: event.reference.as_ref(),
        lookup: event.count_lookup.as_ref(),
    }
}
