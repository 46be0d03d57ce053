//! The command that reports a *fact*: a sale, a receipt or a count of one item that has already happened. `rows::facts` books it, unless it
//! is for a kit, an order or a delivery.

use crate::commands::booking::lines::part_of;
use crate::commands::pairing::notices::notify_of_unknown_order;
use crate::commands::prelude::*;
use crate::tables::recent::events::{EventKind, Report};
use crate::types::stores::fact::FactRef;
use crate::{Conflict, CountBasis, FactKind, ReceiptKind};

pub struct ReportFact<'a> {
    pub fact: FactRef<'a>,
    /// Whether a receipt settles the delivery that its reference names. Those of an import do not.
    pub may_match: bool,
    /// What the leader looked up for a count, before model version 3.
    pub basis: Option<&'a CountBasis>,
}

impl<'a> Handler<'a> for ReportFact<'a> {
    fn properties(&self) -> Properties<'a> {
        let FactRef { store, item, kind, occurred_at, event, .. } = self.fact;
        let is_past_count =
            matches!(kind, FactKind::Count { as_of_seq, .. } if as_of_seq.is_some() || occurred_at.is_some());
        Properties {
            idempotent: event.is_some(),
            needs_lookup: is_past_count,
            ..super::fact_properties(Target::Row(store, item), kind)
        }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        self.fact.event.map(|event| event.id.as_str()).into_iter().for_each(visit);
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let fact = &self.fact;
        state.check_store(fact.store, fact.event.is_none().then_some(fact.item))?;
        let by = cx.by.with_note(fact.reason, fact.reference);
        if !state.rules().timed_facts {
            return state.report_on_arrival(step, by, fact, self.basis);
        }
        state.report_fact(step, by, fact, self.may_match)
    }
}

impl Inventory {
    /// Books a fact. A plain item on an existing row takes the fast path. Otherwise kits are expanded, and the fact is matched with its
    /// order. With `may_match`, a receipt is also matched with the delivery that its reference names.
    pub(super) fn report_fact(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        fact: &FactRef<'_>,
        may_match: bool,
    ) -> Decision {
        let name @ RowName { store, item } = RowName { store: fact.store, item: fact.item };
        let (qty, receipt) = match fact.kind {
            FactKind::Sale(qty) => (qty, None),
            FactKind::Receipt(qty, kind) => (qty, Some(kind)),
            FactKind::Count { counted, as_of_seq } => {
                return self.report_count(step, by, fact, counted, as_of_seq);
            }
        };
        // Decide whether anything besides the row itself may be involved: a delivery, an order, or a kit's components.
        let may_match = may_match
            && self.rules().pending_matches
            && receipt == Some(ReceiptKind::Delivery)
            && fact.reference.is_some();
        let may_name_order = receipt != Some(ReceiptKind::Delivery)
            && (by.order_reference.is_some()
                || !self.orders_for_till_reference(store, fact.reference).is_empty());
        let is_kit = self.rules().dated_catalog && self.kit_as_of(item, fact.occurred_at).is_some();
        let is_plain = !is_kit && !self.catalog.tags(item).untracked;
        let is_fast_path = is_plain && !may_match && !may_name_order;
        if let Some(ix) = self.find_live_row(store, item).filter(|_| is_fast_path) {
            self.check_fact_cost(by, fact)?;
            self.book_change(step, by, ix, fact, qty, receipt)?;
            return Ok(Success::applied(ix.slot()));
        }
        let seq_is_last_seen = false;
        let report = self.report_of_fact(by, fact, seq_is_last_seen)?;
        // Untracked goods have no stock to change.
        if report.goods.is_empty() {
            return Ok(self.row_response(name));
        }
        let lines = self.check_fact_lines(fact, &report, receipt)?;
        let before = self.clock.last_seq;
        let mut last = None;
        let is_without_order =
            matches!(report.what, EventKind::Sale(None) | EventKind::Return(None) | EventKind::Delivery(_));
        if may_match || !is_without_order {
            let result = self.book_new_report(step, report.clone())?;
            last = result.last;
            if let (Some(Conflict::UnknownOrder), Some(order)) = (result.conflict, by.order_reference) {
                notify_of_unknown_order(step, &report, order);
            }
        } else {
            self.review_plain_sale(step, &report);
            for Line { item, qty, .. } in &lines {
                let ix = self.row_or_create(step, by, RowName { store, item });
                self.book_change(step, by, ix, fact, *qty, receipt).expect("every row has been checked");
            }
        }
        if lines.len() > 1 {
            self.mark_end_of_kit(step, before, last);
        }
        Ok(Success { last, ..self.row_response(name) })
    }

    /// Returns one line for each stocked item of a sale or a receipt. Refuses an unknown row, or a change that its row cannot take.
    fn check_fact_lines(
        &self,
        fact: &FactRef<'_>,
        report: &Report,
        receipt: Option<ReceiptKind>,
    ) -> Result<Vec<Line>, Refusal> {
        let store = fact.store;
        let lines = self.resolve_kits_and_aliases(report.lines())?;
        let lines = Vec::from_iter(merge_lines(&lines)?.iter().filter_map(|it| part_of(it.line, it.qty)));
        // A customer can return an item in any store. An item that no store has had is more likely a mistyped id.
        let creates_rows = receipt == Some(ReceiptKind::Return) && self.rules().returns_create_rows;
        let mut missing = Vec::new();
        for Line { item, qty, .. } in &lines {
            match self.find_row(store, item) {
                Some(ix) => _ = self.check_change(ix, fact, *qty, receipt)?,
                None if creates_rows && self.items.find(item.as_str()).is_some() => {}
                None if self.fact_creates_row(store, item) => {}
                None => missing.push(RowName { store, item }.key()),
            }
        }
        if missing.is_empty() { Ok(lines) } else { Err(Refusal::UnknownItem { rows: missing, omitted: 0 }) }
    }

    /// Tags the last movement of a kit, so that reversing it reverses all components. Does nothing if no record was written since
    /// `before`, or if the records of other reports follow the kit's own `last` one.
    pub(super) fn mark_end_of_kit(&mut self, step: &mut Step, before: Seq, last: Option<Seq>) {
        if self.clock.last_seq > before && last.is_none_or(|last| last == self.clock.last_seq) {
            self.tag_last(step, |tagged| tagged.ends_kit = true);
        }
    }
}
