//! How model version 8 pairs returns. Staff, a till and the shop may each report the same return. Units that another [`Sender`] has booked
//! are *paired*, and not booked again. Two reports of one reporter, or of two stores, are always different goods. A report is *standing*
//! unless it has been voided.

use crate::commands::booking::lines::part_of;
use crate::commands::orders::returns::OrderReturn;
use crate::commands::prelude::*;
use crate::tables::recent::events::{EventKind, Particulars, Report, Sender};
use crate::tables::recent::keys::DerivedId;

impl Inventory {
    /// The oldest order with `reference` that has any of a report's goods, from whichever store.
    pub(crate) fn order_of_return(&self, report: &Report, reference: Option<&Reference>) -> Option<OrderId> {
        let returned = set_of(report.goods.iter().map(|(item, _)| self.final_id(item)));
        self.oldest_order(&report.store, reference, |ix| {
            let mut rows = self.ordered_units(ix).into_keys();
            rows.any(|row| returned.contains(self.final_id(&self.row_key(row).item)))
        })
    }

    /// The standing returns of an order that may have come back to `store`, or to any store.
    fn returns_to<'a>(
        &'a self,
        order: OrderId,
        store: Option<&'a StoreId>,
    ) -> impl Iterator<Item = (u128, &'a TrackedEvent, &'a Report)> {
        self.pairable_reports(order).filter(move |(_, _, it)| {
            matches!(it.what, EventKind::Return(_))
                && store.zip(it.stated_store()).is_none_or(|(a, b)| a == b)
        })
    }

    /// Splits returned `lines` into those to book, and the units by row that another reporter has already booked.
    pub(super) fn pair_return(
        &self,
        order: OrderId,
        reporter: Sender,
        store: Option<&StoreId>,
        lines: &[Line],
    ) -> (Vec<Line>, Vec<(RowSlot, u64)>) {
        // By item and row, what the others have booked, less what this reporter has paired with it.
        let mut unpaired = BTreeMap::<_, BTreeMap<RowSlot, i128>>::new();
        let mut add = |row: RowSlot, qty: i128| {
            let item = self.final_id(&self.row_key(row).item).clone();
            *unpaired.entry(item).or_default().entry(self.current_slot(row)).or_default() += qty;
        };
        for (_, event, other) in self.returns_to(order, store) {
            if other.reporter == reporter {
                event.paired.iter().for_each(|&(row, qty)| add(row, -i128::from(qty)));
            } else {
                let rows = event.standing().filter_map(|it| Some((self.row_of_original(it).ok()?, it.delta)));
                rows.for_each(|(row, qty)| add(row.slot(), qty.into()));
            }
        }
        // Pair each line with those units, row by row. What is left of the line must be booked.
        let (mut rest, mut paired) = (Vec::new(), BTreeMap::new());
        for line in lines {
            let mut left = line.qty.get();
            for (&row, units) in unpaired.get_mut(self.final_id(&line.item)).into_iter().flatten() {
                let qty = u64::try_from(*units).unwrap_or(0).min(left);
                (*units, left) = (*units - i128::from(qty), left - qty);
                *paired.entry(row).or_insert(0) += qty;
            }
            rest.extend(part_of(line, left));
        }
        (rest, paired.into_iter().filter(|(_, qty)| *qty > 0).collect())
    }

    /// Moves the booking from other reporters' returns to the paired return `id`, if that occurred earlier or names the actual store.
    /// Otherwise a count between the two reports would have the goods added twice.
    pub(super) fn prefer_first_return(&mut self, step: &mut Step, id: u128) {
        let Some(TrackedEvent { report: Some(report), paired, .. }) = self.recent.events().get(id) else {
            return;
        };
        let EventKind::Return(Some(order)) = report.what else { return };
        let rows = set_of(paired.iter().map(|&(row, _)| self.row_key(row)));
        // A block cannot follow its units to another store.
        let ix = self.orders.find(order);
        let has_block =
            ix.is_some_and(|ix| self.orders.get(ix).returns().iter().any(|it| it.block.is_some()));
        let displaced = self.returns_to(order, report.stated_store()).filter(|(_, event, other)| {
            let knows_less =
                if other.store == report.store { other.occurred_at > report.occurred_at } else { !has_block };
            knows_less
                && other.reporter != report.reporter
                && event.standing().any(|it| rows.contains(&it.row))
        });
        let ids = Vec::from_iter([id].into_iter().chain(displaced.map(|(other, ..)| other)));
        if ids.len() > 1 {
            self.rebook_events(step, &ids);
        }
    }

    /// Books the shop's return on order `ix`, except for the units that a store has reported. Tracks it so that later reports can pair.
    pub(crate) fn record_return(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        returned: OrderReturn<'_>,
        timing: Timing,
    ) -> Decision {
        let request = returned.request;
        // Units that have never left with the order are refused, even if a store has reported them.
        let has_left =
            self.parts(self.hold_of(ix), Some(&merge_lines(&request.lines)?), |line| line.confirmed).is_ok();
        if !self.rules().returns_are_paired || !has_left {
            return self.take_back(step, by, ix, returned, (&request.lines, &[]));
        }
        let order = self.orders.get(ix).id;
        let first = step.records.len();
        let (now, _) = self.clock.utc();
        let (rest, paired) = self.pair_return(order, Sender::Document, request.to.as_ref(), &request.lines);
        let success = self.take_back(step, by, ix, returned, (&rest, &paired))?;
        // Track one event for each store that has received units, because reports pair only within a store.
        let mut by_store = BTreeMap::<StoreId, TrackedEvent>::new();
        for original in self.originals_in(step, first, self.clock.last_seq) {
            by_store.entry(original.row.store.clone()).or_default().booked.push(original);
        }
        for (row, qty) in paired {
            by_store.entry(self.row_key(row).store).or_default().paired.push((row, qty));
        }
        let occurred_at = if let Timing::Fact { occurred_at } = timing { occurred_at.min(now) } else { now };
        for (store, event) in by_store {
            let report = Report {
                goods: self.reported_goods(&event),
                occurred_at: Some(occurred_at),
                particulars: if request.to.is_none() { Particulars::StoreAssumed } else { Particulars::None },
                ..Report::new(&store, None, by, EventKind::Return(Some(order)))
            };
            let id = DerivedId::Return(self.clock.last_seq, &store).get();
            self.track_event(step, id, TrackedEvent { report: Some(report), ..event });
        }
        Ok(success)
    }
}
