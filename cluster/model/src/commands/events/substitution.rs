//! Substitutions: a store has packed another item than was ordered, or another *weight* of the same item. This edits only the order's
//! lines. The goods are booked by their hand-over, whether or not the edit succeeds.

use crate::commands::booking::lines::part_of;
use crate::commands::pairing::booking::moved::{Move, derived_hold_id};
use crate::commands::pairing::file::DocumentSlot;
use crate::commands::prelude::*;
use crate::commands::reversals::documents::unused_id;
use crate::tables::orders::rare::Substitution;
use crate::tables::recent::events::Report;
use crate::tables::reports::{Act, FiledReport};
use crate::{EditId, Metadata, WEIGHED, codec};

/// The default reason of a substitution. Reports and plans read it as a sign that the ordered goods were out of stock.
const SUBSTITUTE: &str = "substitute";

/// The most substitutions that an order remembers although it could not apply them. Each also has a notice.
const MAX_LATE_SUBSTITUTES: usize = 256;

impl Inventory {
    /// Puts the goods of `report` in place of the `replaced` units, even if those have moved to another store or were rung up first.
    /// Returns `None` if the order does not have them.
    pub(super) fn substitute(
        &mut self,
        step: &mut Step,
        report: &Report,
        order: OrderId,
        replaced: &Line,
    ) -> Option<()> {
        let ix = self.find_and_expire_order(step, order)?;
        if !self.rules().filed_reports {
            return self.replace_open_units(step, report, ix, replaced);
        }
        let result = self.replace_units(step, report, ix, replaced);
        if result.is_none() && self.items_of_order(ix).contains(self.final_id(&replaced.item)) {
            // The units may have been cancelled, and their refund must be held if these goods leave.
            let known = &self.orders.get(ix).tagged.rare.late_substitutes;
            let pairs = report.goods.iter().map(|(packed, _)| (packed.clone(), replaced.item.clone()));
            let room = MAX_LATE_SUBSTITUTES.saturating_sub(known.len());
            let new = Vec::from_iter(pairs.filter(|pair| !known.contains(pair)).take(room));
            self.change_order_tags(ix, |tags| tags.rare.late_substitutes.extend(new));
            self.reconcile_file(step, DocumentSlot::Order(ix));
        }
        result
    }

    /// Makes the `replaced` units open again, by moving them back from other stores or reversing their hand-overs, and then replaces them.
    /// Reconciling afterwards books the hand-overs on the new lines. Returns `None` if the order does not have the units.
    fn replace_units(
        &mut self,
        step: &mut Step,
        report: &Report,
        ix: OrderSlot,
        replaced: &Line,
    ) -> Option<()> {
        let row = row_of(replaced);
        let mut file = self.open_file(DocumentSlot::Order(ix));
        let open = self.order_units(ix, |line| line.reserved).of(&row);
        let weight = report.goods.iter().find(|(item, _)| *item == replaced.item).map(|(_, qty)| qty.get());
        let missing = replaced.qty.get().saturating_sub(open);
        // The till may have rung up the real weight against the ordered one.
        let handed_over = file.covered(Act::HandOver).of(&row);
        let was_rung_up = weight.is_some() && missing > 0 && self.orders.get(ix).is_deferred();
        // The shop may have fulfilled the whole order without knowing what was packed.
        let is_whole = |it: &FiledReport| it.is_whole && self.units_in(&it.goods).of(&row) >= missing;
        let whole = file.content.reports.iter().position(is_whole).filter(|_| missing > 0);
        // Of the units that are not open, these come back by reversing hand-overs. The others must move back from other stores.
        let reopened = if was_rung_up { handed_over } else { whole.map_or(0, |_| missing.min(handed_over)) };
        let moves = self.moves_for_substitute(ix, &row, open, missing.checked_sub(reopened)?, weight)?;
        let moved: u64 = moves.iter().map(|(units, _)| units.qty.get()).sum();
        // A weight stands for the whole line, so it cannot replace only some of the open units.
        if weight.is_some() && open > replaced.qty.get() {
            return None;
        }
        let replaced = part_of(replaced, replaced.qty.get().min(open + reopened) + moved)?;

        self.move_units(step, ix, &moves, "packed by the earlier store");
        let picks = self.suspend_picks(file.document, reopened > 0);
        if reopened > 0 {
            self.unbook_hand_overs(step, &mut file, &row);
        }
        let result = self.replace_open_units(step, report, ix, &replaced);
        if result.is_some() {
            self.record_substitution(ix, &report.goods, &replaced);
            // If the fulfillment of the whole order is now unbooked, make it report the packed goods in place of the replaced ones.
            if let Some(whole) =
                whole.map(|position| &mut file.content.reports[position]).filter(|it| it.shares.is_empty())
            {
                let rest = self.units_in(&whole.goods).less(&self.units_in(std::slice::from_ref(&replaced)));
                whole.goods = self.current_lines(&[rest.lines(), report.lines()].concat());
            }
        }
        self.reconcile(step, &mut file);
        self.resume_picks(step, picks);
        self.close_file(step, file);
        result
    }

    /// Plans the moves that bring `missing` replaced units back to `row` from other stores, or returns `None` if too few were moved away. A
    /// `weight` that is large enough for the whole line brings all of them back.
    fn moves_for_substitute(
        &self,
        ix: OrderSlot,
        row: &RowKey,
        open: u64,
        missing: u64,
        weight: Option<u64>,
    ) -> Option<Vec<Move>> {
        let moves_up_to = |qty: u64| {
            let mut needed = Units::default();
            needed.add(row, open.saturating_add(qty));
            let moves = self.plan_reclaim(ix, &needed);
            (moves.iter().map(|(units, _)| units.qty.get()).sum::<u64>(), moves)
        };
        let (all, moves) = moves_up_to(u64::MAX);
        // A scale is never exact, so a weight that is closer to the whole line than to the store's own part stands for the whole.
        if missing == 0 && weight.is_some_and(|weight| weight > open + all / 2) {
            return Some(moves);
        }
        (all >= missing).then(|| moves_up_to(missing).1)
    }

    /// Edits the order to have the report's goods instead of `replaced`. Returns `None`, and changes nothing, if those units are not open
    /// or the order cannot be changed.
    fn replace_open_units(
        &mut self,
        step: &mut Step,
        report: &Report,
        ix: OrderSlot,
        replaced: &Line,
    ) -> Option<()> {
        let order = self.orders.get(ix).id;
        self.check_awaits_fulfillment(ix).ok()?;
        let known = self.orders.get(ix);
        let before = self.open_rows(ix);
        self.check_lines_changeable(ix, Conditions::default(), known.progress().edited_lines()).ok()?;
        let row = self.row_slot(&replaced.store, &replaced.item)?;
        let rest = before.get(&row)?.checked_sub(replaced.qty.get())?;
        // A weight stands for the whole line. If that has grown, somebody else has weighed or changed it.
        let is_weight = report.goods.iter().any(|(item, _)| *item == replaced.item);
        if rest > 0 && is_weight {
            return None;
        }
        let kept = self.holds.get(self.hold_of(ix)).reserved_lines().filter_map(|(other, qty)| {
            if other == row { part_of(replaced, rest) } else { self.line_on(other, qty) }
        });
        let lines = Vec::from_iter(kept.chain(report.lines()));
        // The goods are in the picker's hands, whatever the records say.
        let forced =
            Vec::from_iter(report.lines().into_iter().map(|Line { store, item, .. }| RowKey { store, item }));
        let metadata = Metadata::default();
        let terms = Terms { forced: &forced, is_fact: true, ..Terms::of_order(order, &metadata) };
        let id = unused_id(report.event.as_ref(), EditId::new, |id| {
            known.progress().edits.iter().any(|it| it.id == *id)
        });
        let hold = derived_hold_id(&codec::encode(&(order, &id, self.clock.last_seq)));
        let mut by = report.by();
        let content = content_hash(&(order, hold));
        let reason = Reason::new(SUBSTITUTE).ok().filter(|_| !is_weight);
        by.reason = by.reason.or(reason.as_ref());
        // Record a weight as such even if its sender calls it a substitute, as the store view of release 0.5 does.
        let weighed = Reason::new(WEIGHED).ok();
        if is_weight && self.rules().edits_explained && by.reason.is_none_or(|it| it.as_str() == SUBSTITUTE) {
            by.reason = weighed.as_ref();
        }
        self.swap_hold(step, by, ix, (hold, &content), &lines, &terms).ok()?;
        if self.orders.get(ix).progress().rerouting.is_some() {
            self.change_order(ix, |order| order.tagged.substitutes.extend(report.lines()));
        }
        self.record_edit(step, by, ix, (id, content), &before, None);
        self.update_picks(step, by, ix, &[]);
        Some(())
    }

    /// Records on the order which items were packed in place of the `replaced` units that the customer has paid for.
    fn record_substitution(&mut self, ix: OrderSlot, packed: &[(ItemId, Quantity)], replaced: &Line) {
        // The first component of a kit stands for all of it.
        let paid = [replaced.qty.get()].into_iter().chain(std::iter::repeat(0));
        let records = packed.iter().zip(paid).map(|((item, qty), paid)| Substitution {
            items: Some((item.clone(), replaced.item.clone())),
            packed: qty.get(),
            paid,
        });
        self.change_order_tags(ix, |tags| tags.rare.substitutions.extend(records));
    }
}
