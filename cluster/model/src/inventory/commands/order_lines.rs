//! Replaces an order's lines. Before payment anything may change. After the payment of a deferred order, its open units may only
//! move to other stores. In both cases a new hold takes over, so that a payment can name the lines that the buyer saw.

use std::collections::BTreeMap;

use super::lines::{LineVec, MergedLine, merge};
use super::order::goods_content;
use super::reserve::{HoldRequest, hash_of};
use super::step::{Attribution, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::{EndedBy, HoldLine};
use crate::{ChangedTotal, HoldId, ItemId, Line, OrderEventKind, OrderId, Reason, Refusal, Seq, SourcedLine};

/// The reason on the movements that release an order's replaced lines.
const LINES_REPLACED: &str = "the order's lines were replaced";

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
        let merged = merge(lines)?;
        let ask =
            HoldRequest { hold, lines, ttl_ms: None, allow_partial: false, owner: None, order: Some(id) };
        let content = goods_content(&ask, &merged);
        if let Some(retry) = self.check_replaceable(
            ix,
            (hold, content),
            lines.iter().map(|line| (&line.item, line.qty.get())),
        )? {
            return Ok(retry);
        }
        self.swap_hold(step, by, ix, (hold, content), merged)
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
        let content = hash_of(&(id, lines));
        if let Some(retry) = self.check_replaceable(
            ix,
            (hold, content),
            lines.iter().map(|line| (&line.item, line.qty.get())),
        )? {
            return Ok(retry);
        }
        let bound = self.source(lines, Some(self.hold_of(ix)), false)?;
        self.swap_hold(step, by, ix, (hold, content), merge(&bound)?)
    }

    /// Refuses a replacement that the order's status does not allow. Returns a result if the request is a retry.
    fn check_replaceable<'a>(
        &self,
        ix: u32,
        (hold, content): (HoldId, u64),
        requested: impl Iterator<Item = (&'a ItemId, u64)>,
    ) -> Result<Option<Success>, Refusal> {
        let order = self.orders.get(ix);
        let retry_of = |slot: u32| {
            let known = self.holds.get(slot);
            let is_same = known.order == Some(order.id) && known.content == content;
            is_same.then(|| Success::replayed(OutcomeRef::Order(ix), Seq(known.made_seq).next()))
        };
        // This is a retry if the order has, or once had, these lines under this hold id.
        if let Some(retry) = self.holds.find(hold).and_then(retry_of) {
            return Ok(Some(retry));
        }
        if order.awaits_fulfillment() {
            self.check_totals(ix, requested)?;
            return Ok(None);
        }
        self.check_placed(ix)?;
        Ok(retry_of(self.hold_of(ix)))
    }

    /// Refuses lines whose total of any item differs from the order's open units.
    fn check_totals<'a>(
        &self,
        ix: u32,
        requested: impl Iterator<Item = (&'a ItemId, u64)>,
    ) -> Result<(), Refusal> {
        let mut totals: BTreeMap<&ItemId, (u128, u128)> = BTreeMap::new();
        for (item, qty) in requested {
            totals.entry(item).or_default().0 += u128::from(qty);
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
    fn swap_hold(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        (hold, content): (HoldId, u64),
        merged: LineVec<MergedLine<'_>>,
    ) -> Decision {
        let (order, old) = (self.orders.get(ix), self.hold_of(ix));
        let (id, is_paid, had) = (order.id, order.awaits_fulfillment(), self.holds.get(old));
        // The content hashes of a cart and of sourced lines do not tell which rows they reserve. Other orders keep the older rule.
        if order.detail.is_some() && self.reserves_exactly(old, &merged) {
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
        self.emit_order_event(step, by, ix, OrderEventKind::LinesReplaced, None);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }
}
