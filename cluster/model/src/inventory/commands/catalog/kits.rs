//! Turns the kits and codes that a command names into stocked items. `reserve`, `order` and `facts` call it, and `sourcing` chooses
//! the store of a kit.
//!
//! Content hashes and fingerprints cover what the caller sent, so a retry is recognised whatever the catalog says by then.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use crate::inventory::commands::booking::step::{Attribution, RowName, Step};
use crate::inventory::commands::booking::success::{Decision, Success};
use crate::inventory::commands::op::requests::{Basket, Terms};
use crate::inventory::state::Inventory;
use crate::inventory::tables::undo::Undo;
use crate::types::stores::fact::FactRef;
use crate::{
    Code, CountLookup, FactKind, ItemId, ItemRef, Line, Outcome, Quantity, ReceiptKind, Refusal, RowKey,
    ShortLine, Source, SourcedLine, StoreEvent, StoreId,
};

#[derive(Default)]
pub struct ForcedRows(BTreeMap<StoreId, BTreeSet<ItemId>>);

impl ForcedRows {
    pub fn contains(&self, store: &StoreId, item: &ItemId) -> bool {
        self.0.get(store).is_some_and(|items| items.contains(item))
    }
}

impl Inventory {
    /// Binds the groups and kits of a basket to rows. Returns `None` if it has neither.
    #[inline]
    pub(crate) fn bind(
        &mut self,
        basket: &Basket<'_>,
        old: Option<u32>,
        allow_partial: bool,
    ) -> Result<Option<Vec<Line>>, Refusal> {
        let terms = &basket.terms;
        let Some(lines) = basket.fixed.lines else {
            return self.source(terms, basket.sourced, old, allow_partial).map(Some);
        };
        if !self.catalog.has_kits() || lines.iter().all(|line| self.catalog.components(&line.item).is_none())
        {
            return Ok(None);
        }
        let lines: Vec<SourcedLine> = lines.iter().cloned().map(SourcedLine::from).collect();
        self.source(terms, &lines, old, allow_partial).map(Some).map_err(|refusal| {
            // A command without groups has the released refusal.
            let Refusal::Unsourced { lines, omitted } = refusal else { return refusal };
            let short = lines.into_iter().filter_map(|line| {
                let Source::Store(store) = line.source else { return None };
                let row = RowKey { store, item: line.item };
                Some(ShortLine { row, requested: line.requested, available: line.available })
            });
            Refusal::InsufficientStock { lines: short.collect(), omitted }
        })
    }

    /// The rows whose lines the caller has forced, with the components of forced kits.
    pub(crate) fn forced_rows(&self, terms: &Terms<'_>) -> ForcedRows {
        let mut forced = ForcedRows::default();
        for RowKey { store, item } in terms.forced {
            let parts = self.catalog.components(item).into_iter().flat_map(|parts| parts.iter());
            forced
                .0
                .entry(store.clone())
                .or_default()
                .extend(parts.map(|(part, _)| part).chain([item]).cloned());
        }
        forced
    }

    /// Replaces the forced kits with their components, because they need no stock.
    pub(crate) fn open_forced_kits<'a>(
        &self,
        terms: &Terms<'_>,
        lines: &'a [SourcedLine],
    ) -> Result<Cow<'a, [SourcedLine]>, Refusal> {
        if terms.forced.is_empty() || !self.catalog.has_kits() {
            return Ok(Cow::Borrowed(lines));
        }
        let (forced, mut opened) = (self.forced_rows(terms), Vec::new());
        for line in lines {
            match &line.source {
                Source::Store(store) if forced.contains(store, &line.item) => {
                    let parts = self.components_of(&line.item, line.qty.get())?.into_iter();
                    opened.extend(parts.map(|(item, qty)| SourcedLine {
                        source: line.source.clone(),
                        item,
                        qty,
                    }));
                }
                Source::Store(_) | Source::Group { .. } => opened.push(line.clone()),
            }
        }
        Ok(Cow::Owned(opened))
    }

    /// The stocked items in `qty` of what a store has named.
    pub(crate) fn goods_of(
        &self,
        named: &ItemRef,
        qty: Quantity,
    ) -> Result<Vec<(ItemId, Quantity)>, Refusal> {
        let (item, per_code) = self.resolve(named)?;
        self.components_of(&item, qty.get().saturating_mul(per_code))
    }

    /// Books a sale or receipt whose item has no row in its store, if it names a kit or a code. Returns `None` otherwise.
    pub(crate) fn report_goods(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        fact: &FactRef<'_>,
    ) -> Result<Option<Success>, Refusal> {
        let (qty, receipt) = match fact.kind {
            FactKind::Sale(qty) => (qty, None),
            FactKind::Receipt(qty, kind) => (qty, Some(kind)),
            FactKind::Count { .. } => return Ok(None),
        };
        let goods = self.goods_of(&ItemRef::Id(fact.item.clone()), qty)?;
        if goods.iter().any(|(item, _)| item == fact.item) {
            return Ok(None);
        }
        let (store, mut missing) = (fact.store, Vec::new());
        for (item, qty) in &goods {
            match self.find_row(store, item) {
                Some(ix) => _ = self.check_change(ix, fact, *qty, receipt)?,
                None if receipt == Some(ReceiptKind::Return) && self.items.find(item.as_str()).is_some() => {}
                None => missing.push(RowName { store, item }.key()),
            }
        }
        if !missing.is_empty() {
            return Err(Refusal::UnknownItem { rows: missing, omitted: 0 });
        }
        for (item, qty) in &goods {
            let ix = self.row_or_create(step, by, RowName { store, item });
            self.undo.push(|| Undo::Timeline(self.timeline.mark(ix.slot())));
            self.book_change(step, by, ix, fact, *qty, receipt).expect("every row has been checked");
        }
        Ok(Some(Success::applied(Outcome::Row(self.stand_in_view(RowName { store, item: fact.item }.key())))))
    }

    /// Books a sale, receipt or count that names its item by a code.
    pub(crate) fn report_scan(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        event: &StoreEvent,
        (code, kind): (&Code, FactKind),
    ) -> Decision {
        let (item, per_code) = self.resolve(&ItemRef::Code(code.clone()))?;
        let times = |qty: Quantity| {
            Quantity::new(qty.get().saturating_mul(per_code))
                .map_err(|_| Refusal::QuantityOutOfRange { row: None })
        };
        let kind = match kind {
            FactKind::Sale(qty) => FactKind::Sale(times(qty)?),
            FactKind::Receipt(qty, kind) => FactKind::Receipt(times(qty)?, kind),
            FactKind::Count { counted, as_of_seq } => {
                FactKind::Count { counted: counted.saturating_mul(per_code), as_of_seq }
            }
        };
        // The code may have moved to another item since the leader looked the count up.
        let row_number = self.find_row(&event.store, &item).map(|ix| self.rows.get(ix).number.get());
        if matches!(event.count_lookup, Some(CountLookup::Past(past)) if past.row_number != row_number) {
            return Err(Refusal::StaleLookup);
        }
        let fact = FactRef {
            store: &event.store,
            item: &item,
            kind,
            occurred_at: Some(event.event.occurred_at),
            event: Some(&event.event),
            reason: by.reason,
            reference: by.reference,
            lookup: event.count_lookup.as_ref(),
        };
        self.report_fact(step, by, &fact)
    }
}
