//! Records the progress that a person who counts has reported. It has no effect once the stocktake is no longer open.

use crate::commands::prelude::*;
use crate::tables::stocktakes::StocktakeRecord;
use crate::{Counter, CounterReport, MAX_COUNTERS, StocktakeLimit, StocktakeRefusal, StocktakeStatus};

pub struct ReportCounter<'a> {
    pub id: StocktakeId,
    pub report: &'a CounterReport,
}

impl<'a> Handler<'a> for ReportCounter<'a> {
    fn properties(&self) -> Properties<'a> {
        super::counting_properties(self.id)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        super::stocktake_work(scale, self.id, 1)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { id, report } = *self;
        state.change_stocktake(id, |state| {
            let stocktake = state.known_stocktake(id)?;
            let old = stocktake.counters().get(&report.id);
            let is_retry = old.is_some_and(|old| old.report == *report);
            if stocktake.header.status != StocktakeStatus::Open || is_retry {
                return Ok(false);
            }
            let added = usize::from(old.is_none());
            if stocktake.counters().len() + added > MAX_COUNTERS {
                return Err(StocktakeRefusal::Limit(StocktakeLimit::Counters));
            }
            state.make_space(added)?;
            let counter =
                Counter { report: report.clone(), by: cx.by.actor.cloned(), at: state.clock.utc().0 };
            state.stocktakes.put(id, StocktakeRecord::Counter(counter));
            Ok(true)
        })
    }
}
