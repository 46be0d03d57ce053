//! Moves one store's row onto the target's, and removes it. It uses only movement kinds that released clients know, so every feed consumer
//! can follow. The stock leaves first and arrives last, so no movement shows reserved units as available.

use super::plan::PlannedRow;
use crate::commands::booking::live_row::LiveRow;
use crate::commands::prelude::*;
use crate::tables::Row;
use crate::tables::orders::RowPlace;
use crate::tables::recent::typed::MergedRow;
use crate::tables::rows::extras::RowExtra;
use crate::{CountTime, MergeBalances, Policy};

/// The most merged rows that a target row remembers, so that a receipt can find their ended deliveries.
const MAX_MERGED_ROWS: usize = 4;

impl Inventory {
    /// Merges one store's row into the target's: books its stock out, moves its holds and transfers, books the stock in unless the target
    /// keeps its own balance, and removes the old row. The target's row is created if necessary.
    pub(super) fn move_row(&mut self, step: &mut Step, by: Attribution<'_>, planned: &PlannedRow) {
        let PlannedRow { old, ref target, balances, .. } = *planned;
        let RowKey { store, item } = self.row_key(old.slot());
        let reason = Reason::new(format!("{item} was merged into {}", target.item)).ok();
        let by = Attribution { reason: reason.as_ref(), code: Some(ReasonCode::Merged), ..by };
        // An undo across the merge reads the rows' counts from the ledger.
        for row in [Some(old), self.find_live_row(&store, &target.item)].into_iter().flatten() {
            self.materialise_latest(step, row);
        }
        // Book the stock out of the old row.
        let on_hand = self.rows.get(old.slot()).on_hand();
        let first_crossing = step.crossings.len();
        let mut preordered = self.extras.get(old.slot()).preordered;

        self.book(step, by, old, (MovementKind::Adjusted, -on_hand, Cause::Row));
        let departure = self.clock.last_seq;
        debug_assert_eq!(
            balances.is_some(),
            self.find_row(&store, &target.item).is_some(),
            "the plan has decided what becomes of two balances"
        );
        // Move the holds and transfers, and then book the stock in.
        let existing = self.find_live_row(&store, &target.item);
        let new = existing.unwrap_or_else(|| self.create_successor(step, by, old, target));
        preordered += self.extras.get(new.slot()).preordered;
        let reserved = self.rows.get(old.slot()).reserved + self.rows.get(new.slot()).reserved;
        planned.holds.iter().for_each(|&ix| self.move_hold(step, by, ix, old, new));
        planned.transfers.iter().for_each(|&ix| self.move_transfer(step, by, ix, old, new));
        debug_assert_eq!(
            self.rows.get(new.slot()).reserved,
            reserved,
            "every reserved unit has moved to the target"
        );
        let arriving = if balances == Some(MergeBalances::Keep) { 0 } else { on_hand };
        self.book_with(step, by, new, (MovementKind::Adjusted, arriving, Cause::Row), |row, extra| {
            extra.preordered = preordered.min(row.shortage());
        });
        // Undoing an import must tell a kept balance from an added 0.
        if self.rules().undo_follows_merges {
            self.tag_last(step, |tagged| {
                tagged.corrects = Some(departure);
                tagged.book_entry = balances == Some(MergeBalances::Keep);
            });
        }

        // A late count that the leader looked up before this step must be looked up again.
        let (seq, names) = (self.clock.last_seq, self.row_names(new.slot()));
        self.timeline.push_barrier(&mut self.sums.keys, (new.slot(), names), seq);
        let merged = MergedRow {
            time: CountTime::Committed { seq, at: self.clock.now, at_utc: self.clock.utc().0 },
            latest_count: self.timeline.of_row(old.slot()).latest_count,
            balances,
        };
        self.recent_mut().merges().set((&store, &item), merged);
        self.remember_merged_row(old.slot(), new.slot());
        self.retire_and_remove_row(step, by, old).expect("the row is empty");
        // Drop the old row's stock signals, because the item has been merged, not sold out.
        let number = self.rows.get(old.slot()).number;
        step.crossings.extract_if(first_crossing.., |crossing| crossing.row == number).for_each(drop);
    }

    /// Rewrites the waiting receipt `id` to name the target item, and matches it again, since the target may already expect its delivery.
    pub(super) fn move_receipt(&mut self, step: &mut Step, id: u128) {
        let mut event = self.recent.events().get(id).expect("the plan has found the receipt").clone();
        if let Some(report) = &mut event.report {
            report.goods.iter_mut().for_each(|(item, _)| *item = self.stocked_as(&report.store, item));
        }
        self.track_event(step, id, event);
        let first = step.records.len();
        self.settle_event(step, id);
        step.link_movements(first);
    }

    /// Creates the target's row with the policy and the history of `old`.
    fn create_successor(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        old: LiveRow,
        target: &RowKey,
    ) -> LiveRow {
        let row @ &Row { last_seq, retired, .. } = self.rows.get(old.slot());
        let policy = row.policy();
        let extra = self.extras.get(old.slot());
        let settings = RowExtra { committed: 0, blocked: 0, preordered: 0, sale_stopped: false, ..extra };
        let new = self.create_row(step, by, RowName { store: &target.store, item: &target.item }, 0);
        self.tag_last(step, |tagged| tagged.continues = Some(Seq(last_seq)));
        let names = self.row_names(new.slot());
        self.timeline.inherit(&mut self.sums.keys, (new.slot(), names), old.slot());
        if (policy, settings) != (Policy::default(), RowExtra::default()) {
            self.book_with(step, by, new, (MovementKind::Policy, 0, Cause::Policy(policy)), |row, extra| {
                row.set_policy(policy);
                *extra = settings;
            });
        }
        if retired {
            self.book(step, by, new, (MovementKind::Retired, 0, Cause::Row));
        }
        new
    }

    /// Moves the units of hold `ix` from row `old` to row `new`, by releasing and reserving them again. The hold keeps its id and its
    /// deadline, and its order keeps its earliest place in the two rows' queues.
    fn move_hold(&mut self, step: &mut Step, by: Attribution<'_>, ix: HoldSlot, old: LiveRow, new: LiveRow) {
        let (hold, cause) = (self.holds.get(ix), self.cause_of_hold(ix));
        let kind = hold.kind;
        let lines = [old, new].map(|row| (row.slot(), hold.reserved_on(row.slot())));
        let open = lines.into_iter().filter(|&(_, qty)| qty > 0);
        // A reservation always states the whole line, so the units that are on the target already are released too.
        for (row, qty) in open.clone() {
            self.unreserve(step, by, row, qty, (MovementKind::Released, cause.clone(), kind));
        }
        let movements: &[MovementKind] = match kind {
            HoldKind::Reservation => &[MovementKind::Reserved],
            HoldKind::Committed => &[MovementKind::Reserved, MovementKind::Committed],
            HoldKind::Block => &[MovementKind::Blocked],
        };
        let qty = signed(open.clone().map(|(_, qty)| qty).sum());
        for &movement in movements {
            self.book(step, by, new, (movement, qty, cause.clone()));
        }
        let last_seq = self.clock.last_seq.0;
        self.change_hold(ix, |hold| hold.last_seq = last_seq);
        self.repoint_hold(ix, old.slot(), new.slot());
        self.move_preorder(self.holds.get(ix).id, old.slot(), new.slot());

        let Some(order) = self.order_with_hold(ix) else { return };
        self.change_order(order, |order| {
            let earliest = open.map(|(row, _)| order.place_on(row)).min_by_key(|known| known.place);
            let Some(extension) = &mut order.extension else { return };
            extension.row_places.retain(|known| ![old.slot(), new.slot()].contains(&known.row));
            extension.row_places.extend(earliest.map(|known| RowPlace { row: new.slot(), ..known }));
            extension.row_places.sort_unstable_by_key(|known| known.row);
        });
        self.emit_order_event(step, by, order, OrderEventKind::LinesReplaced, None);
    }

    /// Points transfer `ix` at row `new` instead of `old`. If its goods are in transit to that row, books two movements of 0, which tell
    /// feed consumers that nothing is incoming on the old row and that the goods are incoming on the new one.
    fn move_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
        old: LiveRow,
        new: LiveRow,
    ) {
        self.repoint_transfer(ix, old.slot(), new.slot());
        let transfer = self.transfers.get(ix);
        if transfer.to != new.slot() || transfer.is_request() {
            return;
        }
        let id = transfer.id;
        let shipped = if transfer.is_delivery() { 0 } else { transfer.in_transit() };
        self.index_blocked_transfer(ix);
        self.book_transfer(step, by, id, old.slot(), MovementKind::Expected, 0);
        self.annotate_incoming(step, ix);
        step.annotate(|detail| detail.incoming.iter_mut().for_each(|incoming| incoming.qty = 0));
        self.book_transfer(step, by, id, new.slot(), MovementKind::Expected, 0);
        self.annotate_incoming(step, ix);
        if self.rules().past_values_kept {
            self.tag_last(step, |tagged| tagged.merged_in_transit = shipped);
        }
    }

    /// Lets receipts on row `new` find the ended deliveries of a row that was merged into it.
    fn remember_merged_row(&mut self, old: RowSlot, new: RowSlot) {
        if self.rules().filed_reports {
            let mut rows =
                [&[old], self.recent.merged_rows().list(old), self.recent.merged_rows().list(new)].concat();
            rows.truncate(MAX_MERGED_ROWS);
            self.recent_mut().merged_rows().set(new, rows);
        }
    }
}
