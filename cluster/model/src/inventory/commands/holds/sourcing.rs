//! Binds lines that name a group to the rows of its stores. The caller reserves the result in the same step, so overlapping groups
//! cannot oversell.
//!
//! The choice is a greedy set cover, which aims at few shipments:
//!
//! 1. Stores that the command's fixed lines use anyway take every line that they can supply in full.
//! 2. The store that can supply the most remaining lines in full takes them, with ties going to the earlier store of the group.
//!    This repeats until no store can supply a remaining line.
//! 3. A remaining line that allows a split takes what the stores in use have, and then the largest contributions.
//!
//! From model version 7 on, these steps count only units on the shelves of live stores. A line that they leave short then takes those
//! of silent stores, then incoming units if it accepts them, and backorders last. A kit is one line, which is never split.
//!
//! With several groups in one command, stores are ranked by their first appearance.
//!
//! From model version 8 on, a command has a budget of pairs to examine. If that does not cover every line in every store, step 2 runs
//! on one window of stores after another, and a window examines only the lines that the earlier ones have left.
//!
//! In each step, a tie goes to the lowest [`Penalty`] before it goes to the earlier store. Ranking must never cost a sale, so a command
//! that it may have harmed is sourced once more without it, and gets the better result.

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::ops::Range;
use std::sync::Arc;

use crate::inventory::commands::op::lines::{MergedLine, merge};
use crate::inventory::commands::op::requests::Terms;
use crate::inventory::state::Inventory;
use crate::inventory::state::ranking::Penalty;
use crate::inventory::tables::catalog::Components;
use crate::inventory::tables::rows::signed;
use crate::{
    ItemId, Line, MAX_TOTAL, Quantity, Refusal, Source, SourcedLine, StoreId, Strategy, UnsourcedLine,
};

/// Stores are examined in stages that end at these positions, in the hope that an early one has everything. The rest are examined
/// together, which is cheaper per store.
const STAGE_ENDS: [usize; 3] = [1, 2, 32];
/// The number of offers for which a store's list is allocated in advance.
const USUAL_OFFERS: usize = 16;
/// What a kit's component counts against the budget, because it takes that much longer than a plain pair.
const PAIRS_PER_COMPONENT: usize = 4;
/// The pairs that step 2 compares at a time, if the budget does not cover all.
const WINDOW_PAIRS: usize = 10_000;
/// Splitting stops at this many parts. It is the highest `maxHoldLines`, for each kind of supply.
const MAX_PARTS: usize = 4 * 10_000;

/// All of a command's lines for one item from one group, merged.
struct Demand<'a> {
    source: &'a Source,
    item: &'a ItemId,
    /// The item's interned number, or `None` if no store has ever had it.
    item_number: Option<u32>,
    /// The position of the demand's group in [`Plan::groups`].
    group: usize,
    strategy: Strategy,
    qty: u64,
    /// The components, if the item is a kit.
    kit: Option<Components>,
    /// The chosen stores, as positions in [`Plan::candidates`], with their quantities.
    bound: Vec<(usize, u64)>,
}

impl Demand<'_> {
    /// What examining one store counts against the budget.
    fn weight(&self) -> usize {
        self.kit.as_ref().map_or(1, |components| components.len() * PAIRS_PER_COMPONENT)
    }

    fn may_split(&self) -> bool {
        self.kit.is_none() && matches!(self.source, Source::Group { allow_split: true, .. })
    }
}

/// A store that belongs to at least one of the command's groups.
struct Candidate<'a> {
    store: &'a StoreId,
    is_used: bool,
    /// Known once the offers are.
    is_silent: bool,
    /// Computed on first use, because the first store of a group can often supply everything.
    offers: Option<Vec<Offer>>,
}

/// The units that a store has left for one demand.
struct Offer {
    demand: usize,
    /// For a kit, the row of its first component.
    row: u32,
    free: Supply,
}

/// The units that a row can supply, by what it may draw on. Each kind includes the earlier ones.
type Supply = [u64; 4];

/// The positions in a [`Supply`]: the shelf if the store is live, the shelf, also the incoming stock, and also the backorder limit.
const LIVE: usize = 0;
const SHELF: usize = 1;
const INCOMING: usize = 2;
const ALL: usize = 3;

struct Plan<'a> {
    demands: Vec<Demand<'a>>,
    /// The positions in `demands`, with the smallest groups first: their lines have the fewest alternatives.
    priority: Vec<usize>,
    candidates: Vec<Candidate<'a>>,
    /// Each group's stores, as sorted positions in `candidates`.
    groups: Vec<Vec<usize>>,
    /// By row, the units of the hold that is being replaced, and the units that fixed lines take.
    own: BTreeMap<u32, u64>,
    taken: BTreeMap<u32, u64>,
    /// By row number, the units that the order has already handed over.
    early: BTreeMap<u64, u64>,
    /// The weight of every demand in every store of its group.
    pairs: u64,
    /// The pairs that may still be examined, or `None` if all may.
    budget: Option<u64>,
    terms: &'a Terms<'a>,
    /// The kind of supply that steps 1 and 2 currently count.
    covering: usize,
    /// If the command has a kit, what each offered row has left, because a kit competes with other lines for several rows.
    stock: Option<BTreeMap<u32, Supply>>,
    /// By candidate and demand, the rows of a kit's components, each with its quantity in one kit.
    kit_rows: BTreeMap<(usize, usize), Vec<(u32, u64)>>,
    /// Whether penalties break ties, and whether one of them or a pick may have overridden the group's order.
    is_ranked: bool,
    departs_from_order: Cell<bool>,
    shortfall: Shortfall,
}

/// What a plan has failed to achieve, with the most serious first.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Shortfall {
    /// Whether the search has not reached its end, as after a limit on its work.
    is_unfinished: bool,
    is_refused: bool,
    /// The lines beyond `maxHoldLines`.
    excess_lines: u64,
    missing_units: u64,
    /// The demands that no single live store supplies from its shelf.
    uncovered: usize,
}

impl Inventory {
    /// Returns lines that all name a store. It changes nothing. When a hold's lines are replaced, `old` is its slot.
    ///
    /// With `allow_partial`, a line that is short is bound to the best store that has a row, where it will be granted in part.
    pub(crate) fn source(
        &mut self,
        terms: &Terms<'_>,
        lines: &[SourcedLine],
        old: Option<u32>,
        allow_partial: bool,
    ) -> Result<Vec<Line>, Refusal> {
        let lines = &*self.open_forced_kits(terms, lines)?;
        let fixed: Vec<Line> = lines.iter().filter_map(|line| self.fixed_line(line)).collect();
        if fixed.len() == lines.len() {
            return Ok(fixed);
        }
        let groups = Arc::clone(&self.groups);
        let new_plan = |inventory: &Self| {
            Plan::new(inventory, terms, lines, |source| match source {
                Source::Group { group, .. } => groups
                    .get(group)
                    .map(|known| (&*known.stores, known.strategy))
                    .ok_or_else(|| Refusal::UnknownGroup { group: group.clone() }),
                Source::Store(store) => Ok((std::slice::from_ref(store), Strategy::default())),
            })
        };
        let mut plan = new_plan(self)?;
        let ranked = self.run_plan(&mut plan, lines, &fixed, old, allow_partial);
        let Some(shortfall) = plan.into_avoidable_shortfall() else { return ranked };
        let mut plan = Plan { is_ranked: false, ..new_plan(self)? };
        let unranked = self.run_plan(&mut plan, lines, &fixed, old, allow_partial);
        if plan.shortfall < shortfall { unranked } else { ranked }
    }

    fn run_plan(
        &mut self,
        plan: &mut Plan<'_>,
        lines: &[SourcedLine],
        fixed: &[Line],
        old: Option<u32>,
        allow_partial: bool,
    ) -> Result<Vec<Line>, Refusal> {
        plan.own = old.map(|old| self.holds.get(old).reserved_lines().collect()).unwrap_or_default();
        let mut short =
            if fixed.is_empty() { Vec::new() } else { self.take_fixed(plan, &merge(fixed)?, old)? };
        if allow_partial {
            short.clear();
        }
        if let Some(order) = old.filter(|_| plan.is_ranked).and_then(|old| self.order_with_hold(old)) {
            plan.bind_picked(self, order)?;
        }
        plan.cover(self)?;
        plan.shortfall.uncovered = plan.unbound().count();
        if self.monitors.has_silent() {
            plan.covering = SHELF;
            plan.cover(self)?;
        }
        let mut parts = 0;
        for (demand, offers) in plan.unbound_offers() {
            short.extend(plan.bind_rest(self, demand, &offers, allow_partial));
            parts += plan.demands[demand].bound.len();
            if parts > MAX_PARTS {
                return Err(Refusal::TooManyLines { got: parts as u64, limit: self.config.max_hold_lines });
            }
        }
        let bound = plan.lines(self, lines);
        // A part of a kit is no use, so a partial hold leaves out a kit of which there is not one.
        if allow_partial && !bound.is_empty() {
            short.retain(|line| self.catalog.components(&line.item).is_none());
        }
        let excess_lines = (bound.len() as u64).saturating_sub(self.config.max_hold_lines);
        plan.shortfall =
            Shortfall { is_unfinished: false, is_refused: !short.is_empty(), excess_lines, ..plan.shortfall };
        let named = short.iter().filter_map(|line| match &line.source {
            Source::Store(store) => Some(store),
            Source::Group { .. } => None,
        });
        self.check_live(plan.terms, named)?;
        if short.is_empty() { Ok(bound) } else { Err(Refusal::Unsourced { lines: short, omitted: 0 }) }
    }

    /// The line as it is, if it names a store and a stocked item.
    fn fixed_line(&self, line: &SourcedLine) -> Option<Line> {
        line.fixed().filter(|line| self.catalog.components(&line.item).is_none())
    }

    /// Sets aside the units of the lines that name a store, and returns those that are short.
    fn take_fixed(
        &mut self,
        plan: &mut Plan<'_>,
        fixed: &[MergedLine<'_>],
        old: Option<u32>,
    ) -> Result<Vec<UnsourcedLine>, Refusal> {
        let claims = self.claims(fixed, old)?;
        let (forced, mut short) = (self.forced_rows(plan.terms), Vec::new());
        for (merged, row) in fixed.iter().zip(claims.iter().map(|claim| claim.line().row)) {
            let own = plan.own.get(&row).copied().unwrap_or_default();
            let available = self.available_to(plan.terms, &forced, merged.qty, row, own);
            if available < signed(merged.qty) {
                let (source, item) = (Source::Store(merged.line.store.clone()), merged.line.item.clone());
                short.push(UnsourcedLine { source, item, requested: merged.qty, available });
            }
            plan.taken.insert(row, merged.qty);
        }
        let used: BTreeSet<&StoreId> = fixed.iter().map(|merged| &merged.line.store).collect();
        for candidate in &mut plan.candidates {
            candidate.is_used = used.contains(candidate.store);
        }
        Ok(short)
    }

    /// The units of a row that sourcing may bind. The replaced hold's `own` units count only as far as the row still has them, so
    /// that sourcing again after a short pick leaves the store.
    fn free_for_sourcing(&mut self, terms: &Terms<'_>, ix: u32, own: u64, is_silent: bool) -> Supply {
        let overdue = if self.holds.has_overdue() { self.due_on(ix) } else { 0 };
        let (row, incoming) = (self.rows.get(ix), self.acceptable_incoming(terms, ix));
        let limit = row.backorder_limit.get();
        let beyond_shelf =
            if self.rules().shelves_first { [0, 0, incoming, incoming + limit] } else { [limit; 4] };
        let most = if row.retired || (is_silent && terms.live_only) { own } else { MAX_TOTAL };
        let mut supply = beyond_shelf.map(|more| {
            row.sendable().saturating_add_unsigned(overdue + own + more).max(0).unsigned_abs().min(most)
        });
        if is_silent {
            supply[LIVE] = 0;
        }
        supply
    }
}

impl<'a> Plan<'a> {
    /// Collects the demands and their candidate stores. A kit in a named store is a demand with one candidate.
    fn new(
        inventory: &Inventory,
        terms: &'a Terms<'a>,
        lines: &'a [SourcedLine],
        stores_of: impl Fn(&'a Source) -> Result<(&'a [StoreId], Strategy), Refusal>,
    ) -> Result<Self, Refusal> {
        let (mut demands, mut members): (Vec<Demand<'a>>, Vec<&'a [StoreId]>) =
            (Vec::with_capacity(lines.len()), Vec::new());
        let (mut demand_positions, mut group_positions, mut pairs) = (BTreeMap::new(), BTreeMap::new(), 0);
        for SourcedLine { source, item, qty } in lines {
            let kit = inventory.catalog.components(item);
            if kit.is_none() && matches!(source, Source::Store(_)) {
                continue;
            }
            let (stores, strategy) = stores_of(source)?;
            let position = *demand_positions.entry((item, source)).or_insert(demands.len());
            if position == demands.len() {
                let group = *group_positions.entry(source).or_insert(members.len());
                if group == members.len() {
                    members.push(stores);
                }
                pairs += (stores.len() * kit.map_or(1, |components| components.len())) as u64;
                demands.push(Demand {
                    source,
                    item,
                    item_number: inventory.items.find(item.as_str()),
                    group,
                    strategy,
                    qty: 0,
                    kit: kit.cloned(),
                    bound: Vec::new(),
                });
            }
            demands[position].qty += qty.get();
            if demands[position].qty > MAX_TOTAL {
                return Err(Refusal::QuantityOutOfRange { row: None });
            }
        }
        let limit = inventory.caps().sourcing_pairs;
        let mut unavoidable = pairs;
        if inventory.rules().large_chains {
            pairs = demands.iter().map(|demand| (members[demand.group].len() * demand.weight()) as u64).sum();
            unavoidable = members.iter().map(|stores| stores.len() as u64).sum();
        }
        if unavoidable > limit {
            return Err(Refusal::TooManyPairs { got: pairs });
        }
        // The search is quadratic in the number of demands, so the limit on lines must apply before it.
        inventory.check_hold_limits(demands.len(), None)?;
        let mut priority: Vec<usize> = (0..demands.len()).collect();
        priority.sort_by_key(|&demand| members[demands[demand].group].len());
        let (stores, groups) = rank_stores(&members);
        let candidates = stores
            .into_iter()
            .map(|store| Candidate { store, is_used: false, is_silent: false, offers: None })
            .collect();
        let stock = demands.iter().any(|demand| demand.kit.is_some()).then(BTreeMap::new);
        let (own, taken, kit_rows) = Default::default();
        let early = inventory.early_hand_overs(terms.order.map(|(order, _)| order));
        let budget = (pairs > limit).then_some(limit);
        let is_ranked = inventory.extras.has_ranking_buffers()
            || demands.iter().any(|demand| demand.strategy != Strategy::Ordered);
        Ok(Self {
            demands,
            priority,
            candidates,
            groups,
            own,
            taken,
            early,
            pairs,
            budget,
            terms,
            covering: LIVE,
            stock,
            kit_rows,
            is_ranked,
            departs_from_order: Cell::new(false),
            shortfall: Shortfall { is_unfinished: true, ..Shortfall::default() },
        })
    }

    /// The shortfall, if ranking may have caused it. One demand's store matters to another only if they can share a row.
    fn into_avoidable_shortfall(self) -> Option<Shortfall> {
        let Shortfall { is_unfinished, excess_lines, uncovered, .. } = self.shortfall;
        let may_share_rows = self.stock.is_some() || self.groups.len() > 1;
        let is_avoidable = is_unfinished || excess_lines > 0 || (may_share_rows && uncovered > 0);
        (is_avoidable && self.departs_from_order.get()).then_some(self.shortfall)
    }

    /// Leaves each demand with the store that has picked it, if that has all of it. Otherwise a change of rank would undo the pick.
    fn bind_picked(&mut self, inventory: &mut Inventory, order: u32) -> Result<(), Refusal> {
        let mut picked = BTreeMap::<StoreId, BTreeSet<u32>>::new();
        for Line { store, item, .. } in &inventory.orders.get(order).progress().picks {
            picked.entry(store.clone()).or_default().extend(inventory.row_slot(store, item));
        }
        for candidate in 0..self.candidates.len() {
            let Some(rows) = picked.get(self.candidates[candidate].store) else { continue };
            self.departs_from_order.set(true);
            self.load_offers(inventory, candidate..candidate + 1)?;
            for position in 0..self.offers(candidate).len() {
                self.refresh(candidate, position);
                let Offer { demand, row, free } = self.offers(candidate)[position];
                let mut parts = self.kit_rows.get(&(candidate, demand)).into_iter().flatten();
                let is_picked = rows.contains(&row) || parts.any(|(part, _)| rows.contains(part));
                if is_picked && free[SHELF] >= self.demands[demand].qty {
                    self.bind(demand, (candidate, row), self.demands[demand].qty);
                }
            }
        }
        Ok(())
    }

    /// Steps 1 and 2: binds every demand that a single store can supply.
    fn cover(&mut self, inventory: &mut Inventory) -> Result<(), Refusal> {
        self.cover_from_used(inventory)?;
        let (mut start, all) = (0, self.candidates.len());
        while start < all
            && let weight @ 1.. = self.unbound().map(Demand::weight).sum::<usize>()
        {
            let end =
                if self.budget.is_some() { all.min(start + WINDOW_PAIRS.div_ceil(weight)) } else { all };
            self.cover_window(inventory, start..end)?;
            start = end;
        }
        Ok(())
    }

    /// Step 1. From the first store with a penalty on, those that cover equally many demands take their turns by penalty.
    fn cover_from_used(&mut self, inventory: &mut Inventory) -> Result<(), Refusal> {
        let (mut waiting, mut first_by_count) = (Vec::new(), BTreeMap::new());
        for candidate in 0..self.candidates.len() {
            if !self.candidates[candidate].is_used {
                continue;
            }
            self.load_offers(inventory, candidate..candidate + 1)?;
            let penalty = self.store_penalty(inventory, candidate);
            if penalty == Penalty::NONE && waiting.is_empty() {
                self.bind_whole(candidate);
            } else {
                let first = *first_by_count.entry(self.covered(candidate).count()).or_insert(candidate);
                waiting.push((first, penalty, candidate));
            }
        }
        waiting.sort_unstable();
        for (.., candidate) in waiting {
            self.bind_whole(candidate);
        }
        Ok(())
    }

    fn unbound(&self) -> impl Iterator<Item = &Demand<'a>> {
        self.demands.iter().filter(|demand| demand.bound.is_empty())
    }

    /// Step 2 among the candidates of `window`.
    fn cover_window(&mut self, inventory: &mut Inventory, window: Range<usize>) -> Result<(), Refusal> {
        let mut unbound = self.unbound().count();
        // What a store covers only shrinks, so it is counted again only if its last count would win.
        let mut counts = vec![unbound; window.len()];
        while unbound > 0 {
            let (mut best, mut most) = (0, 0);
            for (candidate, covered) in window.clone().zip(&mut counts) {
                if *covered <= most {
                    continue;
                }
                self.load_stage(inventory, candidate..window.end)?;
                *covered = self.covered(candidate).count();
                if *covered > most {
                    (best, most) = (candidate, *covered);
                }
                if most == unbound {
                    break;
                }
            }
            if most == 0 {
                break;
            }
            if self.store_penalty(inventory, best) == Penalty::NONE {
                unbound -= self.bind_whole(best);
            } else {
                self.bind_tied(
                    inventory,
                    best..window.end,
                    &mut counts[best - window.start..],
                    &mut unbound,
                )?;
            }
        }
        Ok(())
    }

    /// Uses the stores that cover as many demands as the first of `candidates`, by penalty, for as long as they do. A store's penalty
    /// changes only with its count, so one ranking serves all of these rounds.
    fn bind_tied(
        &mut self,
        inventory: &mut Inventory,
        candidates: Range<usize>,
        counts: &mut [usize],
        unbound: &mut usize,
    ) -> Result<(), Refusal> {
        let (most, mut tied) = (counts[0], Vec::new());
        for (candidate, covered) in candidates.clone().zip(counts).filter(|(_, covered)| **covered >= most) {
            if *unbound < most {
                return Ok(());
            }
            self.load_stage(inventory, candidate..candidates.end)?;
            *covered = self.covered(candidate).count();
            if *covered == most {
                match self.store_penalty(inventory, candidate) {
                    Penalty::NONE => *unbound -= self.bind_whole(candidate),
                    penalty => tied.push(Reverse((penalty, candidate))),
                }
            }
        }
        let mut tied = BinaryHeap::from(tied);
        while *unbound >= most
            && let Some(Reverse((_, candidate))) = tied.pop()
        {
            if self.covered(candidate).count() == most {
                *unbound -= self.bind_whole(candidate);
            }
        }
        Ok(())
    }

    /// The penalty of a store for all the demands that it covers.
    fn store_penalty(&self, inventory: &Inventory, candidate: usize) -> Penalty {
        if !self.is_ranked {
            return Penalty::NONE;
        }
        let of_offer = |&Offer { demand, row, free }: &Offer| {
            self.penalty(inventory, demand, &((candidate, row), free), self.demands[demand].qty)
        };
        self.covered(candidate).map(of_offer).sum()
    }

    /// The penalty for taking `qty` of a demand from one store. Each component of a kit must be found, so each counts.
    #[inline]
    fn penalty(
        &self,
        inventory: &Inventory,
        demand: usize,
        &((candidate, row), free): &((usize, u32), Supply),
        qty: u64,
    ) -> Penalty {
        if !self.is_ranked {
            return Penalty::NONE;
        }
        let of_row =
            |row, free: Supply, qty| inventory.penalty(self.demands[demand].strategy, row, free[SHELF], qty);
        let penalty = match (&self.stock, self.kit_rows.get(&(candidate, demand))) {
            (Some(stock), Some(rows)) => {
                rows.iter().map(|&(row, per)| of_row(row, stock[&row], qty.saturating_mul(per))).sum()
            }
            _ => of_row(row, free, qty),
        };
        if penalty != Penalty::NONE {
            self.departs_from_order.set(true);
        }
        penalty
    }

    /// Computes the offers of the first of `candidates`, if it has none yet, and of the others in its stage.
    #[inline]
    fn load_stage(&mut self, inventory: &mut Inventory, candidates: Range<usize>) -> Result<(), Refusal> {
        if self.candidates[candidates.start].offers.is_some() {
            return Ok(());
        }
        let stages = STAGE_ENDS.into_iter().filter(|&end| end > candidates.start);
        self.load_offers(inventory, candidates.start..stages.fold(candidates.end, usize::min))
    }

    /// Computes the offers of those of `candidates` that have none yet.
    fn load_offers(&mut self, inventory: &mut Inventory, candidates: Range<usize>) -> Result<(), Refusal> {
        let mut stores = Vec::with_capacity(candidates.len());
        for position in candidates {
            let candidate = &mut self.candidates[position];
            if candidate.offers.is_none() {
                candidate.offers = Some(Vec::with_capacity(self.demands.len().min(USUAL_OFFERS)));
                candidate.is_silent = inventory.is_silent(candidate.store);
                stores.extend(inventory.stores.find(candidate.store.as_str()).map(|store| (store, position)));
            }
        }
        stores.sort_unstable();
        let (mut rows, mut by_group) = (Vec::new(), BTreeMap::new());
        for turn in 0..self.priority.len() {
            let demand = self.priority[turn];
            let Demand { item_number, group, ref bound, ref kit, .. } = self.demands[demand];
            if !bound.is_empty() {
                continue;
            }
            let stores = if self.groups.len() == 1 {
                &stores
            } else {
                let is_member =
                    |(_, position): &(u32, usize)| self.groups[group].binary_search(position).is_ok();
                &*by_group
                    .entry(group)
                    .or_insert_with(|| Vec::from_iter(stores.iter().copied().filter(is_member)))
            };
            if let Some(kit) = kit.clone() {
                self.spend(stores.len() * self.demands[demand].weight())?;
                self.load_kit_offers(inventory, demand, &kit, stores);
            } else if let Some(item) = item_number {
                self.spend(stores.len().min(inventory.rows.of_item(item).len()))?;
                inventory.find_item_rows(item, stores, &mut rows);
            }
            for (candidate, row) in rows.drain(..) {
                if let Some(free) = self.supply_of(inventory, candidate, row) {
                    self.candidates[candidate].offers.get_or_insert_default().push(Offer {
                        demand,
                        row,
                        free,
                    });
                }
            }
        }
        Ok(())
    }

    fn spend(&mut self, pairs: usize) -> Result<(), Refusal> {
        if let Some(left) = &mut self.budget {
            *left = left.checked_sub(pairs as u64).ok_or(Refusal::TooManyPairs { got: self.pairs })?;
        }
        Ok(())
    }

    /// Adds the offers for a kit. `stores` has interned numbers and candidate positions.
    fn load_kit_offers(
        &mut self,
        inventory: &mut Inventory,
        demand: usize,
        kit: &Components,
        stores: &[(u32, usize)],
    ) {
        for &(store, candidate) in stores {
            let part_row = |(item, per): &(ItemId, Quantity)| {
                let row = inventory.find_interned_row(store, inventory.items.find(item.as_str())?)?;
                self.supply_of(inventory, candidate, row).map(|_| (row, per.get()))
            };
            let Some(rows) = kit.iter().map(part_row).collect::<Option<Vec<_>>>() else { continue };
            let offer =
                Offer { demand, row: rows[0].0, free: whole_kits(self.stock.get_or_insert_default(), &rows) };
            self.candidates[candidate].offers.get_or_insert_default().push(offer);
            self.kit_rows.insert((candidate, demand), rows);
        }
    }

    /// What a row has left after the fixed lines, or `None` if it takes no holds.
    #[inline]
    fn supply_of(&mut self, inventory: &mut Inventory, candidate: usize, row: u32) -> Option<Supply> {
        let [own, taken] = [&self.own, &self.taken].map(|units| units.get(&row).copied().unwrap_or_default());
        if own == 0 && inventory.rows.get(row).retired {
            return None;
        }
        let own = own + self.early.get(&inventory.rows.get(row).number.get()).copied().unwrap_or_default();
        let is_silent = self.candidates[candidate].is_silent;
        let free = without(inventory.free_for_sourcing(self.terms, row, own, is_silent), taken);
        Some(self.stock.as_mut().map_or(free, |stock| *stock.entry(row).or_insert(free)))
    }

    fn offers(&self, candidate: usize) -> &[Offer] {
        self.candidates[candidate].offers.as_deref().unwrap_or_default()
    }

    /// A store's offers for the unbound demands that it can supply in full.
    fn covered(&self, candidate: usize) -> impl Iterator<Item = &Offer> {
        self.offers(candidate).iter().filter(|offer| self.is_covered_by(offer))
    }

    fn is_covered_by(&self, offer: &Offer) -> bool {
        let demand = &self.demands[offer.demand];
        // A line that may be split takes what the live stores have before it takes any unit from a silent one.
        offer.free[self.covering] >= demand.qty
            && demand.bound.is_empty()
            && (self.covering == LIVE || !demand.may_split())
    }

    /// Binds the demands that a store can supply in full, and returns their number.
    fn bind_whole(&mut self, candidate: usize) -> usize {
        let mut bound = 0;
        for position in 0..self.offers(candidate).len() {
            self.refresh(candidate, position);
            let offer = &self.offers(candidate)[position];
            if self.is_covered_by(offer) {
                self.bind(offer.demand, (candidate, offer.row), self.demands[offer.demand].qty);
                bound += 1;
            }
        }
        (0..self.offers(candidate).len()).for_each(|position| self.refresh(candidate, position));
        bound
    }

    /// What an offer has left. With kits, binding one demand only lowers `stock`, because updating all other offers would be quadratic.
    fn supply_left(&self, candidate: usize, offer: &Offer) -> Supply {
        match (&self.stock, self.kit_rows.get(&(candidate, offer.demand))) {
            (None, _) => offer.free,
            (Some(stock), None) => stock[&offer.row],
            (Some(stock), Some(rows)) => whole_kits(stock, rows),
        }
    }

    fn refresh(&mut self, candidate: usize, position: usize) {
        let offer = &self.offers(candidate)[position];
        if self.demands[offer.demand].bound.is_empty() {
            let free = self.supply_left(candidate, offer);
            self.candidates[candidate].offers.get_or_insert_default()[position].free = free;
        }
    }

    fn bind(&mut self, demand: usize, (candidate, row): (usize, u32), qty: u64) {
        self.demands[demand].bound.push((candidate, qty));
        let Candidate { is_used, offers, .. } = &mut self.candidates[candidate];
        *is_used = true;
        if let Some(stock) = &mut self.stock {
            let single = [(row, 1)];
            for &(row, per) in self.kit_rows.get(&(candidate, demand)).map_or(&single[..], Vec::as_slice) {
                stock.entry(row).and_modify(|free| *free = without(*free, qty.saturating_mul(per)));
            }
        } else if self.groups.len() > 1 {
            // Demands from different sources can be for the same item, and then compete for the row.
            for offer in offers.iter_mut().flatten().filter(|offer| offer.row == row) {
                offer.free = without(offer.free, qty);
            }
        }
    }

    /// The demands that `cover` has left, by priority, each with the candidates and positions of its offers. All of those are loaded.
    fn unbound_offers(&self) -> Vec<(usize, Vec<(usize, usize)>)> {
        if self.unbound().next().is_none() {
            return Vec::new();
        }
        let mut lists =
            Vec::from_iter(self.demands.iter().map(|demand| demand.bound.is_empty().then(Vec::new)));
        for candidate in 0..self.candidates.len() {
            for (position, offer) in self.offers(candidate).iter().enumerate() {
                if let Some(list) = &mut lists[offer.demand] {
                    list.push((candidate, position));
                }
            }
        }
        self.priority.iter().filter_map(|&demand| Some((demand, lists[demand].take()?))).collect()
    }

    /// Step 3: binds a demand that no single store can supply, or returns it as short.
    fn bind_rest(
        &mut self,
        inventory: &Inventory,
        demand: usize,
        offers: &[(usize, usize)],
        allow_partial: bool,
    ) -> Option<UnsourcedLine> {
        let Demand { source, item, qty: requested, .. } = self.demands[demand];
        let offer_of = |&(candidate, position): &(usize, usize)| {
            let offer = &self.offers(candidate)[position];
            ((candidate, offer.row), self.supply_left(candidate, offer))
        };
        let offers: Vec<((usize, u32), Supply)> = offers.iter().map(offer_of).collect();
        let is_kit = self.demands[demand].kit.is_some();
        let may_split = self.demands[demand].may_split();
        let free = offers.iter().map(|(_, free)| free[ALL]);
        let available =
            if may_split { free.fold(0, u64::saturating_add) } else { free.max().unwrap_or_default() };
        self.shortfall.missing_units =
            self.shortfall.missing_units.saturating_add(requested.saturating_sub(available));
        if available < requested && (!allow_partial || offers.is_empty() || (is_kit && available == 0)) {
            let (source, item) = (source.clone(), item.clone());
            return Some(UnsourcedLine { source, item, requested, available: signed(available) });
        }
        if may_split && available > 0 {
            self.split(inventory, demand, offers);
            // The first store is also asked for what nobody has, so that the hold shows the full request.
            self.demands[demand].bound[0].1 += requested.saturating_sub(available);
        } else {
            // The store that supplies the most wins, and then the one that needs the fewest backorders and incoming units.
            let rank = |offer @ ((candidate, _), free): &&((usize, u32), Supply)| {
                let supply = [free[ALL], free[INCOMING], free[SHELF]].map(|units| units.min(requested));
                (
                    Reverse(supply),
                    self.candidates[*candidate].is_silent,
                    self.penalty(inventory, demand, offer, requested),
                )
            };
            let &(best, _) = offers.iter().min_by_key(rank).expect("there is an offer");
            self.bind(demand, best, if is_kit { requested.min(available) } else { requested });
        }
        None
    }

    /// Shares a demand among `offers`, and uses each kind of supply only for what the earlier kinds lack.
    fn split(&mut self, inventory: &Inventory, demand: usize, mut offers: Vec<((usize, u32), Supply)>) {
        let mut missing = self.demands[demand].qty;
        for kind in LIVE..=ALL {
            let rank = |(position, offer @ ((candidate, _), free)): (usize, &((usize, u32), Supply))| {
                let Candidate { is_silent, is_used, .. } = self.candidates[*candidate];
                (missing > 0 && free[kind] > 0).then(|| {
                    let penalty = self.penalty(inventory, demand, offer, free[kind]);
                    ((!is_silent, is_used), free[kind], Reverse((penalty, position)))
                })
            };
            let mut best: BinaryHeap<_> = offers.iter().enumerate().filter_map(rank).collect();
            while missing > 0
                && let Some((class, units, Reverse((_, mut position)))) = best.pop()
            {
                // Among the stores that can supply all of the rest, the lowest penalty wins, and then the earliest.
                if units >= missing {
                    let equals = best.iter().filter(|other| other.0 == class && other.1 >= missing);
                    let rank = |at: usize| (self.penalty(inventory, demand, &offers[at], missing), at);
                    (_, position) =
                        equals.map(|&(.., Reverse((_, at)))| rank(at)).fold(rank(position), Ord::min);
                }
                let (target, free) = &mut offers[position];
                let qty = free[kind].min(missing);
                (*free, missing) = (without(*free, qty), missing - qty);
                self.bind(demand, *target, qty);
            }
        }
    }

    /// The fixed and the bound lines, in request order.
    fn lines(&self, inventory: &Inventory, lines: &[SourcedLine]) -> Vec<Line> {
        let mut demands = self.demands.iter().peekable();
        let mut result = Vec::with_capacity(lines.len());
        for line in lines {
            result.extend(inventory.fixed_line(line));
            let is_next = |demand: &&Demand<'_>| *demand.item == line.item && *demand.source == line.source;
            let Some(demand) = demands.next_if(is_next) else { continue };
            for &(candidate, qty) in &demand.bound {
                let part = |item: &ItemId, qty| Line {
                    store: self.candidates[candidate].store.clone(),
                    item: item.clone(),
                    qty: Quantity::new(qty).expect("a bound part is within its request or its row's supply"),
                };
                match &demand.kit {
                    Some(kit) => result.extend(kit.iter().map(|(item, per)| part(item, qty * per.get()))),
                    None => result.push(part(&line.item, qty)),
                }
            }
        }
        result
    }
}

/// The distinct stores of `groups` in order of first appearance, and each group's stores as sorted positions in that list.
fn rank_stores<'a>(groups: &[&'a [StoreId]]) -> (Vec<&'a StoreId>, Vec<Vec<usize>>) {
    if let [stores] = groups {
        return (stores.iter().collect(), vec![(0..stores.len()).collect()]);
    }
    let (mut ranked, mut positions) = (Vec::new(), BTreeMap::new());
    let mut position_of = |store: &'a StoreId| {
        *positions.entry(store).or_insert_with(|| {
            ranked.push(store);
            ranked.len() - 1
        })
    };
    let mut members: Vec<Vec<usize>> =
        groups.iter().map(|stores| stores.iter().map(&mut position_of).collect()).collect();
    members.iter_mut().for_each(|positions| positions.sort_unstable());
    (ranked, members)
}

fn without(supply: Supply, units: u64) -> Supply {
    supply.map(|free| free.saturating_sub(units))
}

/// The whole kits that the `rows` of their components can supply.
fn whole_kits(stock: &BTreeMap<u32, Supply>, rows: &[(u32, u64)]) -> Supply {
    let kits = rows.iter().map(|(row, per)| stock[row].map(|units| units / per));
    kits.reduce(|least, next| std::array::from_fn(|kind| least[kind].min(next[kind]))).unwrap_or_default()
}
