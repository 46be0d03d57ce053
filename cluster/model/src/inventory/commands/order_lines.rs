//! Replaces an order's lines. Before payment anything may change. After the payment of a deferred order, its open units may only
//! move to other stores. In both cases a new hold takes over, so that a payment can name the lines that the buyer saw.

use std::collections::{BTreeMap, BTreeSet};

use super::lines::{LineVec, MergedLine, merge};
use super::order::goods_content;
use super::reserve::{Claim, HoldRequest, hash_of};
use super::step::{Attribution, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::{EndedBy, HoldLine};
use crate::inventory::tables::orders::Replacement;
use crate::{
    ChangedTotal, HoldId, ItemId, Line, MAX_RECORDED_LINES, OrderEventKind, OrderId, Reason, Record, Refusal,
    Rerouting, RowKey, Seq, SourcedLine,
};

/// The reason on the movements that release an order's replaced lines.
const LINES_REPLACED: &str = "the order's lines were replaced";
/// The reason on the order event and the new reservations of a rerouted order.
const REROUTED: &str = "rerouted";

/// The id of a replacement hold, and the content hashes of its request: the one to store, and the one of its lines as they were sent.
#[derive(Clone, Copy)]
pub struct ReplaceRequest {
    pub hold: HoldId,
    pub content: u64,
    pub as_sent: u64,
}

impl ReplaceRequest {
    const fn matches(self, known: u64) -> bool {
        known == self.content || known == self.as_sent
    }
}

impl Inventory {
    pub(super) fn replace_lines(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: OrderId,
        hold: HoldId,
        lines: &[Line],
    ) -> Decision {
        let ix = self.known_order(step, id)?;
        #[expect(clippy::needless_late_init, reason = "`merged` borrows it, and must be dropped first")]
        let bound;
        let merged = merge(lines)?;
        let ask =
            HoldRequest { hold, lines, ttl_ms: None, allow_partial: false, owner: None, order: Some(id) };
        let terms = step.terms();
        let hash = |merged: &[MergedLine<'_>]| terms.mix(goods_content(&ask, merged));
        let request = ReplaceRequest { hold, content: self.content(&merged, hash), as_sent: hash(&merged) };
        let totals = lines.iter().map(|line| (&line.item, line.qty.get()));
        if let Some(retry) = self.check_replaceable(step, ix, request, totals)? {
            return Ok(retry);
        }
        bound = self.bind_kits(&step.options, lines, Some(self.hold_of(ix)), false)?;
        let success =
            self.replace_and_record(step, by, ix, request, bound.as_deref().map_or(Ok(merged), merge)?)?;
        Ok(self.with_chosen_sources(ix, success, |_| false))
    }

    pub(super) fn replace_sourced(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: OrderId,
        hold: HoldId,
        lines: &[SourcedLine],
    ) -> Decision {
        let ix = self.known_order(step, id)?;
        let terms = step.terms();
        let hash = |lines: &[SourcedLine]| terms.mix(hash_of(&(id, lines)));
        let request = ReplaceRequest { hold, content: self.content(lines, hash), as_sent: hash(lines) };
        let totals = lines.iter().map(|line| (&line.item, line.qty.get()));
        if let Some(retry) = self.check_replaceable(step, ix, request, totals)? {
            return Ok(retry);
        }
        let bound = self.source(&step.options, lines, Some(self.hold_of(ix)), false)?;
        let success = self.replace_and_record(step, by, ix, request, merge(&bound)?)?;
        Ok(self.with_chosen_sources(ix, success, |rerouting| rerouting.covers(lines)))
    }

    /// Completes a replacement. One that keeps the lines but ends the rerouting has changed the order, so it is no replay.
    fn with_chosen_sources(
        &mut self,
        ix: u32,
        success: Success,
        still_applies: impl Fn(&Rerouting) -> bool,
    ) -> Success {
        let has_ended = self.end_rerouting_unless(ix, still_applies);
        if has_ended && self.rules().ending_rerouting_is_change {
            Success::applied(OutcomeRef::Order(ix))
        } else {
            success
        }
    }

    /// Moves the lines that [`Self::rerouted_lines`] can place elsewhere.
    pub(super) fn reroute(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: OrderId,
        hold: HoldId,
    ) -> Decision {
        let ix = self.known_order(step, id)?;
        let order = self.orders.get(ix);
        if let Some(known) = order.replacements().iter().find(|known| known.hold == hold) {
            return Ok(Success::replayed(OutcomeRef::Order(ix), known.seq));
        }
        let Some(lines) = self.rerouted_lines(order, self.holds.get(self.hold_of(ix))) else {
            return Ok(Success::replayed(OutcomeRef::Order(ix), Seq(0)));
        };
        let lines = Vec::from_iter(lines.into_iter().filter_map(|(row, qty)| self.line_on(row, qty)));
        let (content, reason) = (hash_of(&(id, hold)), Reason::new(REROUTED).ok());
        let request = ReplaceRequest { hold, content, as_sent: content };
        self.replace_and_record(
            step,
            Attribution { reason: reason.as_ref(), ..by },
            ix,
            request,
            merge(&lines)?,
        )
    }

    /// A caller who names a store or another group has chosen where the goods come from, perhaps because the buyer collects them.
    /// Returns whether the rerouting has ended.
    pub(super) fn end_rerouting_unless(
        &mut self,
        ix: u32,
        still_applies: impl Fn(&Rerouting) -> bool,
    ) -> bool {
        let ends =
            self.orders.get(ix).progress().rerouting.as_ref().is_some_and(|known| !still_applies(known));
        if ends {
            self.change_order(ix, |order| order.progress_mut().rerouting = None);
        }
        ends
    }

    /// Refuses a replacement that the order's status does not allow. Returns a result if the request is a retry.
    fn check_replaceable<'a>(
        &self,
        step: &Step,
        ix: u32,
        request: ReplaceRequest,
        requested: impl Iterator<Item = (&'a ItemId, u64)>,
    ) -> Result<Option<Success>, Refusal> {
        let order = self.orders.get(ix);
        let is_request = |known: &&Replacement| known.hold == request.hold && request.matches(known.content);
        if let Some(known) = order.replacements().iter().find(is_request) {
            return Ok(Some(Success::replayed(OutcomeRef::Order(ix), known.seq)));
        }
        let retry_of = |slot: u32| {
            let known = self.holds.get(slot);
            let is_same = known.order == Some(order.id) && request.matches(known.content);
            is_same.then(|| Success::replayed(OutcomeRef::Order(ix), Seq(known.made_seq).next()))
        };
        // This is a retry if the order has, or once had, these lines under this hold id.
        if let Some(retry) = self.holds.find(request.hold).and_then(retry_of) {
            return Ok(Some(retry));
        }
        if !order.awaits_fulfillment() {
            self.check_placed(ix)?;
        }
        self.check_conditions(step, self.hold_of(ix), None)?;
        if order.replacements().len() as u64 >= MAX_RECORDED_LINES {
            return Err(Refusal::OrderHistoryFull);
        }
        if order.awaits_fulfillment() {
            return self.check_totals(ix, requested).map(|()| None);
        }
        // Before model version 7, equal lines were taken for a retry, although a group may now bind them to other stores.
        Ok(retry_of(self.hold_of(ix)).filter(|_| !self.rules().replacements_recorded))
    }

    fn replace_and_record(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        request: ReplaceRequest,
        merged: LineVec<MergedLine<'_>>,
    ) -> Decision {
        let success = self.swap_hold(step, by, ix, request, merged)?;
        if self.rules().replacements_recorded {
            let seq = success.repeats.unwrap_or(self.clock.last_seq);
            let replacement = Replacement { hold: request.hold, content: request.content, seq };
            self.change_order(ix, |order| {
                order.extension.get_or_insert_default().replacements.push(replacement);
            });
        }
        if success.repeats.is_none() {
            self.update_picks(step, by, ix, &[]);
        }
        Ok(success)
    }

    /// Refuses lines whose total of any item differs from the order's open units.
    fn check_totals<'a>(
        &self,
        ix: u32,
        requested: impl Iterator<Item = (&'a ItemId, u64)>,
    ) -> Result<(), Refusal> {
        let mut totals: BTreeMap<&ItemId, (u128, u128)> = BTreeMap::new();
        for (item, qty) in requested {
            match self.catalog.components(item) {
                Some(parts) => parts.iter().for_each(|(part, per)| {
                    totals.entry(part).or_default().0 += u128::from(qty) * u128::from(per.get());
                }),
                None => totals.entry(item).or_default().0 += u128::from(qty),
            }
        }
        for (row, qty) in self.holds.get(self.hold_of(ix)).reserved_lines() {
            totals.entry(self.items.text(self.rows.get(row).item)).or_default().1 += u128::from(qty);
        }
        let capped = |total: u128| u64::try_from(total).unwrap_or(u64::MAX);
        let changed = totals.into_iter().filter(|(_, (requested, open))| requested != open);
        let items: Vec<ChangedTotal> = changed
            .map(|(item, (requested, open))| ChangedTotal {
                item: item.clone(),
                requested: capped(requested),
                open: capped(open),
            })
            .collect();
        if items.is_empty() {
            Ok(())
        } else {
            Err(Refusal::TotalsChanged { order: self.orders.get(ix).id, items, omitted: 0 })
        }
    }

    /// Releases the order's hold and reserves `merged` in a new one, with the same owner and deadline.
    pub(super) fn swap_hold(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        request: ReplaceRequest,
        merged: LineVec<MergedLine<'_>>,
    ) -> Decision {
        let ReplaceRequest { hold, content, .. } = request;
        let (order, old) = (self.orders.get(ix), self.hold_of(ix));
        let (id, is_paid, had) = (order.id, order.awaits_fulfillment(), self.holds.get(old));
        // Before model version 7, an order without a detail got a new hold unless the request was the same as that of its old one.
        let may_keep =
            order.detail.is_some() || (self.rules().replacements_recorded && request.matches(had.content));
        if may_keep && self.reserves_exactly(old, &merged) {
            return Ok(Success::replayed(
                OutcomeRef::Order(ix),
                Seq(had.made_seq.max(order.made_seq - 1)).next(),
            ));
        }
        let (owner, deadline) = (had.owner.clone(), had.deadline());
        self.check_new_hold(step, hold)?;
        self.check_hold_limits(merged.len(), None)?;
        let mut claims = self.claims(merged, Some(old))?;
        if is_paid {
            self.with_history(old, &claims)?;
        }
        self.grant(step, &mut claims, false)?;
        let carried = if is_paid { Some(self.with_history(old, &claims)?) } else { None };
        if is_paid {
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
        let reason = Reason::new(LINES_REPLACED).ok();
        self.release_parts(
            step,
            Attribution { reason: reason.as_ref(), ..by },
            old,
            None,
            EndedBy::Replacement,
        )?;
        let ask = HoldRequest {
            hold,
            lines: &[],
            ttl_ms: None,
            allow_partial: false,
            owner: owner.as_ref(),
            order: Some(id),
        };
        let new = self.make_hold(step, by, &ask, (content, deadline), &claims);
        if let Some(lines) = carried {
            self.commit(step, by, new);
            self.change_hold(new, |hold| {
                (hold.lines, hold.made_seq) = (lines.into_iter().collect(), hold.last_seq);
            });
        }
        self.change_order(ix, |order| order.hold = hold);
        // The order queues for a row that is new to it, or of which it needs more than there is. Forced goods are in hand already.
        let forced = self.forced_rows(&step.options);
        let must_queue = |claim: &&Claim<'_>| {
            let HoldLine { row, granted, .. } = claim.line();
            let RowKey { store, item } = self.row_key(row);
            (claim.more() == granted || (claim.more() > 0 && self.rows.get(row).available < 0))
                && !forced.contains(&store, &item)
        };
        let claimed: BTreeSet<u32> = claims.iter().filter(must_queue).map(|claim| claim.line().row).collect();
        // A place from an earlier claim on a row does not outlive that claim's units.
        let new_rows = claims.iter().filter(|claim| claim.more() == claim.line().granted);
        let new_rows: BTreeSet<u32> = new_rows.map(|claim| claim.line().row).collect();
        self.change_order(ix, |order| {
            order
                .extension
                .iter_mut()
                .for_each(|it| it.row_places.retain(|known| !new_rows.contains(&known.row)));
        });
        self.queue_order(ix, |row| claimed.contains(&row));
        self.emit_order_event(step, by, ix, OrderEventKind::LinesReplaced, None);
        // A store that loses the order must hear of it too.
        if let Some(Record::Order(event)) =
            step.records.last_mut().filter(|_| self.rules().events_list_stores)
        {
            event.stores = self.stores_of(&[old, new]);
        }
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }
}
