//! Replaces an order's hold when its lines change. Each set of lines has its own hold id, so a payment can name what the buyer saw.

use crate::commands::holds::basket::HoldRequest;
use crate::commands::holds::claims::Claim;
use crate::commands::holds::deadlines::NewDeadline;
use crate::commands::prelude::*;
use crate::tables::orders::Replacement;
use crate::{MAX_RECORDED_LINES, Movement, ShortLine, SourcedLine};

/// The reason on the movements that release an order's replaced lines.
const LINES_REPLACED: &str = "the order's lines were replaced";
/// The reason on the movements that only carry a line over to the order's new hold.
const LINE_UNCHANGED: &str = "another line of the order changed";
/// The reason on the order event and the new reservations of a rerouted order.
const REROUTED: &str = "rerouted";

impl Inventory {
    /// Reroutes an order: replaces its hold with `hold`, which reserves `lines`, and marks the records with the reason `rerouted`.
    pub(super) fn move_lines(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        hold: HoldId,
        lines: BTreeMap<RowSlot, u64>,
        terms: &Terms<'_>,
    ) -> Decision {
        let lines = Vec::from_iter(lines.into_iter().filter_map(|(row, qty)| self.line_on(row, qty)));
        let content = content_hash(&(self.orders.get(ix).id, hold));
        let reason = Reason::new(REROUTED).ok();
        let by = Attribution { reason: reason.as_ref(), code: Some(ReasonCode::Rerouted), ..by };
        self.replace_and_record(step, by, ix, (hold, &content), &lines, terms)
    }

    /// Turns off the order's automatic rerouting unless its new `lines` come from the rerouting group, and returns whether it did. A caller
    /// who names a store or another group has chosen the source, perhaps because the buyer collects the goods there.
    pub(super) fn end_rerouting_unless_covering(&mut self, ix: OrderSlot, lines: &[SourcedLine]) -> bool {
        let rerouting = self.orders.get(ix).progress().rerouting.as_ref();
        let ends = rerouting.is_some_and(|known| lines.is_empty() || !known.covers(lines));
        if ends {
            self.change_order(ix, |order| order.progress_mut().rerouting = None);
        }
        ends
    }

    /// Refuses to change an order's lines if it has ended, if `conditions` fail, or if its `recorded` changes have reached the limit.
    pub(crate) fn check_lines_changeable(
        &self,
        ix: OrderSlot,
        conditions: Conditions,
        recorded: usize,
    ) -> Result<(), Refusal> {
        if !self.orders.get(ix).awaits_fulfillment() {
            self.check_placed(ix)?;
        }
        self.check_conditions(conditions, self.hold_of(ix), None)?;
        if recorded as u64 >= MAX_RECORDED_LINES { Err(Refusal::OrderHistoryFull) } else { Ok(()) }
    }

    /// Replaces the order's hold with [`Self::swap_hold`], records the replacement so that a retry is recognised, and updates the picks.
    pub(super) fn replace_and_record(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        (hold, request): (HoldId, &impl Content),
        lines: &[Line],
        terms: &Terms<'_>,
    ) -> Decision {
        let success = self.swap_hold(step, by, ix, (hold, request), lines, terms)?;
        if self.rules().replacements_recorded {
            let seq = success.repeats.unwrap_or(self.clock.last_seq);
            let replacement = Replacement { hold, content: self.content(request), seq };
            self.change_order(ix, |order| {
                order.extension.get_or_insert_default().replacements.push(replacement);
            });
        }
        if success.repeats.is_none() {
            self.update_picks(step, by, ix, &[]);
        }
        Ok(success)
    }

    /// Releases the order's hold and reserves `lines` in a new one with the same owner and deadline. Fulfilled and cancelled quantities
    /// carry over. If the old hold already reserves exactly `lines`, it may be kept, and the result is then "unchanged".
    pub(crate) fn swap_hold(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        (hold, request): (HoldId, &impl Content),
        lines: &[Line],
        terms: &Terms<'_>,
    ) -> Decision {
        let merged = merge_lines(lines)?;
        let content = self.content(request);
        let order = self.orders.get(ix);
        let old = self.hold_of(ix);
        let old_hold = self.holds.get(old);
        let is_committed = order.awaits_fulfillment();
        let id = order.id;
        // Before model version 7, an order without a detail got a new hold unless the request was the same as that of its old one.
        let may_keep = order.detail.is_some()
            || (self.rules().replacements_recorded && self.has_content(old_hold.content, request));
        if may_keep && self.reserves_exactly(old, &merged) && !self.has_sold_units(ix) {
            // The response names the event that gave the order this hold: `LinesReplaced`, or else `Placed`.
            let seq = Seq(old_hold.made_seq.max(order.made_seq - 1)).next();
            self.mark_forced_if_requested(old, terms);
            return Ok(Success::unchanged(ix, seq));
        }
        let (owner, deadline) = (old_hold.owner.clone(), NewDeadline::of(old_hold));
        // An order whose payment was revoked is unpaid again, but may have cancelled units.
        let has_history = is_committed || !order.tagged.rare.revoked.is_empty();

        // Check the new lines, which must be granted in full. `with_history` runs before `grant` too, because that may expire holds.
        self.check_new_hold(step, hold)?;
        self.check_hold_limits(merged.len(), None)?;
        let mut claims = self.claims(&merged, Some(old))?;
        if has_history {
            self.with_history(old, &claims)?;
        }
        self.grant(step, terms, &mut claims, false)?;

        // Read what the new hold inherits, and then release the old one.
        let carried = if has_history { Some(self.with_history(old, &claims)?) } else { None };
        let has_grown = !is_committed && self.rules().stale_requests_refused && self.adds_units(old, &claims);
        let exemptions = self.plan_exemptions(old);
        let kits = self.kits_to_keep(self.holds.get(old));
        if is_committed {
            // The order's fulfilled and cancelled units move to the new hold, so the old one must not count them too.
            let open_only = |(row, qty)| HoldLine {
                row,
                requested: qty,
                granted: qty,
                reserved: qty,
                confirmed: 0,
                released: 0,
            };
            self.change_hold(old, |hold| hold.lines = hold.reserved_lines().map(open_only).collect());
        }
        self.clear_confirmed_units(old, false);
        let open_before =
            (is_committed && self.rules().filed_reports).then(|| self.order_units(ix, |line| line.reserved));
        let (reason, first_record) = (Reason::new(LINES_REPLACED).ok(), step.records.len());
        let releasing = Attribution { reason: reason.as_ref(), code: Some(ReasonCode::LinesReplaced), ..by };
        self.release_parts(step, releasing, old, None, EndedBy::Replacement)?;

        // Make the new hold, and attach it to the order.
        let hold_request = HoldRequest::for_order(id, hold, None, owner.as_ref());
        let new = self.make_hold(step, by, &hold_request, (content, deadline), &claims);
        if let Some(mut lines) = carried {
            if is_committed {
                self.commit(step, by, new);
            } else {
                lines = lines.into_iter().filter_map(without_sold_units).collect();
            }
            self.change_hold(new, |hold| {
                (hold.lines, hold.made_seq) = (lines.into_iter().collect(), hold.last_seq);
            });
        }
        if self.rules().edits_explained {
            label_unchanged_lines(&mut step.records[first_record..]);
        }
        self.change_order(ix, |order| {
            order.hold = hold;
            if has_grown {
                order.tagged.rare.has_grown = true;
            }
        });
        self.update_launch_allowance(new, exemptions);
        self.lower_loose_sets(new, &kits);
        debug_assert!(
            self.reserves_exactly(new, &merged),
            "the new hold reserves the new lines and no others"
        );
        debug_assert_eq!(
            self.holds.get(old).ended_by,
            Some(EndedBy::Replacement),
            "an order has one open hold"
        );
        if let Some(before) = open_before {
            self.record_moves(ix, &before);
        }
        self.requeue_for_claims(ix, &claims, terms);
        self.emit_order_event(step, by, ix, OrderEventKind::LinesReplaced, None);
        // The event lists the stores of both holds, so that a store which loses the order receives it too.
        if self.rules().events_list_stores
            && let Some(Record::Order(event)) = step.records.last_mut()
        {
            event.stores = self.stores_of(&[old, new]);
        }
        Ok(Success::applied(ix))
    }

    /// Sends the order to the back of the queue on its new rows, and on oversold rows of which it takes more. Forced goods are already in
    /// hand, so they do not queue.
    fn requeue_for_claims(&mut self, ix: OrderSlot, claims: &[Claim], terms: &Terms<'_>) {
        let forced = self.forced_rows(terms);
        let is_new = |claim: &&Claim| claim.more() == claim.line().granted;
        let must_queue = |claim: &&Claim| {
            let row = claim.line().row;
            let RowKey { store, item } = self.row_key(row);
            let adds_to_oversold = claim.more() > 0 && self.rows.get(row).available < 0;
            (is_new(claim) || adds_to_oversold) && !forced.contains(&store, &item)
        };
        let claimed = set_of(claims.iter().filter(must_queue).map(|claim| claim.line().row));
        // Drop any queue position that is left from an earlier, ended claim on a row that is new again.
        let new_rows = set_of(claims.iter().filter(is_new).map(|claim| claim.line().row));
        self.change_order(ix, |order| {
            if let Some(extension) = &mut order.extension {
                extension.row_places.retain(|known| !new_rows.contains(&known.row));
            }
        });
        self.queue_order(ix, |row| claimed.contains(&row));
    }

    /// Whether the new `claims` raise any item's total, summed over all stores, above that in the unpaid order's `old` hold.
    fn adds_units(&self, old: HoldSlot, claims: &[Claim]) -> bool {
        let new = claims.iter().map(Claim::line).map(|line| (line.row, i128::from(line.granted)));
        let old_lines = self.holds.get(old).lines.iter();
        let old = old_lines.map(|line| (line.row, -i128::from(line.granted - line.released)));
        let mut changes = BTreeMap::new();
        for (row, change) in new.chain(old) {
            *changes.entry(self.final_item_of(row)).or_insert(0) += change;
        }
        changes.into_values().any(|change| change > 0)
    }

    /// Stores the current components of the kits among an order's new lines, so that a later catalog change does not affect the order. It
    /// also updates the *loose sets*: complete sets of a kit's components that were ordered separately, not as that kit.
    pub(super) fn record_kits<'a>(&mut self, ix: OrderSlot, items: impl Iterator<Item = (&'a ItemId, u64)>) {
        let items = Vec::from_iter(items);
        let new = self.ordered_kits(items.iter().copied());
        if new.is_empty() {
            return;
        }
        let (hold, known) = (self.hold_of(ix), &self.orders.get(ix).tagged.kits);
        let mut loose = self.count_loose_sets(self.holds.get(hold), &new, items.iter().copied());
        // The other lines may restate the components of a kit that the order has already.
        loose.retain(|(kit, _)| known.iter().all(|(other, _)| other != kit));
        self.change_order(ix, |order| {
            if !loose.is_empty() {
                order.tagged.rare.loose_sets.extend(loose);
            }
            let kits = map_of(order.tagged.kits.drain(..).chain(new));
            order.tagged.kits.extend(kits);
        });
        let named = Vec::from_iter(items.into_iter().map(|(item, qty)| (item.clone(), qty)));
        self.lower_loose_sets(hold, &named);
    }

    /// Refuses with `InsufficientStock` if hold `ix` reserves units on a row that `is_unavailable`. Such rows are reported as empty.
    pub(super) fn check_rows_available(
        &self,
        ix: HoldSlot,
        is_unavailable: impl Fn(RowSlot) -> bool,
    ) -> Result<(), Refusal> {
        let unavailable = self.holds.get(ix).reserved_lines().filter(|&(row, _)| is_unavailable(row));
        let short_line = |(row, requested)| ShortLine { row: self.row_key(row), requested, available: 0 };
        let lines = Vec::from_iter(unavailable.map(short_line));
        if lines.is_empty() { Ok(()) } else { Err(Refusal::InsufficientStock { lines, omitted: 0 }) }
    }

    /// Updates the order's totals of units moved out of and into each row, by comparing its open units with those `before` a change. A unit
    /// counts as moved if one row has lost it and another row of the same item has gained it.
    fn record_moves(&mut self, ix: OrderSlot, before: &Units) {
        let after = self.order_units(ix, |line| line.reserved);
        let lost = before.less(&after);
        let gained = after.less(before);
        let tags = &self.orders.get(ix).tagged;
        let mut moved_out = self.units_in(&tags.rare.moved_out);
        let mut moved_in = self.units_in(&tags.rare.moved_in);
        // A loss has moved out as far as other rows have gained its item. It also cancels earlier moves into its row.
        let mut arrivals = self.by_item(&gained);
        for (row, qty) in lost.iter() {
            moved_out.add(row, arrivals.take(self.final_id(&row.item), qty));
            moved_in.take(row, qty);
        }
        // Likewise, a gain has moved in as far as other rows have lost its item.
        let mut departures = self.by_item(&lost);
        for (row, qty) in gained.iter() {
            let moved = departures.take(self.final_id(&row.item), qty);
            moved_in.add(row, moved);
            moved_out.take(row, moved);
        }
        self.change_order_tags(ix, |tags| {
            tags.rare.moved_out = moved_out.lines();
            tags.rare.moved_in = moved_in.lines();
            tags.rare.reclaimed.clear();
        });
    }
}

/// Removes the units that were handed over before payment from a line, because the order's new lines include them again.
fn without_sold_units(line: HoldLine) -> Option<HoldLine> {
    let (requested, granted) = (line.requested - line.confirmed, line.granted - line.confirmed);
    (granted > 0).then_some(HoldLine { requested, granted, confirmed: 0, ..line })
}

/// Sets the reason [`LINE_UNCHANGED`] on the hold movements of each row on which `records` reserve as much as they release. The request's
/// own reason, such as `substitute`, would be wrong for a line that was only carried over.
fn label_unchanged_lines(records: &mut [Record]) {
    let row_of = |movement: &Movement| (movement.store.clone(), movement.item.clone());
    let mut changes = BTreeMap::new();
    for movement in records.iter().filter_map(Record::movement) {
        *changes.entry(row_of(movement)).or_insert(0) += match movement.kind {
            MovementKind::Reserved => movement.qty,
            MovementKind::Released => -movement.qty,
            _ => 0,
        };
    }
    let reason = Reason::new(LINE_UNCHANGED).ok();
    for record in records {
        if let Record::Movement(movement) = record
            && matches!(movement.cause, Cause::Hold { .. })
            && changes[&row_of(movement)] == 0
        {
            movement.reason.clone_from(&reason);
        }
    }
}
