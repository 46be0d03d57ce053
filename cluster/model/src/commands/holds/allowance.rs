//! Enforces *launches*: an item cannot be reserved before its start time, and each owner has an *allowance*, a limit on units.
//!
//! A cart or an order is a *basket*. Its record says how many of its units count against each launch, and an owner's total is the sum of
//! those records. A record is keyed by the ledger record that created the basket, so it outlasts a new hold and the archive.
//!
//! A command that adds units gets a [`LaunchPlan`] before it changes anything, and then passes it to
//! [`Inventory::update_launch_allowance`]. One that frees units calls [`Inventory::free_launch_allowance`]. Counted units go first: a cart
//! that had 5 units before the launch and added 2 has its whole allowance back at 5.
//!
//! Units that are older than the launch, or forced, are *exempt*, even from the check of a late payment. A hold that is older than the
//! launch and has no record has only such units. Any other basket keeps its record through an expiry, to tell them from the rest.
//!
//! A hold has a kit's components and not the kit. So a request's lines say how many kits it adds, and they are given back once the
//! basket lacks the components for them.

use crate::commands::prelude::*;
use crate::tables::catalog::Components;
use crate::tables::recent::Class;
use crate::tables::recent::keys::DerivedId;
use crate::tables::recent::launches::{LaunchBasket, LaunchUnits};
use crate::{
    Launch, LaunchCause, LaunchRefusal, MAX_LAUNCH_OWNERS, Owner, Source, SourcedLine, UnsourcedLine,
};

/// The record that a basket gets if its command succeeds.
pub struct LaunchPlan {
    /// The id of the record that it replaces.
    old: Option<u128>,
    units: Vec<LaunchUnits>,
    pub(super) changes_count: bool,
    /// The refusals that a request with partial grants has avoided. It gets at most what each line has available.
    pub(super) caps: Vec<UnsourcedLine>,
}

/// The policy for units that a launch does not allow.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Excess {
    Refuse,
    /// The request allows partial grants.
    Cap,
    /// The goods have left, so they are only counted.
    Accept,
}

/// The open units of one launch that a basket is to have.
struct Demand {
    item: ItemId,
    launch: Launch,
    kit: Option<Components>,
    /// The store or group of the first line, for a refusal.
    source: Source,
    wanted: u64,
    /// The part of `wanted` that is forced.
    forced: u64,
}

impl Demand {
    /// The stocked items in one unit of the demand: a kit's components, or else the item itself.
    fn parts(&self) -> Components {
        self.kit.clone().unwrap_or_else(|| [(self.item.clone(), Quantity::ONE)].into())
    }

    /// The line of a refusal that says why the launch denies `requested` units, and how many the owner has `remaining`.
    fn refusal(&self, cause: LaunchCause, requested: u64, remaining: u64) -> UnsourcedLine {
        let Launch { starts_at, limit_per_owner, .. } = self.launch;
        let launch = Some(Box::new(LaunchRefusal { cause, starts_at, limit_per_owner }));
        let (source, item) = (self.source.clone(), self.item.clone());
        UnsourcedLine { source, item, requested, available: signed(remaining), launch }
    }
}

pub(super) fn refused(line: UnsourcedLine) -> Refusal {
    Refusal::Unsourced { lines: vec![line], omitted: 0 }
}

impl Inventory {
    /// Checks a basket's lines against the launches of their items, and returns the plan to store, or `None` if no item has a launch. `old`
    /// is the hold whose lines they replace, if any.
    #[inline]
    pub(crate) fn plan_launches(
        &mut self,
        step: &mut Step,
        (old, owner): (Option<HoldSlot>, Option<&Owner>),
        (fixed, sourced): (&[Line], &[SourcedLine]),
        terms: &Terms<'_>,
        excess: Excess,
    ) -> Result<Option<LaunchPlan>, Refusal> {
        let items = || fixed.iter().map(|line| &line.item).chain(sourced.iter().map(|line| &line.item));
        if !self.catalog.has_launches() || items().all(|item| self.launches_in(item).next().is_none()) {
            return Ok(None);
        }
        let forced = self.forced_rows(terms);
        let mut demands = Vec::new();
        for line in fixed.iter().cloned().map(SourcedLine::from).chain(sourced.iter().cloned()) {
            for (item, per) in self.launches_in(&line.item) {
                let qty = line.qty.get().saturating_mul(per);
                let is_forced = matches!(&line.source, Source::Store(store) if forced.contains(store, item));
                let Some(demand) = self.demand_for(&mut demands, item, &line.source) else { continue };
                demand.wanted = demand.wanted.saturating_add(qty).min(MAX_TOTAL);
                demand.forced = demand.forced.saturating_add(if is_forced { qty } else { 0 }).min(MAX_TOTAL);
            }
        }
        let forced_rows = old.into_iter().flat_map(|old| self.holds.get(old).reserved_lines());
        let forced_rows = Vec::from_iter(
            forced_rows.map(|(row, _)| row).filter(|&row| self.is_recorded_as_forced(&forced, row)),
        );
        // Capping a component would break up its kit.
        let has_kit = items().any(|item| self.catalog.components(item).is_some());
        let excess = if has_kit && excess == Excess::Cap { Excess::Refuse } else { excess };
        self.plan_demands(step, (old, owner), &demands, &forced_rows, excess).map(Some)
    }

    /// Like [`Self::plan_launches`], for the expired units that hold `ix` is to reserve again. Goods that `have_left` the store are counted
    /// but never refused. Invalid `lines` are ignored here, because the caller refuses them.
    pub(crate) fn plan_reacquisition(
        &mut self,
        step: &mut Step,
        ix: HoldSlot,
        lines: Option<&[MergedLine<'_>]>,
        have_left: bool,
    ) -> Result<Option<LaunchPlan>, Refusal> {
        if !self.catalog.has_launches() {
            return Ok(None);
        }
        let parts = self.parts(ix, lines, HoldLine::expired).unwrap_or_default();
        let mut demands = Vec::new();
        // Find the launches of the expired items, and of the hold's kits that contain them.
        for part in &parts {
            let row = self.row_key(part.row);
            let source = Source::Store(row.store);
            self.demand_for(&mut demands, &row.item, &source);
            for (kit, components) in self.kits_of(self.holds.get(ix)) {
                if components.iter().any(|(item, _)| self.final_id(item) == self.final_id(&row.item))
                    && let Some(demand) = self.demand_for(&mut demands, kit, &source)
                {
                    demand.kit = Some(Components::clone(components));
                }
            }
        }
        if !self.rules().launch_units_tracked {
            demands.retain(|demand| !self.is_older(ix, &demand.launch));
        }
        // Each demand wants the sets that the reacquired units complete. Exempt units count as forced, so they need no allowance.
        let known = self.known_units(ix);
        let taken = map_of(parts.iter().map(|part| (part.row, part.qty)));
        for demand in &mut demands {
            let goods = demand.parts();
            let after = self.sets_in(ix, &goods, |line| line.confirmed + taken.get(&line.row).unwrap_or(&0));
            let sold = self.sets_in(ix, &goods, |line| line.confirmed);
            demand.wanted = after - sold;
            demand.forced = match known.iter().find(|units| units.launch == demand.launch.id) {
                // The plan takes a kit's exempt units from its record.
                Some(_) if demand.kit.is_some() || !self.rules().launch_units_tracked => 0,
                Some(units) => demand.wanted.min(units.exempt.saturating_sub(sold)),
                None if self.is_older(ix, &demand.launch) => demand.wanted,
                None => 0,
            };
        }
        let excess = if have_left { Excess::Accept } else { Excess::Refuse };
        self.plan_demands(step, (Some(ix), None), &demands, &[], excess).map(Some)
    }

    /// The plan for a hold that replaces `old`. Units of a hold older than a launch are exempt without a record, but the new hold is newer
    /// than every launch, so the plan lists them explicitly.
    pub(crate) fn plan_exemptions(&self, old: HoldSlot) -> Option<LaunchPlan> {
        if !self.catalog.has_launches() || !self.rules().launch_units_tracked {
            return None;
        }
        let hold = self.holds.get(old);
        let mut units = self.known_units(old);
        let loose = hold.lines.iter().map(|line| (self.final_item_of(line.row), None));
        for (item, kit) in loose.chain(self.kits_of(hold).iter().map(|(kit, parts)| (kit, Some(parts)))) {
            if let Some(launch) = self.launch(item).filter(|launch| self.is_older(old, launch))
                && units.iter().all(|known| known.launch != launch.id)
            {
                let parts = kit.cloned().unwrap_or_else(|| [(item.clone(), Quantity::ONE)].into());
                let exempt = self.sets_in(old, &parts, |line| line.granted - line.released);
                let item = Some(item.clone());
                units.push(LaunchUnits { launch: launch.id, item, parts, counted: 0, exempt });
            }
        }
        Some(LaunchPlan { old: None, units, changes_count: false, caps: Vec::new() })
    }

    /// Whether hold `ix` was created before `launch` was set, which makes its units exempt.
    fn is_older(&self, ix: HoldSlot, launch: &Launch) -> bool {
        self.holds.get(ix).made_seq <= launch.since.0
    }

    /// The counted and exempt units in the record of a hold's basket, by launch. Launches that an item merge has joined are summed.
    fn known_units(&self, ix: HoldSlot) -> Vec<LaunchUnits> {
        let mut joined: Vec<LaunchUnits> = Vec::new();
        let basket = self.recent.launch_baskets().get(self.basket_id(ix));
        for units in basket.into_iter().flat_map(|basket| &basket.units) {
            let current = units.item.as_ref().and_then(|item| self.launch(item));
            let successor = current.filter(|launch| launch.merged.contains(&units.launch));
            let launch = successor.map_or(units.launch, |launch| launch.id);
            match joined.iter_mut().find(|other| other.launch == launch) {
                Some(other) => {
                    other.counted += units.counted;
                    other.exempt += units.exempt;
                }
                None => joined.push(LaunchUnits { launch, ..units.clone() }),
            }
        }
        joined
    }

    /// The plan that moves a cart's record to its order. If checkout names another `owner`, the counted units must fit that one's limits.
    pub(crate) fn plan_checkout(
        &mut self,
        step: &mut Step,
        ix: HoldSlot,
        owner: Option<&Owner>,
    ) -> Result<Option<LaunchPlan>, Refusal> {
        if self.recent.launch_totals.is_empty() {
            return Ok(None);
        }
        let id = self.basket_id(ix);
        let Some(basket) = self.recent.launch_baskets().get(id).cloned() else { return Ok(None) };
        let known = self.known_units(ix);
        let first_line = self.holds.get(ix).reserved_lines().next();
        if let Some(owner) = owner.filter(|&owner| basket.owner.as_ref() != Some(owner))
            && let Some((row, _)) = first_line
        {
            let source = Source::Store(self.row_key(row).store);
            for units in known.iter().filter(|units| units.counted > 0) {
                let demand = units.item.as_ref().and_then(|item| self.new_demand(item, &source));
                if let Some(demand) = demand.filter(|demand| demand.launch.id == units.launch) {
                    self.check_limit(step, &demand, Some(owner), units.counted).map_err(refused)?;
                }
            }
        }
        Ok(Some(LaunchPlan { old: Some(id), units: known, changes_count: false, caps: Vec::new() }))
    }

    /// An empty demand for the launch of `item`, or `None` if it has no launch.
    fn new_demand(&self, item: &ItemId, source: &Source) -> Option<Demand> {
        let (launch, item) = (self.launch(item)?.clone(), self.final_id(item).clone());
        let kit = self.stocked_components(&item);
        Some(Demand { item, launch, kit, source: source.clone(), wanted: 0, forced: 0 })
    }

    /// Finds or adds the demand for the launch of `item`, if it has one.
    fn demand_for<'a>(
        &self,
        demands: &'a mut Vec<Demand>,
        item: &ItemId,
        source: &Source,
    ) -> Option<&'a mut Demand> {
        let launch = self.launch(item)?.id;
        if let Some(position) = demands.iter().position(|demand| demand.launch.id == launch) {
            return demands.get_mut(position);
        }
        demands.extend(self.new_demand(item, source));
        demands.last_mut()
    }

    /// Checks each demand against its launch and computes the basket's new counted and exempt units. `excess` decides what happens beyond
    /// the allowance. If hold `old` exists, its owner replaces `owner`, and `forced_rows` are those of its rows that the request forces.
    fn plan_demands(
        &mut self,
        step: &mut Step,
        (old, owner): (Option<HoldSlot>, Option<&Owner>),
        demands: &[Demand],
        forced_rows: &[RowSlot],
        excess: Excess,
    ) -> Result<LaunchPlan, Refusal> {
        let owner = old.map_or(owner, |old| self.holds.get(old).owner.as_ref()).cloned();
        let id = old.map(|old| self.basket_id(old));
        let known = id.and_then(|id| self.recent.launch_baskets().get(id));
        // A launch without a limit refuses no owner, so its records are bounded here: beyond the bound, new baskets are not counted.
        let has_room = known.is_some() || self.recent.count(Class::Launches) < MAX_LAUNCH_OWNERS;
        let units = old.map_or_else(Vec::new, |old| self.known_units(old));
        let mut plan = LaunchPlan { old: id, units, changes_count: false, caps: Vec::new() };
        for demand in demands {
            let (launch, parts) = (demand.launch.id, demand.parts());
            let known = plan.units.extract_if(.., |units| units.launch == launch).next();
            let (before, after, added) =
                self.units_of_demand(old, demand, &parts, known.as_ref(), forced_rows);
            let mut allowed = added;
            if added > 0
                && excess != Excess::Accept
                && let Err(line) = self.check_addition(step, demand, owner.as_ref(), added)
            {
                // A missing owner is the caller's mistake, so even a partial grant is refused for it.
                let lacks_owner =
                    line.launch.as_ref().is_some_and(|it| it.cause == LaunchCause::OwnerRequired);
                if excess == Excess::Refuse || lacks_owner {
                    return Err(refused(line));
                }
                allowed = line.available.unsigned_abs();
                plan.caps.push(line);
            }
            let counted_before = known.map_or(0, |known| known.counted);
            // Units that the basket gives up come off its counted units first.
            let kept = counted_before.saturating_sub(before.saturating_sub(after));
            if has_room || demand.launch.limit_per_owner.is_some() {
                let (counted, exempt) = (kept + allowed, after.saturating_sub(kept + added));
                plan.changes_count |= counted != counted_before;
                let item = Some(demand.item.clone());
                plan.units.push(LaunchUnits { launch, item, parts, counted, exempt });
            }
        }
        Ok(plan)
    }

    /// The units of `demand` that a basket has before and after its command, and how many it adds that need allowance. Forced ones need
    /// none: going from 2 units to 5, of which 1 is newly forced, gives `(2, 5, 2)`. `known` is the basket's record of the launch.
    fn units_of_demand(
        &self,
        old: Option<HoldSlot>,
        demand: &Demand,
        parts: &Components,
        known: Option<&LaunchUnits>,
        forced_rows: &[RowSlot],
    ) -> (u64, u64, u64) {
        let held = |of: &dyn Fn(&HoldLine) -> u64| old.map_or(0, |old| self.sets_in(old, parts, of));
        let has_older_kit = old.is_some_and(|old| {
            self.basket_seq(old) <= demand.launch.since.0
                && self.kits_of(self.holds.get(old)).iter().any(|(kit, _)| *kit == demand.item)
        });
        // A hold's lines do not show how many kits it has, so that number comes from the record.
        let before = match known {
            Some(known) if demand.kit.is_some() => known.counted + known.exempt,
            None if demand.kit.is_some() && !has_older_kit => 0,
            _ => held(&|line| line.reserved + line.confirmed),
        };
        // The lines of an unpaid order include what has been handed over for it.
        let old_hold = old.map(|old| self.holds.get(old));
        let is_unpaid =
            old_hold.is_some_and(|hold| hold.order.is_some() && hold.kind == HoldKind::Reservation);
        let after = demand.wanted + if is_unpaid { 0 } else { held(&|line| line.confirmed).min(before) };
        let forced_before = held(&|line| if forced_rows.contains(&line.row) { line.reserved } else { 0 });
        let newly_forced = demand.forced.saturating_sub(forced_before.min(before));
        (before, after, after.saturating_sub(before).saturating_sub(newly_forced))
    }

    /// Refuses to add `added` units before the launch starts, or beyond the owner's allowance.
    fn check_addition(
        &mut self,
        step: &mut Step,
        demand: &Demand,
        owner: Option<&Owner>,
        added: u64,
    ) -> Result<(), UnsourcedLine> {
        if demand.launch.starts_at.is_some_and(|start| self.clock.utc().0 < start) {
            return Err(demand.refusal(LaunchCause::NotStarted, added, 0));
        }
        self.check_limit(step, demand, owner, added)
    }

    /// Refuses `added` units beyond the owner's remaining allowance, and a new owner if the launch tracks too many. It first expires as
    /// many of the owner's overdue holds as it needs, because that frees their allowance.
    fn check_limit(
        &mut self,
        step: &mut Step,
        demand: &Demand,
        owner: Option<&Owner>,
        added: u64,
    ) -> Result<(), UnsourcedLine> {
        let launch = &demand.launch;
        let Some(limit) = launch.limit_per_owner else { return Ok(()) };
        let owner = owner.ok_or_else(|| demand.refusal(LaunchCause::OwnerRequired, added, 0))?;
        let remaining =
            |state: &Self| limit.get().saturating_sub(state.recent.launch_totals.counted(launch, owner));
        if added > remaining(self) && self.holds.has_overdue() {
            for id in self.recent.launch_totals.baskets_of(launch, owner) {
                let hold =
                    self.recent.launch_baskets().get(id).and_then(|basket| self.holds.find(basket.hold?));
                if let Some(hold) = hold.filter(|_| added > remaining(self)) {
                    self.expire_if_due(step, hold);
                }
            }
        }
        let remaining = remaining(self);
        let is_new_owner = remaining == limit.get();
        if is_new_owner && self.recent.launch_totals.owner_count(launch.id) >= self.max_launch_owners() {
            return Err(demand.refusal(LaunchCause::TooManyOwners, added, 0));
        }
        if added > remaining {
            return Err(demand.refusal(LaunchCause::OwnerLimit, added, remaining));
        }
        Ok(())
    }

    /// Stores `plan` as the launch record of hold `ix`. Without a plan, only frees allowance for units that the hold no longer has.
    #[inline]
    pub(crate) fn update_launch_allowance(&mut self, ix: HoldSlot, plan: Option<LaunchPlan>) {
        let Some(plan) = plan else { return self.free_launch_allowance(ix) };
        if let Some(old) = plan.old.filter(|&old| old != self.basket_id(ix)) {
            self.recent_mut().launch_baskets().remove(old);
        }
        self.store_units(ix, plan.units);
    }

    /// Frees the owner's allowance for the units that hold `ix` no longer reserves and has not sold.
    #[inline]
    pub(crate) fn free_launch_allowance(&mut self, ix: HoldSlot) {
        if !self.recent.launch_totals.is_empty()
            && self.recent.launch_baskets().get(self.basket_id(ix)).is_some()
        {
            self.store_units(ix, self.known_units(ix));
        }
    }

    /// Stores `units` as the record of a hold's basket, after capping the counted units at what the hold reserves or has sold.
    fn store_units(&mut self, ix: HoldSlot, mut units: Vec<LaunchUnits>) {
        units.retain_mut(|units| {
            let held = self.sets_in(ix, &units.parts, |line| line.reserved + line.confirmed);
            units.counted = units.counted.min(held.saturating_sub(units.exempt));
            units.counted > 0 || self.keep_exempt_units(ix, units)
        });
        units.sort_unstable_by_key(|units| units.launch);
        let hold = self.holds.get(ix);
        let basket = LaunchBasket { hold: Some(hold.id), owner: hold.owner.clone(), units };
        self.store_launch_basket(self.basket_id(ix), basket);
    }

    /// Decides whether to keep `units`, which has no counted units, and caps its exempt units at those that the hold has not released. It
    /// is kept if a late payment would need it to tell which of the hold's expired units are exempt.
    fn keep_exempt_units(&self, ix: HoldSlot, units: &mut LaunchUnits) -> bool {
        let launch = units.item.as_ref().and_then(|item| self.launch(item));
        let is_tracked = self.rules().launch_units_tracked;
        let Some(launch) = launch.filter(|launch| launch.id == units.launch && is_tracked) else {
            return false;
        };
        let kept = self.sets_in(ix, &units.parts, |line| line.granted - line.released);
        units.exempt = units.exempt.min(kept);
        units.exempt > 0 || (kept > 0 && self.is_older(ix, launch))
    }

    /// Writes a basket's launch record if it has changed, or removes it if it has no units.
    pub(crate) fn store_launch_basket(&mut self, id: u128, basket: LaunchBasket) {
        match self.recent.launch_baskets().get(id) {
            Some(known) if *known == basket => {}
            Some(_) if basket.units.is_empty() => self.recent_mut().launch_baskets().remove(id),
            None if basket.units.is_empty() => {}
            _ => self.recent_mut().launch_baskets().set(id, basket),
        }
    }

    /// How many complete sets of `parts` a hold has across all stores, where `of` selects the quantity of each line. For example, 5 cups
    /// and 2 pots make 2 sets of (2 cups, 1 pot). A plain item is a set with one part.
    fn sets_in(&self, ix: HoldSlot, parts: &Components, of: impl Fn(&HoldLine) -> u64) -> u64 {
        let sets = |(part, per): &(ItemId, Quantity)| {
            let part = self.final_id(part);
            let lines = self.holds.get(ix).lines.iter().filter(|line| self.final_item_of(line.row) == part);
            lines.fold(0, |sum, line| MAX_TOTAL.min(sum + of(&line))) / per.get()
        };
        parts.iter().map(sets).min().unwrap_or(0)
    }

    /// The ledger record that created a hold's basket: that of its order if it has one, because an order can get a new hold.
    fn basket_seq(&self, ix: HoldSlot) -> u64 {
        let hold = self.holds.get(ix);
        let order = hold.order.and_then(|order| self.orders.find(order));
        order.map_or(hold.made_seq, |order| self.orders.get(order).made_seq)
    }

    /// The key of the launch record of a hold's basket.
    fn basket_id(&self, ix: HoldSlot) -> u128 {
        DerivedId::LaunchBasket(self.basket_seq(ix)).get()
    }
}
