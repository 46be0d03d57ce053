//! An item's costs over time, by which reports value the past.
//!
//! Each cost applies until the next one, and the first also covers the time before it. The current cost and its time are fields of the
//! entry, so an item whose cost never changes allocates nothing. The released fields have each cost rounded to that of one, and a
//! cost that is stated for several is kept beside them.

use std::ops::RangeInclusive;

use crate::{Amount, Cost, ItemDetails, Quantity, TaggedItem, UtcMillis};

/// A time, and the cost from then on. `None` stands for a cost that was removed.
pub type DatedCost = (UtcMillis, Option<Cost>);

/// The earlier costs that a run's change keeps although it has not touched them.
const RECORDED_SHARED_COSTS: usize = 4;

impl TaggedItem {
    /// The most costs that an item keeps, which is 13 months of daily changes. Beyond that, it forgets the oldest.
    pub const MAX_COSTS: usize = 400;

    /// The current cost, without rounding.
    #[must_use]
    pub fn exact_cost(&self) -> Option<Cost> {
        self.exact((self.cost_since, self.cost))
    }

    /// The cost that applied at a time. A time before the whole history gets the oldest cost.
    #[must_use]
    pub fn cost_at(&self, at: UtcMillis) -> Option<Cost> {
        match self.earlier_costs.as_deref() {
            Some(earlier) if at < self.cost_since => {
                self.exact(*earlier.get(earlier.partition_point(|(from, _)| *from <= at).saturating_sub(1))?)
            }
            _ => self.exact_cost(),
        }
    }

    fn exact(&self, (from, rounded): (UtcMillis, Option<Amount>)) -> Option<Cost> {
        let exact = self.exact_costs.as_deref().unwrap_or_default();
        let found = exact.binary_search_by_key(&from, |(from, _)| *from);
        rounded.map(|rounded| found.map_or(rounded.into(), |position| exact[position].1))
    }

    /// Removes the cost and its history.
    pub fn hide_costs(&mut self) {
        self.set_costs([]);
    }

    /// Whether the item has had another cost than its current one.
    #[must_use]
    pub const fn has_cost_history(&self) -> bool {
        self.earlier_costs.is_some()
    }

    /// Whether the item has ever had a cost.
    #[must_use]
    pub const fn has_costs(&self) -> bool {
        self.cost.is_some() || self.has_cost_history()
    }

    /// All costs, oldest first. The last is the current one.
    #[must_use]
    pub fn costs(&self) -> Vec<DatedCost> {
        let current = self.has_costs().then_some((self.cost_since, self.cost));
        let stored = self.earlier_costs.as_deref().unwrap_or_default().iter().copied().chain(current);
        stored.map(|cost| (cost.0, self.exact(cost))).collect()
    }

    /// Sets the cost from a time on, in place of any later ones.
    pub fn set_cost_from(&mut self, from: UtcMillis, cost: Option<Cost>) {
        self.set_costs(self.costs().into_iter().chain([(from, cost)]));
    }

    /// Sets the cost from a time until the next dated one.
    pub fn insert_cost(&mut self, from: UtcMillis, cost: Option<Cost>) {
        let mut costs = self.costs();
        let from = from.max(UtcMillis(0));
        costs.insert(costs.partition_point(|(other, _)| *other <= from), (from, cost));
        self.set_costs(costs);
    }

    /// Replaces the cost history. Each of `costs` overrides those listed before it with the same or a later date. Repeats are dropped.
    pub fn set_costs(&mut self, costs: impl IntoIterator<Item = DatedCost>) {
        let mut kept = Vec::<DatedCost>::new();
        for (from, cost) in costs {
            // A cost without a date has the time 0, and nothing can precede it.
            let from = from.clamp(UtcMillis(0), UtcMillis::LATEST);
            kept.truncate(kept.partition_point(|(earlier, _)| *earlier < from));
            if kept.last().and_then(|(_, previous)| *previous) != cost {
                kept.push((from, cost));
            }
        }
        kept.drain(..kept.len().saturating_sub(Self::MAX_COSTS));
        // After the oldest costs are dropped, the history must not begin with a period that has no cost.
        if kept.first().is_some_and(|(_, cost)| cost.is_none()) {
            kept.remove(0);
        }
        self.store_costs(&kept);
    }

    fn store_costs(&mut self, costs: &[DatedCost]) {
        let exact = costs.iter().filter_map(|&(from, cost)| Some((from, cost.filter(|it| it.is_exact())?)));
        let exact = Vec::from_iter(exact);
        self.exact_costs = (!exact.is_empty()).then(|| exact.into());
        let mut rounded = Vec::from_iter(costs.iter().map(|&(from, cost)| (from, cost.map(Cost::rounded))));
        (self.cost_since, self.cost) = rounded.pop().unwrap_or_default();
        self.earlier_costs = (!rounded.is_empty()).then(|| rounded.into());
    }

    /// Sets the cost from `now` on, or just after the current cost's date if the clock was put back, so that no history is lost. An item's
    /// first cost gets no date, so that a later, backdated change does not replace it.
    pub(crate) fn change_cost(&mut self, now: UtcMillis, cost: Option<Cost>) {
        let from = if !self.has_costs() {
            UtcMillis(0)
        } else if now < self.cost_since {
            UtcMillis(self.cost_since.0.saturating_add(1))
        } else {
            now
        };
        self.set_cost_from(from, cost);
    }

    /// The costs that apply before `time`. The first has no date, so that it stays the first whatever is added from `time` on.
    fn costs_before(&self, time: UtcMillis) -> Vec<DatedCost> {
        let mut costs = self.costs();
        costs.truncate(costs.partition_point(|(from, _)| *from < time).max(1));
        costs.iter_mut().take(1).for_each(|(from, _)| *from = UtcMillis(0));
        costs
    }

    fn costs_after(&self, time: UtcMillis) -> impl Iterator<Item = DatedCost> + use<> {
        self.costs().into_iter().filter(move |(from, _)| *from > time)
    }

    /// Makes `average` the cost of `period`, and until the next dated cost. Returns the costs that the item had from its start on.
    pub(crate) fn set_average(&mut self, period: RangeInclusive<UtcMillis>, average: Cost) -> Vec<DatedCost> {
        let (start, end) = period.into_inner();
        let replaced = self.costs_after(UtcMillis(start.0.saturating_sub(1))).collect();
        let (before, after) = (self.costs_before(start), self.costs_after(end));
        self.set_costs(before.into_iter().chain([(start, Some(average))]).chain(after));
        replaced
    }

    /// Reverts [`Self::set_average`], and keeps the costs that have been dated after `period` since.
    pub(crate) fn remove_average(&mut self, period: RangeInclusive<UtcMillis>, replaced: Vec<DatedCost>) {
        let mut costs = replaced;
        costs.extend(self.costs().into_iter().filter(|(from, _)| !period.contains(from)));
        costs.sort_by_key(|(from, _)| *from);
        self.set_costs(costs);
    }

    /// Takes back whatever a change of the entry `old` has done to the costs up to `end`. An item's first cost may still cover that time.
    pub(crate) fn keep_closed_costs(&mut self, old: &Self, end: UtcMillis) {
        let start = UtcMillis(end.0.saturating_add(1));
        let closed = old.costs_before(start);
        if old.has_costs() && closed != self.costs_before(start) {
            let (first, later) = ((start, self.cost_at(start)), self.costs_after(start));
            self.set_costs(closed.into_iter().chain([first]).chain(later));
        }
    }

    /// Restates all costs for a unit with `new` decimals instead of `old`, so that every stored quantity keeps its value.
    pub(crate) fn rescale_costs(&mut self, old: u8, new: u8) {
        let scaled = |number: u64, decimals: u8| {
            u128::from(number).saturating_mul(10_u128.saturating_pow(decimals.into()))
        };
        let rescale = |cost: Cost| {
            let (minor_units, per) = (scaled(cost.amount().minor_units(), new), scaled(cost.per(), old));
            Cost::of_fraction(minor_units, per, cost.currency()).unwrap_or(cost)
        };
        self.set_costs(self.costs().into_iter().map(|(from, cost)| (from, cost.map(rescale))));
    }

    /// Takes the cost and the history of `other`.
    pub(crate) fn copy_costs(&mut self, other: &Self) {
        (self.cost, self.cost_since) = (other.cost, other.cost_since);
        self.earlier_costs.clone_from(&other.earlier_costs);
        self.exact_costs.clone_from(&other.exact_costs);
    }

    /// Drops most of the earlier costs that both entries have. An undo needs only the difference, and long histories would use up
    /// [`crate::MAX_RUN_CHANGES`].
    pub(crate) fn drop_shared_costs(&mut self, other: &mut Self) {
        let (own, others) = (self.costs(), other.costs());
        let (Some((_, own)), Some((_, others))) = (own.split_last(), others.split_last()) else { return };
        let has = |costs: &[DatedCost], cost: &DatedCost| {
            costs.binary_search_by_key(&cost.0, |(from, _)| *from).is_ok_and(|found| costs[found] == *cost)
        };
        let mut shared = Vec::from_iter(own.iter().copied().filter(|cost| has(others, cost)));
        shared.truncate(shared.len().saturating_sub(RECORDED_SHARED_COSTS));
        if !shared.is_empty() {
            for tags in [self, other] {
                tags.store_costs(&Vec::from_iter(tags.costs().into_iter().filter(|it| !has(&shared, it))));
            }
        }
    }
}

impl ItemDetails {
    /// States the new cost, or with `None` that the item has none.
    pub fn set_cost(&mut self, cost: Option<Cost>) {
        (self.cost, self.cost_per) = (Some(cost.map(Cost::amount)), per_of(cost));
    }

    /// The new cost, if one is stated or removed.
    #[must_use]
    pub fn stated_cost(&self) -> Option<Option<Cost>> {
        self.cost.map(|amount| exact(amount, self.cost_per))
    }

    /// States all costs, oldest first, in place of the item's history.
    pub fn set_costs(&mut self, costs: Vec<DatedCost>) {
        let pers = Vec::from_iter(costs.iter().map(|(_, cost)| per_of(*cost)));
        self.costs_per = if pers.iter().any(Option::is_some) { pers } else { Vec::new() };
        self.costs = Some(costs.into_iter().map(|(from, cost)| (from, cost.map(Cost::amount))).collect());
    }

    pub(super) fn stated_costs(&self) -> Option<impl Iterator<Item = DatedCost>> {
        let pers = self.costs_per.iter().copied().chain(std::iter::repeat(None));
        Some(self.costs.as_ref()?.iter().zip(pers).map(|(&(from, amount), per)| (from, exact(amount, per))))
    }
}

fn per_of(cost: Option<Cost>) -> Option<Quantity> {
    Quantity::new(cost.filter(|cost| cost.is_exact())?.per()).ok()
}

fn exact(amount: Option<Amount>, per: Option<Quantity>) -> Option<Cost> {
    Some(Cost::new(amount?, per.unwrap_or(Quantity::ONE)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_item_forgets_its_oldest_costs_and_a_run_records_only_the_latest() {
        let cost =
            |number: i64| Amount::new(number.unsigned_abs(), "EUR".parse().unwrap()).ok().map(Cost::from);
        let mut before = TaggedItem::default();
        (1..=450).for_each(|day| before.change_cost(UtcMillis(day * 10), cost(day)));
        assert_eq!(before.costs().len(), TaggedItem::MAX_COSTS);
        let at = |time| before.cost_at(UtcMillis(time));
        assert_eq!([at(0), at(519), at(520), at(4499), at(4500)], [51, 51, 52, 449, 450].map(cost));

        let mut after = before.clone();
        after.change_cost(UtcMillis(7), cost(1));
        before.drop_shared_costs(&mut after);
        let times = |tags: &TaggedItem| Vec::from_iter(tags.costs().iter().map(|(from, _)| from.0));
        assert_eq!(times(&before), [510, 4460, 4470, 4480, 4490, 4500]);
        assert_eq!(times(&after), [4460, 4470, 4480, 4490, 4500, 4501]);
    }
}
