//! An item's costs over time, by which reports value the past.
//!
//! Each cost applies until the next one, and the first also covers the time before it. The current cost and its time are fields of the
//! entry, so an item whose cost never changes allocates nothing.

use crate::{Amount, TaggedItem, UtcMillis};

/// A time, and the cost from then on. `None` stands for a cost that was removed.
pub type DatedCost = (UtcMillis, Option<Amount>);

/// The earlier costs that a run's change keeps although it has not touched them.
const RECORDED_SHARED_COSTS: usize = 4;

impl TaggedItem {
    /// The most costs that an item keeps, which is 13 months of daily changes. Beyond that, it forgets the oldest.
    pub const MAX_COSTS: usize = 400;

    /// The cost that applied at a time. A time before the whole history gets the oldest cost.
    #[must_use]
    pub fn cost_at(&self, at: UtcMillis) -> Option<Amount> {
        match self.earlier_costs.as_deref() {
            Some(earlier) if at < self.cost_since => {
                earlier.get(earlier.partition_point(|(from, _)| *from <= at).saturating_sub(1))?.1
            }
            _ => self.cost,
        }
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

    /// All costs, oldest first. The last is the current one.
    #[must_use]
    pub fn costs(&self) -> Vec<DatedCost> {
        let current =
            (self.cost.is_some() || self.has_cost_history()).then_some((self.cost_since, self.cost));
        self.earlier_costs.as_deref().unwrap_or_default().iter().copied().chain(current).collect()
    }

    /// Sets the cost from a time on, in place of any later ones.
    pub fn set_cost_from(&mut self, from: UtcMillis, cost: Option<Amount>) {
        self.set_costs(self.costs().into_iter().chain([(from, cost)]));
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
        (self.cost_since, self.cost) = kept.pop().unwrap_or_default();
        self.earlier_costs = (!kept.is_empty()).then(|| kept.into());
    }

    /// Sets the cost from `now` on, or just after the current cost's date if the clock was put back, so that no history is lost. An item's
    /// first cost gets no date, so that a later, backdated change does not replace it.
    pub(crate) fn change_cost(&mut self, now: UtcMillis, cost: Option<Amount>) {
        let is_first = self.cost.is_none() && !self.has_cost_history();
        let from = if is_first {
            UtcMillis(0)
        } else if now < self.cost_since {
            UtcMillis(self.cost_since.0.saturating_add(1))
        } else {
            now
        };
        self.set_cost_from(from, cost);
    }

    /// Takes the cost and the history of `other`.
    pub(crate) fn copy_costs(&mut self, other: &Self) {
        (self.cost, self.cost_since) = (other.cost, other.cost_since);
        self.earlier_costs.clone_from(&other.earlier_costs);
    }

    /// Drops most of the earlier costs that both entries have. An undo needs only the difference, and long histories would use up
    /// [`crate::MAX_RUN_CHANGES`].
    pub(crate) fn drop_shared_costs(&mut self, other: &mut Self) {
        let (Some(own), Some(others)) = (&self.earlier_costs, &other.earlier_costs) else { return };
        let mut shared =
            Vec::from_iter(own.iter().copied().filter(|cost| others.binary_search(cost).is_ok()));
        shared.truncate(shared.len().saturating_sub(RECORDED_SHARED_COSTS));
        for earlier in [&mut self.earlier_costs, &mut other.earlier_costs].into_iter().flatten() {
            *earlier = earlier.iter().copied().filter(|cost| shared.binary_search(cost).is_err()).collect();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_item_forgets_its_oldest_costs_and_a_run_records_only_the_latest() {
        let cost = |number: i64| Amount::new(number.unsigned_abs(), "EUR".parse().unwrap()).ok();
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
