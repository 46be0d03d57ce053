//! Refuses holds and orders without a log entry. Once an item has sold out, that is most of a launch's requests.
//!
//! A refusal without an idempotency key changes nothing, so there is nothing to replicate. The leader guesses with
//! [`Inventory::looks_sold_out`] which requests will be refused, waits until its state is current, and then calls
//! [`Inventory::refuse_unlogged`]. That runs the usual rules up to the point where they would reserve, so no rule is written twice.

use super::refused;
use crate::commands::holds::basket::{Basket, HoldRequest};
use crate::commands::prelude::*;
use crate::{Applied, ArchiveLookup, ClusterTime, Request, Source};

/// The most lines of one caller that are examined. A larger batch shares the cost of its entry among enough commands.
const MAX_EXAMINED_LINES: usize = 1024;

/// A group in which this many stores have some of an item is assumed to have enough.
const MAX_EXAMINED_STORES: usize = 64;

impl Inventory {
    /// Whether all of `requests` are new holds or orders that are likely to be refused at `now`, for lack of stock or by a launch.
    /// A wrong guess only costs time.
    #[must_use]
    pub fn looks_sold_out(&self, requests: &[Request], now: ClusterTime) -> bool {
        let mut lines = 0;
        let mut looks_refused = |(hold, basket): (&HoldRequest<'_>, &Basket<'_>)| {
            let (fixed, sourced) = basket.lines();
            lines += fixed.len() + sourced.len();
            lines <= MAX_EXAMINED_LINES
                && basket.terms.forced.is_empty()
                && (self.looks_short(hold, basket) || self.looks_denied(hold, basket, now))
        };
        !requests.is_empty()
            && requests.iter().all(|request| {
                request.key.is_none()
                    && request.command.ask(|command| command.new_basket().is_some_and(&mut looks_refused))
            })
    }

    fn looks_short(&self, hold: &HoldRequest<'_>, basket: &Basket<'_>) -> bool {
        let offer = |store: &StoreId, item: &ItemId| {
            let row = self.find_row(store, item)?;
            let incoming = self.acceptable_incoming(&basket.terms, row);
            let units = self.rows.get(row).sellable().saturating_add_unsigned(incoming);
            Some(if self.is_off_sale(row) { 0 } else { units.max(0).unsigned_abs() })
        };
        let store_lacks = |store: &StoreId, item: &ItemId, qty| offer(store, item).is_some_and(|it| it < qty);
        let source_lacks = |source: &Source, item: &ItemId, qty: u64| match source {
            Source::Store(store) => store_lacks(store, item, qty),
            // The supply index does not have the stores that only expect a delivery.
            Source::Group { .. } if basket.terms.accept_until.is_some() => false,
            Source::Group { group, allow_split } => self.groups.get(group).is_some_and(|group| {
                let (supplied, mut total) =
                    (self.rows.supply().stores(self.items.find(item.as_str())), 0_u64);
                self.group_positions_in(group, supplied).enumerate().all(|(examined, position)| {
                    let units = offer(&group.stores[position], item).unwrap_or(0);
                    total = if *allow_split { total.saturating_add(units) } else { units };
                    total < qty && examined < MAX_EXAMINED_STORES
                })
            }),
        };
        let lacks_goods = |item: &ItemId, qty: Quantity, lacks: &dyn Fn(&ItemId, u64) -> bool| {
            let qty = if hold.allow_partial { 1 } else { qty.get() };
            match self.catalog.components(item) {
                Some(parts) => parts.iter().any(|(part, per)| lacks(part, qty.saturating_mul(per.get()))),
                None => lacks(item, qty),
            }
        };
        let (fixed, sourced) = basket.lines();
        let fixed = fixed
            .iter()
            .map(|line| lacks_goods(&line.item, line.qty, &|item, qty| store_lacks(&line.store, item, qty)));
        let sourced = sourced.iter().map(|line| {
            lacks_goods(&line.item, line.qty, &|item, qty| source_lacks(&line.source, item, qty))
        });
        let mut are_short = fixed.chain(sourced);
        if hold.allow_partial { are_short.all(|it| it) } else { are_short.any(|it| it) }
    }

    /// Whether a launch has not started, or its limit leaves the owner too little.
    fn looks_denied(&self, hold: &HoldRequest<'_>, basket: &Basket<'_>, now: ClusterTime) -> bool {
        let now = now.to_utc(self.clock.utc_offset_ms.unwrap_or_default());
        let denies = |item: &ItemId, qty: u64| {
            self.launch(item).is_some_and(|launch| {
                let wanted = hold.owner.map_or(u64::MAX, |owner| {
                    let counted = self.recent.launch_totals.counted(launch, owner);
                    counted.saturating_add(if hold.allow_partial { 1 } else { qty })
                });
                launch.starts_at.is_some_and(|start| now < start)
                    || launch.limit_per_owner.is_some_and(|limit| wanted > limit.get())
            })
        };
        self.catalog.has_launches()
            && basket.items().any(|(item, qty)| {
                self.launches_in(item).any(|(item, per)| denies(item, qty.saturating_mul(per)))
            })
    }

    /// Returns what [`Self::apply`] would for an entry with `requests` and `lookup` that is stamped `now`, if it would refuse them all
    /// for lack of stock or by a launch. `None` means that they need that entry. The state stays as it is in both cases.
    pub fn refuse_unlogged(
        &mut self,
        requests: &[Request],
        lookup: Option<&ArchiveLookup>,
        now: ClusterTime,
    ) -> Option<Applied> {
        let (before, bounds) = (self.clock.now, self.archive.bounds());
        let now = now.max(before);
        // The entry would first expire holds or end a pause, or it would bring back archived records.
        let has_due_work = self.next_tick().is_some_and(|tick| tick <= now);
        let covered = lookup.map_or(Seq(0), |lookup| lookup.covered);
        if has_due_work
            || !(bounds.covered..=bounds.last).contains(&covered)
            || lookup.is_some_and(|lookup| !lookup.found.is_empty())
        {
            return None;
        }
        let (mut step, mut applied) = (Step { is_trial: true, ..Step::default() }, Applied::default());
        // A launch's start and a delivery's date are compared with the clock.
        self.clock.now = now;
        let are_refused = requests.iter().all(|request| {
            let Some(refusal) = self.trial_refusal(&mut step, request) else { return false };
            let explanation = self.explain(&request.command, &refusal);
            applied.explanations.extend(explanation.map(|it| (applied.replies.len(), it)));
            applied.replies.push(refused(refusal));
            true
        });
        self.clock.now = before;
        debug_assert!(step.records.is_empty(), "a trial books nothing");
        are_refused.then_some(applied)
    }

    fn trial_refusal(&mut self, step: &mut Step, request: &Request) -> Option<Refusal> {
        let command = &request.command;
        // Goods that a till has handed over for the order count only until an entry forgets that sale.
        let is_plain = |(_, basket): (&HoldRequest<'_>, &Basket<'_>)| {
            let order = basket.terms.order.map(|(order, _)| order);
            self.uncovered_hand_overs(order, basket.terms.reference).next().is_none()
        };
        let is_new = |id| !self.is_in_tables(id) && self.archive.find(id).is_none();
        let is_clear = request.key.is_none()
            && command.ask(|command| command.new_basket().is_some_and(is_plain))
            && self.version_refusal(command).is_none()
            && self.needed_records(command).all(is_new);
        if !is_clear {
            return None;
        }
        step.note_scope(request);
        let refusal = self.perform(step, request).err()?;
        matches!(refusal, Refusal::InsufficientStock { .. } | Refusal::Unsourced { .. }).then_some(refusal)
    }
}
