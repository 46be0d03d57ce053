//! Applies one of the leader's steps in closing or reopening the last period.

use crate::admission::work::CODE;
use crate::commands::prelude::*;
use crate::types::stores::period::AverageCost;
use crate::{CatalogItem, MAX_PERIOD_PART, Period, PeriodStage, PeriodStep, TaggedItem};

pub struct AdvancePeriod<'a> {
    /// The number of the close for which the step was prepared.
    pub close: u64,
    pub step: &'a PeriodStep,
}

impl<'a> Handler<'a> for AdvancePeriod<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Cluster)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(MAX_PERIOD_PART as u64 * 2 * CODE)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let mut books = state.books().clone();
        let mut period =
            books.periods.pop().filter(|_| books.closes == self.close).ok_or(Refusal::StaleLookup)?;
        let position = books.periods.len() as u32;
        let start = books.start_of(books.periods.len()).unwrap_or_default();
        match (period.stage, self.step) {
            (PeriodStage::Computing, PeriodStep::Averages(part, costs))
                if *part <= period.parts && costs.len() <= MAX_PERIOD_PART =>
            {
                let average = |(item, cost): &(ItemId, _)| AverageCost {
                    item: item.clone(),
                    cost: *cost,
                    replaced: Vec::new(),
                };
                state.drop_averages_from(position, &mut period, *part);
                state
                    .recent_mut()
                    .average_costs()
                    .set((position, *part), costs.iter().map(average).collect());
                period.parts += 1;
            }
            (PeriodStage::Computing, PeriodStep::Totals(percent, stores))
                if stores.len() <= MAX_PERIOD_PART =>
            {
                // Every close logs all stores that have had rows, so it overwrites what a reopened one has left.
                for (store, totals) in stores {
                    state.recent_mut().period_totals().set((position, store), totals.clone());
                }
                period.progress_percent = (*percent).min(99);
            }
            (PeriodStage::Computing, &PeriodStep::Seal { parts, first_movement_at })
                if parts <= period.parts =>
            {
                state.drop_averages_from(position, &mut period, parts);
                (period.stage, period.first_movement_at) = (PeriodStage::Applying, first_movement_at);
            }
            (PeriodStage::Applying, PeriodStep::Continue) if period.applied_parts < period.parts => {
                let key = (position, period.applied_parts);
                let mut averages = state.recent.average_costs().list(key).to_vec();
                for AverageCost { item, cost, replaced } in &mut averages {
                    // The item may have been renamed since the leader read it.
                    *item = state.cost_owner(item).clone();
                    state.change_costs(item, |tags| *replaced = tags.set_average(start..=period.end, *cost));
                }
                state.recent_mut().average_costs().set(key, averages);
                period.applied_parts += 1;
            }
            (PeriodStage::Applying, PeriodStep::Continue) => {
                (period.stage, period.progress_percent) = (PeriodStage::Closed, 100);
            }
            (PeriodStage::Reopening, PeriodStep::Continue) => {
                if let Some(part) = period.applied_parts.checked_sub(1) {
                    let averages = state.recent.average_costs().list((position, part)).to_vec();
                    for AverageCost { item, replaced, .. } in averages.into_iter().rev() {
                        let owner = state.cost_owner(&item).clone();
                        state.change_costs(&owner, |tags| tags.remove_average(start..=period.end, replaced));
                    }
                    period.applied_parts = part;
                }
                let kept = period.applied_parts;
                state.drop_averages_from(position, &mut period, kept);
            }
            _ => return Err(Refusal::StaleLookup),
        }
        if period.stage != PeriodStage::Reopening || period.parts > 0 {
            books.periods.push(period);
        }
        state.recent_mut().books().set((), books);
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}

impl Inventory {
    fn drop_averages_from(&mut self, position: u32, period: &mut Period, first: u32) {
        for part in first..period.parts {
            self.recent_mut().average_costs().remove((position, part));
        }
        period.parts = first;
    }

    /// Changes an item's costs. One without an entry gets one, unless it has no current cost afterwards.
    fn change_costs(&mut self, item: &ItemId, change: impl FnOnce(&mut TaggedItem)) {
        if self.check_catalog_space(item).is_err() {
            return;
        }
        let known = self.catalog.get(item);
        let has_entry = known.is_some();
        let mut entry = known.unwrap_or_else(|| CatalogItem {
            tagged: self.catalog.kept_tags(item).clone(),
            ..CatalogItem::new(item.clone())
        });
        change(&mut entry.tagged);
        let content = if has_entry || entry.tagged.cost.is_some() { Ok(&entry) } else { Err(&entry.tagged) };
        if has_entry || entry.tagged.has_costs() {
            let is_correction = false;
            self.store_entry(item, content, is_correction);
        }
    }
}
