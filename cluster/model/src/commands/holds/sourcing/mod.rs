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

mod cover;
mod narrowing;
mod offers;
mod remainder;

use std::borrow::Cow;
use std::cell::Cell;
use std::sync::Arc;

use crate::commands::prelude::*;
use crate::state::components_of;
use crate::state::orders::ranking::Penalty;
use crate::tables::catalog::Components;
use crate::tables::groups::Groups;
use crate::{Source, SourcedLine, Strategy, UnsourcedLine};

/// What a kit's component counts against the budget, because it takes that much longer than a plain pair.
const PAIRS_PER_COMPONENT: usize = 4;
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
    /// Whether it is known that no store of its group has any, so that none is examined for it.
    is_sold_out: bool,
    /// The chosen stores, as positions in [`Plan::candidates`], with their quantities.
    bound: Vec<(usize, u64)>,
}

impl Demand<'_> {
    /// What examining one store for this demand costs, in pairs of the command's budget.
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
    row: RowSlot,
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
    own: BTreeMap<RowSlot, u64>,
    taken: BTreeMap<RowSlot, u64>,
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
    stock: Option<BTreeMap<RowSlot, Supply>>,
    /// By candidate and demand, the rows of a kit's components, each with its quantity in one kit.
    kit_rows: BTreeMap<(usize, usize), Vec<(RowSlot, u64)>>,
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
    /// Chooses stores for the lines that name a group, and expands kits. It reserves nothing. `old` is the hold being replaced, if any.
    ///
    /// With `allow_partial`, a line that is short is bound to the best store that has a row, where it will be granted in part.
    pub(crate) fn source(
        &mut self,
        terms: &Terms<'_>,
        lines: &[SourcedLine],
        old: Option<HoldSlot>,
        allow_partial: bool,
    ) -> Result<Vec<Line>, Refusal> {
        let lines = &*self.open_forced_kits(terms, lines)?;
        let fixed: Vec<Line> = lines.iter().filter_map(|line| self.fixed_line(line)).collect();
        if fixed.len() == lines.len() {
            return Ok(fixed);
        }
        let groups = Arc::clone(&self.groups);
        let mut search = |may_narrow: bool| {
            let mut plan = Plan::new(self, &groups, terms, lines, old, may_narrow)?;
            let ranked = self.run_plan(&mut plan, lines, &fixed, old, allow_partial);
            let Some(shortfall) = plan.into_avoidable_shortfall() else { return ranked };
            let mut plan =
                Plan { is_ranked: false, ..Plan::new(self, &groups, terms, lines, old, may_narrow)? };
            let unranked = self.run_plan(&mut plan, lines, &fixed, old, allow_partial);
            if plan.shortfall < shortfall { unranked } else { ranked }
        };
        // Narrowing skips stores without stock, so it is off for a partial hold, which can be bound to an empty row.
        let result = search(!allow_partial);
        debug_assert_eq!(result, search(false), "narrowing changes no result");
        result
    }

    /// Runs the steps in the module's description on `plan`. Returns the bound lines, or a refusal that lists the short ones.
    fn run_plan(
        &mut self,
        plan: &mut Plan<'_>,
        lines: &[SourcedLine],
        fixed: &[Line],
        old: Option<HoldSlot>,
        allow_partial: bool,
    ) -> Result<Vec<Line>, Refusal> {
        plan.own = old.map_or_default(|old| self.holds.get(old).reserved_lines().collect());
        // Lines that name a store take their units first. A partial hold is not refused for those that are short.
        let mut short =
            if fixed.is_empty() { Vec::new() } else { self.take_fixed(plan, &merge_lines(fixed)?, old)? };
        if allow_partial {
            short.clear();
        }
        if let Some(order) = old.filter(|_| plan.is_ranked).and_then(|old| self.order_with_hold(old)) {
            plan.bind_picked(self, order)?;
        }
        // Steps 1 and 2 run on the live stores, and then again with the silent ones.
        plan.cover(self)?;
        plan.shortfall.uncovered = plan.unbound().count();
        if self.monitors.has_silent() {
            plan.covering = SHELF;
            plan.cover(self)?;
        }
        // Step 3.
        let mut parts = 0;
        for (demand, offers) in plan.unbound_offers() {
            short.extend(plan.bind_rest(self, demand, &offers, allow_partial));
            parts += plan.demands[demand].bound.len();
            if parts > MAX_PARTS {
                return Err(Refusal::TooManyLines { got: parts as u64, limit: self.config.max_hold_lines });
            }
        }
        let bound = plan.lines(self, lines);
        // An incomplete kit is useless, so a partial hold omits a kit that no store can supply even once.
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
        old: Option<HoldSlot>,
    ) -> Result<Vec<UnsourcedLine>, Refusal> {
        let claims = self.claims(fixed, old)?;
        let (forced, mut short) = (self.forced_rows(plan.terms), Vec::new());
        for (merged, row) in fixed.iter().zip(claims.iter().map(|claim| claim.line().row)) {
            let own = plan.own.get(&row).copied().unwrap_or_default();
            let available = self.available_to(plan.terms, &forced, merged.qty, row, own);
            if available < signed(merged.qty) {
                let (source, item) = (Source::Store(merged.line.store.clone()), merged.line.item.clone());
                short.push(UnsourcedLine { source, item, requested: merged.qty, available, launch: None });
            }
            plan.taken.insert(row, merged.qty);
        }
        let used: BTreeSet<&StoreId> = set_of(fixed.iter().map(|merged| &merged.line.store));
        for candidate in &mut plan.candidates {
            candidate.is_used = used.contains(candidate.store);
        }
        Ok(short)
    }

    /// A row's [`Supply`] for this command. The replaced hold's `own` units count only as far as the row still has them, so that an order
    /// moves to another store after a short pick.
    fn free_for_sourcing(&mut self, terms: &Terms<'_>, ix: RowSlot, own: u64, is_silent: bool) -> Supply {
        let overdue = if self.holds.has_overdue() { self.due_on(ix) } else { 0 };
        let (row, incoming) = (self.rows.get(ix), self.acceptable_incoming(terms, ix));
        let limit = row.backorder_limit.get();
        // What each kind of supply may take beyond the shelf. Before model version 7, every kind includes the backorder limit.
        let beyond_shelf =
            if self.rules().shelves_first { [0, 0, incoming, incoming + limit] } else { [limit; 4] };
        let takes_no_more = row.retired || self.is_off_sale(ix) || (is_silent && terms.live_only);
        let most = if takes_no_more { own } else { MAX_TOTAL };
        let mut supply = beyond_shelf.map(|more| {
            row.sendable().saturating_add_unsigned(overdue + own + more).max(0).unsigned_abs().min(most)
        });
        debug_assert!(supply.is_sorted(), "each kind of supply includes the earlier ones");
        if is_silent {
            supply[LIVE] = 0;
        }
        supply
    }

    /// Replaces each forced kit with its components. A forced line needs no stock, so there is nothing to source for the kit as a whole.
    fn open_forced_kits<'a>(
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
                    let kit = self.stocked_components(&line.item);
                    for (item, qty) in components_of(&line.item, kit.as_ref(), line.qty.get())? {
                        opened.push(SourcedLine { source: line.source.clone(), item, qty });
                    }
                }
                Source::Store(_) | Source::Group { .. } => opened.push(line.clone()),
            }
        }
        Ok(Cow::Owned(opened))
    }
}

impl<'a> Plan<'a> {
    /// Collects the demands and their candidate stores. A kit in a named store is a demand with one candidate.
    fn new(
        inventory: &Inventory,
        all_groups: &'a Groups,
        terms: &'a Terms<'a>,
        lines: &'a [SourcedLine],
        old: Option<HoldSlot>,
        may_narrow: bool,
    ) -> Result<Self, Refusal> {
        // Merge the lines into one demand for each item and source. `members` has the stores of each distinct source.
        let mut demands: Vec<Demand<'a>> = Vec::with_capacity(lines.len());
        let mut members: Vec<&'a [StoreId]> = Vec::new();
        let (mut demand_positions, mut group_positions, mut pairs) = (BTreeMap::new(), BTreeMap::new(), 0);
        let mut named_groups = Vec::new();
        for SourcedLine { source, item, qty } in lines {
            let kit = inventory.stocked_components(item);
            let (stores, known) = match source {
                Source::Store(_) if kit.is_none() => continue,
                Source::Store(store) => (std::slice::from_ref(store), None),
                Source::Group { group, .. } => match all_groups.get(group) {
                    Some(known) => (&*known.stores, Some(known)),
                    None => return Err(Refusal::UnknownGroup { group: group.clone() }),
                },
            };
            let position = *demand_positions.entry((item, source)).or_insert(demands.len());
            if position == demands.len() {
                let group = *group_positions.entry(source).or_insert(members.len());
                if group == members.len() {
                    members.push(stores);
                    named_groups.extend(known);
                }
                pairs += (stores.len() * kit.as_ref().map_or(1, |components| components.len())) as u64;
                demands.push(Demand {
                    source,
                    item,
                    item_number: inventory.items.find(item.as_str()),
                    group,
                    strategy: known.map_or_default(|known| known.strategy),
                    qty: 0,
                    kit,
                    is_sold_out: false,
                    bound: Vec::new(),
                });
            }
            demands[position].qty += qty.get();
            if demands[position].qty > MAX_TOTAL {
                return Err(Refusal::QuantityOutOfRange { row: None });
            }
        }
        // Refuse a command whose unavoidable work exceeds the limit. With windows, that is only one look at each store.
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
        // The windows and the refusal of a search with a budget depend on all stores.
        let budget = (pairs > limit).then_some(limit);
        let can_narrow = may_narrow && budget.is_none() && named_groups.len() == members.len();
        let narrowed = can_narrow.then(|| inventory.narrow(terms, old, &mut demands, &named_groups));
        let everywhere = || members.iter().map(|stores| stores.iter().collect()).collect();
        let (stores, groups) = rank_stores(narrowed.flatten().unwrap_or_else(everywhere));
        let unused = |store| Candidate { store, is_used: false, is_silent: false, offers: None };
        let candidates = stores.into_iter().map(unused).collect();
        let stock = demands.iter().any(|demand| demand.kit.is_some()).then(BTreeMap::new);
        let early = inventory.early_hand_overs(terms.order.map(|(order, _)| order), terms.reference);
        let is_ranked = inventory.extras.has_ranking_buffers()
            || demands.iter().any(|demand| demand.strategy != Strategy::Ordered);
        Ok(Self {
            demands,
            priority,
            candidates,
            groups,
            own: BTreeMap::new(),
            taken: BTreeMap::new(),
            early,
            pairs,
            budget,
            terms,
            covering: LIVE,
            stock,
            kit_rows: BTreeMap::new(),
            is_ranked,
            departs_from_order: Cell::new(false),
            shortfall: Shortfall { is_unfinished: true, ..Shortfall::default() },
        })
    }

    /// The plan's shortfall, if ranking by penalty may have caused it, in which case the caller tries again without ranking. An uncovered
    /// demand counts only if demands can share a row, because otherwise one demand's store cannot affect another's.
    fn into_avoidable_shortfall(self) -> Option<Shortfall> {
        let Shortfall { is_unfinished, excess_lines, uncovered, .. } = self.shortfall;
        let may_share_rows = self.stock.is_some() || self.groups.len() > 1;
        let is_avoidable = is_unfinished || excess_lines > 0 || (may_share_rows && uncovered > 0);
        (is_avoidable && self.departs_from_order.get()).then_some(self.shortfall)
    }

    fn unbound(&self) -> impl Iterator<Item = &Demand<'a>> {
        self.demands.iter().filter(|demand| demand.bound.is_empty())
    }

    /// The ranking penalty for taking `qty` of a demand from one store; lower is better. A kit's is the sum over its components.
    #[inline]
    fn penalty(
        &self,
        inventory: &Inventory,
        demand: usize,
        &((candidate, row), free): &((usize, RowSlot), Supply),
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

    /// Assigns `qty` of a demand to a store, marks that store as used, and deducts the units from what other demands can take of the row.
    fn bind(&mut self, demand: usize, (candidate, row): (usize, RowSlot), qty: u64) {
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
fn rank_stores<'a>(mut groups: Vec<Vec<&'a StoreId>>) -> (Vec<&'a StoreId>, Vec<Vec<usize>>) {
    if let [stores] = &mut groups[..] {
        let positions = (0..stores.len()).collect();
        return (std::mem::take(stores), vec![positions]);
    }
    let (mut ranked, mut positions) = (Vec::new(), BTreeMap::new());
    let mut position_of = |store: &'a StoreId| {
        *positions.entry(store).or_insert_with(|| {
            ranked.push(store);
            ranked.len() - 1
        })
    };
    let mut members: Vec<Vec<usize>> =
        groups.into_iter().map(|stores| stores.into_iter().map(&mut position_of).collect()).collect();
    members.iter_mut().for_each(|positions| positions.sort_unstable());
    (ranked, members)
}

/// Subtracts `units` from every kind of supply.
fn without(supply: Supply, units: u64) -> Supply {
    supply.map(|free| free.saturating_sub(units))
}
